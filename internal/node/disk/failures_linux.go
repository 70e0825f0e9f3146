package disk

import (
	"context"
	"errors"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

// fails reports whether an operation gets an I/O error, and counts it.
func (j *journal) fails(isFailing func(Failures) bool) bool {
	j.Lock()
	defer j.Unlock()
	if !isFailing(j.failing) {
		return false
	}
	j.ioErrors++
	return true
}

// countRefusal notes that a change to the file has found the disk full. The caller holds the lock.
func (n *node) countRefusal() {
	if name, _ := n.Parent(); name != Filler {
		n.journal.refused++
	}
}

// loseWrites reverts the content of a file, but keeps its size. It reports whether there were unsynced writes.
func (j *journal) loseWrites(inode uint64) (bool, error) {
	u := j.files[inode]
	if u == nil || u.written == 0 {
		return false, nil
	}
	size, err := u.size()
	if err != nil {
		return false, err
	}

	j.ioErrors++
	j.commitFile(u)
	u.durable.size = size
	err = errors.Join(u.dropAppended(), u.restore())
	j.syncContent(inode)
	return true, err
}

func (n *node) Read(ctx context.Context, f fs.FileHandle, buffer []byte, at int64) (fuse.ReadResult, syscall.Errno) {
	if n.journal.fails(func(failing Failures) bool { return failing.Reads }) {
		return nil, syscall.EIO
	}
	return f.(fs.FileReader).Read(ctx, buffer, at)
}

// syncFile is fsync(2) or fdatasync(2) of an open file. As on Linux, each open file reports lost writes once. The caller holds the lock.
func (n *node) syncFile(f fs.FileHandle, dataOnly bool) syscall.Errno {
	if n.journal.failing.Syncs {
		isLost, err := n.journal.loseWrites(n.inode())
		if err != nil {
			return fs.ToErrno(err)
		}
		for handle := range n.hasSyncError {
			n.hasSyncError[handle] = n.hasSyncError[handle] || isLost
		}
	}

	n.journal.syncFile(n.inode(), dataOnly)
	n.journal.flushCache()
	if n.hasSyncError[f] {
		n.hasSyncError[f] = false
		return syscall.EIO
	}
	return fs.OK
}
