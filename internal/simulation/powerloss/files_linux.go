package powerloss

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

func lstat(path string) (status, error) {
	var s unix.Stat_t
	if err := unix.Lstat(path, &s); err != nil {
		return status{}, &os.PathError{Op: "lstat", Path: path, Err: err}
	}
	return status{inode: s.Ino, mode: s.Mode, size: s.Size}, nil
}

// nextExtent returns the first range at or after offset that is not a hole. If there is none, start and end are the file's size.
func nextExtent(file *os.File, offset, size int64) (start, end int64, err error) {
	start, err = file.Seek(offset, unix.SEEK_DATA)
	if errors.Is(err, unix.ENXIO) {
		return size, size, nil
	}
	if err != nil {
		return 0, 0, err
	}
	end, err = file.Seek(start, unix.SEEK_HOLE)
	return start, end, err
}

// mknod creates a socket or a named pipe.
func mknod(path string, mode uint32) error {
	if err := unix.Mknod(path, mode, 0); err != nil {
		return &os.PathError{Op: "mknod", Path: path, Err: err}
	}
	return nil
}
