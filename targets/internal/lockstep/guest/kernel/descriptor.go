//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/abi"
)

// object is what a file descriptor refers to: a *file, a *socket or a *device. An operation that would block returns EAGAIN.
type object interface {
	read(buffer []byte) (int, syscall.Errno)
	write(data []byte) (int, syscall.Errno)
	// close is called when the last descriptor of the object is closed.
	close()
	state() *openState
}

// openState is what all descriptors of an object share.
type openState struct {
	flags       int // as F_GETFL returns them
	descriptors []*descriptor
	blocked     waitQueue // the goroutines in blocking calls
	// ignoredTimeout is the option SO_RCVTIMEO or SO_SNDTIMEO if one has been set, or 0.
	ignoredTimeout uintptr
}

func (s *openState) state() *openState { return s }

// The directions in which an object can become ready, as the runtime's poller encodes them.
const (
	readable = 'r'
	writable = 'w'
)

// notify wakes the goroutines that wait for the object.
func (s *openState) notify(directions int32) {
	for _, d := range s.descriptors {
		if d.pollDesc != nil {
			pollReady(d.pollDesc, directions)
		}
	}
	s.blocked.wakeAll()
	pollers.wakeAll()
}

// retry reports whether to repeat an operation that ended with errno. If the descriptor is a blocking one, it first waits.
func (s *openState) retry(errno syscall.Errno) bool {
	if errno != syscall.EAGAIN || s.flags&syscall.O_NONBLOCK != 0 || len(s.descriptors) == 0 {
		return false
	}
	if s.ignoredTimeout != 0 {
		ignored(syscall.SYS_SETSOCKOPT, abi.SocketOption, s.ignoredTimeout)
	}
	s.blocked.wait()
	return true
}

type descriptor struct {
	object
	closeOnExec bool
	pollDesc    unsafe.Pointer // the runtime's, if its poller watches the descriptor
}

// descriptors is indexed by number. The numbers have nothing to do with those of the real descriptors behind files.
var descriptors []*descriptor

func lookUp(fd int) *descriptor {
	if fd < 0 || fd >= len(descriptors) {
		return nil
	}
	return descriptors[fd]
}

// install returns a new descriptor for an object, with the lowest free number that is not below from.
func install(o object, from int, closeOnExec bool) uintptr {
	fd := from
	for lookUp(fd) != nil {
		fd++
	}
	if uint64(fd) >= limitOf(syscall.RLIMIT_NOFILE).Cur {
		ignored(syscall.SYS_PRLIMIT64, abi.ResourceLimit, syscall.RLIMIT_NOFILE)
	}
	for len(descriptors) <= fd {
		descriptors = append(descriptors, nil)
	}

	d := &descriptor{object: o, closeOnExec: closeOnExec}
	descriptors[fd] = d
	o.state().descriptors = append(o.state().descriptors, d)
	return uintptr(fd)
}

// open is install for a new object. O_NONBLOCK and O_CLOEXEC have the same values in the flags of open, pipe2 and socket.
func open(o object, flags int) uintptr {
	o.state().flags |= flags & syscall.O_NONBLOCK
	return install(o, 0, flags&syscall.O_CLOEXEC != 0)
}

func closeDescriptor(fd int) {
	d := descriptors[fd]
	descriptors[fd] = nil

	s := d.state()
	s.descriptors = without(s.descriptors, d)
	if len(s.descriptors) == 0 {
		d.close()
	}
}

func without[T comparable](all []T, unwanted T) []T {
	for i, element := range all {
		if element == unwanted {
			return append(all[:i:i], all[i+1:]...)
		}
	}
	return all
}

// PollOpen registers a descriptor with the runtime's poller, and returns an errno. Like epoll, it accepts only sockets and pipes.
func PollOpen(fd uintptr, pollDesc unsafe.Pointer) uintptr {
	d := lookUp(int(fd))
	if d == nil {
		return uintptr(syscall.EBADF)
	}
	s, pollable := d.object.(*socket)
	if !pollable {
		return uintptr(syscall.EPERM)
	}

	// The socket may have become ready before it was registered.
	pin()
	d.pollDesc = pollDesc
	if s.connection == connected || s.pendingError != 0 {
		pollReady(pollDesc, writable)
	}
	unpin()
	return 0
}

// PollClose undoes PollOpen.
func PollClose(fd uintptr) {
	if d := lookUp(int(fd)); d != nil {
		d.pollDesc = nil
	}
}

// onDescriptor answers the calls that apply to every kind of descriptor.
func (c *call) onDescriptor() (uintptr, syscall.Errno) {
	d := lookUp(c.int(0))
	if d == nil {
		return 0, syscall.EBADF
	}

	switch c.trap {
	case syscall.SYS_READ:
		return count(d.readBlocking(c.bytes(1)))
	case syscall.SYS_WRITE:
		return count(d.writeBlocking(c.bytes(1)))
	case syscall.SYS_READV:
		buffer := make([]byte, totalLength(c.vectors(1)))
		n, errno := d.readBlocking(buffer)
		scatter(c.vectors(1), buffer[:n])
		return uintptr(n), errno
	case syscall.SYS_WRITEV:
		return count(d.writeBlocking(gather(c.vectors(1))))
	case syscall.SYS_CLOSE:
		closeDescriptor(c.int(0))
		return 0, 0
	case syscall.SYS_DUP:
		return install(d.object, 0, false), 0
	case abi.SysDup2:
		if c.int(0) == c.int(1) {
			return c.args[1], 0
		}
		return d.duplicateAs(c.int(1), 0)
	case syscall.SYS_DUP3:
		return d.duplicateAs(c.int(1), c.int(2))
	case syscall.SYS_FSTAT:
		return 0, d.stat((*syscall.Stat_t)(c.pointer(1)))
	case syscall.SYS_IOCTL:
		return c.ioctl(d)
	}
	return c.fcntl(d)
}

func count(n int, errno syscall.Errno) (uintptr, syscall.Errno) { return uintptr(n), errno }

func (d *descriptor) readBlocking(buffer []byte) (int, syscall.Errno) {
	if d.state().flags&syscall.O_ACCMODE == syscall.O_WRONLY {
		return 0, syscall.EBADF
	}
	for {
		n, errno := d.read(buffer)
		if !d.state().retry(errno) {
			return n, errno
		}
	}
}

// writeBlocking writes all the data if the descriptor is a blocking one.
func (d *descriptor) writeBlocking(data []byte) (int, syscall.Errno) {
	s := d.state()
	if s.flags&syscall.O_ACCMODE == syscall.O_RDONLY {
		return 0, syscall.EBADF
	}

	for written := 0; ; {
		n, errno := d.write(data[written:])
		written += n
		switch {
		case errno == 0 && n > 0 && written < len(data) && s.flags&syscall.O_NONBLOCK == 0:
			makeRoom()
		case s.retry(errno):
		case written > 0:
			return written, 0
		default:
			return 0, errno
		}
	}
}

func (d *descriptor) duplicateAs(fd, flags int) (uintptr, syscall.Errno) {
	switch {
	case fd < 0 || fd >= maxOpenFiles:
		return 0, syscall.EBADF
	case lookUp(fd) == d:
		return 0, syscall.EINVAL
	case lookUp(fd) != nil:
		closeDescriptor(fd)
	}
	return install(d.object, fd, flags&syscall.O_CLOEXEC != 0), 0
}

func (d *descriptor) stat(result *syscall.Stat_t) syscall.Errno {
	mode := uint32(syscall.S_IFCHR | 0o666)
	switch o := d.object.(type) {
	case *file:
		status, errno := statAt(o.real, "", atEmptyPath)
		*result = disguise(status)
		return errno
	case *socket:
		mode = syscall.S_IFSOCK | 0o777
		if o.family == pipeFamily {
			mode = syscall.S_IFIFO | 0o600
		}
	}
	*result = syscall.Stat_t{Mode: mode, Nlink: 1, Blksize: blockSize}
	return 0
}

func (c *call) fcntl(d *descriptor) (uintptr, syscall.Errno) {
	const changeable = syscall.O_NONBLOCK | syscall.O_APPEND | syscall.O_DIRECT

	if !abi.IsAccepted(abi.FcntlCommand, c.args[1]) {
		return c.unsupported(c.args[1])
	}

	s := d.state()
	switch command := c.int(1); command {
	case syscall.F_GETFL:
		return uintptr(s.flags), 0
	case syscall.F_SETFL:
		c.checkFlags(abi.OpenFlag, 2)
		s.flags = s.flags&^changeable | c.int(2)&changeable
		return 0, 0
	case syscall.F_GETFD:
		if d.closeOnExec {
			return syscall.FD_CLOEXEC, 0
		}
		return 0, 0
	case syscall.F_SETFD:
		d.closeOnExec = c.int(2)&syscall.FD_CLOEXEC != 0
		return 0, 0
	case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
		if c.int(2) < 0 || c.int(2) >= maxOpenFiles {
			return 0, syscall.EINVAL
		}
		return install(d.object, c.int(2), command == syscall.F_DUPFD_CLOEXEC), 0
	case syscall.F_GETPIPE_SZ, syscall.F_SETPIPE_SZ:
		if pipe, ok := d.object.(*socket); ok && pipe.family == pipeFamily {
			return pipe.sizeOfPipe(command == syscall.F_SETPIPE_SZ, c.int(2)), 0
		}
		return 0, syscall.EBADF
	}

	if f, ok := d.object.(*file); ok {
		return c.lock(f)
	}
	return 0, syscall.EINVAL
}

func (c *call) ioctl(d *descriptor) (uintptr, syscall.Errno) {
	s, isSocket := d.object.(*socket)
	switch {
	case isSocket && !abi.IsAccepted(abi.IoctlRequest, c.args[1]):
		return c.unsupported(c.args[1])
	case isSocket && c.args[1] == syscall.TIOCINQ:
		*(*int32)(c.pointer(2)) = int32(s.inbox.size())
		return 0, 0
	}
	return 0, syscall.ENOTTY // nothing is a terminal, and the file system has no special features
}

func totalLength(vectors []syscall.Iovec) int {
	total := 0
	for _, v := range vectors {
		total += int(v.Len)
	}
	return total
}

func gather(vectors []syscall.Iovec) []byte {
	data := make([]byte, 0, totalLength(vectors))
	for _, v := range vectors {
		data = append(data, unsafe.Slice(v.Base, v.Len)...)
	}
	return data
}

func scatter(vectors []syscall.Iovec, data []byte) {
	for _, v := range vectors {
		data = data[copy(unsafe.Slice(v.Base, v.Len), data):]
	}
}
