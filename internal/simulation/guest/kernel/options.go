//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

type socketOption struct {
	level, name int
	value       []byte
}

// setOption stores an option, and tells the coordinator if that changes the timeouts of a connection.
func (s *socket) setOption(level, name int, value []byte) {
	before := s.timeouts()
	s.storeOption(socketOption{level, name, append([]byte(nil), value...)})
	if s.id != 0 && s.timeouts() != before {
		s.reportTimeouts()
	}

	timeout := wire.Value[syscall.Timeval](value)
	switch abi.Option(level, name) {
	case abi.Option(syscall.SOL_SOCKET, syscall.SO_RCVTIMEO):
		s.receiveTimeout = timeout.Nano()
	case abi.Option(syscall.SOL_SOCKET, syscall.SO_SNDTIMEO):
		s.sendTimeout = timeout.Nano()
	}
}

func (s *socket) storeOption(option socketOption) {
	for i, old := range s.options {
		if old.level == option.level && old.name == option.name {
			s.options[i] = option
			return
		}
	}
	s.options = append(s.options, option)
}

// keepAliveDefault returns Linux's default for a TCP option, which is 0 unless the option is about keep-alive.
func keepAliveDefault(name int) int32 {
	switch name {
	case syscall.TCP_KEEPIDLE:
		return 7200
	case syscall.TCP_KEEPINTVL:
		return 75
	case syscall.TCP_KEEPCNT:
		return 9
	}
	return 0
}

func (s *socket) tcpOption(name int) int32 {
	if value := wire.Value[int32](s.option(syscall.IPPROTO_TCP, name)); value > 0 {
		return value
	}
	return keepAliveDefault(name)
}

func (s *socket) timeouts() wire.Timeouts {
	const millisecond, second = 1e6, 1e9

	timeouts := wire.Timeouts{User: int64(s.tcpOption(abi.UserTimeout)) * millisecond}
	if s.isSet(syscall.SOL_SOCKET, syscall.SO_KEEPALIVE) {
		timeouts.Idle = int64(s.tcpOption(syscall.TCP_KEEPIDLE)) * second
		timeouts.Interval = int64(s.tcpOption(syscall.TCP_KEEPINTVL)) * second
		timeouts.Probes = int64(s.tcpOption(syscall.TCP_KEEPCNT))
	}
	return timeouts
}

func (s *socket) reportTimeouts() {
	timeouts := s.timeouts()
	report(wire.Frame{Kind: wire.SetTimeouts, ID: s.id, Data: wire.Bytes(&timeouts)})
}

func (s *socket) option(level, name int) []byte {
	for _, o := range s.options {
		if o.level == level && o.name == name {
			return o.value
		}
	}
	return nil
}

func (s *socket) isSet(level, name int) bool { return wire.Value[int32](s.option(level, name)) != 0 }

// getOption returns the value of an option. Unless the kernel knows it, that is what was set, or zeros.
func (s *socket) getOption(level, name int) []byte {
	if value, isKnown := s.knownOption(level, name); isKnown {
		return wire.Bytes(&value)
	}
	if stored := s.option(level, name); stored != nil {
		return stored
	}

	switch abi.Option(level, name) {
	case abi.Option(syscall.IPPROTO_TCP, syscall.TCP_INFO):
		return s.info()
	case abi.Option(syscall.SOL_SOCKET, syscall.SO_LINGER):
		return wire.Bytes(new(syscall.Linger))
	case abi.Option(syscall.SOL_SOCKET, syscall.SO_RCVTIMEO), abi.Option(syscall.SOL_SOCKET, syscall.SO_SNDTIMEO):
		return wire.Bytes(new(syscall.Timeval))
	case abi.Option(syscall.SOL_SOCKET, syscall.SO_PEERCRED):
		return wire.Bytes(&syscall.Ucred{Uid: userID, Gid: userID})
	}
	return make([]byte, 4)
}

// knownOption returns the value of an option that is a number which the kernel determines.
func (s *socket) knownOption(level, name int) (value int32, isKnown bool) {
	if level == syscall.IPPROTO_TCP && keepAliveDefault(name) != 0 {
		return s.tcpOption(name), true
	}
	if level != syscall.SOL_SOCKET {
		return 0, false
	}

	switch name {
	case syscall.SO_ERROR:
		value = int32(s.takeError())
	case syscall.SO_TYPE:
		value = int32(s.kind)
	case syscall.SO_DOMAIN:
		value = int32(s.family)
	case syscall.SO_PROTOCOL:
		value = s.protocol()
	case syscall.SO_RCVBUF, syscall.SO_SNDBUF:
		value = wire.Window
		if requested := s.option(level, name); len(requested) > 0 {
			value = 2 * wire.Value[int32](requested) // Linux adds room for its bookkeeping
		}
	case syscall.SO_ACCEPTCONN:
		if s.connection == listening {
			value = 1
		}
	default:
		return 0, false
	}
	return value, true
}

func (s *socket) protocol() int32 {
	switch {
	case s.family != syscall.AF_INET && s.family != syscall.AF_INET6:
		return 0
	case s.kind == syscall.SOCK_STREAM:
		return syscall.IPPROTO_TCP
	}
	return syscall.IPPROTO_UDP
}

// The states of a TCP socket, as Linux numbers them.
const stateEstablished, stateListening = 1, 10

// info answers TCP_INFO.
func (s *socket) info() []byte {
	const size = 232 // syscall.TCPInfo has only the older fields

	var info syscall.TCPInfo
	if s.connection == listening && s.protocol() == syscall.IPPROTO_TCP {
		info = s.listenerInfo()
	} else {
		info = s.connectionInfo()
	}

	padded := make([]byte, size)
	copy(padded, wire.Bytes(&info))
	return padded
}

// listenerInfo describes the backlog, for which Linux reuses two counters.
func (s *socket) listenerInfo() syscall.TCPInfo {
	// Linux queues one connection more than the limit. Any others would still be in their handshakes.
	length := min(uint32(len(s.backlog)), s.backlogLimit+1)
	return syscall.TCPInfo{State: stateListening, Unacked: length, Sacked: s.backlogLimit}
}

// connectionInfo has no counters. A server that reads it repeatedly may be watching for retransmissions, which it would never see.
func (s *socket) connectionInfo() (info syscall.TCPInfo) {
	if s.wasInfoRead {
		ignored(syscall.SYS_GETSOCKOPT, abi.SocketOption, abi.Option(syscall.IPPROTO_TCP, syscall.TCP_INFO))
	}
	s.wasInfoRead = true

	if s.connection == connected {
		info.State = stateEstablished
	}
	return info
}
