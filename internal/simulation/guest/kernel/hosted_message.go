//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"encoding/binary"
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// passedDescriptors holds the descriptors that have been sent to a Unix socket with SCM_RIGHTS.
type passedDescriptors struct {
	position int64 // in the stream, of the next byte to be read
	waiting  []rights
	arrived  []*descriptor // with the latest read
}

// rights are the descriptors of one message, which occupies a range of the stream.
type rights struct {
	wire.Range
	descriptors []*descriptor
}

// consume returns how many of the available bytes a read gets. It ends with a message that has descriptors.
func (p *passedDescriptors) consume(available int, peek bool) int {
	releaseAll(p.arrived) // a plain read has had no room for them
	p.arrived = nil

	if len(p.waiting) > 0 && p.position+int64(available) > p.waiting[0].Start {
		available = min(available, int(p.waiting[0].End-p.position))
		if !peek {
			p.arrived = p.waiting[0].descriptors
			p.waiting = p.waiting[1:]
		}
	}
	if !peek {
		p.position += int64(available)
	}
	return available
}

// deliver installs the descriptors that have arrived, and stores their numbers in a control message.
func (p *passedDescriptors) deliver(m *messageHeader, flags int) {
	const numberSize = 4

	room := max(int(m.controlSize)-syscall.SizeofCmsghdr, 0) / numberSize
	var numbers []int
	for _, d := range p.arrived[:min(len(p.arrived), room)] {
		numbers = append(numbers, int(install(d.object, 0, flags&syscall.MSG_CMSG_CLOEXEC != 0)))
	}
	if len(p.arrived) > room {
		m.flags |= syscall.MSG_CTRUNC
	}
	releaseAll(p.arrived)
	p.arrived = nil

	var control []byte
	if len(numbers) > 0 {
		control = syscall.UnixRights(numbers...)
	}
	m.controlSize = min(m.controlSize, uintptr(len(control)))
	copyOut(m.control, control[:m.controlSize])
}

func (p *passedDescriptors) discard() {
	releaseAll(p.arrived)
	for _, r := range p.waiting {
		releaseAll(r.descriptors)
	}
	*p = passedDescriptors{}
}

func releaseAll(descriptors []*descriptor) {
	for _, d := range descriptors {
		d.release()
	}
}

func (c *call) sendWithControl(s *socket, data, control []byte, flags int) (uintptr, syscall.Errno) {
	messages, err := syscall.ParseSocketControlMessage(control)
	if err != nil {
		return 0, syscall.EINVAL
	}

	var objects []object
	for _, m := range messages {
		isLocalStream := s.family == syscall.AF_UNIX && s.kind == syscall.SOCK_STREAM && s.id == 0
		if !isLocalStream || m.Header.Level != syscall.SOL_SOCKET || m.Header.Type != syscall.SCM_RIGHTS {
			return c.unsupported(uintptr(m.Header.Type))
		}
		for numbers := m.Data; len(numbers) >= 4; numbers = numbers[4:] {
			d := lookUp(int(int32(binary.LittleEndian.Uint32(numbers))))
			if d == nil {
				return 0, syscall.EBADF
			}
			objects = append(objects, d.object)
		}
	}

	n, errno := s.write(data)
	for flags&syscall.MSG_DONTWAIT == 0 && s.retry(errno, writable) {
		n, errno = s.write(data)
	}
	if n > 0 {
		s.peer.passed.add(objects, s.peer.inbox.size(), n)
	}
	return uintptr(n), errno
}

// add attaches objects to the last size bytes of an inbox.
func (p *passedDescriptors) add(objects []object, inboxSize, size int) {
	end := p.position + int64(inboxSize)
	r := rights{Range: wire.Range{Start: end - int64(size), End: end}}
	for _, o := range objects {
		if len(o.state().descriptors) > 0 { // another thread may have closed it while the call waited
			r.descriptors = append(r.descriptors, newDescriptor(o, false))
		}
	}
	p.waiting = append(p.waiting, r)
}

// sendSeveral answers sendmmsg, with which glibc queries both kinds of address at once.
func (c *call) sendSeveral() (sent uintptr, errno syscall.Errno) {
	// A struct mmsghdr is a message and its length.
	const size, lengthOffset, maxMessages = 64, 56, 1024

	// Linux checks the descriptor even if there is no message.
	if _, errno := lookUpSocket(c.int(0)); errno != 0 {
		return 0, errno
	}

	for ; sent < min(uintptr(uint32(c.args[2])), maxMessages); sent++ {
		message := c.args[1] + sent*size
		one := call{trap: syscall.SYS_SENDMSG, args: [6]uintptr{c.args[0], message, c.args[3]}}
		length, errno := one.onSocket()
		if errno != 0 && sent == 0 {
			return 0, errno
		}
		if errno != 0 {
			break
		}

		put(pointer(message+lengthOffset), uint32(length))
		if m := need[messageHeader](pointer(message)); int(length) < totalLength(arrayAt[iovec](m.vectors, m.vectorCount)) {
			return sent + 1, 0 // the next message would leave a gap in a stream
		}
	}
	return sent, 0
}

// receiveSeveral answers recvmmsg only where Linux rejects the descriptor. That is how a library probes for the call.
func (c *call) receiveSeveral() (uintptr, syscall.Errno) {
	if _, errno := lookUpSocket(c.int(0)); errno != 0 {
		return 0, errno
	}
	return c.unsupported(0)
}
