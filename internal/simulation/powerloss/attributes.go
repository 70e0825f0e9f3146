package powerloss

import (
	"errors"
	"os"
	"slices"

	"github.com/capsize-dev/capsize/internal/simulation/xattr"
)

// Attribute is the new state of an extended attribute.
type Attribute struct {
	Name, Value string
	IsRemoved   bool
}

// attributeChange is a change of an extended attribute that is not durable yet.
type attributeChange struct {
	Attribute
	node     *node
	sequence uint64
}

// ChangeAttribute reports that an extended attribute of a file or a directory was set or removed.
func (d *Disk) ChangeAttribute(inode uint64, a Attribute) {
	n := d.byInode[inode]
	if n == nil {
		return
	}
	if n.attributes == nil {
		n.attributes = xattr.Set{}
	}
	d.attributeChanges = append(d.attributeChanges, attributeChange{Attribute: a, node: n, sequence: d.tick()})
}

func (c attributeChange) commit() {
	if c.IsRemoved {
		delete(c.node.attributes, c.Name)
		return
	}
	c.node.attributes[c.Name] = c.Value
}

// finishAttributes makes the changes durable that the sync covers. With an ordered journal, that includes those of other files.
func (s Sync) finishAttributes() {
	d := s.disk
	isCovered := func(c attributeChange) bool {
		return c.sequence <= s.through && (d.ordered || s.node == nil || s.node == c.node)
	}

	for _, change := range d.attributeChanges {
		if isCovered(change) {
			change.commit()
		}
	}
	d.attributeChanges = slices.DeleteFunc(d.attributeChanges, isCovered)
}

// loseAttributes loses all pending changes half of the time, and otherwise keeps a random prefix.
func (r *recovery) loseAttributes() {
	pending := r.disk.attributeChanges
	r.disk.attributeChanges = nil

	kept := 0
	if len(pending) > 0 && r.rng.IntN(2) == 0 {
		kept = r.rng.IntN(len(pending) + 1)
	}
	for _, change := range pending[:kept] {
		change.commit()
	}
	r.loss.Entries += len(pending) - kept
}

// restoreAttributes gives the real files their durable attributes, which a recreated file lacks.
func (r *recovery) restoreAttributes() (err error) {
	for n, s := range r.survivors {
		if n.attributes != nil {
			err = errors.Join(err, withAccess(s.path, func() error { return xattr.Replace(s.path, n.attributes) }))
		}
	}
	return err
}

func (n *node) loadAttributes(path string) error {
	read := func() (err error) {
		n.attributes, err = xattr.Read(path)
		return err
	}
	if err := read(); !errors.Is(err, os.ErrPermission) {
		return err
	}
	return withAccess(path, read)
}

// withAccess calls use while the owner may read and write a file or a directory.
func withAccess(path string, use func() error) error {
	found, err := lstat(path)
	if err != nil {
		return err
	}

	var granted access
	if err := granted.grant(path, found.mode, ownerReadWrite); err != nil {
		return err
	}
	return errors.Join(use(), granted.revoke())
}
