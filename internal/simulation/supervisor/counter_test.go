//go:build linux && amd64

package supervisor

import (
	"runtime"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

func TestTheRuntimeWorksOnAThreadInWhichTheCounterTraps(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	defer func() { _ = unix.Prctl(unix.PR_SET_TSC, unix.PR_TSC_ENABLE, 0, 0, 0) }()
	handleCounterTraps()

	// The runtime may read the clock, and so lift the trap, before this has seen it.
	var mode int32
	for mode != unix.PR_TSC_SIGSEGV {
		matchCounterTrap()
		_, _, errno := unix.RawSyscall(unix.SYS_PRCTL, unix.PR_GET_TSC, uintptr(unsafe.Pointer(&mode)), 0)
		if errno != 0 || mode != unix.PR_TSC_SIGSEGV && isCounterTrapped {
			t.Fatalf("the thread has the mode %d, although the trap counts as on: %v", mode, errno)
		}
	}

	before := time.Now()
	matchCounterTrap()
	if elapsed := time.Since(before); elapsed < 0 || elapsed > time.Minute {
		t.Errorf("the clock has advanced by %s", elapsed)
	}
	matchCounterTrap()
	runtime.GC()

	defer func() {
		if _, isFault := recover().(runtime.Error); !isFault {
			t.Error("a bad address did not reach the runtime's handler")
		}
	}()
	matchCounterTrap()
	*nowhere = 1
}

var nowhere *int
