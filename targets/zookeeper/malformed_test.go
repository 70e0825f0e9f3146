package zookeeper

import (
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestASuccessThatIsTooShortIsMalformed(t *testing.T) {
	server := newFake(t, nil)
	server.payload = []byte{0, 0x10, 0, 0} // the length of data that is missing
	c, err := client(t, server.Addr().String(), false)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, _, err := c.Read(t.Context(), "k"); !errors.Is(err, harness.ErrMalformed) {
		t.Errorf("got %v", err)
	}
}
