//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// Now returns the time of the node, in nanoseconds since 1970.
func Now() int64 { return now }

// Compute lets time pass for a computation.
func Compute(duration int64) { now += duration }

// ClockOffsets returns what to add to [Now] for a reading of the wall clock and of the monotonic clock.
func ClockOffsets() (wall, monotonic int64) { return wallOffset, -bootTime }

// CountWallClockReads records readings of the wall clock that took no system call.
func CountWallClockReads(count int64) { wallClockReads += count }

// tick is the granularity of timeouts, as on a busy machine. It lets the threads of a node wake in one step.
const tick = 1e6

// tickPhase differs between nodes. Servers seed their random numbers with the time, and could otherwise tie in every election.
var tickPhase int64

// longest is a duration that never ends, and that does not overflow.
const longest = 1 << 61

// Deadline is a point in time. The zero value is never.
type Deadline struct {
	at      int64
	isWall  bool // at is a reading of the wall clock, so the deadline moves if that clock is shifted
	isExact bool // it is not rounded to a tick
}

// After returns the deadline after a duration.
func After(duration int64) Deadline { return Deadline{at: now + min(duration, longest)} }

// ExactlyAfter is After without rounding.
func ExactlyAfter(duration int64) Deadline { return Deadline{at: now + duration, isExact: true} }

// At returns the deadline at which a clock shows a reading.
func At(clock int, reading int64) Deadline {
	if isWallClock(clock) {
		return Deadline{at: max(reading, 1), isWall: true}
	}
	return Deadline{at: reading + bootTime}
}

// Remaining returns the time until the deadline, or 0 if it has passed or is never.
func (d Deadline) Remaining() int64 {
	if d.isWall {
		return max(d.at-wallOffset-now, 0)
	}
	return max(d.at-now, 0)
}

// HasPassed reports whether the deadline has been reached.
func (d Deadline) HasPassed() bool { return d.at != 0 && d.Remaining() == 0 }

// Due returns when a wait for the deadline ends, or 0 for never.
func (d Deadline) Due() int64 {
	due := d.at
	if d.isWall {
		due = max(due-wallOffset, 1)
	}
	if d.at == 0 || d.isExact {
		return due
	}
	return (due-tickPhase+tick-1)/tick*tick + tickPhase
}

// Nanoseconds converts a struct timespec. It returns EINVAL if that is not valid.
func Nanoseconds(t syscall.Timespec) (int64, syscall.Errno) {
	switch {
	case t.Sec < 0 || t.Nsec < 0 || t.Nsec >= 1e9:
		return 0, syscall.EINVAL
	case t.Sec >= longest/1_000_000_000:
		return longest, 0
	}
	return t.Nano(), 0
}

// Timeout returns the deadline after a duration, or never if that is nil.
func Timeout(duration *syscall.Timespec) (Deadline, syscall.Errno) {
	if duration == nil {
		return Deadline{}, 0
	}
	nanoseconds, errno := Nanoseconds(*duration)
	return After(nanoseconds), errno
}

func millisecondTimeout(milliseconds int) Deadline {
	if milliseconds < 0 {
		return Deadline{}
	}
	return After(int64(milliseconds) * 1e6)
}

// sleep lets other threads run for some nanoseconds. No signal interrupts it.
func sleep(duration int64) {
	for deadline := ExactlyAfter(duration); !deadline.HasPassed(); {
		current.thread.Block(deadline)
	}
}

// nap is sleep for a call that a signal can interrupt, and reports whether the call continues.
func nap(duration int64) bool {
	current.isInterrupted = current.thread.BlockInterruptibly(After(duration))
	return !current.isInterrupted
}

// onOwnSystem answers nanosleep.
func (c *call) onOwnSystem() (uintptr, syscall.Errno) {
	return 0, sleepOnClock(unix.CLOCK_MONOTONIC, 0, c.pointer(0), c.pointer(1))
}

func sleepOnClock(clock, flags int, request, remainder pointer) syscall.Errno {
	requested, errno := Nanoseconds(*need[syscall.Timespec](request))
	if errno != 0 {
		return errno
	}
	deadline := After(max(requested, 1)) // even a sleep of no time lets others run
	if flags&unix.TIMER_ABSTIME != 0 {
		deadline = At(clock, requested)
		remainder = null
	}

	for !deadline.HasPassed() {
		if current.thread.BlockInterruptibly(deadline) {
			put(remainder, syscall.NsecToTimespec(deadline.Remaining()))
			return syscall.EINTR
		}
	}
	return 0
}

// Timer is an interval timer, a POSIX timer or a timerfd.
type Timer struct {
	Clock int
	// Expire is called between the turns of threads, with the number of expirations.
	Expire func(count int64)

	deadline Deadline
	interval int64
}

// TimerSetting is a struct itimerspec.
type TimerSetting struct{ Interval, Value syscall.Timespec }

var armedTimers []*Timer

// Setting returns the timer's interval, and the time until it expires.
func (t *Timer) Setting() TimerSetting {
	remaining := t.deadline.Remaining()
	if t.deadline.HasPassed() {
		remaining = 1 // 0 would mean that it is not armed
	}
	return TimerSetting{syscall.NsecToTimespec(t.interval), syscall.NsecToTimespec(remaining)}
}

// Set arms the timer, or stops it if the value is zero. flags may have TIMER_ABSTIME.
func (t *Timer) Set(setting TimerSetting, flags int) syscall.Errno {
	value, errno := Nanoseconds(setting.Value)
	interval, intervalErrno := Nanoseconds(setting.Interval)
	if errno != 0 || intervalErrno != 0 {
		return syscall.EINVAL
	}

	t.Stop()
	t.interval = interval
	isCPUTime := t.Clock < 0 || t.Clock == unix.CLOCK_PROCESS_CPUTIME_ID || t.Clock == unix.CLOCK_THREAD_CPUTIME_ID
	switch {
	case value == 0 || isCPUTime:
		return 0
	case flags&unix.TIMER_ABSTIME != 0:
		t.deadline = At(t.Clock, value)
	default:
		t.deadline = After(value)
	}
	armedTimers = append(armedTimers, t)
	return 0
}

// Stop disarms the timer.
func (t *Timer) Stop() {
	t.deadline = Deadline{}
	armedTimers = without(armedTimers, t)
}

// FireTimers lets the timers expire that are due, and returns when the next one is, or 0.
func FireTimers() (next int64) {
	isDue := func(t *Timer) bool { return t.deadline.Due() <= now }
	for i := slices.IndexFunc(armedTimers, isDue); i >= 0; i = slices.IndexFunc(armedTimers, isDue) {
		armedTimers[i].fire()
	}

	for _, t := range armedTimers {
		if due := t.deadline.Due(); next == 0 || due < next {
			next = due
		}
	}
	return next
}

func (t *Timer) fire() {
	if t.interval == 0 {
		t.Stop()
		t.Expire(1)
		return
	}

	late := now - t.deadline.at
	if t.deadline.isWall {
		late += wallOffset
	}
	count := 1 + max(late, 0)/t.interval
	t.deadline.at += count * t.interval
	t.Expire(count)
}
