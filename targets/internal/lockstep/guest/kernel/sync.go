//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

var (
	hungSyncs  waitQueue
	lastSyncID int64
	// diskErrors counts the failed write-backs of all files. reportedDiskErrors is its value when syncfs last returned an error.
	diskErrors, reportedDiskErrors int
)

// sync makes a range of the file durable, or the whole file if the range is nil.
func (f *file) sync(r *wire.Range) syscall.Errno {
	f.inode.sync(r)
	return reportError(f.inode.syncErrors, &f.seenSyncErrors, &f.inode.reportedSyncErrors)
}

// syncFileSystem answers syncfs.
func (f *file) syncFileSystem() syscall.Errno {
	if !f.inode.onDisk {
		return 0
	}
	syncDisk()
	return reportError(diskErrors, &f.seenDiskErrors, &reportedDiskErrors)
}

// reportError returns EIO if an open file has not seen all errors yet.
func reportError(errors int, seen, reported *int) syscall.Errno {
	if *seen == errors {
		return 0
	}
	*seen = errors
	*reported = errors
	return syscall.EIO
}

func syncDisk() { (&inode{onDisk: true}).sync(nil) }

// sync blocks the calling goroutine until what was written before the call is durable, or lost. Inode 0 stands for the whole disk.
func (n *inode) sync(r *wire.Range) {
	if !n.onDisk {
		return
	}
	ioPoint()

	// The coordinator knows what is unsynced, and reverts the files between two steps.
	if shared.DiskFails.Syncs {
		n.journal(wire.Frame{Kind: wire.SyncFailed})
		exchange(now)
	}

	lastSyncID++
	started := wire.Frame{Kind: wire.SyncStarted, A: lastSyncID}
	if r != nil {
		started.Data = wire.Bytes(r)
	}
	n.journal(started)

	sleep(shared.SyncLatency/2 + int64(random()%uint64(shared.SyncLatency/2+1)))
	if shared.DiskHung {
		shared.BlockedSyncs++
	}
	for shared.DiskHung {
		hungSyncs.wait()
	}

	n.journal(wire.Frame{Kind: wire.SyncFinished, A: started.A})
	ioPoint()
}

// noteSyncError records that the unsynced writes of a file on the disk were lost.
func noteSyncError(number uint64) {
	shared.DiskErrors++
	diskErrors++
	if n := inodes[[2]uint64{diskDevice, number}]; n != nil {
		n.syncErrors++
	}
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
