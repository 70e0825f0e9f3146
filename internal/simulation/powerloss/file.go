package powerloss

import "math"

// file is the state of a regular file.
type file struct {
	durable image
	pending []dataChange // in order
	spare   []dataChange // memory for the next value of pending
	log     image        // the data of the pending writes, one after the other
	logHead int64        // the index of the first page of the log that has not been released
	mapped  bool         // it can change without a report
}

// dataChange is a write, a truncation or an allocation.
type dataChange struct {
	sequence     uint64
	offset       int64 // for a truncation, the new size; for an allocation, its end
	length       int64 // 0 unless it is a write
	logged       int64 // where its data begins in the log
	isTruncation bool
}

func (c dataChange) isWrite() bool { return c.length > 0 }

func (c dataChange) end() int64 { return c.offset + c.length }

// within returns the part of a write that lies in a range. ok is false if there is none.
func (c dataChange) within(r Range) (part dataChange, ok bool) {
	start := max(c.offset, r.Start)
	end := min(c.end(), r.End)
	return dataChange{sequence: c.sequence, offset: start, length: end - start, logged: c.logged + start - c.offset}, start < end
}

// sizeAfter returns the size of a file after the change.
func (c dataChange) sizeAfter(size int64) int64 {
	if c.isTruncation {
		return c.offset
	}
	return max(size, c.end())
}

// Range is the bytes of a file from Start up to, but not including, End.
type Range struct{ Start, End int64 }

var wholeFile = Range{0, math.MaxInt64}

// file returns nil unless the inode is a known regular file.
func (d *Disk) file(inode uint64) *file {
	if n := d.byInode[inode]; n != nil {
		return n.file
	}
	return nil
}

// Write reports that data was written at an offset. It copies data.
func (d *Disk) Write(inode uint64, offset int64, data []byte) {
	if f := d.file(inode); f != nil && offset >= 0 && len(data) > 0 {
		f.recordWrite(d.tick(), offset, data)
	}
}

// WriteDirect is Write for O_DIRECT. The data reaches the disk's cache at once, so the next sync of any file makes it durable, unless it
// lies beyond the file's durable size.
func (d *Disk) WriteDirect(inode uint64, offset int64, data []byte) {
	d.Write(inode, offset, data)
	if f := d.file(inode); f != nil {
		d.cached[f] = d.clock
	}
}

// Truncate reports that a file was shortened or extended to a size.
func (d *Disk) Truncate(inode uint64, size int64) {
	if f := d.file(inode); f != nil && size >= 0 {
		f.recordTruncation(d.tick(), size)
	}
}

// Allocate reports that fallocate(2) has made a file at least this large. That matters even if the file was larger already, because the
// size of the allocation can become durable before that of an earlier write.
func (d *Disk) Allocate(inode uint64, end int64) {
	if f := d.file(inode); f != nil {
		f.pending = append(f.pending, dataChange{sequence: d.tick(), offset: end, logged: f.log.size})
	}
}

// Map reports that a file has a writable shared mapping. From now on, each sync and each power loss reads the real file to learn what
// has changed.
func (d *Disk) Map(inode uint64) {
	if f := d.file(inode); f != nil {
		f.mapped = true
	}
}

func (f *file) recordWrite(sequence uint64, offset int64, data []byte) {
	f.pending = append(f.pending, dataChange{sequence: sequence, offset: offset, length: int64(len(data)), logged: f.log.size})
	f.log.write(f.log.size, data)
}

func (f *file) recordTruncation(sequence uint64, size int64) {
	f.pending = append(f.pending, dataChange{sequence: sequence, offset: size, logged: f.log.size, isTruncation: true})
}

// size returns the size after all pending changes.
func (f *file) size() int64 {
	size := f.durable.size
	for _, change := range f.pending {
		size = change.sizeAfter(size)
	}
	return size
}

func (f *file) unsyncedBytes() (total int64) {
	for _, change := range f.pending {
		total += change.length
	}
	return total
}

// commit makes the changes up to a sequence number durable: all truncations and allocations, and what was written to a range.
func (f *file) commit(sequence uint64, r Range) {
	remaining := f.spare[:0]
	for i, change := range f.pending {
		if change.sequence > sequence {
			remaining = append(remaining, f.pending[i:]...)
			break
		}
		if change.isTruncation {
			remaining = appendWithin(remaining[:0], Range{0, change.offset}, remaining...)
		}
		if !change.isWrite() {
			f.durable.truncate(change.sizeAfter(f.durable.size))
			continue
		}

		if inside, ok := change.within(r); ok {
			f.commitWrite(inside)
		}
		remaining = appendWithin(remaining, Range{0, r.Start}, change)
		remaining = appendWithin(remaining, Range{r.End, math.MaxInt64}, change)
	}

	f.spare = f.pending
	f.pending = remaining
	f.releaseLog()
}

// appendWithin appends the parts of writes that lie in a range.
func appendWithin(parts []dataChange, r Range, writes ...dataChange) []dataChange {
	for _, write := range writes {
		if part, ok := write.within(r); ok {
			parts = append(parts, part)
		}
	}
	return parts
}

// commitWrite copies the data of a write to the durable image.
func (f *file) commitWrite(write dataChange) {
	for done := int64(0); done < write.length; {
		data := f.log.view(write.logged+done, write.length-done)
		f.durable.write(write.offset+done, data)
		done += int64(len(data))
	}
}

// releaseLog frees the pages of the log that no pending write needs.
func (f *file) releaseLog() {
	needed := f.log.size
	if len(f.pending) > 0 {
		needed = f.pending[0].logged
	}
	for ; f.logHead < needed/pageSize; f.logHead++ {
		f.log.release(f.logHead)
	}
}

func (f *file) discardPending() {
	f.pending = f.pending[:0]
	f.log.truncate(0)
	f.logHead = 0
}
