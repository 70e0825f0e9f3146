package disk

import (
	"errors"
	"maps"
	"math"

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
	// isInCache means that the file was written with O_DIRECT, so its content has reached the disk's cache.
	isInCache bool

	// flushed replaces pages at the next commit. It is nil unless the content was written back since the last one.
	flushed       map[int64][]byte
	firstNewBlock int64 // the lowest offset at which a write needs a new block, or noNewBlock
}

const noNewBlock = math.MaxInt64

// allocates reports whether a write needs new blocks, so that even fdatasync commits the journal.
func (u *unsynced) allocates() bool { return u.firstNewBlock != noNewBlock }

// length describes a file that has synced content up to the offset content, and zeros from there up to size.
type length struct{ content, size int64 }

// beforeWrite records whether writing a range allocates blocks: it does in a hole and in preallocated space. It reports whether the write
// only extends the file within its last block. ext4 journals such a size at once, and any other size together with the data.
func (u *unsynced) beforeWrite(from, to int64) (resizes bool) {
	for at := from / page * page; at < min(to, u.firstNewBlock); at += page {
		if u.nextData(at) != at {
			u.firstNewBlock = at
		}
	}
	if u.allocates() || to <= u.pending.size {
		return false
	}
	u.pending.size = to
	return true
}

// nextData returns the first offset from at on that is not in a hole, or -1.
func (u *unsynced) nextData(at int64) int64 {
	next, err := unix.Seek(u.fd, at, unix.SEEK_DATA)
	if err != nil {
		return -1
	}
	return next
}

// savePages adds the pages of a range to a set, unless it has them already.
func (u *unsynced) savePages(saved map[int64][]byte, from, to int64) error {
	for at := from / page * page; at < to; at += page {
		if saved[at] != nil {
			continue
		}
		old := make([]byte, page)
		if _, err := unix.Pread(u.fd, old, at); err != nil {
			return err
		}
		saved[at] = old
	}
	return nil
}

// savedBytes returns how much memory the saved pages take.
func (u *unsynced) savedBytes() int64 { return int64(len(u.pages)+len(u.flushed)) * page }

func (u *unsynced) size() (int64, error) {
	var stat unix.Stat_t
	err := unix.Fstat(u.fd, &stat)
	return stat.Size, err
}

// truncated records that the size of the file was set.
func (u *unsynced) truncated(size int64) {
	u.pending = length{content: min(u.pending.content, size), size: size}
	if size <= u.firstNewBlock {
		u.firstNewBlock = noNewBlock
	}
}

// flush makes the present content part of the next commit.
func (u *unsynced) flush() {
	if size, err := u.size(); err == nil {
		u.pending = length{content: size, size: size}
		u.flushed = map[int64][]byte{}
		u.firstNewBlock = noNewBlock
	}
}

// commit makes the pending length durable, and the content if it was flushed.
func (u *unsynced) commit() {
	if u.flushed != nil {
		u.written = min(u.written, int64(len(u.flushed))*page)
		u.pages = u.flushed
		u.flushed = nil
	}
	maps.DeleteFunc(u.pages, func(at int64, _ []byte) bool { return at >= u.pending.content })
	u.durable = u.pending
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
