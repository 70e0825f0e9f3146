//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/abi"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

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
	case !isLocal(to.ip) && !s.isSet(syscall.IPPROTO_IP, syscall.IP_FREEBIND):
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
	candidate := socket{family: s.family, local: to, options: s.options}
	for _, other := range boundSockets {
		shares := s.isSet(syscall.SOL_SOCKET, abi.ReusePort) && other.isSet(syscall.SOL_SOCKET, abi.ReusePort)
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
	if s.isResultOwed {
		return s.awaitHandshake(syscall.EALREADY)
	}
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
	case to.ip == foreignIP6, isOutside(to.ip) && s.kind == syscall.SOCK_STREAM: // as in a native node, only UDP has a default route
		return syscall.ENETUNREACH
	case s.local.port != 0:
		return 0
	case s.kind == syscall.SOCK_DGRAM:
		return s.bind(address{})
	}
	s.local.port = s.freePort()
	return 0
}
