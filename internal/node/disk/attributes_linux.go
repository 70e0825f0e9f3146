package disk

import (
	"context"
	"errors"
	"strings"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"golang.org/x/sys/unix"
)

// maxAttribute is the size of the largest value of an extended attribute, and of the longest list of names.
const maxAttribute = 64 << 10

// isUserAttribute reports whether the disk keeps an extended attribute. It would not enforce the others, such as access control lists.
func isUserAttribute(name string) bool { return strings.HasPrefix(name, "user.") }

func (n *node) Getxattr(ctx context.Context, name string, value []byte) (uint32, syscall.Errno) {
	if !isUserAttribute(name) {
		return 0, syscall.ENODATA
	}
	return n.LoopbackNode.Getxattr(ctx, name, value)
}

func (n *node) Listxattr(_ context.Context, buffer []byte) (uint32, syscall.Errno) {
	var list []byte
	for _, name := range attributeNames(n.at("")) {
		list = append(list, name+"\x00"...)
	}
	if copy(buffer, list) < len(list) {
		return uint32(len(list)), syscall.ERANGE
	}
	return uint32(len(list)), fs.OK
}

func (n *node) Setxattr(_ context.Context, name string, value []byte, flags uint32) syscall.Errno {
	return n.changeAttribute(name, func(path string) error { return unix.Lsetxattr(path, name, value, int(flags)) })
}

func (n *node) Removexattr(_ context.Context, name string) syscall.Errno {
	return n.changeAttribute(name, func(path string) error { return unix.Lremovexattr(path, name) })
}

// changeAttribute makes a change part of the running transaction. That is undone in reverse order, so the path is then valid again.
func (n *node) changeAttribute(name string, do func(path string) error) syscall.Errno {
	if !isUserAttribute(name) {
		return syscall.EOPNOTSUPP
	}
	n.journal.Lock()
	defer n.journal.unlock()

	path := n.at("")
	undo := n.journal.saveAttribute(path, name)
	if err := do(path); err != nil {
		return fs.ToErrno(err)
	}

	n.journal.names = append(n.journal.names, undo)
	n.journal.touched[n.inode()] = true
	return fs.OK
}

func attributeNames(path string) (names []string) {
	list := make([]byte, maxAttribute)
	size, err := unix.Llistxattr(path, list)
	if err != nil {
		return nil // the underlying file system has none
	}

	for name := range strings.SplitSeq(string(list[:size]), "\x00") {
		if isUserAttribute(name) {
			names = append(names, name)
		}
	}
	return names
}

// saveAttribute returns a function that gives an attribute its present value again, or removes it if it has none.
func (j *journal) saveAttribute(path, name string) (restore func() error) {
	size, err := unix.Lgetxattr(path, name, nil)
	value := make([]byte, max(size, 0))
	if err == nil {
		_, err = unix.Lgetxattr(path, name, value)
	}

	if err != nil {
		return func() error { return unix.Lremovexattr(path, name) }
	}
	j.attributeBytes += int64(len(value))
	return func() error { return unix.Lsetxattr(path, name, value, 0) }
}

// saveAttributes is saveAttribute for all attributes that a file has.
func (j *journal) saveAttributes(path string) (restore func() error) {
	var all []func() error
	for _, name := range attributeNames(path) {
		all = append(all, j.saveAttribute(path, name))
	}

	return func() (err error) {
		for _, restoreOne := range all {
			err = errors.Join(err, restoreOne())
		}
		return err
	}
}
