//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

type socketOption struct {
	level, name int
	value       []byte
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
