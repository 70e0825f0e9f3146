//go:build linux && amd64

package supervisor

import (
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// futexWait describes what a thread waits for.
type futexWait struct {
	address   uintptr
	expected  uint32
	bits      uint32
	isPrivate bool
	isWoken   bool
}

func (t *thread) onFutex(args [6]uintptr) (uintptr, syscall.Errno) {
	const private, onWallClock, anyBits = 128, 256, ^uint32(0)

	operation := uint32(args[1]) &^ (private | onWallClock)
	key := futexWait{address: args[0], expected: uint32(args[2]), bits: anyBits, isPrivate: args[1]&private != 0}
	if operation == abi.FutexWaitBits || operation == abi.FutexWakeBits {
		key.bits = uint32(args[5])
	}
	count := max(int(int32(args[2])), 1)

	kernel.LockPoint()
	switch operation {
	case abi.FutexWait:
		deadline, errno := kernel.Timeout(loadOptional[syscall.Timespec](t, args[3]))
		if errno != 0 {
			return 0, errno
		}
		return 0, t.waitOnFutex(key, deadline)

	case abi.FutexWaitBits:
		clock := unix.CLOCK_MONOTONIC
		if args[1]&onWallClock != 0 {
			clock = unix.CLOCK_REALTIME
		}
		deadline, errno := absoluteDeadline(clock, loadOptional[syscall.Timespec](t, args[3]))
		if errno != 0 {
			return 0, errno
		}
		return 0, t.waitOnFutex(key, deadline)

	case abi.FutexWake, abi.FutexWakeBits:
		return t.wakeFutex(key, count), 0

	case abi.FutexRequeue, abi.FutexCompareRequeue:
		if operation == abi.FutexCompareRequeue && load[uint32](t, key.address) != uint32(args[5]) {
			return 0, unix.EAGAIN
		}
		return t.wakeFutex(key, int(int32(args[2]))+int(int32(args[3]))), 0
	}
	return 0, kernel.Unsupported(unix.SYS_FUTEX, uintptr(operation))
}

func absoluteDeadline(clock int, reading *syscall.Timespec) (kernel.Deadline, syscall.Errno) {
	if reading == nil {
		return kernel.Deadline{}, 0
	}
	nanoseconds, errno := kernel.Nanoseconds(*reading)
	return kernel.At(clock, nanoseconds), errno
}

func (t *thread) waitOnFutex(key futexWait, deadline kernel.Deadline) syscall.Errno {
	if load[uint32](t, key.address) != key.expected {
		return unix.EAGAIN
	}

	s := t.supervisor
	t.futex = key
	s.futexWaiters = append(s.futexWaiters, t)
	defer func() {
		s.futexWaiters = slices.DeleteFunc(s.futexWaiters, func(other *thread) bool { return other == t })
	}()

	if deadline.HasPassed() { // a thread that polls in this way must not starve the others
		t.letTimePass()
	}
	for !t.futex.isWoken {
		switch {
		case deadline.HasPassed():
			return unix.ETIMEDOUT
		case !t.BlockInterruptibly(deadline):
		case deadline == kernel.Deadline{}:
			return kernel.ErrRestart
		default:
			return unix.EINTR
		}
	}
	return 0
}

// wakeFutex wakes the threads that have waited longest, and returns how many.
//
// The supervisor does not know which memory processes share. So a wake of a shared futex also reaches every thread of another process
// that could be waiting for the same word. Callers must expect spurious wakes.
func (t *thread) wakeFutex(key futexWait, limit int) uintptr {
	woken, elsewhere := 0, 0
	for _, waiter := range t.supervisor.futexWaiters {
		wait := &waiter.futex
		if wait.isWoken || wait.isPrivate != key.isPrivate || wait.bits&key.bits == 0 || (wait.address^key.address)%pageSize != 0 {
			continue
		}

		switch {
		case waiter.process == t.process && wait.address == key.address:
			if woken < limit {
				waiter.endFutexWait()
				woken++
			}
		case !key.isPrivate && (wait.address == key.address || waiter.hasFutexChanged()):
			waiter.endFutexWait()
			elsewhere++
		}
	}
	return uintptr(min(woken+elsewhere, limit))
}

func (t *thread) endFutexWait() {
	t.futex.isWoken = true
	t.Wake()
}

func (t *thread) hasFutexChanged() bool {
	var word uint32
	t.Read(t.futex.address, wire.Bytes(&word))
	return word != t.futex.expected
}

// wakeChangedFutexes makes up for the wakes that Linux performs when a thread exits: of its joiners, and of its robust mutexes.
func (s *supervisor) wakeChangedFutexes() {
	for _, t := range s.futexWaiters {
		if !t.futex.isPrivate && t.hasFutexChanged() {
			t.endFutexWait()
		}
	}
}
