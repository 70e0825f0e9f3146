//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"
)

// The recent system calls have the same number on all architectures.
const (
	sysPidfdOpen  = 434
	sysOpenat2    = 437
	sysFaccessat2 = 439
	sysFchmodat2  = 452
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
	case sysGetrandom:
		return uintptr(fillRandom(c.bytes(0))), 0
	case syscall.SYS_CLOCK_GETTIME:
		*(*syscall.Timespec)(c.pointer(1)) = syscall.NsecToTimespec(readClock(c.int(0)))
	case syscall.SYS_GETTIMEOFDAY:
		*(*syscall.Timeval)(c.pointer(0)) = syscall.NsecToTimeval(readClock(clockRealtime))
	case syscall.SYS_NANOSLEEP:
		sleep((*syscall.Timespec)(c.pointer(0)).Nano())
	case syscall.SYS_SYNC:
		(&inode{onDisk: true}).sync()
	case syscall.SYS_KILL:
		return 0, kill(c.int(0), c.int(1))
	case syscall.SYS_TGKILL:
		return 0, kill(c.int(0), c.int(2))
	case syscall.SYS_UNAME:
		describeMachine((*[6][65]byte)(c.pointer(0)))
	case syscall.SYS_SYSINFO:
		*(*syscall.Sysinfo_t)(c.pointer(0)) = syscall.Sysinfo_t{Totalram: memorySize, Freeram: memorySize / 2, Procs: 1, Unit: 1}
	case syscall.SYS_GETRUSAGE:
		*(*syscall.Rusage)(c.pointer(1)) = syscall.Rusage{}
	case syscall.SYS_PRLIMIT64:
		getLimit(c.int(1), c.pointer(3))
	case syscall.SYS_GETRLIMIT:
		getLimit(c.int(0), c.pointer(1))
	case syscall.SYS_SCHED_GETAFFINITY:
		*(*uint64)(c.pointer(2)) = 1
		return 8, 0
	case syscall.SYS_GETGROUPS, syscall.SYS_SETRLIMIT, syscall.SYS_MLOCK, syscall.SYS_MUNLOCK, syscall.SYS_MLOCKALL,
		syscall.SYS_MUNLOCKALL, syscall.SYS_SCHED_YIELD, syscall.SYS_SCHED_SETAFFINITY, syscall.SYS_SETPRIORITY:
		// These succeed without an effect that the process could notice.
	case syscall.SYS_GETXATTR, syscall.SYS_LGETXATTR, syscall.SYS_FGETXATTR, syscall.SYS_LISTXATTR, syscall.SYS_LLISTXATTR,
		syscall.SYS_FLISTXATTR:
		return 0, syscall.EOPNOTSUPP // as on a file system without extended attributes
	default:
		return c.unsupported(0)
	}
	return 0, 0
}

const (
	clockRealtime       = 0
	clockRealtimeCoarse = 5
)

func readClock(clock int) int64 {
	if clock != clockRealtime && clock != clockRealtimeCoarse {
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
	for i, value := range [...]string{"Linux", string(shared.Hostname[:]), "6.1.0", "capsize", machineName} {
		copy(fields[i][:], value)
	}
}

// getLimit stores a resource limit, if result is not nil. Limits cannot be changed.
func getLimit(resource int, result unsafe.Pointer) {
	if result == nil {
		return
	}

	limit := ^uint64(0)
	if resource == syscall.RLIMIT_NOFILE {
		limit = maxOpenFiles
	}
	*(*syscall.Rlimit)(result) = syscall.Rlimit{Cur: limit, Max: limit}
}

func kill(pid, signal int) syscall.Errno {
	const maxSignal = 64
	switch {
	case signal < 0 || signal > maxSignal:
		return syscall.EINVAL
	case pid != processID && pid != 0:
		return syscall.ESRCH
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
