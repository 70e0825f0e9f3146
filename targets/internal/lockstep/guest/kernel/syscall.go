//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

// syscallCost is the virtual time that a system call takes, in nanoseconds.
const syscallCost = 500

// call is a system call. It must stay on the stack, because it may point into the stack.
type call struct {
	trap uintptr
	args [6]uintptr
	// onStack holds the arguments that point into the caller's stack. They are stored as pointers, so that the runtime adjusts
	// them if the stack moves while the call is being answered.
	onStack [6]unsafe.Pointer
}

// stackBounds returns the bounds of the current goroutine's stack.
//
//go:linkname stackBounds runtime.simStackBounds
func stackBounds() (low, high uintptr)

// Syscall answers a system call. The stack must not move until the arguments have been stored.
//
//go:nosplit
func Syscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, errno syscall.Errno) {
	c := call{trap: trap, args: [6]uintptr{a1, a2, a3, a4, a5, a6}}
	low, high := stackBounds()
	for i := 0; i < len(c.args); i++ {
		if low <= c.args[i] && c.args[i] < high {
			*(*uintptr)(unsafe.Pointer(&c.onStack[i])) = c.args[i]
		}
	}

	r1, errno = c.answer()
	if errno != 0 {
		return ^uintptr(0), 0, errno
	}
	return r1, 0, 0
}

//go:noinline
func (c *call) answer() (uintptr, syscall.Errno) {
	pin()
	now += syscallCost
	makeRoom()
	result, errno := c.dispatch()
	unpin()

	if now >= stepDeadline && canYield() {
		runtime.Gosched()
	}
	return result, errno
}

func (c *call) dispatch() (uintptr, syscall.Errno) {
	switch c.trap {
	case syscall.SYS_READ, syscall.SYS_READV, syscall.SYS_WRITE, syscall.SYS_WRITEV, syscall.SYS_CLOSE, syscall.SYS_FCNTL,
		syscall.SYS_IOCTL, syscall.SYS_DUP, sysDup2, syscall.SYS_DUP3, syscall.SYS_FSTAT:
		return c.onDescriptor()

	case syscall.SYS_PREAD64, syscall.SYS_PWRITE64, syscall.SYS_PREADV, syscall.SYS_PWRITEV, syscall.SYS_LSEEK, syscall.SYS_FSYNC,
		syscall.SYS_FDATASYNC, syscall.SYS_FTRUNCATE, syscall.SYS_FALLOCATE, syscall.SYS_FLOCK, syscall.SYS_GETDENTS64,
		syscall.SYS_FCHDIR, syscall.SYS_FCHMOD, syscall.SYS_FCHOWN, syscall.SYS_FADVISE64, syscall.SYS_READAHEAD,
		syscall.SYS_SYNC_FILE_RANGE, sysSyncfs:
		return c.onFile()

	case syscall.SYS_OPENAT, sysFstatat, syscall.SYS_MKDIRAT, syscall.SYS_UNLINKAT, syscall.SYS_RENAMEAT, sysRenameat2,
		syscall.SYS_LINKAT, syscall.SYS_SYMLINKAT, syscall.SYS_READLINKAT, syscall.SYS_FCHMODAT, syscall.SYS_FCHOWNAT,
		syscall.SYS_FACCESSAT, syscall.SYS_UTIMENSAT, syscall.SYS_TRUNCATE, syscall.SYS_STATFS, syscall.SYS_FSTATFS:
		return c.onPath()

	case syscall.SYS_MMAP, syscall.SYS_MREMAP, syscall.SYS_MUNMAP, syscall.SYS_MSYNC:
		return c.onMapping()

	case syscall.SYS_BIND, syscall.SYS_LISTEN, syscall.SYS_ACCEPT, syscall.SYS_ACCEPT4, syscall.SYS_CONNECT, syscall.SYS_SHUTDOWN,
		syscall.SYS_GETSOCKNAME, syscall.SYS_GETPEERNAME, syscall.SYS_SETSOCKOPT, syscall.SYS_GETSOCKOPT, syscall.SYS_SENDTO,
		syscall.SYS_RECVFROM, syscall.SYS_SENDMSG, syscall.SYS_RECVMSG:
		return c.onSocket()
	case syscall.SYS_SOCKET:
		return c.socket()
	case syscall.SYS_SOCKETPAIR:
		return 0, c.socketPair()
	case syscall.SYS_PIPE2:
		return 0, c.pipe()
	case syscall.SYS_PPOLL:
		return c.poll(), 0

	case syscall.SYS_CHDIR, syscall.SYS_GETCWD, syscall.SYS_MADVISE, syscall.SYS_MPROTECT, syscall.SYS_GETPID, syscall.SYS_GETTID,
		syscall.SYS_GETUID, syscall.SYS_GETEUID, syscall.SYS_GETGID, syscall.SYS_GETEGID, syscall.SYS_GETPPID, syscall.SYS_UMASK:
		return c.pass() // the sandbox makes these deterministic

	case syscall.SYS_SENDFILE, sysCopyFileRange, sysStatx, sysOpenat2, sysFaccessat2, sysFchmodat2, sysPidfdOpen:
		return 0, syscall.ENOSYS // not every version of Linux has these, so callers fall back on other calls
	case syscall.SYS_SPLICE:
		return 0, syscall.EINVAL // the only error after which io.Copy falls back on read and write
	}
	return c.onSystem()
}

// unsupported reports the call, and fails it. variant is the argument that is not supported, or 0 if the whole call is not.
func (c *call) unsupported(variant uintptr) (uintptr, syscall.Errno) {
	key := [2]uintptr{c.trap, variant}
	for _, reported := range reportedCalls {
		if reported == key {
			return 0, syscall.ENOSYS
		}
	}

	reportedCalls = append(reportedCalls, key)
	report(wire.Frame{Kind: wire.Unsupported, A: int64(c.trap), B: int64(variant), Data: appendStack(nil)})
	return 0, syscall.ENOSYS
}

var reportedCalls [][2]uintptr

// appendStack appends the stack of the current goroutine.
func appendStack(text []byte) []byte {
	stack := make([]byte, 16<<10)
	return append(text, stack[:runtime.Stack(stack, false)]...)
}

// pointer returns an argument that is a pointer.
func (c *call) pointer(i int) unsafe.Pointer {
	if c.onStack[i] != nil {
		return c.onStack[i]
	}
	return pointerAt(c.args[i])
}

// bytes returns the buffer that an argument points to. The next argument is its length.
func (c *call) bytes(i int) []byte {
	if c.args[i] == 0 {
		return nil
	}
	return unsafe.Slice((*byte)(c.pointer(i)), c.args[i+1])
}

// vectors returns the array of buffers that an argument points to. The next argument is its length.
func (c *call) vectors(i int) []syscall.Iovec {
	return unsafe.Slice((*syscall.Iovec)(c.pointer(i)), c.args[i+1])
}

// text returns a copy of an argument that is a C string.
func (c *call) text(i int) string {
	start := (*byte)(c.pointer(i))
	if start == nil {
		return ""
	}
	length := 0
	for *(*byte)(unsafe.Add(unsafe.Pointer(start), length)) != 0 {
		length++
	}
	return string(unsafe.Slice(start, length))
}

// int returns an argument that is a C int, such as a file descriptor.
func (c *call) int(i int) int { return int(int32(c.args[i])) }

// realCall marks a system call that the hook passes on to Linux.
const realCall = 1 << 30

// pass lets Linux answer the call.
//
//go:nosplit
//go:noinline
func (c *call) pass() (uintptr, syscall.Errno) {
	for i := 0; i < len(c.args); i++ {
		if c.onStack[i] != nil {
			c.args[i] = uintptr(c.onStack[i])
		}
	}
	result, _, errno := syscall.RawSyscall6(c.trap|realCall, c.args[0], c.args[1], c.args[2], c.args[3], c.args[4], c.args[5])
	return result, errno
}

// linuxWithPointers is linux for arguments that are converted from pointers. The compiler moves what they point to off the stack.
//
//go:uintptrescapes
func linuxWithPointers(trap uintptr, args ...uintptr) (uintptr, syscall.Errno) {
	return linux(trap, args...)
}

// linux makes a real system call. It does not allocate.
func linux(trap uintptr, args ...uintptr) (uintptr, syscall.Errno) {
	var all [6]uintptr
	copy(all[:], args)
	result, _, errno := syscall.RawSyscall6(trap|realCall, all[0], all[1], all[2], all[3], all[4], all[5])
	return result, errno
}

// transfer makes a real system call that takes a file descriptor, a buffer and an offset. The buffer may be on the stack.
func transfer(trap, fd uintptr, buffer []byte, offset int64) (int, syscall.Errno) {
	c := call{trap: trap, args: [6]uintptr{fd, 0, uintptr(len(buffer)), uintptr(offset)}}
	c.onStack[1] = unsafe.Pointer(unsafe.SliceData(buffer))
	count, errno := c.pass()
	if errno != 0 {
		return 0, errno
	}
	return int(count), 0
}

// pointerAt converts the address of memory that does not move.
//
//go:nosplit
func pointerAt(address uintptr) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&address)) }

// cString returns a copy of a string that ends with a zero byte.
func cString(s string) unsafe.Pointer { return unsafe.Pointer(&append([]byte(s), 0)[0]) }
