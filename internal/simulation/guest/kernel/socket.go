//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// pipeFamily is the family of the two ends of a pipe, which are otherwise stream sockets.
const pipeFamily = -1

// socket is a stream or datagram socket. Traffic within the node never leaves the kernel.
type socket struct {
	openState
	family, kind  int
	local, remote address
	options       []socketOption
	wasInfoRead   bool // TCP_INFO
	// id is the socket's name in frames. It is 0 unless the coordinator knows the socket.
	id uint64
	// isExposed means that other hosts can reach its port. Of the sockets that share a port, only one has an id.
	isExposed bool

	connection   connectionState
	pendingError syscall.Errno // the next call returns it

	stream
	backlog      []*socket // the connections that a listener has not accepted yet
	backlogLimit uint32    // only TCP_INFO shows it
	datagrams    datagramQueue
	passed       passedDescriptors
}

type connectionState int

const (
	unconnected connectionState = iota
	listening
	connecting
	connected
	broken
)

var (
	boundSockets []*socket
	socketsByID  map[uint64]*socket
	nextSocketID uint64
	lastPort     uint16 // the last ephemeral port
)

// The range of ephemeral ports.
const firstPort, portCount = 32768, 28232

func bootSockets() {
	socketsByID = map[uint64]*socket{}
	nextSocketID = 1
	lastPort = uint16(random() % portCount)
}

// adoptStream returns a socket for a connection that the coordinator has established.
func adoptStream(id uint64) *socket {
	s := newSocket(syscall.AF_UNIX, syscall.SOCK_STREAM)
	s.id = id
	s.connection = connected
	s.sendRoom = wire.Window
	socketsByID[id] = s
	return s
}

// connectStdio makes a socket the standard input and output of the process.
func connectStdio(s *socket) {
	// Package syscall has not been initialized, so its Stdin and Stdout are not set yet.
	for _, fd := range [...]int{0, 1} {
		closeDescriptor(fd)
		install(s, fd, false)
	}
}

func newSocket(family, kind int) *socket {
	return &socket{openState: openState{flags: syscall.O_RDWR}, family: family, kind: kind}
}

// onChannel answers the calls that create or poll sockets and pipes.
func (c *call) onChannel() (uintptr, syscall.Errno) {
	switch c.trap {
	case syscall.SYS_SOCKET:
		return c.socket()
	case syscall.SYS_SOCKETPAIR:
		return 0, c.socketPair()
	case syscall.SYS_PIPE2:
		return 0, c.pipe()
	}
	return c.poll()
}

func (c *call) socket() (uintptr, syscall.Errno) {
	family := c.int(0)
	kind := c.int(1) &^ (syscall.SOCK_NONBLOCK | syscall.SOCK_CLOEXEC)
	protocol := c.int(2)

	switch {
	case family == syscall.AF_NETLINK && protocol == syscall.NETLINK_ROUTE:
		kind = syscall.SOCK_DGRAM
	case family != syscall.AF_INET && family != syscall.AF_INET6 && family != syscall.AF_UNIX:
		return c.unsupported(c.args[0])
	case kind != syscall.SOCK_STREAM && kind != syscall.SOCK_DGRAM:
		return c.unsupported(uintptr(kind))
	case protocol != 0 && protocol != syscall.IPPROTO_TCP && protocol != syscall.IPPROTO_UDP:
		return 0, refuse(c.trap, abi.IPProtocol, uintptr(protocol), syscall.EPROTONOSUPPORT)
	}
	return open(newSocket(family, kind), c.int(1)), 0
}

func lookUpSocket(fd int) (*socket, syscall.Errno) {
	d := lookUp(fd)
	if d == nil {
		return nil, syscall.EBADF
	}
	s, isSocket := d.object.(*socket)
	if !isSocket || s.family == pipeFamily {
		return nil, syscall.ENOTSOCK
	}
	return s, 0
}

// onSocket answers the calls that need a descriptor of a socket.
func (c *call) onSocket() (uintptr, syscall.Errno) {
	s, errno := lookUpSocket(c.int(0))
	if errno != 0 {
		return 0, errno
	}

	switch c.trap {
	case syscall.SYS_BIND:
		return 0, s.bind(readAddress(c.pointer(1), c.args[2]))
	case syscall.SYS_LISTEN:
		return 0, s.listen(uint32(c.args[1]))
	case syscall.SYS_ACCEPT, syscall.SYS_ACCEPT4:
		return c.accept(s)
	case syscall.SYS_CONNECT:
		return 0, s.connect(readAddress(c.pointer(1), c.args[2]))
	case syscall.SYS_SHUTDOWN:
		return 0, s.shutdown(c.int(1))
	case syscall.SYS_GETSOCKNAME:
		s.local.write(s.family, c.pointer(1), at[uint32](c.pointer(2)))
	case syscall.SYS_GETPEERNAME:
		if s.connection != connected {
			return 0, syscall.ENOTCONN
		}
		s.remote.write(s.family, c.pointer(1), at[uint32](c.pointer(2)))
	case syscall.SYS_SETSOCKOPT:
		if c.int(1) == syscall.IPPROTO_IP && c.int(2) == syscall.IP_ADD_MEMBERSHIP { // multicast
			return c.unsupported(syscall.IP_ADD_MEMBERSHIP)
		}
		c.check(abi.SocketOption, abi.Option(c.int(1), c.int(2)))
		s.setOption(c.int(1), c.int(2), c.bytes(3))
	case syscall.SYS_GETSOCKOPT:
		c.check(abi.SocketOption, abi.Option(c.int(1), c.int(2)))
		value := s.getOption(c.int(1), c.int(2))
		size := at[uint32](c.pointer(4))
		*size = min(*size, uint32(len(value)))
		copyOut(c.pointer(3), value[:*size])
	default:
		return c.onMessage(s)
	}
	return 0, 0
}

func (s *socket) read(buffer []byte) (int, syscall.Errno) {
	if s.kind == syscall.SOCK_STREAM {
		return s.readStream(buffer, false)
	}
	size, _, errno := s.receiveDatagram(buffer, false)
	return min(size, len(buffer)), errno
}

func (s *socket) write(data []byte) (int, syscall.Errno) {
	switch {
	case s.kind == syscall.SOCK_STREAM:
		return s.writeStream(data)
	case s.connection != connected && s.family != syscall.AF_NETLINK: // a netlink message without an address goes to the kernel
		return 0, syscall.EDESTADDRREQ
	}
	return s.sendDatagram(data, s.remote)
}

func (s *socket) close() {
	s.passed.discard()
	s.unbind()
	for _, waiting := range s.backlog {
		waiting.disconnect(true)
	}

	linger := s.option(syscall.SOL_SOCKET, syscall.SO_LINGER)
	abortive := string(linger) == string(wire.Bytes(&syscall.Linger{Onoff: 1}))
	s.disconnect(abortive || s.inbox.size() > 0 && s.family != pipeFamily)
}

// takeError returns the pending error, once.
func (s *socket) takeError() syscall.Errno {
	errno := s.pendingError
	s.pendingError = 0
	return errno
}

// register gives the socket an ID, and sends the coordinator the frame that creates it there.
func (s *socket) register(frame wire.Frame) {
	s.id = nextSocketID
	nextSocketID += 2
	socketsByID[s.id] = s

	frame.ID = s.id
	transmit(frame)
}

// receive handles a frame from the coordinator. The socket may have been closed meanwhile.
func receive(frame wire.Frame) {
	s := socketsByID[frame.ID]
	switch {
	case s == nil && frame.Kind == wire.Accepted:
		transmit(wire.Frame{Kind: wire.Close, ID: uint64(frame.A), A: 1})
	case s == nil:
	case frame.Kind == wire.Accepted:
		receiveConnection(s.local.port, frame)
	case frame.Kind == wire.Packet:
		receivePacket(s.local.port, frame)
	case frame.Kind == wire.Unreachable:
		receiveUnreachable(s.local.port, frame)
	default:
		s.receiveStreamFrame(frame)
	}
}
