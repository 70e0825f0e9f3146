package powerloss

import (
	"errors"
	"fmt"
	"os"
)

// Load returns the model of a directory. Everything that is in it now is durable. If ordered is set, any sync makes all earlier directory
// changes durable, as ext4's journal does.
func Load(dir string, ordered bool) (*Disk, error) {
	d := &Disk{path: dir, ordered: ordered, nodes: map[*node]bool{}, byInode: map[uint64]*node{}, cached: map[*file]uint64{}}
	var granted access
	root, err := lstat(dir + "/.")
	if err == nil {
		d.root, err = d.load(dir, root, &granted)
	}
	if err := errors.Join(err, granted.revoke()); err != nil {
		return nil, fmt.Errorf("read the files in %s: %w", dir, err)
	}

	d.root.resetEntries()
	return d, nil
}

// load returns the node for a real entry, with its durable state.
func (d *Disk) load(path string, actual status, granted *access) (*node, error) {
	if n := d.byInode[actual.inode]; n != nil && n.dir == nil {
		return n, nil // a hard link
	}

	n := d.newNode(actual.inode, actual.mode, "")
	err := n.loadAttributes(path)
	if err != nil {
		return nil, err
	}

	switch actual.mode & typeMask {
	case typeDirectory:
		err = d.loadEntries(n.dir, path, actual, granted)
	case typeRegular:
		err = d.loadContent(&n.file.durable, path, actual)
	case typeSymlink:
		n.target, err = os.Readlink(path)
	}
	return n, err
}

func (d *Disk) loadEntries(dir *directory, path string, actual status, granted *access) error {
	if err := granted.grant(path, actual.mode, ownerReadSearch); err != nil {
		return err
	}
	return forEachEntry(path, func(name, path string, child status) (err error) {
		dir.durable[name], err = d.load(path, child, granted)
		return err
	})
}

func (d *Disk) loadContent(content *image, path string, actual status) error {
	return withFile(path, actual.inode, os.O_RDONLY, func(file *os.File, size int64) error {
		content.truncate(size)
		return d.scan(file, Range{0, size}, &image{}, func(offset int64, data []byte) error {
			content.write(offset, data)
			return nil
		})
	})
}
