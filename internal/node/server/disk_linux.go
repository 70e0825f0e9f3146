package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/disk"
)

// fillBytes is the size of the largest write.
const fillBytes = 1 << 20

// fillDisk writes until the disk is full. After an error it removes what it wrote.
func fillDisk(ctx context.Context, folder string) error {
	path, err := fillerIn(folder)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if isFull(err) {
		return nil // there is not even room for the name
	}
	if err != nil {
		return fmt.Errorf("fill the disk: %w", err)
	}
	if free, err := diskSpace(folder); err == nil && free > fillBytes {
		// Writing all of it through FUSE can take longer than the fault lasts. If this fails, the writes do the work.
		_ = unix.Fallocate(int(file.Fd()), 0, 0, free-fillBytes)
	}
	err = fill(ctx, file)
	if closed := file.Close(); err == nil && !isFull(closed) {
		err = closed
	}
	if err != nil {
		return fmt.Errorf("fill the disk: %w", errors.Join(err, freeDisk(folder)))
	}
	return nil
}

// fill halves the size of its writes each time one fails, down to one byte.
func fill(ctx context.Context, file *os.File) error {
	zeros := make([]byte, fillBytes)
	for size := fillBytes; size > 0; {
		if err := ctx.Err(); err != nil {
			return err
		}
		_, err := file.Write(zeros[:size])
		if isFull(err) {
			size /= 2
			continue
		}
		if err != nil {
			return err
		}
	}
	if err := file.Sync(); !isFull(err) { // some file systems allocate the space only now
		return err
	}
	return nil
}

func isFull(err error) bool { return errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EDQUOT) }

// freeDisk removes the filler, if there is one.
func freeDisk(folder string) error {
	path, err := fillerIn(folder)
	if err != nil {
		return err
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("free the disk space: %w", err)
	}
	names, err := os.Open(folder)
	if err != nil {
		return fmt.Errorf("free the disk space: %w", err)
	}
	return errors.Join(names.Sync(), names.Close()) // a disk that can forget keeps the file until then
}

func diskSpace(folder string) (int64, error) {
	var disk unix.Statfs_t
	if err := unix.Statfs(folder, &disk); err != nil {
		return 0, fmt.Errorf("get the free space in %s: %w", folder, err)
	}
	return int64(disk.Bavail) * int64(disk.Bsize), nil
}

func fillerIn(folder string) (string, error) {
	if !filepath.IsAbs(folder) {
		return "", fmt.Errorf("invalid directory %q: must be an absolute path", folder)
	}
	return filepath.Join(folder, disk.Filler), nil
}
