//go:build capsize_guest

package kernel

import (
	"runtime"
	"syscall"
	"unsafe"
)

// realLog is the real descriptor of the node's log. The runtime writes its panics there directly.
const realLog = 2

func (d *device) log(data []byte) { _, _ = transfer(syscall.SYS_WRITE, realLog, data, 0) }

// lockRecords leaves locks to Linux, which sees the same single process as the server.
func (f *file) lockRecords(command int, lock *syscall.Flock_t) syscall.Errno {
	return lockForReal(f.real, command, lock)
}

func (d *descriptor) unlockRecords() {}

// openNamedPipe fails, because the server cannot create a named pipe, so this one leads to a process of the host.
func openNamedPipe(place, int) (uintptr, syscall.Errno) { return 0, syscall.EACCES }

// The node has no files of the host but those that the user shows, so there is little to hide and nothing to record.

func noteOpened(uintptr, *syscall.Stat_t) {}

func lookedUp(p place) place { return p }

func (f *file) disguiseEntries() {}

func (f *file) refreshSize() {}

func foreignModTime(*syscall.Stat_t) *int64 { return nil }

// disguiseForeign returns the modification time of a file that is in none of the node's own file systems.
func disguiseForeign(*syscall.Stat_t) (modified int64) { return shared.StartDate }

// seemsInstalled reports whether a path is where os/exec looks for a program. Every program appears to be installed there. A server that
// needs one then tries to start it, which is reported as unsupported, instead of failing in a way that looks like its own fault.
func seemsInstalled(path string) bool {
	dir, _ := splitPath(path)
	return dir == "/usr/bin"
}

// DirectCall is called before assembly code makes a system call that may block. The only known use that changes the simulated machine is
// Sync of golang.org/x/sys/unix.
func DirectCall() {
	const syncFunction = "golang.org/x/sys/unix.Sync"

	var callers [6]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); frame.Function == syncFunction {
			syscall.Sync()
			disableRealSync()
			return
		}
	}
}

var isRealSyncDisabled bool

// disableRealSync makes sync(2) return at once, because it would wait for all disks of the host. Without seccomp, it is only slower.
func disableRealSync() {
	const setSeccomp, filterMode, returnZero, allow = 22, 2, 0x50000, 0x7fff0000
	if isRealSyncDisabled {
		return
	}
	isRealSyncDisabled = true

	filter := []syscall.SockFilter{
		{Code: syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS}, // the number of the call
		{Code: syscall.BPF_JMP | syscall.BPF_JEQ | syscall.BPF_K, K: syscall.SYS_SYNC, Jf: 1},
		{Code: syscall.BPF_RET | syscall.BPF_K, K: returnZero},
		{Code: syscall.BPF_RET | syscall.BPF_K, K: allow},
	}
	program := syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _ = linuxWithPointers(syscall.SYS_PRCTL, setSeccomp, filterMode, uintptr(unsafe.Pointer(&program)))
}
