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
}

func (n *node) WrapChild(_ context.Context, child fs.InodeEmbedder) fs.InodeEmbedder {
	return &node{child.(*fs.LoopbackNode), n.journal}
}

// at returns the path of an entry of this folder, or with "" the node's own.
func (n *node) at(name string) string { return filepath.Join(live, n.Path(n.Root()), name) }

// change makes a change between two offsets of a file, which writes some bytes. The file need not be open.
func (n *node) change(open fs.FileHandle, from, to, bytes int64, do func() syscall.Errno) syscall.Errno {
	n.journal.Lock()
	defer n.journal.Unlock()
	path := n.at("")
	if file, isOpen := open.(*fs.LoopbackFile); isOpen { // then it may have no name any more
		fd, _ := file.PassthroughFd()
		path = "/proc/self/fd/" + strconv.Itoa(fd)
	}
	u, err := n.journal.beforeChange(path, n.StableAttr().Ino, from, to)
	if err != nil {
		return fs.ToErrno(err)
	}
	u.written += bytes
	return do()
}

func (n *node) Write(ctx context.Context, f fs.FileHandle, data []byte, at int64) (written uint32, errno syscall.Errno) {
	errno = n.change(f, at, at+int64(len(data)), int64(len(data)), func() syscall.Errno {
		written, errno = f.(fs.FileWriter).Write(ctx, data, at)
		return errno
	})
	return written, errno
}

func (n *node) Allocate(ctx context.Context, f fs.FileHandle, at, size uint64, mode uint32) syscall.Errno {
	end := at + size
	if mode&^unix.FALLOC_FL_KEEP_SIZE == 0 {
		end = at // it changes no content
	}
	return n.change(f, int64(at), int64(end), 0, func() syscall.Errno { return f.(fs.FileAllocater).Allocate(ctx, at, size, mode) })
}

func (n *node) Setattr(ctx context.Context, f fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	set := func() syscall.Errno { return n.LoopbackNode.Setattr(ctx, f, in, out) }
	if size, truncates := in.GetSize(); truncates {
		return n.change(f, int64(size), math.MaxInt64, 0, set)
	}
	return set()
}

// CopyFileRange makes the kernel copy by reading and writing.
func (n *node) CopyFileRange(context.Context, fs.FileHandle, uint64, *fs.Inode, fs.FileHandle, uint64, uint64, uint64,
) (uint32, syscall.Errno) {
	return 0, syscall.ENOSYS
}

func (n *node) Fsync(context.Context, fs.FileHandle, uint32) syscall.Errno {
	n.journal.Lock()
	defer n.journal.Unlock()
	n.journal.syncFile(n.StableAttr().Ino)
	n.journal.syncNames()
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
	return n.LoopbackNode.Open(ctx, flags&^unix.O_DIRECT)
}

// add makes a new entry of this folder.
func (n *node) add(name string, do func() (*fs.Inode, syscall.Errno)) (*fs.Inode, syscall.Errno) {
	n.journal.Lock()
	defer n.journal.Unlock()
	made, errno := do()
	if path := n.at(name); errno == fs.OK {
		n.journal.names = append(n.journal.names, func() error { return os.Remove(path) })
	}
	return made, errno
}

func (n *node) Create(ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut,
) (made *fs.Inode, open fs.FileHandle, how uint32, errno syscall.Errno) {
	made, errno = n.add(name, func() (*fs.Inode, syscall.Errno) {
		made, open, how, errno = n.LoopbackNode.Create(ctx, name, flags&^unix.O_DIRECT, mode, out)
		return made, errno
	})
	return made, open, how, errno
}

func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(name, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Mkdir(ctx, name, mode, out) })
}

func (n *node) Mknod(ctx context.Context, name string, mode, device uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(name, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Mknod(ctx, name, mode, device, out) })
}

func (n *node) Link(ctx context.Context, to fs.InodeEmbedder, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(name, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Link(ctx, to, name, out) })
}

func (n *node) Symlink(ctx context.Context, to, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(name, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Symlink(ctx, to, name, out) })
}

// remove removes an entry of this folder.
func (n *node) remove(name string, do func(path string) error) syscall.Errno {
	n.journal.Lock()
	defer n.journal.Unlock()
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
	defer n.journal.Unlock()
	from, to := n.at(name), parent.(*node).at(newName)
	rename := func() error { return unix.Renameat2(unix.AT_FDCWD, from, unix.AT_FDCWD, to, uint(flags)) }
	undo := rename // of an exchange
	if flags&unix.RENAME_EXCHANGE == 0 {
		restore, err := n.journal.beforeRemoval(to)
		if err != nil {
			return fs.ToErrno(err)
		}
		undo = func() error { return errors.Join(unix.Rename(to, from), restore()) }
	}
	err := rename()
	if err == nil {
		n.journal.names = append(n.journal.names, undo)
	}
	return fs.ToErrno(err)
}
