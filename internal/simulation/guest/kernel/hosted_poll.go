//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// await waits until the object may be ready, and reports whether the call continues.
func (s *openState) await(direction int32) bool {
	timeout := s.receiveTimeout
	if direction == writable {
		timeout = s.sendTimeout
	}
	if timeout != 0 && current.timeout == (Deadline{}) {
		current.timeout = After(timeout)
	}
	if current.timeout.HasPassed() {
		return false
	}

	current.isInterrupted = s.blocked.waitUntil(current.timeout)
	return !current.isInterrupted
}

// onEvents answers the calls that wait for several descriptors, and those that create descriptors for events.
func (c *call) onEvents() (uintptr, syscall.Errno) {
	switch c.trap {
	case unix.SYS_POLL:
		return pollUntil(arrayAt[pollRequest](c.pointer(0), c.args[1]), millisecondTimeout(c.int(2)))
	case unix.SYS_SELECT, unix.SYS_PSELECT6:
		return c.selectDescriptors()
	case unix.SYS_EPOLL_CREATE1:
		return open(&epoll{openState: openState{flags: syscall.O_RDWR}}, c.int(0)), 0
	case unix.SYS_EPOLL_CTL, unix.SYS_EPOLL_WAIT, unix.SYS_EPOLL_PWAIT, unix.SYS_EPOLL_PWAIT2:
		return c.onEpoll()
	}
	return c.onEventSource()
}

// poll answers ppoll.
func (c *call) poll() (uintptr, syscall.Errno) {
	deadline, errno := Timeout(at[syscall.Timespec](c.pointer(2)))
	if errno != 0 {
		return 0, errno
	}
	return pollUntil(arrayAt[pollRequest](c.pointer(0), c.args[1]), deadline)
}

func pollUntil(requests []pollRequest, deadline Deadline) (uintptr, syscall.Errno) {
	for {
		if ready := pollOnce(requests); ready > 0 || deadline.HasPassed() {
			return ready, 0
		}
		if pollers.waitUntil(deadline) {
			return 0, syscall.EINTR
		}
	}
}

// selectEvents has the events that make a descriptor ready for each set of select.
var selectEvents = [3]int16{pollIn | pollHangUp | pollError, pollOut | pollError, 0}

func (c *call) selectDescriptors() (uintptr, syscall.Errno) {
	count := c.int(0)
	if count < 0 {
		return 0, syscall.EINVAL
	}
	var sets [3][]uint64
	for i := range sets {
		if c.pointer(1+i) != null {
			sets[i] = arrayAt[uint64](c.pointer(1+i), uintptr(count+63)/64)
		}
	}

	unit := int64(1)
	if c.trap == unix.SYS_SELECT {
		unit = 1000
	}
	var deadline Deadline
	timeout := at[[2]int64](c.pointer(4)) // seconds, and a fraction of one
	if timeout != nil {
		deadline = After(min(timeout[0], longest/1_000_000_000)*1e9 + timeout[1]*unit)
		defer func() { *timeout = [2]int64{deadline.Remaining() / 1e9, deadline.Remaining() % 1e9 / unit} }()
	}

	for {
		results, ready, errno := selectOnce(sets, count)
		if errno != 0 {
			return 0, errno
		}
		if ready > 0 || deadline.HasPassed() {
			for i := range sets {
				copy(sets[i], results[i])
			}
			return ready, 0
		}
		if pollers.waitUntil(deadline) {
			return 0, syscall.EINTR
		}
	}
}

func selectOnce(sets [3][]uint64, count int) (results [3][]uint64, ready uintptr, errno syscall.Errno) {
	for i, set := range sets {
		results[i] = make([]uint64, len(set))
		for fd := range min(count, 64*len(set)) {
			bit := uint64(1) << (fd % 64)
			if set[fd/64]&bit == 0 {
				continue
			}
			events := pendingEvents(fd)
			if events == pollInvalid {
				return results, 0, syscall.EBADF
			}
			if events&selectEvents[i] != 0 {
				results[i][fd/64] |= bit
				ready++
			}
		}
	}
	return results, ready, 0
}

// epoll is an epoll instance. Its interests are kept by the objects that it watches, so they disappear with those.
type epoll struct {
	openState
	candidates []*interest // that may be ready, in the order of their events
}

// interest is the registration of a descriptor with an epoll instance.
type interest struct {
	owner       *epoll
	fd          int
	target      object
	event       unix.EpollEvent
	isCandidate bool
	isDisabled  bool // it has been removed, or has fired with EPOLLONESHOT
}

type watchers []*interest

func (s *openState) forgetClosedWatchers() {
	s.watchers = slices.DeleteFunc(s.watchers, func(i *interest) bool { return len(i.owner.descriptors) == 0 })
}

func (s *openState) notifyWatchers(int32) {
	s.signalOwner()
	s.forgetClosedWatchers()
	for _, i := range s.watchers {
		i.nominate()
	}
}

func (i *interest) nominate() {
	if !i.isCandidate {
		i.isCandidate = true
		i.owner.candidates = append(i.owner.candidates, i)
		i.owner.notify(readable)
	} else {
		i.owner.blocked.wakeAll()
	}
}

func (i *interest) pending() uint32 {
	if i.isDisabled || len(i.target.state().descriptors) == 0 {
		return 0
	}
	return uint32(eventsOf(i.target)) & (i.event.Events | pollError | pollHangUp)
}

func (e *epoll) read([]byte) (int, syscall.Errno) { return 0, syscall.EINVAL }

func (e *epoll) write([]byte) (int, syscall.Errno) { return 0, syscall.EINVAL }

func (e *epoll) close() {}

func (e *epoll) events() int16 {
	e.candidates = slices.DeleteFunc(e.candidates, func(i *interest) bool {
		i.isCandidate = i.pending() != 0
		return !i.isCandidate
	})
	if len(e.candidates) > 0 {
		return pollIn
	}
	return 0
}

func (c *call) onEpoll() (uintptr, syscall.Errno) {
	d := lookUp(c.int(0))
	if d == nil {
		return 0, syscall.EBADF
	}
	e, isEpoll := d.object.(*epoll)
	if !isEpoll {
		return 0, syscall.EINVAL
	}
	if c.trap == unix.SYS_EPOLL_CTL {
		return 0, e.control(c.int(1), c.int(2), c.pointer(3))
	}

	deadline := millisecondTimeout(c.int(3))
	if c.trap == unix.SYS_EPOLL_PWAIT2 {
		var errno syscall.Errno
		if deadline, errno = Timeout(at[syscall.Timespec](c.pointer(3))); errno != 0 {
			return 0, errno
		}
	}
	return e.wait(c.pointer(1), c.int(2), deadline)
}

func (e *epoll) control(operation, fd int, event pointer) syscall.Errno {
	d := lookUp(fd)
	if d == nil {
		return syscall.EBADF
	}
	if _, isPollable := d.object.(pollable); !isPollable {
		return syscall.EPERM
	}

	s := d.state()
	s.forgetClosedWatchers() // PostgreSQL creates an instance for a single wait
	index := slices.IndexFunc(s.watchers, func(i *interest) bool { return i.owner == e && i.fd == fd })
	switch {
	case d.object == object(e):
		return syscall.EINVAL
	case operation == unix.EPOLL_CTL_ADD && index >= 0:
		return syscall.EEXIST
	case operation == unix.EPOLL_CTL_ADD:
		index = len(s.watchers)
		s.watchers = append(s.watchers, &interest{owner: e, fd: fd, target: d.object})
	case index < 0:
		return syscall.ENOENT
	case operation == unix.EPOLL_CTL_DEL:
		s.watchers[index].isDisabled = true
		s.watchers = slices.Delete(s.watchers, index, index+1)
		return 0
	}

	i := s.watchers[index]
	i.event = *need[unix.EpollEvent](event)
	i.isDisabled = false
	i.nominate()
	return 0
}

func (e *epoll) wait(results pointer, limit int, deadline Deadline) (uintptr, syscall.Errno) {
	if limit <= 0 {
		return 0, syscall.EINVAL
	}
	for e.events() == 0 {
		if deadline.HasPassed() {
			return 0, 0
		}
		if e.blocked.waitUntil(deadline) {
			return 0, syscall.EINTR
		}
	}

	taken := e.candidates[:min(limit, len(e.candidates))]
	e.candidates = slices.Clone(e.candidates[len(taken):])
	var encoded []byte
	for _, i := range taken {
		event := i.event
		event.Events = i.pending()
		encoded = append(encoded, wire.Bytes(&event)...)

		i.isDisabled = i.event.Events&unix.EPOLLONESHOT != 0
		i.isCandidate = i.event.Events&unix.EPOLLET == 0
		if i.isCandidate { // a level-triggered interest is examined again, after the others
			e.candidates = append(e.candidates, i)
		}
	}
	copyOut(results, encoded)
	return uintptr(len(taken)), 0
}
