//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// messageHeader is a struct msghdr.
type messageHeader struct {
	name        pointer
	nameSize    uint32
	vectors     pointer
	vectorCount uintptr
	control     pointer
	controlSize uintptr
	flags       int32
}

// onMessage answers sendto, recvfrom, sendmsg and recvmsg.
func (c *call) onMessage(s *socket) (uintptr, syscall.Errno) {
	switch c.trap {
	case syscall.SYS_SENDTO:
		c.checkFlags(abi.MessageFlag, 3)
		return count(s.sendMessage(c.bytes(1), c.pointer(4), c.args[5], c.int(3)))

	case syscall.SYS_RECVFROM:
		c.checkFlags(abi.MessageFlag, 3)
		if c.int(3)&syscall.MSG_TRUNC != 0 && s.protocol() == syscall.IPPROTO_TCP {
			// TCP discards the data, so HAProxy drains a connection without a buffer.
			return count(s.receiveMessage(make([]byte, min(c.args[2], chunkSize)), null, nil, c.int(3)))
		}
		buffer := c.buffer(1)
		size, errno := s.receiveMessage(buffer, c.pointer(4), at[uint32](c.pointer(5)), c.int(3))
		copyOut(c.pointer(1), buffer[:min(size, len(buffer))])
		if c.int(3)&syscall.MSG_TRUNC == 0 {
			size = min(size, len(buffer))
		}
		return count(size, errno)

	case syscall.SYS_SENDMSG:
		c.checkFlags(abi.MessageFlag, 2)
		return c.send(s, at[messageHeader](c.pointer(1)), c.int(2))
	}

	c.checkFlags(abi.MessageFlag, 2)
	return c.receive(s, at[messageHeader](c.pointer(1)), c.int(2))
}

func (c *call) send(s *socket, m *messageHeader, flags int) (uintptr, syscall.Errno) {
	data := gather(arrayAt[iovec](m.vectors, m.vectorCount))
	if m.controlSize > 0 {
		return c.sendWithControl(s, data, bytesAt(m.control, m.controlSize), flags)
	}
	return count(s.sendMessage(data, m.name, uintptr(m.nameSize), flags))
}

func (c *call) receive(s *socket, m *messageHeader, flags int) (uintptr, syscall.Errno) {
	vectors := arrayAt[iovec](m.vectors, m.vectorCount)
	buffer := make([]byte, totalLength(vectors))
	size, errno := s.receiveMessage(buffer, m.name, &m.nameSize, flags)
	if errno != 0 {
		return 0, errno
	}

	m.flags = 0
	s.passed.deliver(m, flags)
	if size > len(buffer) {
		m.flags |= syscall.MSG_TRUNC
	}
	scatter(vectors, buffer[:min(size, len(buffer))])
	if flags&syscall.MSG_TRUNC == 0 {
		size = min(size, len(buffer))
	}
	return uintptr(size), 0
}

func (s *socket) sendMessage(data []byte, to pointer, toSize uintptr, flags int) (int, syscall.Errno) {
	switch {
	case to != null && s.kind == syscall.SOCK_DGRAM:
		return s.sendDatagram(data, readAddress(to, toSize))
	case flags&syscall.MSG_DONTWAIT != 0:
		return s.write(data)
	}
	return (&descriptor{object: s}).writeBlocking(data)
}

// receiveMessage returns the full size of a datagram, even if the buffer is smaller.
func (s *socket) receiveMessage(buffer []byte, from pointer, fromSize *uint32, flags int) (int, syscall.Errno) {
	peek := flags&syscall.MSG_PEEK != 0
	wantsAll := flags&syscall.MSG_WAITALL != 0 && s.kind == syscall.SOCK_STREAM && !peek

	for received := 0; ; {
		var n int
		var errno syscall.Errno
		sender := s.remote
		if s.kind == syscall.SOCK_DGRAM {
			n, sender, errno = s.receiveDatagram(buffer, peek)
		} else {
			n, errno = s.readStream(buffer[received:], peek)
		}
		if errno == 0 {
			sender.write(s.family, from, fromSize)
		}

		received += n
		switch {
		case wantsAll && n > 0 && received < len(buffer):
		case flags&syscall.MSG_DONTWAIT == 0 && s.retry(errno, readable):
		case received > 0:
			return received, 0
		default:
			return 0, errno
		}
	}
}
