package native

import (
	"errors"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/nodemain"
)

// A server can reach the node program as /proc/PID/exe of a service beside it, and no read-only mount applies to that path.
func TestNodesRunACopyOfThisExecutable(t *testing.T) {
	program, err := programFile(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = program.Close() }()

	var copied, original unix.Stat_t
	if err := errors.Join(unix.Fstat(int(program.Fd()), &copied), unix.Stat(nodemain.SelfPath, &original)); err != nil {
		t.Fatal(err)
	}
	if copied.Nlink != 0 || copied.Size != original.Size {
		t.Errorf("the node program has %d names on the host and %d bytes, want none and %d", copied.Nlink, copied.Size, original.Size)
	}
}
