package disk

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	"golang.org/x/sys/unix"
)

// The directories below the one in which the disk's process works.
const (
	live    = "live"    // what the node sees
	removed = "removed" // files whose removal is not durable yet
)

// nameChangeBytes is an estimate of the memory that it takes to undo one change of a name.
const nameChangeBytes = 512

// journal knows how to undo everything that is not durable. Callers hold the lock, also while they make the change that
// the call is about.
type journal struct {
	sync.Mutex
	files     map[uint64]*unsynced // by inode
	pageBytes int64                // of the saved pages of all files
	undoLimit int64                // see [journal.overLimit]
	fileLimit int                  // of files, each of which holds a descriptor

	syncs gate // has a lock of its own

	failing  Failures
	ioErrors int64 // how many operations have failed because of that
	refused  int64 // how many changes have found the disk full

	// The running transaction: the changes of metadata since the last commit.
	changed map[uint64]bool // the inodes that are new, or have a new size or new blocks
	touched map[uint64]bool // the inodes with new times, links or attributes, which fdatasync ignores
	names   []func() error  // undo the changes of names and extended attributes; the oldest first
	// attributeBytes is the size of the old values of extended attributes that names holds.
	attributeBytes int64
	kept           int // how many files are in the directory removed; their names are their indexes
}

func newJournal(undoLimit int64) *journal {
	descriptors := unix.Rlimit{Cur: 1024}
	_ = unix.Getrlimit(unix.RLIMIT_NOFILE, &descriptors) // without it, the traditional limit applies
	return &journal{
		files: map[uint64]*unsynced{}, changed: map[uint64]bool{}, touched: map[uint64]bool{},
		undoLimit: undoLimit, fileLimit: int(descriptors.Cur / 2), // the rest is for the files that the node has open
	}
}

// unlock ends a change. If the undo data has outgrown its limit, everything becomes durable, as it does when Linux has
// too many dirty pages.
func (j *journal) unlock() {
	if j.overLimit() {
		j.syncAll()
	}
	j.Unlock()
}

// overLimit reports whether the undo data takes too much memory, or too many descriptors, as a copy of node_modules does.
func (j *journal) overLimit() bool {
	return len(j.files) > j.fileLimit || j.pageBytes+j.attributeBytes+int64(len(j.names))*nameChangeBytes > j.undoLimit
}

// track returns the record of the file at a path. It returns nil if the file's removal is durable: nothing can bring that
// file back, and a record would keep its space in use.
func (j *journal) track(path string, inode uint64) (*unsynced, error) {
	if u := j.files[inode]; u != nil {
		return u, nil
	}

	var stat unix.Stat_t
	if err := unix.Stat(path, &stat); err != nil || stat.Nlink == 0 {
		return nil, err
	}
	fd, err := unix.Open(path, unix.O_RDWR, 0)
	if err != nil {
		return nil, err
	}

	synced := length{content: stat.Size, size: stat.Size}
	j.files[inode] = &unsynced{fd: fd, durable: synced, pending: synced, pages: map[int64][]byte{}, firstNewBlock: noNewBlock}
	return j.files[inode], nil
}

// beforeOverwrite saves the synced content of a range.
func (j *journal) beforeOverwrite(u *unsynced, from, to int64) error {
	defer j.account(u)()
	err := u.savePages(u.pages, from, min(to, u.durable.content))
	if u.flushed != nil {
		err = errors.Join(err, u.savePages(u.flushed, from, min(to, u.pending.content)))
	}
	return err
}

// account returns a function that adds to pageBytes how the saved pages of a file have changed since.
func (j *journal) account(u *unsynced) func() {
	before := u.savedBytes()
	return func() { j.pageBytes += u.savedBytes() - before }
}

// beforeDiscard saves the synced content of a range that is about to become a hole. The range may be huge, so this skips
// holes, and stops when [journal.unlock] is going to drop the pages anyway.
func (j *journal) beforeDiscard(u *unsynced, from, to int64) error {
	to = min(to, u.durable.content)
	for at := u.nextData(from); at >= 0 && at < to && !j.overLimit(); at = u.nextData(at/page*page + page) {
		if err := j.beforeOverwrite(u, at, at+1); err != nil {
			return err
		}
	}
	return nil
}

// beforeRemoval returns how to bring back what is at a path, if there is anything.
func (j *journal) beforeRemoval(path string) (undo func() error, err error) {
	var was unix.Stat_t
	switch err := unix.Lstat(path, &was); {
	case errors.Is(err, unix.ENOENT):
		return func() error { return nil }, nil
	case err != nil:
		return nil, err
	case was.Mode&unix.S_IFMT == unix.S_IFDIR: // only an empty one can be removed
		restore := j.saveAttributes(path)
		return func() error {
			return errors.Join(os.Mkdir(path, 0o700), restore(), os.Chown(path, int(was.Uid), int(was.Gid)), unix.Chmod(path, was.Mode))
		}, nil
	}

	kept := keptAt(j.kept)
	j.kept++
	j.touched[was.Ino] = true
	return func() error { return os.Rename(kept, path) }, unix.Link(path, kept)
}

func keptAt(index int) string { return filepath.Join(removed, strconv.Itoa(index)) }

// The space below which [journal.makeRoom] considers the disk full.
const (
	spareBytes  = 1 << 20
	spareInodes = 16
)

// makeRoom commits the journal if removed files hold space that a change needs, as ext4 does before it reports ENOSPC.
func (j *journal) makeRoom(bytes int64) {
	var space unix.Statfs_t
	if j.kept == 0 || unix.Statfs(removed, &space) != nil {
		return
	}
	if int64(space.Bavail)*int64(space.Bsize)-spareBytes < bytes || space.Ffree < spareInodes {
		j.commit()
	}
}

// flush makes the next commit include the new content of a file.
func (j *journal) flush(inode uint64) {
	if u := j.files[inode]; u != nil && u.allocates() {
		defer j.account(u)()
		u.flush()
		j.changed[inode] = true
	}
}

// syncFile is fsync(2) of a file, or fdatasync(2) if dataOnly is set.
func (j *journal) syncFile(inode uint64, dataOnly bool) {
	u := j.files[inode]
	needsCommit := j.changed[inode] || j.touched[inode] && !dataOnly || u != nil && u.allocates()
	j.syncContent(inode)
	if needsCommit {
		j.commit()
	}
}

// flushCache completes a sync of any file, by making the files with direct writes durable.
func (j *journal) flushCache() {
	for inode, u := range j.files {
		if u.isInCache {
			j.syncFile(inode, true)
		}
	}
}

// syncContent makes the content of a file durable.
func (j *journal) syncContent(inode uint64) {
	if u := j.files[inode]; u != nil {
		_ = unix.Close(u.fd)
		j.pageBytes -= u.savedBytes()
		delete(j.files, inode)
	}
}

// commit makes all changes of metadata durable.
func (j *journal) commit() {
	for i := range j.kept {
		_ = os.Remove(keptAt(i)) // it may have been brought back
	}

	maps.Copy(j.changed, j.touched)
	for inode := range j.changed {
		var now unix.Stat_t
		switch u := j.files[inode]; {
		case u == nil:
		case unix.Fstat(u.fd, &now) == nil && now.Nlink == 0: // closing a removed file frees its space
			j.syncContent(inode)
		case u.flushed != nil && len(u.flushed) == 0 && u.pending.content == now.Size: // nothing has changed since the flush
			j.syncContent(inode)
		default:
			j.commitFile(u)
		}
	}

	clear(j.changed)
	clear(j.touched)
	j.names = nil
	j.attributeBytes = 0
	j.kept = 0
}

func (j *journal) commitFile(u *unsynced) {
	defer j.account(u)()
	u.commit()
}

// syncAll makes everything durable.
func (j *journal) syncAll() {
	for inode := range j.files {
		j.syncContent(inode)
	}
	j.commit()
}

// forget undoes everything that is not durable, and returns how many written bytes were lost: see [Disk.Forget].
func (j *journal) forget() (lost int64, err error) {
	hasChanges := len(j.files) > 0 || len(j.names) > 0
	for _, u := range j.files { // first, so that a full disk has room for the old pages
		lost += u.written
		err = errors.Join(err, u.dropAppended())
	}
	for _, u := range j.files {
		err = errors.Join(err, u.restore())
	}
	for _, undo := range slices.Backward(j.names) {
		err = errors.Join(err, undo())
	}
	j.syncAll()
	if hasChanges {
		lost = max(lost, 1)
	}
	return lost, err
}
