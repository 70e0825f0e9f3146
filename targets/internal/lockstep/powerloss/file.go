package powerloss

// file is the state of a regular file.
type file struct {
	durable image
	pending []dataChange // in order
	applied int          // how many changes at the start of pending have become durable
	log     image        // the data of the pending writes, one after the other
	logHead int64        // where the data of the oldest pending write begins
	mapped  bool         // it can change without a report
}

// dataChange is a write or a truncation.
type dataChange struct {
	sequence uint64
	offset   int64 // for a truncation, the new size
	length   int64 // 0 for a truncation
}

func (c dataChange) isTruncation() bool { return c.length == 0 }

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

// Truncate reports that a file was shortened or extended to a size.
func (d *Disk) Truncate(inode uint64, size int64) {
	if f := d.file(inode); f != nil && size >= 0 {
		f.recordTruncation(d.tick(), size)
	}
}

// Map reports that a file has a writable shared mapping. From now on, each BeginSync of the file reads the real file to learn what is
// being synced, and each power loss restores the file.
func (d *Disk) Map(inode uint64) {
	if f := d.file(inode); f != nil {
		f.mapped = true
	}
}

func (f *file) recordWrite(sequence uint64, offset int64, data []byte) {
	f.pending = append(f.pending, dataChange{sequence: sequence, offset: offset, length: int64(len(data))})
	f.log.write(f.log.size, data)
}

func (f *file) recordTruncation(sequence uint64, size int64) {
	f.pending = append(f.pending, dataChange{sequence: sequence, offset: size})
}

// unsynced returns the changes that are not durable, in order.
func (f *file) unsynced() []dataChange { return f.pending[f.applied:] }

func (f *file) unsyncedBytes() int64 { return f.log.size - f.logHead }

// commitThrough makes the changes up to a sequence number durable.
func (f *file) commitThrough(sequence uint64) {
	for _, change := range f.unsynced() {
		if change.sequence > sequence {
			break
		}
		if change.isTruncation() {
			f.durable.truncate(change.offset)
		} else {
			f.commitBytes(change.offset, change.length)
		}
		f.applied++
	}

	if f.applied > len(f.pending)/2 {
		f.pending = append(f.pending[:0], f.unsynced()...)
		f.applied = 0
	}
}

// commitBytes moves the oldest bytes of the log to an offset of the durable image.
func (f *file) commitBytes(offset, length int64) {
	for end := offset + length; offset < end; {
		data := f.log.view(f.logHead, end-offset)
		f.durable.write(offset, data)
		offset += int64(len(data))
		f.logHead += int64(len(data))
		if f.logHead%pageSize == 0 {
			f.log.release(f.logHead/pageSize - 1)
		}
	}
}

func (f *file) discardPending() {
	f.pending = f.pending[:0]
	f.applied = 0
	f.log.truncate(0)
	f.logHead = 0
}
