package powerloss

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
)

// Sync is a sync in progress. Syncs may overlap, and may finish in any order or never. The zero Sync does nothing.
type Sync struct {
	disk      *Disk
	node      *node          // nil for the whole disk
	through   uint64         // the sequence number of the last change that it covers
	creations []*entryChange // of node, if it is a directory, and of the directories above it
}

// BeginSync starts a sync of an inode, or of the whole disk if inode is 0.
//
// Syncing a file makes its data and size durable, but not its directory entry. Syncing a directory makes its entries durable, together
// with the earlier changes that they depend on. As on every Linux file system, a sync also makes the creation of a synced directory
// durable, and the creation of the directories above the synced inode.
func (d *Disk) BeginSync(inode uint64) Sync {
	if inode == 0 {
		for n := range d.nodes {
			d.captureMapped(n)
		}
		return Sync{disk: d, through: d.clock}
	}

	n := d.byInode[inode]
	if n == nil {
		return Sync{}
	}
	d.captureMapped(n)
	return Sync{disk: d, node: n, through: d.clock, creations: n.appendPendingCreations(nil)}
}

func (n *node) appendPendingCreations(creations []*entryChange) []*entryChange {
	if n.dir != nil && n.dir.creation.isPending() {
		creations = append(creations, n.dir.creation)
	}
	for _, link := range n.links {
		creations = link.parent.appendPendingCreations(creations)
	}
	return creations
}

// Finish makes durable what was pending at BeginSync. It does nothing if there was a power loss in between.
func (s Sync) Finish() {
	d := s.disk
	if d == nil {
		return
	}

	if d.ordered || s.node == nil {
		d.pending = d.commitThrough(d.pending, s.through)
	}
	for _, creation := range s.creations {
		d.commit(creation)
	}

	if s.node != nil {
		d.syncNode(s.node, s.through)
		return
	}
	for n := range d.nodes {
		d.syncNode(n, s.through)
	}
}

func (d *Disk) syncNode(n *node, through uint64) {
	switch {
	case n.file != nil:
		n.file.commitThrough(through)
	case n.dir != nil:
		n.dir.pending = d.commitThrough(n.dir.pending, through)
	}
}

// captureMapped records the unreported changes of a mapped file as pending writes. A file without a name cannot be read.
func (d *Disk) captureMapped(n *node) {
	if n.file == nil || !n.file.mapped {
		return
	}
	path, ok := d.currentPath(n)
	if !ok {
		return
	}

	err := withFile(path, n.inode, os.O_RDONLY, func(actual *os.File, size int64) error { return d.capture(n.file, actual, size) })
	if err != nil && d.readErr == nil {
		d.readErr = fmt.Errorf("sync a memory-mapped file: %w", err)
	}
}

func (d *Disk) capture(f *file, actual *os.File, size int64) error {
	// A page that equals the durable image must still be recorded if a pending change would overwrite it.
	overwritten := map[int64]bool{}
	truncatedAt := int64(math.MaxInt64)
	for _, change := range f.unsynced() {
		if change.isTruncation() {
			truncatedAt = min(truncatedAt, change.offset)
			continue
		}
		for index := change.offset / pageSize; index*pageSize < change.offset+change.length; index++ {
			overwritten[index] = true
		}
	}

	if size != f.durable.size || len(f.unsynced()) > 0 {
		f.recordTruncation(d.tick(), size)
	}
	return d.scan(actual, size, &f.durable, func(offset int64, data []byte) error {
		// Pages of zeros are treated like holes, because it varies between hosts which of them are allocated.
		kept := min(max(truncatedAt-offset, 0), int64(len(data)))
		unchanged := bytes.Equal(data[:kept], f.durable.view(offset, kept)) && isZero(data[kept:])
		if !unchanged || overwritten[offset/pageSize] {
			f.recordWrite(d.tick(), offset, data)
		}
		return nil
	})
}

// currentPath returns a path of the real file, or false if it has none.
func (d *Disk) currentPath(n *node) (string, bool) {
	if n == d.root {
		return d.path, true
	}
	if len(n.links) == 0 {
		return "", false
	}
	parent, ok := d.currentPath(n.links[0].parent)
	return filepath.Join(parent, n.links[0].name), ok
}
