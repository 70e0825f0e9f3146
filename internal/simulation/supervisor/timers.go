//go:build linux && amd64

package supervisor

import (
	"cmp"
	"slices"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
)

// timers are the timers of a process that send signals.
type timers struct {
	alarm *kernel.Timer
	posix []*kernel.Timer // by ID; nil if it has been deleted
}

func (m *timers) deletePOSIX() {
	for _, timer := range m.posix {
		if timer != nil {
			timer.Stop()
		}
	}
	m.posix = nil
}

func (m *timers) stop() {
	m.deletePOSIX()
	if m.alarm != nil {
		m.alarm.Stop()
	}
}

// intervalTimer returns a timer of setitimer. Those of CPU time never expire, so they need no state.
func (p *process) intervalTimer(which uintptr) *kernel.Timer {
	if which != uintptr(unix.ItimerReal) {
		return &kernel.Timer{Clock: unix.CLOCK_PROCESS_CPUTIME_ID}
	}
	if p.timers.alarm == nil {
		p.timers.alarm = &kernel.Timer{Clock: unix.CLOCK_MONOTONIC, Expire: func(int64) { p.send(unix.SIGALRM) }}
	}
	return p.timers.alarm
}

// onTimer answers the calls about interval timers and POSIX timers.
func (t *thread) onTimer(trap uintptr, args [6]uintptr) (uintptr, syscall.Errno) {
	p := t.process
	switch trap {
	case unix.SYS_ALARM:
		timer := p.intervalTimer(uintptr(unix.ItimerReal))
		previous := timer.Setting().Value
		errno := timer.Set(kernel.TimerSetting{Value: syscall.Timespec{Sec: int64(uint32(args[0]))}}, 0)
		return uintptr((previous.Nano() + 1e9 - 1) / 1e9), errno

	case unix.SYS_GETITIMER:
		store(t, args[1], inMicroseconds(p.intervalTimer(args[0]).Setting()))
		return 0, 0

	case unix.SYS_SETITIMER:
		timer := p.intervalTimer(args[0])
		setting := *cmp.Or(loadOptional[kernel.TimerSetting](t, args[1]), &kernel.TimerSetting{})
		setting.Interval.Nsec *= 1000
		setting.Value.Nsec *= 1000
		store(t, args[2], inMicroseconds(timer.Setting()))
		return 0, timer.Set(setting, 0)

	case unix.SYS_TIMER_CREATE:
		t.createTimer(int(int32(args[0])), loadOptional[signalEvent](t, args[1]), args[2])
		return 0, 0
	}
	return 0, t.onPOSIXTimer(trap, args)
}

// inMicroseconds converts a setting to a struct itimerval.
func inMicroseconds(s kernel.TimerSetting) [2]syscall.Timeval {
	return [2]syscall.Timeval{syscall.NsecToTimeval(s.Interval.Nano()), syscall.NsecToTimeval(s.Value.Nano())}
}

// signalEvent is the start of a struct sigevent.
type signalEvent struct {
	value                  uint64
	signal, method, thread int32
}

func (t *thread) createTimer(clock int, event *signalEvent, result uintptr) {
	p := t.process
	id := int32(len(p.timers.posix))
	event = cmp.Or(event, &signalEvent{value: uint64(id), signal: int32(unix.SIGALRM)})
	store(t, result, id)
	p.timers.posix = append(p.timers.posix, &kernel.Timer{Clock: clock, Expire: func(int64) { p.announce(id, *event) }})
}

// announce sends the signal of a POSIX timer.
func (p *process) announce(timer int32, event signalEvent) {
	const fromTimer, toNobody, toThread = -2, 1, 4 // SI_TIMER, SIGEV_NONE, SIGEV_THREAD_ID

	info := kernel.SignalInfo{Signal: event.signal, Code: fromTimer, PID: timer, Value: event.value}
	switch i := slices.Index(p.Threads, int(event.thread)); {
	case event.method == toNobody:
	case event.method != toThread:
		_, _, _ = unix.RawSyscall(unix.SYS_RT_SIGQUEUEINFO, uintptr(p.realID), uintptr(event.signal), uintptr(unsafe.Pointer(&info)))
		p.noteSignal()
	case i >= 0:
		t := p.threads[i]
		_, _, _ = unix.RawSyscall6(unix.SYS_RT_TGSIGQUEUEINFO, uintptr(p.realID), uintptr(t.realID), uintptr(event.signal),
			uintptr(unsafe.Pointer(&info)), 0, 0)
		t.noteSignal()
	}
}

func (t *thread) onPOSIXTimer(trap uintptr, args [6]uintptr) syscall.Errno {
	all := t.process.timers.posix
	id := int(uint32(args[0]))
	if id >= len(all) || all[id] == nil {
		return unix.EINVAL
	}

	switch timer := all[id]; trap {
	case unix.SYS_TIMER_SETTIME:
		setting := load[kernel.TimerSetting](t, args[2])
		store(t, args[3], timer.Setting())
		return timer.Set(setting, int(args[1]))
	case unix.SYS_TIMER_GETTIME:
		store(t, args[1], timer.Setting())
	case unix.SYS_TIMER_DELETE:
		timer.Stop()
		all[id] = nil
	}
	return 0
}
