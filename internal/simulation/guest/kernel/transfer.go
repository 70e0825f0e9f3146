//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// chunkSize is how many bytes of a file the kernel handles at once.
const chunkSize = 64 << 10

// onTransfer answers the calls that copy between descriptors, and preadv2 and pwritev2.
func (c *call) onTransfer() (uintptr, syscall.Errno) {
	switch c.trap {
	case abi.SysPreadv2:
		return c.withoutFlags(syscall.SYS_PREADV, syscall.SYS_READV)
	case abi.SysPwritev2:
		return c.withoutFlags(syscall.SYS_PWRITEV, syscall.SYS_WRITEV)
	case syscall.SYS_SENDFILE:
		return c.copyBetween(c.int(1), 2, c.int(0), noArgument, c.args[3])
	}
	return c.copyBetween(c.int(0), 1, c.int(2), 3, c.args[4])
}

// withoutFlags answers preadv2 or pwritev2 as the older call with an offset, or as the one that uses the file's own.
func (c *call) withoutFlags(withOffset, withoutOffset uintptr) (uintptr, syscall.Errno) {
	if flags := c.int(5); flags != 0 {
		return 0, refuse(c.trap, abi.TransferFlag, lowestFlag(flags), syscall.EOPNOTSUPP)
	}

	c.trap = withOffset
	if int64(c.args[3]) == -1 {
		c.trap = withoutOffset
	}
	return c.dispatch()
}

// side is the source or the destination of a copy.
type side struct {
	*descriptor
	file *file // nil unless it is one
	// offset is the position in the file. It comes from the caller's memory if hasOwnOffset is set, and otherwise from the file.
	offset       int64
	hasOwnOffset bool
	mayBlock     bool
}

// noArgument stands for the index of an argument that a call does not have.
const noArgument = -1

func (c *call) side(fd, offsetArgument, forbiddenMode int) (side, syscall.Errno) {
	const spliceNonblocking = 2

	s := side{descriptor: lookUp(fd)}
	if s.descriptor == nil || s.state().flags&syscall.O_ACCMODE == forbiddenMode {
		return s, syscall.EBADF
	}
	s.file, _ = s.object.(*file)
	s.hasOwnOffset = offsetArgument != noArgument && c.pointer(offsetArgument) != null
	s.mayBlock = c.trap != syscall.SYS_SPLICE || c.int(5)&spliceNonblocking == 0 || !s.isPipe()

	switch {
	case s.hasOwnOffset && s.file == nil:
		return s, syscall.ESPIPE
	case s.hasOwnOffset:
		s.offset = *at[int64](c.pointer(offsetArgument))
	case s.file != nil:
		s.offset = s.file.offset
	}
	if s.offset < 0 {
		return s, syscall.EINVAL
	}
	return s, 0
}

func (s *side) isPipe() bool {
	pipe, isSocket := s.object.(*socket)
	return isSocket && pipe.family == pipeFamily
}

// copyBetween answers copy_file_range, sendfile and splice. The offsets are given as the indexes of the arguments that point to them.
func (c *call) copyBetween(source, sourceOffset, destination, destinationOffset int, limit uintptr) (uintptr, syscall.Errno) {
	const maxCopy = 0x7ffff000 // as on Linux
	length := int(min(limit, maxCopy))

	from, errno := c.side(source, sourceOffset, syscall.O_WRONLY)
	if errno != 0 {
		return 0, errno
	}
	to, errno := c.side(destination, destinationOffset, syscall.O_RDONLY)
	if errno == 0 {
		errno = c.checkCopy(&from, &to, length)
	}
	if errno != 0 || length == 0 {
		return 0, errno
	}

	var copied int
	if stream, isSocket := from.object.(*socket); isSocket {
		copied, errno = to.copyStream(stream, from.mayBlock, length)
	} else {
		copied, errno = to.copyFile(&from, length)
	}

	if from.hasOwnOffset {
		*at[int64](c.pointer(sourceOffset)) = from.offset
	} else if from.file != nil {
		from.file.offset = from.offset
	}
	if to.hasOwnOffset {
		*at[int64](c.pointer(destinationOffset)) = to.offset
	}
	return uintptr(copied), errno
}

// checkCopy returns the error with which Linux rejects a pair of descriptors, or 0.
func (c *call) checkCopy(from, to *side, length int) syscall.Errno {
	source, isSocket := from.object.(*socket)
	switch {
	case c.trap == abi.SysCopyFileRange:
		return checkFileCopy(from, to, length, c.int(5))
	case to.file != nil && to.file.flags&syscall.O_APPEND != 0:
		return syscall.EINVAL
	case c.trap == syscall.SYS_SPLICE && !from.isPipe() && !to.isPipe():
		return syscall.EINVAL
	case c.trap == syscall.SYS_SENDFILE && isSocket && (from.isPipe() || !to.isPipe()):
		return syscall.EINVAL
	case isSocket && source.kind != syscall.SOCK_STREAM:
		return refuse(c.trap, abi.Call, c.trap, syscall.EINVAL)
	}
	return 0
}

func checkFileCopy(from, to *side, length, flags int) syscall.Errno {
	if flags != 0 || from.file == nil || to.file == nil {
		return syscall.EINVAL
	}
	source, _ := statAt(from.file.real, "", atEmptyPath)
	destination, _ := statAt(to.file.real, "", atEmptyPath)
	size := min(int64(length), source.Size-from.offset)

	switch {
	case source.Mode&syscall.S_IFMT == syscall.S_IFDIR:
		return syscall.EISDIR
	case to.file.flags&syscall.O_APPEND != 0:
		return syscall.EBADF
	case source.Dev != destination.Dev:
		return syscall.EXDEV
	case source.Ino == destination.Ino && from.offset < to.offset+size && to.offset < from.offset+size:
		return syscall.EINVAL
	}
	return 0
}

// copyFile copies from a file or a device. An error after some progress only makes the copy short.
func (s *side) copyFile(from *side, length int) (copied int, errno syscall.Errno) {
	if from.file != nil && s.file != nil && from.file.inode == s.file.inode { // it must not read what it has appended
		length = int(min(int64(length), max(from.file.inode.size-from.offset, 0)))
	}

	buffer := make([]byte, min(length, chunkSize))
	for copied < length {
		var read, written int
		if read, errno = from.load(buffer[:min(length-copied, chunkSize)]); read == 0 {
			break
		}
		written, errno = s.store(buffer[:read])
		from.offset += int64(written)
		copied += written
		if written < read || s.isPipe() { // the caller may be the one who empties the pipe
			break
		}
		makeRoom()
	}

	if copied > 0 {
		return copied, 0
	}
	return 0, errno
}

// copyStream copies what has arrived on a pipe or a connection, and consumes only as much as the destination has taken.
func (s *side) copyStream(from *socket, mayBlock bool, length int) (int, syscall.Errno) {
	var first [1]byte
	for {
		n, errno := from.readStream(first[:], true)
		if n > 0 {
			break
		}
		if !mayBlock || !from.retry(errno, readable) {
			return 0, errno
		}
	}

	buffer := make([]byte, min(length, from.inbox.size()))
	n, _ := from.readStream(buffer, true)
	written, errno := s.store(buffer[:n])
	if written > 0 {
		_, _ = from.readStream(buffer[:written], false)
	}
	return written, errno
}

// load reads without advancing the offset.
func (s *side) load(buffer []byte) (int, syscall.Errno) {
	if s.file != nil {
		return s.file.readAt(buffer, s.offset)
	}
	return s.readBlocking(buffer)
}

// store writes as write(2) would, except that a pipe takes only what fits.
func (s *side) store(data []byte) (int, syscall.Errno) {
	if s.hasOwnOffset {
		n, errno := s.file.writeAt(data, s.offset)
		s.offset += int64(n)
		return n, errno
	}
	if !s.isPipe() {
		return s.writeBlocking(data)
	}

	for {
		n, errno := s.write(data)
		if !s.mayBlock || !s.state().retry(errno, writable) {
			return n, errno
		}
	}
}
