//go:build capsize_guest

package kernel

import (
	"syscall"
	"unsafe"
)

// On amd64, golang.org/x/sys/unix reads the time with assembly code that no hook can reach. That code calls this address.
//
//go:linkname vdsoGettimeofday runtime.vdsoGettimeofdaySym
var vdsoGettimeofday uintptr

func replaceVDSO() {
	replacement := gettimeofday
	vdsoGettimeofday = **(**uintptr)(unsafe.Pointer(&replacement))
}

// gettimeofday is called like a C function. Go passes its fourth argument in the register of C's first, and both return in the same one.
// It must not call other functions, because its caller has reserved no room for the arguments.
//
//go:nosplit
func gettimeofday(_, _, _ uintptr, result *syscall.Timeval) uintptr {
	wallClockReads++
	now += syscallCost
	wall := now + wallOffset
	result.Sec = wall / 1e9
	result.Usec = wall % 1e9 / 1e3
	return 0
}
