//go:build capsize_guest

package kernel

import (
	"runtime"
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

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

// dispatchOwn answers the calls whose handlers only this build has.
func (c *call) dispatchOwn(row *abi.Row) (uintptr, syscall.Errno) {
	if row.Handler == abi.Linux {
		return c.pass()
	}
	return c.unsupported(0)
}

func table() []abi.Row { return abi.Table[:] }

// pointer is an address in the caller's memory.
type pointer = unsafe.Pointer

// at returns the value at an address, which may be modified until the call returns. It returns nil for null.
func at[T any](p pointer) *T { return (*T)(p) }

// arrayAt is at for an array.
func arrayAt[T any](p pointer, count uintptr) []T { return unsafe.Slice((*T)(p), count) }

// put stores a value.
func put[T any](p pointer, value T) { *(*T)(p) = value }

// bytesAt returns data of the caller, which must not be modified.
func bytesAt(p pointer, size uintptr) []byte {
	if p == nil {
		return nil
	}
	return unsafe.Slice((*byte)(p), size)
}

// bufferFor returns room for data that copyOut will store at an address.
func bufferFor(p pointer, size uintptr) []byte { return bytesAt(p, size) }

// copyOut stores data at an address.
func copyOut(p pointer, data []byte) { copy(bytesAt(p, uintptr(len(data))), data) }

// pointer returns an argument that is a pointer.
func (c *call) pointer(i int) unsafe.Pointer {
	if c.onStack[i] != nil {
		return c.onStack[i]
	}
	return pointerAt(c.args[i])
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
