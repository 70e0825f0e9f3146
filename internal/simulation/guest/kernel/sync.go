//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

var (
	hungSyncs  waitQueue
	lastSyncID int64
	// diskErrors counts the failed write-backs of all files. reportedDiskErrors is its value when syncfs last returned an error.
	diskErrors, reportedDiskErrors int
)

// sync makes a range of the file durable, or the whole file if the range is nil.
func (f *file) sync(r *wire.Range) syscall.Errno {
	if f.inode.onDisk {
		reachFile(wire.AtSync, f.path)
	}
	f.inode.sync(r)
	return reportError(f.inode.syncErrors, &f.seenSyncErrors, &f.inode.reportedSyncErrors)
}

// syncFileSystem answers syncfs.
func (f *file) syncFileSystem() syscall.Errno {
	if f.inode.onOtherDisk {
		syncOtherDisks()
	}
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

// sync blocks the caller until what was written before the call is durable, or lost. Inode 0 stands for the whole disk.
func (n *inode) sync(r *wire.Range) {
	if n.onOtherDisk {
		syncOnOtherDisk(n.number, r)
	}
	if !n.onDisk {
		return
	}
	ioPoint()

	// The coordinator knows what is unsynced, and reverts the files between two steps.
	if shared.DiskFails.Syncs {
		n.journal(wire.Frame{Kind: wire.SyncFailed})
		flush()
	}

	lastSyncID++
	started := wire.Frame{Kind: wire.SyncStarted, A: lastSyncID}
	if r != nil {
		started.Data = wire.Bytes(r)
	}
	n.journal(started)

	awaitDisk()
	if shared.DiskHung {
		shared.BlockedSyncs++
	}
	for shared.DiskHung {
		hungSyncs.wait()
	}

	n.journal(wire.Frame{Kind: wire.SyncFinished, A: started.A})
	ioPoint()
}

func awaitDisk() { sleep(shared.SyncLatency/2 + int64(random()%uint64(shared.SyncLatency/2+1))) }

// syncOnOtherDisk is not affected by the faults of the node's own disk.
func syncOnOtherDisk(number uint64, r *wire.Range) {
	awaitDisk()
	synced := wire.Frame{Kind: wire.SyncStarted, ID: number}
	if r != nil {
		synced.Data = wire.Bytes(r)
	}
	report(synced)
}

func syncOtherDisks() {
	for _, device := range otherDisks {
		syncOnOtherDisk(wire.OnDevice(device, 0), nil)
	}
}

// noteSyncError records that the unsynced writes of a file on the disk were lost.
func noteSyncError(number uint64) {
	shared.DiskErrors++
	diskErrors++
	if n := inodes[[2]uint64{diskDevice, number}]; n != nil {
		n.syncErrors++
	}
}
