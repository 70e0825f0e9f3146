package powerloss

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
)

// Sync is a sync in progress. Syncs may overlap, and may finish in any order or never. The zero Sync does nothing.
type Sync struct {
	disk      *Disk
	node      *node          // nil for the whole disk
	bytes     Range          // of a file
	through   uint64         // the sequence number of the last change that it covers
	creations []*entryChange // of node, if it is a directory, and of the directories above it
}

// BeginSync starts a sync of an inode, or of the whole disk if inode is 0.
//
// Syncing a file makes its data, size and attributes durable, but not its directory entry. Syncing a directory makes its entries durable, together
// with the earlier changes that they depend on. As on every Linux file system, a sync also makes the creation of a synced directory
// durable, and the creation of the directories above the synced inode.
func (d *Disk) BeginSync(inode uint64) Sync {
	if inode != 0 {
		return d.BeginRangeSync(inode, wholeFile)
	}
	d.captureAllMapped()
	return Sync{disk: d, bytes: wholeFile, through: d.clock}
}

// BeginRangeSync is BeginSync for a part of a file, as msync(2) does it. Writes outside the range stay pending.
func (d *Disk) BeginRangeSync(inode uint64, r Range) Sync {
	n := d.byInode[inode]
	if n == nil {
		return Sync{}
	}
	d.captureMapped(n, r)
	return Sync{disk: d, node: n, bytes: r, through: d.clock, creations: n.appendPendingCreations(nil)}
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
	d.flushCache(s.through)
	s.finishAttributes()

	if s.node != nil {
		s.finishNode(s.node)
		return
	}
	for n := range d.nodes {
		s.finishNode(n)
	}
}

// flushCache makes the direct writes up to a sequence number durable. That includes earlier changes of their files, which Linux may
// have written back.
func (d *Disk) flushCache(through uint64) {
	for f, last := range d.cached {
		f.commit(min(last, through), Range{0, f.durable.size})
		if last <= through {
			delete(d.cached, f)
		}
	}
}

func (s Sync) finishNode(n *node) {
	switch {
	case n.file != nil:
		n.file.commit(s.through, s.bytes)
	case n.dir != nil:
		n.dir.pending = s.disk.commitThrough(n.dir.pending, s.through)
	}
}

// FailSync discards the unsynced writes of a file, or of all files if inode is 0, and returns the inodes that had any. A file keeps its
// size, and its real content reverts to what is durable. Linux does that when it cannot write pages back: it marks them as clean, and may
// evict them at any time. No process may be running.
func (d *Disk) FailSync(inode uint64) (failed []uint64, err error) {
	for n := range d.nodes {
		path, isNamed := d.currentPath(n)
		if n.file == nil || !isNamed || inode != 0 && inode != n.inode {
			continue
		}
		d.captureMapped(n, wholeFile)
		if n.file.unsyncedBytes() == 0 {
			continue
		}

		n.file.keepOnlySize()
		failed = append(failed, n.inode)
		err = errors.Join(err, d.repair(n, path))
	}
	return failed, err
}

// keepOnlySize makes the truncations and the current size durable, and discards the pending writes.
func (f *file) keepOnlySize() {
	for _, change := range f.pending {
		f.durable.truncate(change.sizeAfter(f.durable.size))
	}
	f.discardPending()
}

func (d *Disk) captureAllMapped() {
	for n := range d.nodes {
		d.captureMapped(n, wholeFile)
	}
}

// captureMapped records the unreported changes in a range of a mapped file as pending writes. A file without a name cannot be read.
func (d *Disk) captureMapped(n *node, r Range) {
	if n.file == nil || !n.file.mapped {
		return
	}
	path, ok := d.currentPath(n)
	if !ok {
		return
	}

	err := withFile(path, n.inode, os.O_RDONLY, func(actual *os.File, size int64) error { return d.capture(n.file, actual, size, r) })
	if err != nil && d.readErr == nil {
		d.readErr = fmt.Errorf("read a memory-mapped file: %w", err)
	}
}

func (d *Disk) capture(f *file, actual *os.File, size int64, r Range) error {
	// A page that equals the durable image must still be recorded if a pending change would overwrite it.
	overwritten := map[int64]bool{}
	truncatedAt := int64(math.MaxInt64)
	for _, change := range f.pending {
		if change.isTruncation {
			truncatedAt = min(truncatedAt, change.offset)
		}
		for index := change.offset / pageSize; change.isWrite() && index*pageSize < change.end(); index++ {
			overwritten[index] = true
		}
	}

	if size != f.size() {
		f.recordTruncation(d.tick(), size)
	}
	return d.scan(actual, Range{r.Start, min(r.End, size)}, &f.durable, func(offset int64, data []byte) error {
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
