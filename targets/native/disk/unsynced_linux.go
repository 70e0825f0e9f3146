package disk

import (
	"errors"
	"maps"

	"golang.org/x/sys/unix"
)

// page is the unit in which old content is saved: once, however often it is overwritten.
const page = 4096

// unsynced is a file that was changed since its last sync.
type unsynced struct {
	fd      int
	durable length           // after a power loss now
	pending length           // after a power loss that follows the next commit
	pages   map[int64][]byte // the content at the last sync, by offset, where it has changed
	written int64            // bytes

	allocates bool // a write needs new blocks or a new size, so even fdatasync commits the journal
	flushed   bool // the next commit makes the content durable
}

// length describes a file that has synced content up to the offset content, and zeros from there up to size.
type length struct{ content, size int64 }

// beforeWrite records whether writing a range allocates space: it does in a hole, in preallocated space, and beyond
// the end of the file.
func (u *unsynced) beforeWrite(from, to int64) {
	for at := from; at < to && !u.allocates; at += page {
		u.allocates = u.nextData(at) != at
	}
	u.allocates = u.allocates || u.nextData(to-1) != to-1
}

// nextData returns the first offset from at on that is not in a hole, or -1.
func (u *unsynced) nextData(at int64) int64 {
	next, err := unix.Seek(u.fd, at, unix.SEEK_DATA)
	if err != nil {
		return -1
	}
	return next
}

// savePage saves the page at an offset unless that was done before, and returns how much memory it took.
func (u *unsynced) savePage(at int64) (int64, error) {
	if u.pages[at] != nil {
		return 0, nil
	}
	old := make([]byte, page)
	if _, err := unix.Pread(u.fd, old, at); err != nil {
		return 0, err
	}
	u.pages[at] = old
	return page, nil
}

// truncated records that the size of the file was set.
func (u *unsynced) truncated(size int64) {
	u.pending = length{content: min(u.pending.content, size), size: size}
	if size == 0 {
		u.allocates = false
		u.flushed = false
	}
}

// commit makes the pending length durable, and returns how much memory that freed.
func (u *unsynced) commit() int64 {
	before := len(u.pages)
	if u.pending.content < u.durable.content {
		maps.DeleteFunc(u.pages, func(at int64, _ []byte) bool { return at >= u.pending.content })
	}
	u.durable = u.pending
	return int64(before-len(u.pages)) * page
}

// dropAppended is the first step of undoing the changes. It only frees space.
func (u *unsynced) dropAppended() error { return unix.Ftruncate(u.fd, u.durable.content) }

// restore is the second step.
func (u *unsynced) restore() error {
	var err error
	for at, old := range u.pages {
		_, failed := unix.Pwrite(u.fd, old[:min(page, u.durable.content-at)], at)
		err = errors.Join(err, failed)
	}
	return errors.Join(err, unix.Ftruncate(u.fd, u.durable.size))
}
