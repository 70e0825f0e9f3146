//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// namedPipe is the state of a named pipe that is open. Its real file only gives it a name, and is never read or written.
type namedPipe struct {
	key      fileKey
	real     uintptr // opened with O_PATH
	content  byteQueue
	capacity int
	ends     []*pipeEnd

	readers, writers pipeUsers
}

// pipeUsers counts the ends of one direction.
type pipeUsers struct{ now, ever int }

var namedPipes = map[fileKey]*namedPipe{}

// pipeEnd is the result of one open of a named pipe. Unlike the ends of an anonymous pipe, there can be any number, in either direction.
type pipeEnd struct {
	openState
	pipe *namedPipe
	// formerWriters had already left when it was opened. They do not make it see a hang-up.
	formerWriters int
}

// makeNode answers mknodat.
func (c *call) makeNode() (uintptr, syscall.Errno) {
	if kind := c.args[2] & syscall.S_IFMT; kind != syscall.S_IFIFO {
		return c.unsupported(kind)
	}
	return 0, c.create(0)
}

func openNamedPipe(p place, flags int) (uintptr, syscall.Errno) {
	pipe, errno := namedPipeAt(p)
	if errno != 0 {
		return 0, errno
	}
	mode := flags & syscall.O_ACCMODE
	end := &pipeEnd{openState: openState{flags: mode}, pipe: pipe, formerWriters: pipe.writers.ever - pipe.writers.now}
	if mode == syscall.O_WRONLY && flags&syscall.O_NONBLOCK != 0 && pipe.readers.now == 0 {
		pipe.discardIfUnused()
		return 0, syscall.ENXIO
	}

	for _, users := range end.directions() {
		users.now++
		users.ever++
	}
	for _, other := range pipe.ends {
		other.blocked.wakeAll()
	}
	pipe.ends = append(pipe.ends, end)

	// The descriptor exists during the wait, so that it is closed if the process is killed.
	fd := open(end, flags)
	if flags&syscall.O_NONBLOCK != 0 || end.awaitPartner() {
		return fd, 0
	}
	if d := lookUp(int(fd)); d != nil && d.object == object(end) {
		closeDescriptor(int(fd))
	}
	return 0, syscall.EINTR
}

func namedPipeAt(p place) (*namedPipe, syscall.Errno) {
	status, errno := statAt(p.dir, p.path, 0)
	key := fileKey{status.Dev, status.Ino}
	switch {
	case errno != 0:
		return nil, errno
	case host.Image == nil && isForeign(&status): // it leads to a process of the host
		return nil, syscall.EACCES
	case namedPipes[key] != nil:
		return namedPipes[key], 0
	}

	real, errno := linuxWithPointers(syscall.SYS_OPENAT, p.dir, uintptr(cString(p.path)), unix.O_PATH)
	if errno == 0 {
		namedPipes[key] = &namedPipe{key: key, real: real, capacity: pipeSize}
	}
	return namedPipes[key], errno
}

func (p *namedPipe) discardIfUnused() {
	if len(p.ends) == 0 {
		_, _ = linux(syscall.SYS_CLOSE, p.real)
		delete(namedPipes, p.key)
	}
}

// notify tells the ends of one direction about a change.
func (p *namedPipe) notify(direction int32) {
	for _, end := range p.ends {
		if direction == readable && end.reads() || direction == writable && end.writes() {
			end.notify(direction)
		}
	}
}

func (p *namedPipe) room() int { return p.capacity - p.content.size() }

func (e *pipeEnd) reads() bool { return e.flags&syscall.O_ACCMODE != syscall.O_WRONLY }

func (e *pipeEnd) writes() bool { return e.flags&syscall.O_ACCMODE != syscall.O_RDONLY }

func (e *pipeEnd) directions() (all []*pipeUsers) {
	if e.reads() {
		all = append(all, &e.pipe.readers)
	}
	if e.writes() {
		all = append(all, &e.pipe.writers)
	}
	return all
}

// awaitPartner waits until the other direction has been opened, even if only briefly. It returns false if a signal interrupts it.
func (e *pipeEnd) awaitPartner() bool {
	partners := &e.pipe.readers
	if e.reads() {
		partners = &e.pipe.writers
	}
	former := partners.ever - partners.now
	for partners.ever == former && e.await(readable) {
	}
	return partners.ever != former
}

func (e *pipeEnd) read(buffer []byte) (int, syscall.Errno) {
	ioPoint()
	p := e.pipe
	if p.content.size() == 0 && p.writers.now > 0 && len(buffer) > 0 {
		return 0, syscall.EAGAIN
	}

	wasFull := p.room() < atomicPipeWrite
	n := copy(buffer, p.content.bytes[p.content.start:])
	p.content.start += n
	if wasFull {
		p.notify(writable)
	}
	return n, 0
}

func (e *pipeEnd) write(data []byte) (int, syscall.Errno) {
	ioPoint()
	p := e.pipe
	switch {
	case len(data) == 0:
		return 0, 0
	case p.readers.now == 0:
		return 0, syscall.EPIPE
	case p.room() < min(len(data), atomicPipeWrite):
		return 0, syscall.EAGAIN
	}

	n := min(len(data), p.room())
	p.content.add(data[:n])
	p.notify(readable)
	return n, 0
}

func (e *pipeEnd) close() {
	p := e.pipe
	p.ends = without(p.ends, e)
	for _, users := range e.directions() {
		users.now--
	}

	if p.writers.now == 0 {
		p.notify(readable)
	}
	if p.readers.now == 0 {
		p.notify(writable)
	}
	p.discardIfUnused()
}

func (e *pipeEnd) events() (events int16) {
	p := e.pipe
	if e.reads() && p.content.size() > 0 {
		events |= pollIn
	}
	if e.writes() && p.room() >= atomicPipeWrite {
		events |= pollOut
	}
	if p.writers.now == 0 && p.writers.ever > e.formerWriters {
		events |= pollHangUp
	}
	if p.readers.now == 0 {
		events |= pollError
	}
	return events
}

// onNamedPipe answers the calls that would otherwise take the end of a named pipe for a device.
func (c *call) onNamedPipe() (result uintptr, errno syscall.Errno, isAnswered bool) {
	p := namedPipeOf(c.int(0))
	switch {
	case c.trap == syscall.SYS_SPLICE && (p != nil || namedPipeOf(c.int(2)) != nil):
		return 0, refuse(c.trap, abi.Call, c.trap, syscall.EINVAL), true
	case p == nil:
	case c.trap == syscall.SYS_IOCTL && c.int(1) == syscall.TIOCINQ:
		put(c.pointer(2), int32(p.content.size()))
		return 0, 0, true
	case c.trap == syscall.SYS_FCNTL && c.int(1) == syscall.F_SETPIPE_SZ:
		p.capacity = max(p.capacity, c.int(2))
		p.notify(writable)
		return uintptr(p.capacity), 0, true
	case c.trap == syscall.SYS_FCNTL && c.int(1) == syscall.F_GETPIPE_SZ:
		return uintptr(p.capacity), 0, true
	}
	return 0, 0, false
}

// namedPipeOf returns nil unless a descriptor is the end of a named pipe.
func namedPipeOf(fd int) *namedPipe {
	if d := lookUp(fd); d != nil {
		if end, isEnd := d.object.(*pipeEnd); isEnd {
			return end.pipe
		}
	}
	return nil
}

func (e *pipeEnd) realFile() uintptr { return e.pipe.real }
