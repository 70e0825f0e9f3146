//go:build linux && (amd64 || capsize_guest)

package kernel

import "syscall"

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

// pollers holds the callers of poll and select. A change to any descriptor wakes them all, because they are few.
var pollers waitQueue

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
	return eventsOf(d.object)
}

// pollable is an object that is not always ready.
type pollable interface{ events() int16 }

func eventsOf(o object) int16 {
	if p, ok := o.(pollable); ok {
		return p.events()
	}
	return pollIn | pollOut
}

func (s *socket) events() int16 {
	if s.family == pipeFamily {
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
	case s.kind == syscall.SOCK_DGRAM, s.endOfOutput:
		return false
	case s.connection != connected:
		return s.connection == listening || s.connection == connecting
	case s.id != 0:
		return s.outOfRoom()
	}
	return s.peer != nil && s.peer.inbox.size() >= s.capacity()
}
