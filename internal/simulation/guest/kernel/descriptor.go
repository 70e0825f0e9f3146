//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// object is what a file descriptor refers to: a *file, a *socket or a *device. An operation that would block returns EAGAIN.
type object interface {
	read(buffer []byte) (int, syscall.Errno)
	write(data []byte) (int, syscall.Errno)
	// close is called when the last descriptor of the object is closed.
	close()
	state() *openState
}

// named is an object that was opened from a real file.
type named interface{ realFile() uintptr }

func (f *file) realFile() uintptr { return f.real }

// openState is what all descriptors of an object share.
type openState struct {
	flags       int // as F_GETFL returns them
	descriptors []*descriptor
	blocked     waitQueue // the goroutines in blocking calls
	// The options SO_RCVTIMEO and SO_SNDTIMEO, in nanoseconds.
	receiveTimeout, sendTimeout int64
	//lint:ignore U1000 only the hosted build uses it
	watchers watchers
	//lint:ignore U1000 only the hosted build uses it
	owner int // the pid that gets SIGIO, or 0
}

func (s *openState) state() *openState { return s }

// The directions in which an object can become ready, as the runtime's poller encodes them.
const (
	readable = 'r'
	writable = 'w'
)

// notify wakes the goroutines that wait for the object.
func (s *openState) notify(directions int32) {
	s.notifyWatchers(directions)
	s.blocked.wakeAll()
	pollers.wakeAll()
}

// retry reports whether to repeat an operation that ended with errno. If the descriptor is a blocking one, it first waits.
func (s *openState) retry(errno syscall.Errno, direction int32) bool {
	if errno != syscall.EAGAIN || s.flags&syscall.O_NONBLOCK != 0 || len(s.descriptors) == 0 {
		return false
	}
	return s.await(direction)
}

type descriptor struct {
	object
	closeOnExec bool
	//lint:ignore U1000 only the guest build uses it
	pollDesc pointer // the Go runtime's, if its poller watches the descriptor
}

// process is what the kernel keeps apart for each process.
type process struct {
	// descriptors is indexed by number. The numbers have nothing to do with those of the real descriptors behind files.
	descriptors []*descriptor
	// limits holds the resource limits that have been set. None of them is enforced.
	limits [16]*syscall.Rlimit
}

// self is the process that is running.
var self *process

func lookUp(fd int) *descriptor {
	if fd < 0 || fd >= len(self.descriptors) {
		return nil
	}
	return self.descriptors[fd]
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
	for len(self.descriptors) <= fd {
		self.descriptors = append(self.descriptors, nil)
	}

	self.descriptors[fd] = newDescriptor(o, closeOnExec)
	return uintptr(fd)
}

// newDescriptor returns a descriptor without a number. It keeps the object open until it is released.
func newDescriptor(o object, closeOnExec bool) *descriptor {
	d := &descriptor{object: o, closeOnExec: closeOnExec}
	o.state().descriptors = append(o.state().descriptors, d)
	return d
}

// open is install for a new object. O_NONBLOCK and O_CLOEXEC have the same values in the flags of open, pipe2 and socket.
func open(o object, flags int) uintptr {
	o.state().flags |= flags & syscall.O_NONBLOCK
	return install(o, 0, flags&syscall.O_CLOEXEC != 0)
}

func closeDescriptor(fd int) {
	d := self.descriptors[fd]
	self.descriptors[fd] = nil
	d.unlockRecords()
	d.release()
}

func (d *descriptor) release() {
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

// onDescriptor answers the calls that apply to every kind of descriptor.
func (c *call) onDescriptor() (uintptr, syscall.Errno) {
	d := lookUp(c.int(0))
	if d == nil {
		return 0, syscall.EBADF
	}

	switch c.trap {
	case syscall.SYS_READ:
		buffer := c.buffer(1)
		n, errno := d.readBlocking(buffer)
		copyOut(c.pointer(1), buffer[:n])
		return uintptr(n), errno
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
		status, errno := d.stat()
		put(c.pointer(1), status)
		return 0, errno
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
		if !d.state().retry(errno, readable) {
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
		case s.retry(errno, writable):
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

func (d *descriptor) stat() (syscall.Stat_t, syscall.Errno) {
	mode := uint32(syscall.S_IFCHR | 0o666)
	var number uint64
	switch o := d.object.(type) {
	case *device:
		if o.kind == logDevice { // grep prints nothing if its output has the inode of /dev/null
			number = 1
		}
	case named:
		status, errno := statAt(o.realFile(), "", atEmptyPath)
		return disguise(status), errno
	case *socket:
		mode = syscall.S_IFSOCK | 0o777
		if o.family == pipeFamily {
			mode = syscall.S_IFIFO | 0o600
		}
	}
	return syscall.Stat_t{Ino: number, Mode: mode, Nlink: 1, Blksize: blockSize}, 0
}

func (c *call) fcntl(d *descriptor) (uintptr, syscall.Errno) {
	const changeable = syscall.O_NONBLOCK | syscall.O_APPEND | syscall.O_DIRECT | syscall.O_ASYNC

	if !isAccepted(abi.FcntlCommand, c.args[1]) {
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
	f, isFile := d.object.(*file)
	switch {
	case isSocket && !isAccepted(abi.IoctlRequest, c.args[1]):
		return c.unsupported(c.args[1])
	case isSocket && c.args[1] == syscall.TIOCINQ:
		put(c.pointer(2), int32(s.readableBytes()))
		return 0, 0
	case isFile && !isAccepted(abi.IoctlRequest, c.args[1]):
		return 0, refuse(c.trap, abi.IoctlRequest, c.args[1], syscall.ENOTTY)
	case isFile && c.args[1] == syscall.TIOCINQ:
		status, _ := statAt(f.real, "", atEmptyPath)
		put(c.pointer(2), int32(status.Size-f.offset))
		return 0, 0
	}
	return 0, syscall.ENOTTY
}

// totalLength returns the size of the buffers, or that of the largest transfer.
func totalLength(vectors []iovec) int {
	total := 0
	for _, v := range vectors {
		total += int(min(v.length, maxTransfer))
	}
	return min(total, maxTransfer)
}

func gather(vectors []iovec) []byte {
	data := make([]byte, 0, totalLength(vectors))
	for _, v := range vectors {
		data = append(data, bytesAt(v.base, min(v.length, uintptr(cap(data)-len(data))))...)
	}
	return data
}

func scatter(vectors []iovec, data []byte) {
	for _, v := range vectors {
		n := min(v.length, uintptr(len(data)))
		copyOut(v.base, data[:n])
		data = data[n:]
	}
}
