//go:build capsize_guest

package kernel

import (
	"runtime"
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// bootTime is the time at which the monotonic clock shows 0.
const bootTime = 0

// onOwnSystem answers the calls about the process that each build handles in its own way.
func (c *call) onOwnSystem() (uintptr, syscall.Errno) {
	switch c.trap {
	case syscall.SYS_NANOSLEEP:
		sleep(at[syscall.Timespec](c.pointer(0)).Nano())
		return 0, 0
	case syscall.SYS_KILL:
		return 0, c.kill(c.int(0), c.int(1))
	case syscall.SYS_TGKILL:
		return 0, c.kill(c.int(0), c.int(2))
	}
	return c.unsupported(0)
}

// nap is sleep for a call that a signal could interrupt, and reports whether the call continues.
func nap(duration int64) bool {
	sleep(duration)
	return true
}

func (c *call) kill(pid, signal int) syscall.Errno {
	const maxSignal = 64
	switch {
	case signal < 0 || signal > maxSignal:
		return syscall.EINVAL
	case pid != processID && pid != 0:
		return syscall.ESRCH
	case signal == int(syscall.SIGSTOP):
		c.check(abi.Signal, uintptr(signal))
	case signal != 0:
		raise(syscall.Signal(signal))
	}
	return 0
}

// raise delivers a signal. If that ends the process, its exit code is the one that a shell would report.
func raise(signal syscall.Signal) {
	if signal == syscall.SIGKILL || !deliverSignal(uint32(signal)) {
		exit(128 + int32(signal))
	}
}

// appendStack appends the stack of the current goroutine.
func appendStack(text []byte) []byte {
	stack := make([]byte, 16<<10)
	return append(text, stack[:runtime.Stack(stack, false)]...)
}
