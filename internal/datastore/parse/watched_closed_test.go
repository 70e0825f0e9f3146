package parse

import (
	"errors"
	"net"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestADeadlineThatCannotBeSetIsNoMalformedResponse(t *testing.T) {
	near, far := net.Pipe()
	_ = far.Close()

	c := &WatchedConn{Conn: near}
	if err := c.Blame(t.Context(), c.SetReadDeadline(time.Time{})); err == nil || errors.Is(err, harness.ErrMalformed) {
		t.Errorf("got %v", err)
	}
}
