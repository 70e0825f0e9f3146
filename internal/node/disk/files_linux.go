package disk

import (
	"context"
	"errors"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// node is a file or a folder. Its methods are the operations that change something: they tell the journal, and pass
// the operation on. For O_TRUNC, O_SYNC and msync(2), the kernel itself calls Setattr and Fsync.
type node struct {
	*fs.LoopbackNode
	journal *journal

	// The journal's lock guards these.
	emptied      bool                   // the file was truncated to zero
	closed       bool                   // and has been closed since
	hasSyncError map[fs.FileHandle]bool // has each open file
	isDirect     bool                   // it has been opened with O_DIRECT; a later fcntl(2) is not seen
}

func (n *node) WrapChild(_ context.Context, child fs.InodeEmbedder) fs.InodeEmbedder {
	return &node{LoopbackNode: child.(*fs.LoopbackNode), journal: n.journal, hasSyncError: map[fs.FileHandle]bool{}}
}

// at returns the path of an entry of this folder, or with "" the node's own.
func (n *node) at(name string) string { return filepath.Join(live, n.Path(n.Root()), name) }

func (n *node) inode() uint64 { return n.StableAttr().Ino }

// change changes the content or the size of a file, which need not be open. The change may take up to the given space.
// The function before saves what is needed to undo it, and after records that it was made.
func (n *node) change(open fs.FileHandle, space int64, before func(*unsynced) error, do func() syscall.Errno, after func(*unsynced),
) syscall.Errno {
	n.journal.Lock()
	defer n.journal.unlock()
	n.journal.makeRoom(space)

	path := n.at("")
	if file, isOpen := open.(*fs.LoopbackFile); isOpen { // then it may have no name any more
		fd, _ := file.PassthroughFd()
		path = "/proc/self/fd/" + strconv.Itoa(fd)
	}
	u, err := n.journal.track(path, n.inode())
	if u != nil {
		err = before(u)
	}
	if err != nil {
		return fs.ToErrno(err)
	}

	errno := do()
	if errno == syscall.ENOSPC {
		n.countRefusal()
	}
	if errno == fs.OK && u != nil {
		after(u)
	}
	return errno
}

func (n *node) Write(ctx context.Context, f fs.FileHandle, data []byte, at int64) (written uint32, errno syscall.Errno) {
	if n.journal.fails(func(failing Failures) bool { return failing.Writes }) {
		return 0, syscall.EIO
	}

	end := at + int64(len(data))
	before := func(u *unsynced) error {
		if resizes := u.beforeWrite(at, end); resizes {
			n.journal.changed[n.inode()] = true
		}
		return n.journal.beforeOverwrite(u, at, end)
	}
	write := func() syscall.Errno {
		written, errno = f.(fs.FileWriter).Write(ctx, data, at)
		if errno == fs.OK && int(written) < len(data) {
			n.countRefusal()
		}
		return errno
	}
	errno = n.change(f, int64(len(data)), before, write, func(u *unsynced) {
		u.written += int64(written)
		u.isInCache = n.isDirect
		n.journal.touched[n.inode()] = true
	})
	return written, errno
}

func (n *node) Allocate(ctx context.Context, f fs.FileHandle, at, size uint64, mode uint32) syscall.Errno {
	end := int64(at + size)
	before := func(u *unsynced) error {
		if mode&^unix.FALLOC_FL_KEEP_SIZE == 0 {
			return nil // it changes no content
		}
		return n.journal.beforeDiscard(u, int64(at), end)
	}
	allocate := func() syscall.Errno { return f.(fs.FileAllocater).Allocate(ctx, at, size, mode) }
	return n.change(f, int64(size), before, allocate, func(u *unsynced) {
		n.journal.changed[n.inode()] = true
		if mode&unix.FALLOC_FL_KEEP_SIZE == 0 {
			u.pending.size = max(u.pending.size, end)
		}
	})
}

func (n *node) Setattr(ctx context.Context, f fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	set := func() syscall.Errno {
		n.journal.touched[n.inode()] = true
		return n.LoopbackNode.Setattr(ctx, f, in, out)
	}
	size, truncates := in.GetSize()
	if !truncates {
		n.journal.Lock()
		defer n.journal.unlock()
		return set()
	}

	before := func(u *unsynced) error { return n.journal.beforeDiscard(u, int64(size), math.MaxInt64) }
	return n.change(f, 0, before, set, func(u *unsynced) {
		n.journal.changed[n.inode()] = true
		u.truncated(int64(size))
		if size == 0 {
			n.emptied = true
			n.closed = false
		}
	})
}

// Flush is called for every close(2). ext4 flushes an emptied file only at the last close, but FUSE reports that one
// asynchronously, so it could arrive after a sync that the program made later. So each close flushes, until the file is opened again.
func (n *node) Flush(context.Context, fs.FileHandle) syscall.Errno {
	n.journal.Lock()
	defer n.journal.unlock()
	if n.emptied {
		n.closed = true
		n.journal.flush(n.inode())
	}
	return fs.OK
}

func (n *node) opened(f fs.FileHandle, flags uint32) {
	n.journal.Lock()
	defer n.journal.unlock()
	n.emptied = n.emptied && !n.closed
	n.hasSyncError[f] = false
	n.isDirect = n.isDirect || flags&unix.O_DIRECT != 0
}

func (n *node) Release(ctx context.Context, f fs.FileHandle) syscall.Errno {
	n.journal.Lock()
	delete(n.hasSyncError, f)
	n.journal.Unlock()
	return f.(fs.FileReleaser).Release(ctx)
}

// CopyFileRange makes the kernel copy by reading and writing.
func (n *node) CopyFileRange(context.Context, fs.FileHandle, uint64, *fs.Inode, fs.FileHandle, uint64, uint64, uint64,
) (uint32, syscall.Errno) {
	return 0, syscall.ENOSYS
}

// dataSync is the flag by which FUSE tells fdatasync(2) from fsync(2).
const dataSync = 1

func (n *node) Fsync(ctx context.Context, f fs.FileHandle, flags uint32) syscall.Errno {
	if !n.journal.syncs.pass(ctx) {
		return syscall.EINTR
	}
	n.journal.Lock()
	defer n.journal.unlock()
	if !n.IsDir() {
		return n.syncFile(f, flags&dataSync != 0)
	}
	n.journal.commit()
	n.journal.flushCache()
	return fs.OK
}

// folder is an open folder without a sync of its own, so that [node.Fsync] is called for it.
type folder interface {
	fs.FileReaddirenter
	fs.FileSeekdirer
	fs.FileReleasedirer
}

func (n *node) OpendirHandle(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	open, how, errno := n.LoopbackNode.OpendirHandle(ctx, flags)
	if errno != fs.OK {
		return nil, 0, errno
	}
	return struct{ folder }{open.(folder)}, how, fs.OK
}

// Open leaves out O_DIRECT, which a folder in memory may refuse.
func (n *node) Open(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	open, how, errno := n.LoopbackNode.Open(ctx, flags&^unix.O_DIRECT)
	if errno == fs.OK {
		n.opened(open, flags)
	}
	return open, how, errno
}

// add makes a new entry of this folder, and adds its inode to a set of the journal.
func (n *node) add(name string, inodes map[uint64]bool, do func() (*fs.Inode, syscall.Errno)) (*fs.Inode, syscall.Errno) {
	n.journal.Lock()
	defer n.journal.unlock()
	n.journal.makeRoom(0)

	made, errno := do()
	if path := n.at(name); errno == fs.OK {
		n.journal.names = append(n.journal.names, func() error { return os.Remove(path) })
		inodes[made.StableAttr().Ino] = true
	}
	return made, errno
}

func (n *node) Create(ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut,
) (made *fs.Inode, open fs.FileHandle, how uint32, errno syscall.Errno) {
	made, errno = n.add(name, n.journal.changed, func() (*fs.Inode, syscall.Errno) {
		made, open, how, errno = n.LoopbackNode.Create(ctx, name, flags&^unix.O_DIRECT, mode, out)
		return made, errno
	})
	if errno == fs.OK {
		made.Operations().(*node).opened(open, flags)
	}
	return made, open, how, errno
}

func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(name, n.journal.changed, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Mkdir(ctx, name, mode, out) })
}

func (n *node) Mknod(ctx context.Context, name string, mode, device uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(name, n.journal.changed, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Mknod(ctx, name, mode, device, out) })
}

func (n *node) Link(ctx context.Context, to fs.InodeEmbedder, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(name, n.journal.touched, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Link(ctx, to, name, out) })
}

func (n *node) Symlink(ctx context.Context, to, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(name, n.journal.changed, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Symlink(ctx, to, name, out) })
}

// remove removes an entry of this folder.
func (n *node) remove(name string, do func(path string) error) syscall.Errno {
	n.journal.Lock()
	defer n.journal.unlock()
	n.journal.makeRoom(0)

	undo, err := n.journal.beforeRemoval(n.at(name))
	if err == nil {
		err = do(n.at(name))
	}
	if err == nil {
		n.journal.names = append(n.journal.names, undo)
	}
	return fs.ToErrno(err)
}

func (n *node) Unlink(_ context.Context, name string) syscall.Errno {
	return n.remove(name, unix.Unlink)
}

func (n *node) Rmdir(_ context.Context, name string) syscall.Errno { return n.remove(name, unix.Rmdir) }

func (n *node) Rename(_ context.Context, name string, parent fs.InodeEmbedder, newName string, flags uint32) syscall.Errno {
	n.journal.Lock()
	defer n.journal.unlock()
	n.journal.makeRoom(0)

	from, to := n.at(name), parent.(*node).at(newName)
	var moved, other unix.Stat_t
	if err := unix.Lstat(from, &moved); err != nil {
		return fs.ToErrno(err)
	}
	taken := unix.Lstat(to, &other) == nil
	exchanges := flags&unix.RENAME_EXCHANGE != 0

	rename := func() error { return unix.Renameat2(unix.AT_FDCWD, from, unix.AT_FDCWD, to, uint(flags)) }
	undo := rename
	if !exchanges {
		restore, err := n.journal.beforeRemoval(to)
		if err != nil {
			return fs.ToErrno(err)
		}
		undo = func() error { return errors.Join(unix.Rename(to, from), restore()) }
	}
	if err := rename(); err != nil {
		return fs.ToErrno(err)
	}

	n.journal.names = append(n.journal.names, undo)
	n.journal.touched[moved.Ino] = true
	switch {
	case exchanges:
		n.journal.touched[other.Ino] = true
	case taken:
		n.journal.flush(moved.Ino)
	}
	return fs.OK
}
