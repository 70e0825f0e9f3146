package powerloss

import (
	"slices"
	"strings"
)

// directory is the state of a directory.
type directory struct {
	current  map[string]*node
	durable  map[string]*node
	creation *entryChange            // nil if the directory existed at Load
	pending  []*entryChange          // that affect its entries, in order; may include changes that have become durable
	latest   map[string]*entryChange // the latest pending change of each name
}

// entryChange is an atomic change of directory entries: a creation, a removal or a rename.
type entryChange struct {
	sequence uint64
	edits    []edit
	needs    []*entryChange // earlier changes that become durable with this one
	settled  bool           // it is durable, or was lost
}

// edit makes an entry refer to a node, or removes the entry if node is nil.
type edit struct {
	entry
	node *node
}

// entry returns false unless dir is a known directory and name is a single path element.
func (d *Disk) entry(dir uint64, name string) (entry, bool) {
	parent := d.byInode[dir]
	valid := name != "" && name != "." && name != ".." && !strings.Contains(name, "/")
	return entry{parent, name}, valid && parent != nil && parent.dir != nil
}

// current returns the node that has this name now, or nil.
func (e entry) current() *node { return e.parent.dir.current[e.name] }

// Create reports a new entry in a directory. mode is the st_mode of a regular file, a directory, a socket, or a symlink to target. If
// the inode already has a name, the entry is a hard link. Otherwise the file is new and empty.
func (d *Disk) Create(dir, inode uint64, name string, mode uint32, target string) {
	e, ok := d.entry(dir, name)
	n := d.byInode[inode]
	switch {
	case !ok || n == d.root:
	case n == nil || len(n.links) == 0:
		n = d.newNode(inode, mode, target)
		change := d.record(edit{e, n})
		if n.dir != nil {
			n.dir.creation = change
		}
	case n.dir == nil && e.current() != n:
		d.record(edit{e, n})
	}
}

// Remove reports that an entry of any type was removed.
func (d *Disk) Remove(dir uint64, name string) {
	if e, ok := d.entry(dir, name); ok && e.current() != nil {
		d.record(edit{e, nil})
	}
}

// Rename reports that an entry was renamed, replacing any entry with the new name.
func (d *Disk) Rename(fromDir uint64, from string, toDir uint64, to string) {
	source, sourceOK := d.entry(fromDir, from)
	destination, destinationOK := d.entry(toDir, to)
	if !sourceOK || !destinationOK {
		return
	}
	n := source.current()
	if n == nil || n == destination.current() || destination.parent.isWithin(n) {
		return // rename(2) changes nothing in these cases
	}

	change := d.record(edit{source, nil}, edit{destination, n})

	// Moves of directories become durable in order. Any other subset of them could form a cycle.
	if n.dir != nil && source.parent != destination.parent {
		change.need(d.lastMove)
		d.lastMove = change
	}
}

// isWithin reports whether the directory n is ancestor or lies below it.
func (n *node) isWithin(ancestor *node) bool {
	for n != ancestor && len(n.links) > 0 {
		n = n.links[0].parent
	}
	return n == ancestor
}

// record applies edits to the current entries, and adds them to the pending changes.
func (d *Disk) record(edits ...edit) *entryChange {
	change := &entryChange{sequence: d.tick(), edits: edits}
	d.pending = append(d.pending, change)

	for _, e := range edits {
		dir := e.parent.dir
		change.need(dir.creation)
		change.need(dir.latest[e.name])
		dir.latest[e.name] = change
		dir.pending = append(dir.pending, change)

		// A directory can only disappear after it was emptied. Otherwise files that were moved out of it would disappear too.
		old := e.current()
		if old != nil && old.dir != nil && old != edits[len(edits)-1].node {
			change.needs = append(change.needs, old.dir.pending...)
		}

		if e.node != nil {
			e.node.refs++
		}
		e.setCurrent(e.node)
	}
	return change
}

// setCurrent makes the entry refer to n, or removes it if n is nil.
func (e entry) setCurrent(n *node) {
	if old := e.current(); old != nil {
		old.links = slices.DeleteFunc(old.links, func(link entry) bool { return link == e })
		delete(e.parent.dir.current, e.name)
	}
	if n != nil {
		n.links = append(n.links, e)
		e.parent.dir.current[e.name] = n
	}
}

func (c *entryChange) isPending() bool { return c != nil && !c.settled }

func (c *entryChange) need(earlier *entryChange) {
	if earlier.isPending() {
		c.needs = append(c.needs, earlier)
	}
}

// commit makes a change durable, after the changes that it needs.
func (d *Disk) commit(change *entryChange) {
	if change.settled {
		return
	}
	change.settled = true
	for _, earlier := range change.needs {
		d.commit(earlier)
	}

	for _, e := range change.edits {
		dir := e.parent.dir
		if dir.latest[e.name] == change {
			delete(dir.latest, e.name)
		}
		if old := dir.durable[e.name]; old != nil {
			delete(dir.durable, e.name)
			old.refs--
			if old.refs == 0 {
				d.forget(old)
			}
		}
		if e.node != nil {
			dir.durable[e.name] = e.node // takes over the change's reference
		}
	}
	change.edits = nil
	change.needs = nil
}

// commitThrough makes the changes up to a sequence number durable, and returns the remaining ones.
func (d *Disk) commitThrough(changes []*entryChange, sequence uint64) []*entryChange {
	for len(changes) > 0 && changes[0].sequence <= sequence {
		d.commit(changes[0])
		changes = changes[1:]
	}
	return changes
}
