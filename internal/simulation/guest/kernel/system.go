//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// The simulated machine.
const (
	memorySize   = 4 << 30
	maxOpenFiles = 1 << 16
	userID       = 1000
	processID    = 1 // the process has a pid namespace of its own
)

// onSystem answers the calls about the process and the machine.
func (c *call) onSystem() (uintptr, syscall.Errno) {
	switch c.trap {
	case abi.SysGetrandom:
		buffer := c.buffer(0)
		copyOut(c.pointer(0), buffer[:fillRandom(buffer)])
		return uintptr(len(buffer)), 0
	case syscall.SYS_CLOCK_GETTIME:
		put(c.pointer(1), syscall.NsecToTimespec(readClock(c.int(0))))
	case syscall.SYS_GETTIMEOFDAY:
		put(c.pointer(0), syscall.NsecToTimeval(readClock(clockRealtime)))
	case syscall.SYS_SYNC:
		syncDisk()
		syncOtherDisks()
	case syscall.SYS_UNAME:
		describeMachine(at[[6][65]byte](c.pointer(0)))
	case syscall.SYS_SYSINFO:
		put(c.pointer(0), syscall.Sysinfo_t{Totalram: memorySize, Freeram: memorySize / 2, Procs: 1, Unit: 1})
	case syscall.SYS_GETRUSAGE:
		put(c.pointer(1), syscall.Rusage{})
	case syscall.SYS_PRLIMIT64:
		return 0, c.swapLimit(c.int(1), c.pointer(2), c.pointer(3))
	case syscall.SYS_GETRLIMIT:
		return 0, c.swapLimit(c.int(0), null, c.pointer(1))
	case syscall.SYS_SETRLIMIT:
		return 0, c.swapLimit(c.int(0), c.pointer(1), null)
	case syscall.SYS_SCHED_GETAFFINITY:
		put(c.pointer(2), uint64(1))
		return 8, 0
	default:
		return c.onOwnSystem()
	}
	return 0, 0
}

const (
	clockRealtime       = 0
	clockRealtimeCoarse = 5
	clockTAI            = 11
)

func isWallClock(clock int) bool {
	return clock == clockRealtime || clock == clockRealtimeCoarse || clock == clockTAI
}

func readClock(clock int) int64 {
	if !isWallClock(clock) {
		return now - bootTime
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

func limitOf(resource int) syscall.Rlimit {
	switch {
	case self.limits[resource] != nil:
		return *self.limits[resource]
	case resource == syscall.RLIMIT_NOFILE:
		return syscall.Rlimit{Cur: maxOpenFiles, Max: maxOpenFiles}
	}
	return syscall.Rlimit{Cur: unlimited, Max: unlimited}
}

// swapLimit stores a resource limit at old, and replaces it with the one at wanted. Both may be null.
func (c *call) swapLimit(resource int, wanted, old pointer) syscall.Errno {
	if resource < 0 || resource >= len(self.limits) {
		return syscall.EINVAL
	}

	previous := limitOf(resource)
	if wanted != null {
		limit := *at[syscall.Rlimit](wanted)
		self.limits[resource] = &limit
		if limit.Cur != unlimited {
			c.check(abi.ResourceLimit, uintptr(resource))
		}
	}
	if old != null {
		put(old, previous)
	}
	return 0
}
