package cli

import (
	"io"
	"strings"
	"testing"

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
