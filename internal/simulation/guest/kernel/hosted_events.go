//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"encoding/binary"
	"math"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// onEventSource answers the calls about eventfd, timerfd and signalfd.
func (c *call) onEventSource() (uintptr, syscall.Errno) {
	readWrite := openState{flags: syscall.O_RDWR}
	switch c.trap {
	case unix.SYS_EVENTFD2:
		e := &counter{openState: readWrite, value: uint64(uint32(c.args[0])), isSemaphore: c.int(1)&unix.EFD_SEMAPHORE != 0}
		return open(e, c.int(1)), 0

	case unix.SYS_TIMERFD_CREATE:
		t := &timerCounter{counter: counter{openState: readWrite}}
		t.timer = Timer{Clock: c.int(0), Expire: func(count int64) { t.add(uint64(count)) }}
		return open(t, c.int(1)), 0

	case unix.SYS_SIGNALFD4:
		set := *need[uint64](c.pointer(1))
		if c.int(0) == -1 {
			return open(&signalQueue{openState: readWrite, set: set}, c.int(3)), 0
		}
		queue, errno := objectAt[*signalQueue](c.int(0))
		if errno == 0 {
			queue.set = set
			queue.notify(readable)
		}
		return c.args[0], errno
	}
	return 0, c.onTimerCounter()
}

// objectAt returns the object behind a descriptor, which must be of one type.
func objectAt[T object](fd int) (found T, errno syscall.Errno) {
	d := lookUp(fd)
	if d == nil {
		return found, syscall.EBADF
	}
	found, isRightType := d.object.(T)
	if !isRightType {
		return found, syscall.EINVAL
	}
	return found, 0
}

// counter is an eventfd.
type counter struct {
	openState
	value       uint64
	isSemaphore bool
}

const counterSize = 8

func (e *counter) add(amount uint64) {
	e.value += amount
	e.notify(readable)
}

func (e *counter) read(buffer []byte) (int, syscall.Errno) {
	switch {
	case len(buffer) < counterSize:
		return 0, syscall.EINVAL
	case e.value == 0:
		return 0, syscall.EAGAIN
	}

	taken := e.value
	if e.isSemaphore {
		taken = 1
	}
	e.value -= taken
	e.blocked.wakeAll()
	binary.LittleEndian.PutUint64(buffer, taken)
	return counterSize, 0
}

func (e *counter) write(data []byte) (int, syscall.Errno) {
	amount := wire.Value[uint64](data)
	switch {
	case len(data) < counterSize || amount == math.MaxUint64:
		return 0, syscall.EINVAL
	case amount > math.MaxUint64-1-e.value:
		return 0, syscall.EAGAIN
	}
	e.add(amount)
	return counterSize, 0
}

func (e *counter) close() {}

func (e *counter) events() int16 {
	if e.value > 0 {
		return pollIn | pollOut
	}
	return pollOut
}

// timerCounter is a timerfd.
type timerCounter struct {
	counter
	timer Timer
}

func (t *timerCounter) write([]byte) (int, syscall.Errno) { return 0, syscall.EINVAL }

func (t *timerCounter) close() { t.timer.Stop() }

func (t *timerCounter) events() int16 { return t.counter.events() & pollIn }

func (c *call) onTimerCounter() syscall.Errno {
	t, errno := objectAt[*timerCounter](c.int(0))
	if errno != 0 {
		return errno
	}
	if c.trap == unix.SYS_TIMERFD_GETTIME {
		put(c.pointer(1), t.timer.Setting())
		return 0
	}

	put(c.pointer(3), t.timer.Setting())
	t.value = 0
	return t.timer.Set(*need[TimerSetting](c.pointer(2)), c.int(1))
}

// SignalInfo is a siginfo_t.
type SignalInfo struct {
	Signal, Errno, Code, _ int32
	PID                    int32 // or the ID of a timer
	UID                    uint32
	Value                  uint64 // or the status of a child
	UserTime, SystemTime   int64  // of a child
	_                      [80]byte
}

// signalQueue is a signalfd. It shows the signals of whichever thread reads or polls it.
type signalQueue struct {
	openState
	set uint64
}

// NoteSignal wakes the threads that wait for a signalfd of the process.
func (p *Process) NoteSignal() {
	for _, d := range p.descriptors {
		if d == nil {
			continue
		}
		if queue, ok := d.object.(*signalQueue); ok {
			queue.notify(readable)
		}
	}
}

func (q *signalQueue) read(buffer []byte) (int, syscall.Errno) {
	var record unix.SignalfdSiginfo
	encoded := wire.Bytes(&record)
	if len(buffer) < len(encoded) {
		return 0, syscall.EINVAL
	}

	n := 0
	for n+len(encoded) <= len(buffer) {
		info, ok := current.thread.TakeSignal(q.set)
		if !ok {
			break
		}
		record = unix.SignalfdSiginfo{
			Signo: uint32(info.Signal), Code: info.Code, Pid: uint32(info.PID), Uid: info.UID,
			Status: int32(info.Value), Int: int32(info.Value), Ptr: info.Value,
		}
		n += copy(buffer[n:], encoded)
	}
	if n == 0 {
		return 0, syscall.EAGAIN
	}
	return n, 0
}

func (q *signalQueue) write([]byte) (int, syscall.Errno) { return 0, syscall.EINVAL }

func (q *signalQueue) close() {}

func (q *signalQueue) events() int16 {
	if current.thread.PendingSignals()&q.set != 0 {
		return pollIn
	}
	return 0
}
