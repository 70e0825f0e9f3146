//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/abi"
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
	return r1, c.args[abi.SecondResult], 0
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

// callRows holds the row of each system call that has one.
var callRows [512]*abi.Row

func bootCalls() {
	for i := range abi.Table {
		row := &abi.Table[i]
		for _, member := range row.Members {
			if row.Kind == abi.Call && member.Value < uintptr(len(callRows)) {
				callRows[member.Value] = row
			}
		}
	}
}

func (c *call) dispatch() (uintptr, syscall.Errno) {
	if c.trap >= uintptr(len(callRows)) || callRows[c.trap] == nil {
		return c.unsupported(0)
	}

	switch row := callRows[c.trap]; row.Handler {
	case abi.Descriptors:
		return c.onDescriptor()
	case abi.Files:
		return c.onFile()
	case abi.Paths:
		return c.onPath()
	case abi.Mappings:
		return c.onMapping()
	case abi.Sockets:
		return c.onSocket()
	case abi.Channels:
		return c.onChannel()
	case abi.System:
		return c.onSystem()
	case abi.Linux:
		return c.pass()
	case abi.Succeed:
		return 0, 0
	case abi.Fail:
		return 0, row.Errno
	default:
		return c.unsupported(0)
	}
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
