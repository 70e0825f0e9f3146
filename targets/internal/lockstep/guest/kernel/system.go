//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/abi"
)

// The simulated machine.
const (
	memorySize   = 4 << 30
	maxOpenFiles = 1 << 16
	processID    = 1 // the process has a pid namespace of its own
)

// onSystem answers the calls about the process and the machine.
func (c *call) onSystem() (uintptr, syscall.Errno) {
	switch c.trap {
	case abi.SysGetrandom:
		return uintptr(fillRandom(c.bytes(0))), 0
	case syscall.SYS_CLOCK_GETTIME:
		*(*syscall.Timespec)(c.pointer(1)) = syscall.NsecToTimespec(readClock(c.int(0)))
	case syscall.SYS_GETTIMEOFDAY:
		*(*syscall.Timeval)(c.pointer(0)) = syscall.NsecToTimeval(readClock(clockRealtime))
	case syscall.SYS_NANOSLEEP:
		sleep((*syscall.Timespec)(c.pointer(0)).Nano())
	case syscall.SYS_SYNC:
		syncDisk()
	case syscall.SYS_KILL:
		return 0, c.kill(c.int(0), c.int(1))
	case syscall.SYS_TGKILL:
		return 0, c.kill(c.int(0), c.int(2))
	case syscall.SYS_UNAME:
		describeMachine((*[6][65]byte)(c.pointer(0)))
	case syscall.SYS_SYSINFO:
		*(*syscall.Sysinfo_t)(c.pointer(0)) = syscall.Sysinfo_t{Totalram: memorySize, Freeram: memorySize / 2, Procs: 1, Unit: 1}
	case syscall.SYS_GETRUSAGE:
		*(*syscall.Rusage)(c.pointer(1)) = syscall.Rusage{}
	case syscall.SYS_PRLIMIT64:
		return 0, c.swapLimit(c.int(1), c.pointer(2), c.pointer(3))
	case syscall.SYS_GETRLIMIT:
		return 0, c.swapLimit(c.int(0), nil, c.pointer(1))
	case syscall.SYS_SETRLIMIT:
		return 0, c.swapLimit(c.int(0), c.pointer(1), nil)
	case syscall.SYS_SCHED_GETAFFINITY:
		*(*uint64)(c.pointer(2)) = 1
		return 8, 0
	default:
		return c.unsupported(0)
	}
	return 0, 0
}

const (
	clockRealtime       = 0
	clockRealtimeCoarse = 5
	clockTAI            = 11
)

func readClock(clock int) int64 {
	if clock != clockRealtime && clock != clockRealtimeCoarse && clock != clockTAI {
		return now
	}
	wallClockReads++
	return now + wallOffset
}

func fillRandom(buffer []byte) int {
	for i := 0; i < len(buffer); i += 8 {
		word := random()
		copy(buffer[i:], (*[8]byte)(unsafe.Pointer(&word))[:])
	}
	return len(buffer)
}

// describeMachine fills a struct utsname.
func describeMachine(fields *[6][65]byte) {
	*fields = [6][65]byte{}
	for i, value := range [...]string{"Linux", string(shared.Hostname[:]), "6.1.0", "capsize", abi.MachineName} {
		copy(fields[i][:], value)
	}
}

const unlimited = ^uint64(0)

// changedLimits holds the resource limits that the server has set. None of them is enforced.
var changedLimits [16]*syscall.Rlimit

func limitOf(resource int) syscall.Rlimit {
	switch {
	case changedLimits[resource] != nil:
		return *changedLimits[resource]
	case resource == syscall.RLIMIT_NOFILE:
		return syscall.Rlimit{Cur: maxOpenFiles, Max: maxOpenFiles}
	}
	return syscall.Rlimit{Cur: unlimited, Max: unlimited}
}

// swapLimit stores a resource limit at old, and replaces it with the one at wanted. Both may be nil.
func (c *call) swapLimit(resource int, wanted, old unsafe.Pointer) syscall.Errno {
	if resource < 0 || resource >= len(changedLimits) {
		return syscall.EINVAL
	}

	previous := limitOf(resource)
	if wanted != nil {
		limit := *(*syscall.Rlimit)(wanted)
		changedLimits[resource] = &limit
		if limit.Cur != unlimited {
			c.check(abi.ResourceLimit, uintptr(resource))
		}
	}
	if old != nil {
		*(*syscall.Rlimit)(old) = previous
	}
	return 0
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
