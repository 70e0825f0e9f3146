package disk

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	"golang.org/x/sys/unix"
)

// The folders below the one in which the disk's process works.
const (
	live    = "live"    // what the node sees
	removed = "removed" // files whose removal is not safe yet
)

// page is the unit in which old content is remembered: once, however often it is overwritten.
const page = 4096

// journal knows how to undo all that was not synced. Whoever calls its methods holds the lock, also while the change is
// made that the call is about.
type journal struct {
	sync.Mutex
	files map[uint64]*unsynced // by inode
	names []func() error       // undo the changes of names; the oldest first
	kept  []uint64             // the inodes of the files in the folder removed, whose names are their indexes
}

// unsynced is a file that was changed since its last sync.
type unsynced struct {
	fd      int
	size    int64            // at the last sync
	pages   map[int64][]byte // as they were then, by offset
	written int64
}

// beforeChange remembers what the file at a path has between two offsets.
func (j *journal) beforeChange(path string, inode uint64, from, to int64) (*unsynced, error) {
	u := j.files[inode]
	if u == nil {
		fd, err := unix.Open(path, unix.O_RDWR, 0)
		if err != nil {
			return nil, err
		}
		u = &unsynced{fd: fd, pages: map[int64][]byte{}}
		j.files[inode] = u
		if u.size, err = unix.Seek(fd, 0, unix.SEEK_END); err != nil {
			return nil, err
		}
	}
	for at := from / page * page; at < min(to, u.size); at += page {
		if u.pages[at] != nil {
			continue
		}
		old := make([]byte, min(page, u.size-at))
		if _, err := unix.Pread(u.fd, old, at); err != nil {
			return nil, err
		}
		u.pages[at] = old
	}
	return u, nil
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
		return func() error { return unix.Mkdir(path, was.Mode) }, nil
	}
	kept := keptAt(len(j.kept))
	j.kept = append(j.kept, was.Ino)
	return func() error { return os.Rename(kept, path) }, unix.Link(path, kept)
}

func keptAt(index int) string { return filepath.Join(removed, strconv.Itoa(index)) }

// syncFile makes the content of a file safe.
func (j *journal) syncFile(inode uint64) {
	if u := j.files[inode]; u != nil {
		_ = unix.Close(u.fd)
		delete(j.files, inode)
	}
}

// syncNames makes all changes of names safe.
func (j *journal) syncNames() {
	for i, inode := range j.kept {
		_ = os.Remove(keptAt(i)) // it may have been brought back
		var now unix.Stat_t
		if u := j.files[inode]; u != nil && unix.Fstat(u.fd, &now) == nil && now.Nlink == 0 {
			j.syncFile(inode) // which frees its space
		}
	}
	j.names, j.kept = nil, nil
}

// syncAll makes everything safe.
func (j *journal) syncAll() {
	for inode := range j.files {
		j.syncFile(inode)
	}
	j.syncNames()
}

// forget undoes all that is not safe, and returns how many written bytes that were.
func (j *journal) forget() (lost int64, err error) {
	for _, u := range j.files { // first, so that a full disk has room for the old pages
		lost += u.written
		err = errors.Join(err, unix.Ftruncate(u.fd, u.size))
	}
	for _, u := range j.files {
		for at, old := range u.pages {
			_, failed := unix.Pwrite(u.fd, old, at)
			err = errors.Join(err, failed)
		}
	}
	for _, undo := range slices.Backward(j.names) {
		err = errors.Join(err, undo())
	}
	j.syncAll()
	return lost, err
}
