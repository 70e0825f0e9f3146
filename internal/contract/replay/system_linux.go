package replay

import (
	"syscall"
	"unsafe"
)

// Load reads the order of this process, if it has one. A simulation calls it before anything else.
//
//go:norace
func Load() {
	active = true
	if fd := open(directory+OrderFile+"\x00", syscall.O_RDONLY); fd >= 0 {
		read(fd, unsafe.Pointer(&order), unsafe.Sizeof(order))
		call(syscall.SYS_CLOSE, uintptr(fd), 0, 0, 0)
	}
	if order.Record {
		recordFD = open(directory+RecordFile+"\x00", syscall.O_WRONLY|syscall.O_CREAT)
	}
}

// The remaining functions are only called for some orders, so they must not grow the stack.

// call makes a system call without telling Go's scheduler. Its result is negative if the call has failed.
//
//go:norace
//go:nosplit
func call(number, a, b, c, d uintptr) int {
	for {
		result, _, errno := syscall.RawSyscall6(number, a, b, c, d, 0, 0)
		if errno != syscall.EINTR {
			return int(result)
		}
	}
}

// open opens a path that ends with a zero byte.
//
//go:norace
//go:nosplit
func open(path string, flags uintptr) int {
	const currentDirectory = ^uintptr(99) // AT_FDCWD
	return call(syscall.SYS_OPENAT, currentDirectory, uintptr(unsafe.Pointer(unsafe.StringData(path))), flags|syscall.O_CLOEXEC, 0o600)
}

//go:norace
//go:nosplit
func read(fd int, to unsafe.Pointer, size uintptr) {
	call(syscall.SYS_READ, uintptr(fd), uintptr(to), size, 0)
}

// write ends the process if it cannot write, because an incomplete record would describe another run.
//
//go:norace
//go:nosplit
func write(fd int, from unsafe.Pointer, size uintptr) {
	const failure = "cannot write the record of the replay; the disk may be full\n"
	if size > 0 && call(syscall.SYS_WRITE, uintptr(fd), uintptr(from), size, 0) != int(size) {
		call(syscall.SYS_WRITE, uintptr(syscall.Stderr), uintptr(unsafe.Pointer(unsafe.StringData(failure))), uintptr(len(failure)), 0)
		call(syscall.SYS_EXIT_GROUP, 1, 0, 0, 0)
	}
}

// admitDebugger lets the descendants of this process's parent attach to it, on systems where Yama otherwise admits only ancestors.
//
//go:norace
//go:nosplit
func admitDebugger() {
	const setTracer = 0x59616d61 // PR_SET_PTRACER
	call(syscall.SYS_PRCTL, setTracer, uintptr(call(syscall.SYS_GETPPID, 0, 0, 0, 0)), 0, 0)
}
