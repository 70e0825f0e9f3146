// Package powerloss models which data on a disk is durable, and simulates power loss.
//
// A node works on real files, and the caller reports each change afterwards, by inode number. A change is pending until a sync makes it
// durable. [Disk.PowerLoss] discards pending changes and makes the real directory match what is left.
//
// The results depend only on the reported changes and on the random source, not on inode numbers. Nothing in this package is safe for
// concurrent use, and it works only on Linux.
package powerloss

import (
	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/simulation/xattr"
)

// The parts of st_mode.
const (
	typeMask      = 0o170000
	typeDirectory = 0o040000
	typeRegular   = 0o100000
	typeSymlink   = 0o120000
	permissions   = 0o7777
)

// Disk is the model of one directory tree. Its methods ignore changes to inodes that it does not know.
type Disk struct {
	// MustDiscard rules out the power losses that could not show a missing sync: see [recovery.mustDiscard].
	MustDiscard bool
	// NeverTears makes a power loss discard all unsynced changes of each file, so that no part of one survives.
	NeverTears bool
	// Recreated, unless it is nil, is called for each removed file that a power loss brings back under a new inode number.
	Recreated func(oldInode, newInode uint64)
	// LastLoss says what the latest power loss has done to each file.
	LastLoss []diskcopy.Change

	path    string
	ordered bool
	root    *node
	nodes   map[*node]bool // all that exist or could reappear; the order of iteration must never matter
	byInode map[uint64]*node

	clock    uint64         // the sequence number of the latest change
	pending  []*entryChange // in order; may include changes that have become durable
	lastMove *entryChange   // the latest move of a directory to another parent
	// cached has the files with direct writes in the disk's cache, and the sequence number of the last one.
	cached map[*file]uint64
	// attributeChanges are the pending changes of extended attributes, in order.
	attributeChanges []attributeChange

	pool    pagePool
	buffer  []byte // for reading real files
	readErr error  // the first failure to read a mapped file, which PowerLoss reports
}

// node is a file of any type.
type node struct {
	inode  uint64 // 0 if the number now belongs to another file
	mode   uint32
	target string  // of a symlink
	links  []entry // its current names
	refs   int     // how many durable entries and pending changes refer to it

	attributes xattr.Set // the durable ones; nil if it has never had any

	file *file      // nil unless it is a regular file
	dir  *directory // nil unless it is a directory
}

// entry is a name in a directory.
type entry struct {
	parent *node
	name   string
}

func (d *Disk) newNode(inode uint64, mode uint32, target string) *node {
	n := &node{inode: inode, mode: mode, target: target}
	switch mode & typeMask {
	case typeRegular:
		n.file = &file{durable: newImage(&d.pool), log: newImage(&d.pool)}
	case typeDirectory:
		n.dir = &directory{current: map[string]*node{}, durable: map[string]*node{}, latest: map[string]*entryChange{}}
	}

	// Some file systems reuse the number of a removed file at once.
	if previous := d.byInode[inode]; previous != nil {
		previous.inode = 0
	}
	d.byInode[inode] = n
	d.nodes[n] = true
	return n
}

// forget frees a node that can never reappear.
func (d *Disk) forget(n *node) {
	delete(d.nodes, n)
	if d.byInode[n.inode] == n {
		delete(d.byInode, n.inode)
	}
	if n.file != nil {
		delete(d.cached, n.file)
		n.file.discardPending()
		n.file.durable.truncate(0)
	}
}

// tick returns the sequence number for a new change.
func (d *Disk) tick() uint64 {
	d.clock++
	return d.clock
}
