//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"
)

// pollRequest is a struct pollfd.
type pollRequest struct {
	fd              int32
	wanted, pending int16
}

// The events of a pollRequest.
const (
	pollIn         = 0x1
	pollOut        = 0x4
	pollError      = 0x8
	pollHangUp     = 0x10
	pollInvalid    = 0x20
	pollReadHangUp = 0x2000
)

// pollers holds the goroutines in ppoll. A change to any descriptor wakes them all, because few servers make that call.
var pollers waitQueue

// poll answers ppoll.
func (c *call) poll() uintptr {
	requests := unsafe.Slice((*pollRequest)(c.pointer(0)), c.args[1])
	timeout := (*syscall.Timespec)(c.pointer(2))
	if ready := pollOnce(requests); ready > 0 || timeout != nil && timeout.Nano() <= 0 {
		return ready
	}

	deadline := int64(1<<63 - 1)
	if timeout != nil {
		deadline = now + timeout.Nano()
		go wakePollersAfter(timeout.Nano())
	}
	for {
		pollers.wait()
		if ready := pollOnce(requests); ready > 0 || now >= deadline {
			return ready
		}
	}
}

func wakePollersAfter(duration int64) {
	timeSleep(duration)
	pin()
	pollers.wakeAll()
	unpin()
}

// pollOnce stores the pending events, and returns how many requests have any.
func pollOnce(requests []pollRequest) (ready uintptr) {
	for i := range requests {
		r := &requests[i]
		r.pending = pendingEvents(int(r.fd)) & (r.wanted | pollError | pollHangUp | pollInvalid)
		if r.pending != 0 {
			ready++
		}
	}
	return ready
}

func pendingEvents(fd int) int16 {
	d := lookUp(fd)
	switch {
	case fd < 0:
		return 0
	case d == nil:
		return pollInvalid
	}

	s, isSocket := d.object.(*socket)
	switch {
	case !isSocket:
		return pollIn | pollOut
	case s.family == pipeFamily:
		return s.pipeEvents()
	}
	return s.socketEvents()
}

func (s *socket) pipeEvents() (events int16) {
	if s.flags&syscall.O_ACCMODE == syscall.O_WRONLY {
		if s.peer == nil {
			return pollOut | pollError
		}
		return s.socketEvents() & pollOut
	}

	if s.peer == nil {
		events = pollHangUp
	}
	if s.inbox.size() > 0 {
		events |= pollIn
	}
	return events
}

func (s *socket) socketEvents() (events int16) {
	if s.inbox.size() > 0 || len(s.backlog) > 0 || len(s.datagrams.waiting) > 0 {
		events |= pollIn
	}
	if s.endOfInput || s.connection == broken {
		events |= pollIn | pollReadHangUp
	}
	if s.endOfInput && s.endOfOutput || s.connection == broken {
		events |= pollHangUp
	}
	if s.pendingError != 0 {
		events |= pollError
	}
	if !s.writeWouldBlock() {
		events |= pollOut
	}
	return events
}

func (s *socket) writeWouldBlock() bool {
	switch {
	case s.kind == syscall.SOCK_DGRAM:
		return false
	case s.connection != connected:
		return s.connection == listening || s.connection == connecting
	case s.id != 0:
		return s.outOfRoom()
	}
	return s.peer != nil && s.peer.inbox.size() >= s.capacity()
}
