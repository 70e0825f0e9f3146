package powerloss

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// restore makes the real directory match the durable state. It removes entries before it creates any, because the disk may be full.
// It enters only paths that lstat has shown to be directories, so it follows no symlinks.
func (r *recovery) restore() error {
	d := r.disk
	root, err := lstat(d.path + "/.")
	if err != nil {
		return err
	}

	err = r.prune(d.root, d.path, root)
	if err == nil {
		err = r.complete(d.root, d.path)
	}
	if err == nil {
		err = r.restoreAttributes()
	}

	clear(d.byInode)
	for n := range d.nodes {
		if r.survivors[n].path != "" {
			d.byInode[n.inode] = n
		}
	}
	return errors.Join(err, r.access.revoke())
}

// prune removes the real entries below a directory that are not durable, and repairs the content of the others.
func (r *recovery) prune(n *node, path string, dir status) error {
	r.survivors[n].path = path
	if err := r.access.grant(path, dir.mode, ownerAll); err != nil {
		return err
	}

	return forEachEntry(path, func(name, path string, actual status) error {
		child := n.dir.durable[name]
		switch {
		case child == nil || !child.is(actual):
			return r.remove(path, actual)
		case child.dir != nil:
			return r.prune(child, path, actual)
		}

		s := r.survivors[child]
		repaired := s.path != "" // under another name
		s.path = path
		if child.file == nil || repaired || !s.stale && actual.size == child.file.durable.size {
			return nil
		}
		return r.disk.repair(child, path)
	})
}

func (n *node) is(actual status) bool {
	return n.inode == actual.inode && n.mode&typeMask == actual.mode&typeMask
}

// remove removes a real entry and everything below it.
func (r *recovery) remove(path string, actual status) error {
	// Changes of mode are not reported, and the file may be recreated under another name.
	if n := r.disk.byInode[actual.inode]; n != nil && n.is(actual) {
		n.mode = actual.mode
	}

	if actual.mode&typeMask == typeDirectory {
		if err := chmod(path, ownerAll); err != nil {
			return err
		}
		if err := forEachEntry(path, func(_, path string, child status) error { return r.remove(path, child) }); err != nil {
			return err
		}
	}
	return os.Remove(path)
}

// repair rewrites the pages of a real file that differ from the image.
func (d *Disk) repair(n *node, path string) error {
	durable := &n.file.durable
	return withFile(path, n.inode, os.O_RDWR, func(actual *os.File, size int64) error {
		if size != durable.size {
			if err := actual.Truncate(durable.size); err != nil {
				return err
			}
		}
		return d.scan(actual, Range{0, durable.size}, durable, func(offset int64, data []byte) error {
			wanted := durable.view(offset, int64(len(data)))
			if bytes.Equal(data, wanted) {
				return nil
			}
			_, err := actual.WriteAt(wanted, offset)
			return err
		})
	})
}

// complete creates the durable entries below a directory that are missing after prune.
func (r *recovery) complete(n *node, dir string) error {
	for _, name := range sortedNames(n.dir.durable) {
		child := n.dir.durable[name]
		path := filepath.Join(dir, name)

		_, err := os.Lstat(path)
		if errors.Is(err, os.ErrNotExist) {
			err = r.recreate(child, path)
		}
		if err == nil && child.dir != nil {
			err = r.complete(child, path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// recreate creates one real entry, and binds the node to its inode number.
func (r *recovery) recreate(n *node, path string) error {
	s := r.survivors[n]
	if s.path != "" {
		return os.Link(s.path, path)
	}

	var err error
	switch n.mode & typeMask {
	case typeDirectory:
		err = os.Mkdir(path, ownerAll)
	case typeRegular:
		err = writeImage(path, &n.file.durable)
	case typeSymlink:
		err = os.Symlink(n.target, path)
	default:
		err = mknod(path, n.mode)
	}
	if err != nil {
		return err
	}

	created, err := lstat(path)
	if err != nil {
		return err
	}
	if r.disk.Recreated != nil {
		r.disk.Recreated(n.inode, created.inode)
	}
	n.inode = created.inode
	s.path = path
	if n.mode&typeMask != typeSymlink {
		r.access.setLater(path, n.mode)
	}
	return nil
}

// writeImage creates a sparse file.
func writeImage(path string, content *image) (err error) {
	actual, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, ownerReadWrite)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, actual.Close()) }()

	for _, index := range slices.Sorted(maps.Keys(content.pages)) {
		offset := index * pageSize
		if _, err := actual.WriteAt(content.view(offset, content.size-offset), offset); err != nil {
			return err
		}
	}
	return actual.Truncate(content.size)
}
