//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/abi"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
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

	isTimeout := level == syscall.SOL_SOCKET && (name == syscall.SO_RCVTIMEO || name == syscall.SO_SNDTIMEO)
	if isTimeout && wire.Value[syscall.Timeval](value) != (syscall.Timeval{}) {
		s.ignoredTimeout = abi.Option(level, name)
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

func (s *socket) getOption(level, name int, result []byte) {
	clear(result)
	copy(result, s.option(level, name))
	var value int32
	if level == syscall.IPPROTO_TCP && keepAliveDefault(name) != 0 {
		value = s.tcpOption(name)
		copy(result, wire.Bytes(&value))
	}
	if level == syscall.IPPROTO_TCP && name == syscall.TCP_INFO {
		s.getInfo(result)
	}
	if level != syscall.SOL_SOCKET {
		return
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
		if copy(wire.Bytes(&value), s.option(level, name)) > 0 {
			value *= 2 // Linux adds room for its bookkeeping
		}
	case syscall.SO_ACCEPTCONN:
		if s.connection == listening {
			value = 1
		}
	default:
		return
	}
	copy(result, wire.Bytes(&value))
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

// getInfo answers TCP_INFO. A server that reads it repeatedly may be watching for retransmissions, which it would never see.
func (s *socket) getInfo(result []byte) {
	const established = 1
	if s.wasInfoRead {
		ignored(syscall.SYS_GETSOCKOPT, abi.SocketOption, abi.Option(syscall.IPPROTO_TCP, syscall.TCP_INFO))
	}
	s.wasInfoRead = true

	if s.connection == connected {
		copy(result, []byte{established})
	}
}
