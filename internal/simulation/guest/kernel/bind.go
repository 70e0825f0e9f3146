//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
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

// expose lets other hosts reach the socket, if its address allows that.
func (s *socket) expose(kind wire.Kind) {
	s.isExposed = s.family != syscall.AF_UNIX && s.accepts(ownAddress(s.local.port))
	if s.isExposed && s.exposedSibling() == nil {
		s.register(wire.Frame{Kind: kind, A: int64(s.local.port)})
	}
}

// exposedSibling returns another socket that other hosts reach at the same port, or nil.
func (s *socket) exposedSibling() *socket {
	for _, other := range boundSockets {
		if other != s && other.isExposed && other.kind == s.kind && other.local.port == s.local.port {
			return other
		}
	}
	return nil
}

// unbind frees the socket's address. If it shares its port, another socket takes over its ID, so that the port stays open.
func (s *socket) unbind() {
	boundSockets = without(boundSockets, s)
	if !s.isExposed || s.id == 0 {
		return
	}
	if heir := s.exposedSibling(); heir != nil {
		heir.id = s.id
		socketsByID[heir.id] = heir
		s.id = 0
	}
}

// createSocketFile creates the file of a Unix socket, unless its name is in the abstract namespace.
func createSocketFile(at *address) syscall.Errno {
	if at.isAbstract() {
		if findReceiver(syscall.SOCK_STREAM, *at, address{}) != nil {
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
		if other == s || other.kind != s.kind || other.local.port != to.port || s.maySharePortWith(other) {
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

func (s *socket) maySharePortWith(other *socket) bool {
	bothSet := func(option int) bool {
		return s.isSet(syscall.SOL_SOCKET, option) && other.isSet(syscall.SOL_SOCKET, option)
	}
	return bothSet(abi.ReusePort) || bothSet(syscall.SO_REUSEADDR) && other.connection != listening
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
