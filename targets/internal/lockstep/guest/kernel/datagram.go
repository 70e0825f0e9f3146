//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/abi"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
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
	if len(data) > maxDatagram {
		return 0, syscall.EMSGSIZE
	}
	if errno := s.route(&to); errno != 0 {
		return 0, errno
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
	switch receiver := findBound(syscall.SOCK_DGRAM, to); {
	case receiver != nil:
		receiver.deliverDatagram(data, from)
	case s.family == syscall.AF_UNIX:
		return 0, syscall.ECONNREFUSED
	case s.connection == connected: // what an ICMP "port unreachable" message does
		s.pendingError = syscall.ECONNREFUSED
		s.notify(readable)
	}
	return len(data), 0
}

// deliverDatagram drops the datagram if the socket's buffer is full, or if the socket is connected to another sender.
func (s *socket) deliverDatagram(data []byte, from address) {
	if s.datagrams.bytes >= wire.Window || s.connection == connected && from != s.remote {
		return
	}

	s.datagrams.waiting = append(s.datagrams.waiting, datagram{append([]byte(nil), data...), from})
	s.datagrams.bytes += len(data)
	s.notify(readable)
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
