//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// maxDatagram is the largest payload of UDP over IPv4.
const maxDatagram = 65507

type datagram struct {
	data []byte
	from address
}

type datagramQueue struct {
	waiting []datagram
	bytes   int
}

func (s *socket) sendDatagram(data []byte, to address) (int, syscall.Errno) {
	if s.family == syscall.AF_NETLINK {
		return s.answerNetlink(data)
	}
	ioPoint()

	if s.pendingError != 0 {
		return 0, s.takeError()
	}
	if len(data) > maxDatagram && s.family != syscall.AF_UNIX || len(data) > wire.Window {
		return 0, syscall.EMSGSIZE
	}
	if errno := s.route(&to); errno != 0 {
		return 0, errno
	}

	if segmentSize := wire.Value[int32](s.option(syscall.IPPROTO_UDP, abi.SegmentSize)); segmentSize > 0 && len(data) > int(segmentSize) {
		ignored(syscall.SYS_SETSOCKOPT, abi.SocketOption, abi.Option(syscall.IPPROTO_UDP, abi.SegmentSize))
	}
	if s.family != syscall.AF_UNIX && isBroadcast(to.ip) {
		ignored(syscall.SYS_SETSOCKOPT, abi.SocketOption, abi.Option(syscall.SOL_SOCKET, syscall.SO_BROADCAST))
	}
	if s.family != syscall.AF_UNIX && isOutside(to.ip) {
		return len(data), 0 // the default route leads nowhere
	}
	if s.family != syscall.AF_UNIX && !isLocal(to.ip) {
		transmit(wire.Frame{Kind: wire.Packet, A: wire.Endpoint(to.ip, to.port), B: int64(s.local.port), Data: data})
		return len(data), 0
	}

	from := s.local
	if s.family != syscall.AF_UNIX && from.ip == anyIP {
		from.ip = sourceFor(to.ip)
	}
	switch receiver := findReceiver(syscall.SOCK_DGRAM, to, from); {
	case s.queryResolver(data, to):
	case receiver != nil:
		receiver.deliverDatagram(data, from)
	case s.family == syscall.AF_UNIX:
		return 0, syscall.ECONNREFUSED
	default:
		reportClosedPort(from, to)
	}
	return len(data), 0
}

// receivePacket handles a datagram from another host.
func receivePacket(port uint16, frame wire.Frame) {
	from := endpointAddress(frame.A)
	if receiver := findReceiver(syscall.SOCK_DGRAM, ownAddress(port), from); receiver != nil {
		receiver.deliverDatagram(frame.Data, from)
		return
	}
	transmit(wire.Frame{Kind: wire.Unreachable, A: frame.A, B: int64(port)}) // the port's sockets are connected to others
}

// receiveUnreachable handles the news that a datagram from a port has found a closed port on another host.
func receiveUnreachable(port uint16, frame wire.Frame) {
	reportClosedPort(ownAddress(port), endpointAddress(frame.A))
}

// reportClosedPort does what an ICMP "port unreachable" message does: the socket that would get a reply gets an error instead.
func reportClosedPort(sender, closed address) {
	s := findReceiver(syscall.SOCK_DGRAM, sender, closed)
	if s != nil && (s.connection == connected || s.isSet(syscall.IPPROTO_IP, syscall.IP_RECVERR)) {
		s.pendingError = syscall.ECONNREFUSED
		s.notify(readable)
	}
}

// deliverDatagram drops the datagram if the socket's buffer is full.
func (s *socket) deliverDatagram(data []byte, from address) {
	if s.datagrams.bytes >= wire.Window {
		return
	}

	s.datagrams.waiting = append(s.datagrams.waiting, datagram{append([]byte(nil), data...), from})
	s.datagrams.bytes += len(data)
	s.notify(readable)
}

// readableBytes answers FIONREAD. glibc's resolver sizes its buffer by that of the next datagram.
func (s *socket) readableBytes() int {
	if waiting := s.datagrams.waiting; len(waiting) > 0 {
		return len(waiting[0].data)
	}
	return s.inbox.size()
}

// receiveDatagram returns the full size of the next datagram, even if the buffer is smaller.
func (s *socket) receiveDatagram(buffer []byte, peek bool) (size int, from address, errno syscall.Errno) {
	q := &s.datagrams
	if len(q.waiting) > 0 {
		ioPoint()
	}

	switch {
	case s.pendingError != 0:
		return 0, address{}, s.takeError()
	case len(q.waiting) == 0:
		return 0, address{}, syscall.EAGAIN
	}

	next := q.waiting[0]
	copy(buffer, next.data)
	if !peek {
		q.waiting = q.waiting[1:]
		q.bytes -= len(next.data)
	}
	return len(next.data), next.from, 0
}
