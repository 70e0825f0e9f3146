//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// pipeSize is the default capacity of a pipe in bytes.
const pipeSize = 64 << 10

// atomicPipeWrite is PIPE_BUF: a write of at most this many bytes is never split.
const atomicPipeWrite = 4096

// stream is the state of a connection or pipe.
type stream struct {
	peer         *socket // the other end, if it is on this node and still open
	inbox        byteQueue
	pipeCapacity int // 0 means pipeSize

	endOfInput   bool // the other end has finished sending
	endOfOutput  bool // this end has finished sending
	isResultOwed bool // connect has returned without the result of the handshake

	// These are about connections to other hosts.
	sendRoom     int  // how many more bytes can be sent before asking the coordinator
	awaitingRoom bool // a Blocked frame has not been answered yet
	throttled    bool // the coordinator has been told that the inbox is full
}

// byteQueue is a buffer that reuses its memory.
type byteQueue struct {
	bytes []byte
	start int
}

func (q *byteQueue) size() int { return len(q.bytes) - q.start }

func (q *byteQueue) add(data []byte) {
	if q.start > q.size() {
		q.bytes = q.bytes[:copy(q.bytes, q.bytes[q.start:])]
		q.start = 0
	}
	q.bytes = append(q.bytes, data...)
}

// join connects two sockets of this node.
func join(a, b *socket) {
	a.peer = b
	b.peer = a
	a.connection = connected
	b.connection = connected
}

// openPair joins two sockets, and stores their descriptors.
func openPair(a, b *socket, flags int, result *[2]int32) {
	join(a, b)
	result[0] = int32(open(a, flags))
	result[1] = int32(open(b, flags))
}

func (c *call) pipe() syscall.Errno {
	reader := newSocket(pipeFamily, syscall.SOCK_STREAM)
	reader.flags = syscall.O_RDONLY
	writer := newSocket(pipeFamily, syscall.SOCK_STREAM)
	writer.flags = syscall.O_WRONLY

	openPair(reader, writer, c.int(1), at[[2]int32](c.pointer(0)))
	return 0
}

func (c *call) socketPair() syscall.Errno {
	kind := c.int(1) &^ (syscall.SOCK_NONBLOCK | syscall.SOCK_CLOEXEC)
	if c.int(0) != syscall.AF_UNIX || kind != syscall.SOCK_STREAM {
		_, errno := c.unsupported(uintptr(kind))
		return errno
	}

	openPair(newSocket(syscall.AF_UNIX, kind), newSocket(syscall.AF_UNIX, kind), c.int(1), at[[2]int32](c.pointer(3)))
	return 0
}

// maxBacklog is net.core.somaxconn.
const maxBacklog = 4096

func (s *socket) listen(backlogLimit uint32) syscall.Errno {
	s.backlogLimit = min(backlogLimit, maxBacklog)

	switch {
	case s.kind != syscall.SOCK_STREAM:
		return syscall.EOPNOTSUPP
	case s.connection == listening:
		return 0
	case s.connection != unconnected:
		return syscall.EINVAL
	}
	if s.local == (address{}) {
		if errno := s.bind(address{}); errno != 0 {
			return errno
		}
	}
	if s.family != syscall.AF_UNIX && s.conflictsAt(s.local) { // SO_REUSEADDR shares a port only until one socket listens
		return syscall.EADDRINUSE
	}

	s.connection = listening
	s.expose(wire.Listen)
	return 0
}

// enqueue adds a new connection to a listener's backlog.
func (s *socket) enqueue(local, remote address) *socket {
	accepted := newSocket(s.family, s.kind)
	accepted.local = local
	accepted.remote = remote
	accepted.connection = connected
	accepted.options = append(accepted.options, s.options...)

	s.backlog = append(s.backlog, accepted)
	s.notify(readable)
	return accepted
}

func (c *call) accept(s *socket) (uintptr, syscall.Errno) {
	if s.connection != listening {
		return 0, syscall.EINVAL
	}
	for len(s.backlog) == 0 {
		if !s.retry(syscall.EAGAIN, readable) {
			return 0, syscall.EAGAIN
		}
	}

	accepted := s.backlog[0]
	s.backlog = s.backlog[1:]
	accepted.remote.write(s.family, c.pointer(1), at[uint32](c.pointer(2)))

	flags := 0
	if c.trap == syscall.SYS_ACCEPT4 {
		flags = c.int(3)
	}
	return open(accepted, flags), 0
}

func (s *socket) connectStream() syscall.Errno {
	to := s.remote.ip
	if s.family == syscall.AF_UNIX || isLocal(to) {
		if listener := findReceiver(syscall.SOCK_STREAM, s.remote, s.local); listener != nil {
			join(s, listener.enqueue(s.remote, s.local))
			if s.family == syscall.AF_UNIX || s.flags&syscall.O_NONBLOCK == 0 {
				return 0
			}

			// Linux does not report a TCP handshake within the same call, and Galera depends on that.
			s.isResultOwed = true
			s.notify(writable)
			return syscall.EINPROGRESS
		}
		if s.family == syscall.AF_UNIX || !shared.IsClient {
			return syscall.ECONNREFUSED
		}
		to = shared.Address
	}

	s.connection = connecting
	s.sendRoom = wire.Window
	timeouts := s.timeouts()
	s.register(wire.Frame{Kind: wire.Dial, A: wire.Endpoint(to, s.remote.port), B: int64(s.local.port), Data: wire.Bytes(&timeouts)})
	return s.awaitHandshake(syscall.EINPROGRESS)
}

// awaitHandshake returns the result of connect, or unfinished if the call cannot wait for it.
func (s *socket) awaitHandshake(unfinished syscall.Errno) syscall.Errno {
	s.isResultOwed = true
	for s.connection == connecting {
		if !s.retry(syscall.EAGAIN, writable) {
			return unfinished
		}
	}

	s.isResultOwed = false
	if s.connection == broken && s.pendingError == 0 {
		return syscall.ECONNABORTED // the caller has already read the reason
	}
	return s.takeError()
}

func (s *socket) readStream(buffer []byte, peek bool) (int, syscall.Errno) {
	if s.inbox.size() > 0 {
		ioPoint()
	}

	switch {
	case s.inbox.size() > 0:
	case s.pendingError != 0:
		return 0, s.takeError()
	case s.connection == unconnected || s.connection == listening:
		return 0, syscall.ENOTCONN
	case s.endOfInput || s.connection == broken || len(buffer) == 0:
		return 0, 0
	default:
		return 0, syscall.EAGAIN
	}

	n := s.passed.consume(min(len(buffer), s.inbox.size()), peek)
	copy(buffer[:n], s.inbox.bytes[s.inbox.start:])
	if peek {
		return n, 0
	}

	wasFull := s.inbox.size() >= s.capacity()
	s.inbox.start += n
	if s.peer != nil && wasFull {
		s.peer.notify(writable)
	}
	if s.throttled && s.inbox.size() < s.capacity()/2 {
		s.throttled = false
		transmit(wire.Frame{Kind: wire.Throttle, ID: s.id})
	}
	return n, 0
}

func (s *socket) capacity() int {
	if s.family == pipeFamily {
		return max(s.pipeCapacity, pipeSize)
	}
	return wire.Window
}

// sizeOfPipe returns the capacity of a pipe, after it has raised it if that is wanted. Linux may also grant more than was requested.
func (s *socket) sizeOfPipe(raise bool, requested int) uintptr {
	if raise {
		s.pipeCapacity = max(s.pipeCapacity, requested)
	}
	if raise && s.peer != nil {
		s.peer.pipeCapacity = s.pipeCapacity
		s.peer.notify(writable)
	}
	return uintptr(s.capacity())
}

func (s *socket) writeStream(data []byte) (int, syscall.Errno) {
	ioPoint()

	switch {
	case s.pendingError != 0:
		return 0, s.takeError()
	case s.connection == connecting:
		return 0, syscall.EAGAIN
	case s.connection != connected || s.endOfOutput:
		return 0, syscall.EPIPE
	case len(data) == 0:
		return 0, 0
	case s.id != 0:
		return s.writeRemote(data)
	case s.peer != nil:
		return s.writeLocal(data)
	case s.family == pipeFamily || s.family == syscall.AF_UNIX:
		return 0, syscall.EPIPE
	}

	// TCP learns that the other end has closed only from the reset that answers this write.
	s.connection = broken
	return len(data), 0
}

func (s *socket) writeLocal(data []byte) (int, syscall.Errno) {
	room := s.capacity() - s.peer.inbox.size()
	if room <= 0 {
		return 0, syscall.EAGAIN
	}
	n := min(len(data), max(room, atomicPipeWrite))

	s.peer.inbox.add(data[:n])
	s.peer.notify(readable)
	return n, 0
}

// writeRemote does not track acknowledgments. It asks for room only once it has sent a whole window, which most connections never do.
func (s *socket) writeRemote(data []byte) (int, syscall.Errno) {
	if s.outOfRoom() {
		return 0, syscall.EAGAIN
	}

	n := min(len(data), s.sendRoom)
	s.sendRoom -= n
	transmit(wire.Frame{Kind: wire.Data, ID: s.id, Data: data[:n]})
	return n, 0
}

// outOfRoom reports whether the send buffer may be full. If so, the socket is notified once it has room.
func (s *socket) outOfRoom() bool {
	if s.sendRoom == 0 && !s.awaitingRoom {
		s.awaitingRoom = true
		transmit(wire.Frame{Kind: wire.Blocked, ID: s.id})
	}
	return s.sendRoom == 0
}

func (s *socket) shutdown(how int) syscall.Errno {
	if s.connection != connected {
		return syscall.ENOTCONN
	}

	if how != syscall.SHUT_WR {
		s.endInput()
	}
	if how == syscall.SHUT_RD || s.endOfOutput || s.kind != syscall.SOCK_STREAM {
		return 0
	}

	s.endOfOutput = true
	s.notify(writable)
	if s.peer != nil {
		s.peer.endInput()
	} else if s.id != 0 {
		transmit(wire.Frame{Kind: wire.Shutdown, ID: s.id})
	}
	return 0
}

func (s *socket) endInput() {
	s.endOfInput = true
	s.notify(readable)
}

func (s *socket) fail(errno syscall.Errno) {
	if s.connection == broken {
		return
	}

	// A reset after an orderly close only makes writes fail.
	if !s.endOfInput {
		s.pendingError = errno
	}
	s.connection = broken
	s.notify(readable + writable)
}

// disconnect tells the other end, or the coordinator, that the socket is gone.
func (s *socket) disconnect(reset bool) {
	s.connection = broken

	if s.id != 0 {
		frame := wire.Frame{Kind: wire.Close, ID: s.id}
		if reset {
			frame.A = 1
		}
		transmit(frame)
		delete(socketsByID, s.id)
	}

	if peer := s.peer; peer != nil {
		peer.peer = nil
		if reset {
			peer.fail(syscall.ECONNRESET)
		}
		peer.endOfInput = true
		peer.notify(readable + writable)
	}
}

// receiveConnection handles a wire.Accepted frame for a port that has a listener.
func receiveConnection(port uint16, frame wire.Frame) {
	to := ownAddress(port)
	from := endpointAddress(frame.B)

	accepted := findReceiver(syscall.SOCK_STREAM, to, from).enqueue(to, from)
	accepted.id = uint64(frame.A)
	accepted.sendRoom = wire.Window
	socketsByID[accepted.id] = accepted
	if accepted.timeouts() != (wire.Timeouts{}) {
		accepted.reportTimeouts()
	}
}

func (s *socket) receiveStreamFrame(frame wire.Frame) {
	switch frame.Kind {
	case wire.Connected:
		s.connection = connected
		s.reportTimeouts() // they may have changed during the handshake
		s.notify(writable)

	case wire.Data:
		s.inbox.add(frame.Data)
		s.notify(readable)
		if !s.throttled && s.inbox.size() >= s.capacity() {
			s.throttled = true
			transmit(wire.Frame{Kind: wire.Throttle, ID: s.id, A: 1})
		}

	case wire.Shutdown:
		s.endInput()

	case wire.Failed:
		// A shutdown for writing makes a request for room fail, but the socket can still read.
		if errno := syscall.Errno(frame.A); errno != syscall.EPIPE || !s.endOfOutput || s.endOfInput {
			s.fail(errno)
		}

	case wire.Room:
		s.sendRoom = int(frame.A)
		s.awaitingRoom = false
		s.notify(writable)

	default:
	}
}
