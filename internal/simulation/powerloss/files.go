package powerloss

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// Permissions of a file's owner.
const (
	ownerRead       = 0o400
	ownerReadSearch = 0o500
	ownerReadWrite  = 0o600
	ownerAll        = 0o700
)

// readSize is how much of a real file is read at once.
const readSize = 32 * pageSize

// status is the result of lstat.
type status struct {
	inode uint64
	mode  uint32
	size  int64
}

// access lists the modes to set once the work on some real files is done.
type access []pathMode

type pathMode struct {
	path string
	mode uint32
}

// grant adds the needed permissions to a file until revoke, if its mode lacks them.
func (a *access) grant(path string, mode, needed uint32) error {
	if mode&needed == needed {
		return nil
	}
	a.setLater(path, mode)
	return chmod(path, mode|needed)
}

func (a *access) setLater(path string, mode uint32) { *a = append(*a, pathMode{path, mode}) }

// revoke sets the final modes, of children before their parents.
func (a *access) revoke() (err error) {
	for _, final := range slices.Backward(*a) {
		err = errors.Join(err, chmod(final.path, final.mode))
	}
	return err
}

func chmod(path string, mode uint32) error {
	if err := syscall.Chmod(path, mode&permissions); err != nil {
		return &os.PathError{Op: "chmod", Path: path, Err: err}
	}
	return nil
}

// forEachEntry calls visit for the entries of a real directory, sorted by name.
func forEachEntry(dir string, visit func(name, path string, actual status) error) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		actual, err := lstat(path)
		if err != nil {
			return err
		}
		if err := visit(e.Name(), path, actual); err != nil {
			return err
		}
	}
	return nil
}

// withFile opens a regular file regardless of its mode, and calls use. It fails if the path leads to another inode.
func withFile(path string, inode uint64, flag int, use func(actual *os.File, size int64) error) (err error) {
	found, err := lstat(path)
	if err != nil {
		return err
	}
	if found.inode != inode || found.mode&typeMask != typeRegular {
		return fmt.Errorf("%s was replaced by another file without a report", path)
	}

	needed := uint32(ownerReadWrite)
	if flag == os.O_RDONLY {
		needed = ownerRead
	}
	var granted access
	if err := granted.grant(path, found.mode, needed); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, granted.revoke()) }()

	actual, err := os.OpenFile(path, flag, 0)
	if err != nil {
		return err
	}
	return errors.Join(use(actual, found.size), actual.Close())
}

// scan calls visit, in order, with the real content of each page in a range at which the real file or the image has data. The range must
// lie within the file. The content is valid only during the call.
func (d *Disk) scan(actual *os.File, r Range, m *image, visit func(offset int64, data []byte) error) error {
	first := r.Start / pageSize
	size := r.End
	imagePages := slices.Sorted(maps.Keys(m.pages))
	imagePages = slices.DeleteFunc(imagePages, func(index int64) bool { return index < first })

	for offset := first * pageSize; offset < size; {
		start, end, err := nextExtent(actual, offset, size)
		if err != nil {
			return err
		}
		start = min(start, size)
		if start < size {
			start -= start % pageSize
		}
		end = min(size, (end+pageSize-1)/pageSize*pageSize)

		// Visit the image's pages in the hole before the extent, and skip those within it.
		for ; len(imagePages) > 0 && imagePages[0]*pageSize < end; imagePages = imagePages[1:] {
			if at := imagePages[0] * pageSize; at < start {
				if err := visit(at, zeroPage[:min(pageSize, size-at)]); err != nil {
					return err
				}
			}
		}

		if err := d.scanExtent(actual, start, end, visit); err != nil {
			return err
		}
		offset = end
	}
	return nil
}

func (d *Disk) scanExtent(actual *os.File, offset, end int64, visit func(offset int64, data []byte) error) error {
	if d.buffer == nil {
		d.buffer = make([]byte, readSize)
	}
	for offset < end {
		buffer := d.buffer[:min(readSize, end-offset)]
		if _, err := actual.ReadAt(buffer, offset); err != nil {
			return fmt.Errorf("read %s: %w", actual.Name(), err)
		}
		for data := range slices.Chunk(buffer, pageSize) {
			if err := visit(offset, data); err != nil {
				return err
			}
			offset += int64(len(data))
		}
	}
	return nil
}
