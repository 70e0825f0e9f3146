//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

// pipeFamily is the family of the two ends of a pipe, which are otherwise stream sockets.
const pipeFamily = -1

// socket is a stream or datagram socket. Traffic within the node never leaves the kernel.
type socket struct {
	openState
	family, kind  int
	local, remote address
	options       []socketOption
	// id is the socket's name in frames. It is 0 unless the coordinator knows the socket.
	id uint64

	connection   connectionState
	pendingError syscall.Errno // the next call returns it

	stream
	backlog   []*socket // the connections that a listener has not accepted yet
	datagrams datagramQueue
}

type connectionState int

const (
	unconnected connectionState = iota
	listening
	connecting
	connected
	broken
)

type socketOption struct {
	level, name int
	value       []byte
}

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

func newSocket(family, kind int) *socket {
	return &socket{openState: openState{flags: syscall.O_RDWR}, family: family, kind: kind}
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
		return 0, syscall.EPROTONOSUPPORT // such as Multipath TCP, which package net tries first
	}
	return open(newSocket(family, kind), c.int(1)), 0
}

// onSocket answers the calls that need a descriptor of a socket.
func (c *call) onSocket() (uintptr, syscall.Errno) {
	d := lookUp(c.int(0))
	if d == nil {
		return 0, syscall.EBADF
	}
	s, isSocket := d.object.(*socket)
	if !isSocket || s.family == pipeFamily {
		return 0, syscall.ENOTSOCK
	}

	switch c.trap {
	case syscall.SYS_BIND:
		return 0, s.bind(readAddress(c.pointer(1), c.args[2]))
	case syscall.SYS_LISTEN:
		return 0, s.listen()
	case syscall.SYS_ACCEPT, syscall.SYS_ACCEPT4:
		return c.accept(s)
	case syscall.SYS_CONNECT:
		return 0, s.connect(readAddress(c.pointer(1), c.args[2]))
	case syscall.SYS_SHUTDOWN:
		return 0, s.shutdown(c.int(1))
	case syscall.SYS_GETSOCKNAME:
		s.local.write(s.family, c.pointer(1), (*uint32)(c.pointer(2)))
	case syscall.SYS_GETPEERNAME:
		if s.connection != connected {
			return 0, syscall.ENOTCONN
		}
		s.remote.write(s.family, c.pointer(1), (*uint32)(c.pointer(2)))
	case syscall.SYS_SETSOCKOPT:
		if c.int(1) == syscall.IPPROTO_IP && c.int(2) == syscall.IP_ADD_MEMBERSHIP { // multicast
			return c.unsupported(syscall.IP_ADD_MEMBERSHIP)
		}
		s.setOption(c.int(1), c.int(2), c.bytes(3))
	case syscall.SYS_GETSOCKOPT:
		s.getOption(c.int(1), c.int(2), unsafe.Slice((*byte)(c.pointer(3)), *(*uint32)(c.pointer(4))))
	default:
		return c.onMessage(s)
	}
	return 0, 0
}

// onMessage answers sendto, recvfrom, sendmsg and recvmsg.
func (c *call) onMessage(s *socket) (uintptr, syscall.Errno) {
	switch c.trap {
	case syscall.SYS_SENDTO:
		return count(s.sendMessage(c.bytes(1), c.pointer(4), c.args[5], c.int(3)))

	case syscall.SYS_RECVFROM:
		buffer := c.bytes(1)
		size, errno := s.receiveMessage(buffer, c.pointer(4), (*uint32)(c.pointer(5)), c.int(3))
		if c.int(3)&syscall.MSG_TRUNC == 0 {
			size = min(size, len(buffer))
		}
		return count(size, errno)

	case syscall.SYS_SENDMSG:
		m := (*syscall.Msghdr)(c.pointer(1))
		if m.Controllen > 0 && s.family == syscall.AF_UNIX { // it passes descriptors or credentials
			return c.unsupported(syscall.SCM_RIGHTS)
		}
		return count(s.sendMessage(gather(unsafe.Slice(m.Iov, m.Iovlen)), unsafe.Pointer(m.Name), uintptr(m.Namelen), c.int(2)))
	}

	m := (*syscall.Msghdr)(c.pointer(1))
	vectors := unsafe.Slice(m.Iov, m.Iovlen)
	buffer := make([]byte, totalLength(vectors))
	size, errno := s.receiveMessage(buffer, unsafe.Pointer(m.Name), &m.Namelen, c.int(2))

	m.Controllen = 0
	m.Flags = 0
	if size > len(buffer) {
		m.Flags = syscall.MSG_TRUNC
		size = len(buffer)
	}
	scatter(vectors, buffer[:size])
	return count(size, errno)
}

func (s *socket) sendMessage(data []byte, to unsafe.Pointer, toSize uintptr, flags int) (int, syscall.Errno) {
	if to != nil && s.kind == syscall.SOCK_DGRAM {
		return s.sendDatagram(data, readAddress(to, toSize))
	}
	for {
		n, errno := s.write(data)
		if flags&syscall.MSG_DONTWAIT != 0 || !s.retry(errno) {
			return n, errno
		}
	}
}

// receiveMessage returns the full size of a datagram, even if the buffer is smaller.
func (s *socket) receiveMessage(buffer []byte, from unsafe.Pointer, fromSize *uint32, flags int) (size int, errno syscall.Errno) {
	peek := flags&syscall.MSG_PEEK != 0
	for {
		sender := s.remote
		if s.kind == syscall.SOCK_DGRAM {
			size, sender, errno = s.receiveDatagram(buffer, peek)
		} else {
			size, errno = s.readStream(buffer, peek)
		}

		if errno == 0 {
			sender.write(s.family, from, fromSize)
		}
		if flags&syscall.MSG_DONTWAIT != 0 || !s.retry(errno) {
			return size, errno
		}
	}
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
	case s.connection != connected:
		return 0, syscall.EDESTADDRREQ
	}
	return s.sendDatagram(data, s.remote)
}

func (s *socket) close() {
	boundSockets = without(boundSockets, s)
	for _, waiting := range s.backlog {
		waiting.disconnect(true)
	}

	linger := s.option(syscall.SOL_SOCKET, syscall.SO_LINGER)
	abortive := string(linger) == string(bytesAt(&syscall.Linger{Onoff: 1}))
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
	case frame.Kind == wire.Packet:
		ip, port := wire.SplitEndpoint(frame.A)
		s.deliverDatagram(frame.Data, address{ip: ip, port: port})
	default:
		s.receiveStreamFrame(frame)
	}
}

func (s *socket) bind(to address) syscall.Errno {
	switch {
	case s.local != address{}:
		return syscall.EINVAL
	case s.family == syscall.AF_NETLINK:
		s.local.port = processID
		return 0
	case s.family == syscall.AF_UNIX:
		if errno := createSocketFile(&to); errno != 0 {
			return errno
		}
	case !isLocal(to.ip):
		return syscall.EADDRNOTAVAIL
	case to.port == 0:
		to.port = s.freePort()
	case s.conflictsAt(to):
		return syscall.EADDRINUSE
	}

	s.local = to
	boundSockets = append(boundSockets, s)
	if s.kind == syscall.SOCK_DGRAM {
		s.expose(wire.ListenPacket)
	}
	return 0
}

// expose lets other hosts reach the socket, if its address allows that. Of sockets that share a port, only the first is reached.
func (s *socket) expose(kind wire.Kind) {
	if s.family != syscall.AF_UNIX && s.accepts(address{ip: shared.Address, port: s.local.port}) {
		s.register(wire.Frame{Kind: kind, A: int64(s.local.port)})
	}
}

// createSocketFile creates the file of a Unix socket, unless its name is in the abstract namespace.
func createSocketFile(at *address) syscall.Errno {
	if at.isAbstract() {
		if findBound(syscall.SOCK_STREAM, *at) != nil {
			return syscall.EADDRINUSE
		}
		return 0
	}

	_, errno := linuxWithPointers(syscall.SYS_MKNODAT, atCurrentDir, uintptr(cString(at.path)), syscall.S_IFSOCK|0o777)
	switch errno {
	case 0:
		place{atCurrentDir, at.path}.created("")
		*at, errno = at.resolve()
	case syscall.EEXIST:
		return syscall.EADDRINUSE
	}
	return errno
}

func (s *socket) freePort() uint16 {
	for {
		lastPort = (lastPort + 1) % portCount
		if candidate := firstPort + lastPort; !s.conflictsAt(address{port: candidate}) {
			return candidate
		}
	}
}

// conflictsAt reports whether another socket keeps this one from binding to an IP address.
func (s *socket) conflictsAt(to address) bool {
	const reusePort = 15 // SO_REUSEPORT

	candidate := socket{family: s.family, local: to, options: s.options}
	for _, other := range boundSockets {
		shares := s.isSet(syscall.SOL_SOCKET, reusePort) && other.isSet(syscall.SOL_SOCKET, reusePort)
		if other.kind != s.kind || other.local.port != to.port || shares {
			continue
		}
		for _, ip := range [...]wire.IP{to.ip, other.local.ip, loopbackIP, loopbackIP6} {
			probe := address{ip: ip, port: to.port}
			if ip != anyIP && candidate.accepts(probe) && other.accepts(probe) {
				return true
			}
		}
	}
	return false
}

// accepts reports whether traffic for an address of this node reaches the bound socket.
func (s *socket) accepts(to address) bool {
	switch {
	case s.local.file != nil:
		return s.local.file == to.file
	case s.family == syscall.AF_UNIX || s.local.ip != anyIP:
		return s.local == to
	case s.local.port != to.port:
		return false
	case to.ip == loopbackIP6:
		return s.family == syscall.AF_INET6
	}
	return s.family == syscall.AF_INET || !s.isSet(syscall.IPPROTO_IPV6, syscall.IPV6_V6ONLY)
}

// findBound returns the listener or datagram socket at an address of this node, or nil.
func findBound(kind int, to address) *socket {
	for _, s := range boundSockets {
		if s.kind == kind && s.accepts(to) && (kind == syscall.SOCK_DGRAM || s.connection == listening) {
			return s
		}
	}
	return nil
}

func (s *socket) connect(to address) syscall.Errno {
	if s.kind == syscall.SOCK_STREAM && s.connection != unconnected {
		return syscall.EISCONN
	}
	if errno := s.route(&to); errno != 0 {
		return errno
	}
	if s.family != syscall.AF_UNIX && s.local.ip == anyIP {
		s.local.ip = sourceFor(to.ip)
	}

	s.remote = to
	if s.kind == syscall.SOCK_STREAM {
		return s.connectStream()
	}
	s.connection = connected
	return 0
}

// route prepares the socket for sending to an address: it checks that there is a way, and assigns a port.
func (s *socket) route(to *address) syscall.Errno {
	if s.family == syscall.AF_UNIX {
		var errno syscall.Errno
		*to, errno = to.resolve()
		return errno
	}

	if to.ip == anyIP {
		to.ip = loopbackIP
	}
	switch {
	case !isLocal(to.ip) && !inNetwork(to.ip):
		return syscall.ENETUNREACH
	case s.local.port != 0:
		return 0
	case s.kind == syscall.SOCK_DGRAM:
		return s.bind(address{})
	}
	s.local.port = s.freePort()
	return 0
}

// setOption stores an option. Most options have no effect, such as buffer sizes and keep-alive.
func (s *socket) setOption(level, name int, value []byte) {
	s.options = append(s.options, socketOption{level, name, append([]byte(nil), value...)})
	for i, old := range s.options[:len(s.options)-1] {
		if old.level == level && old.name == name {
			s.options = append(s.options[:i], s.options[i+1:]...)
			return
		}
	}
}

func (s *socket) option(level, name int) []byte {
	for _, o := range s.options {
		if o.level == level && o.name == name {
			return o.value
		}
	}
	return nil
}

func (s *socket) isSet(level, name int) bool {
	value := s.option(level, name)
	return len(value) > 0 && value[0] != 0
}

func (s *socket) getOption(level, name int, result []byte) {
	clear(result)
	copy(result, s.option(level, name))
	if level != syscall.SOL_SOCKET {
		return
	}

	var value int32
	switch name {
	case syscall.SO_ERROR:
		value = int32(s.takeError())
	case syscall.SO_TYPE:
		value = int32(s.kind)
	case syscall.SO_DOMAIN:
		value = int32(s.family)
	case syscall.SO_RCVBUF, syscall.SO_SNDBUF:
		value = wire.Window
		if copy(bytesAt(&value), s.option(level, name)) > 0 {
			value *= 2 // Linux adds room for its bookkeeping
		}
	case syscall.SO_ACCEPTCONN:
		if s.connection == listening {
			value = 1
		}
	default:
		return
	}
	copy(result, bytesAt(&value))
}
