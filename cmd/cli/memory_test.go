package cli

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/series/pool"
)

// Running out of memory is neither a usage error nor a violation.
func TestTooLittleMemory(t *testing.T) {
	blocked := make(chan error)
	defer close(blocked)
	err := pool.WithinMemory(1, func() error { return <-blocked })

	var stderr strings.Builder
	a := newApp(Catalogue{}, io.Discard, &stderr)
	if code := a.complain(err); code != ExitUnknown || !strings.Contains(stderr.String(), "not enough memory") {
		t.Errorf("exit code %d: %s", code, stderr.String())
	}
}

func TestCheckMemoryAlsoLimitsTheHistory(t *testing.T) {
	var held [][]byte
	done := make(chan struct{})
	defer close(done)
	c := &cobra.Command{RunE: func(*cobra.Command, []string) error {
		held = append(held, make([]byte, 64<<20))
		<-done
		return nil
	}}
	r := reading{megabytes: 20}
	r.boundMemory(c)
	err := c.RunE(c, nil)
	if !errors.Is(err, pool.ErrOutOfMemory) || !strings.Contains(err.Error(), "20 MB of --check-memory") {
		t.Errorf("got %v", err)
	}
}
