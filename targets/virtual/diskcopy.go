package virtual

import (
	"bytes"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// This file shows the disks to capsize files.

// copyDisks does not take the cluster's lock, which its caller may hold.
func (c *Cluster) copyDisks() (disks []diskcopy.Disk) {
	for _, n := range c.nodes {
		copied := diskcopy.Collector{Limit: replay.DiskLimit}
		n.disk.mu.Lock()
		for name, file := range n.disk.files {
			_ = copied.Add(name, bytes.NewReader(file.data)) // it is in memory
		}
		n.disk.mu.Unlock()
		disks = append(disks, copied.Disk(n.name, nil))
	}
	return disks
}

// unsynced returns what a kill would discard.
func (d *Disk) unsynced() (changes []diskcopy.Change) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(d.files)) {
		c := d.files[name]
		before, after := int64(len(c.data)), int64(len(c.safe))
		switch {
		case c.safe == nil:
			changes = append(changes, diskcopy.Change{Path: name, Kind: diskcopy.LostCreation})
		case !bytes.HasPrefix(c.data, c.safe):
			changes = append(changes, diskcopy.Change{Path: name, Kind: diskcopy.LostReplacement})
		case before > after:
			changes = append(changes, diskcopy.Change{
				Path: name, Unsynced: before - after, Discarded: before - after, SizeBefore: before, SizeAfter: after,
			})
		}
	}
	return changes
}
