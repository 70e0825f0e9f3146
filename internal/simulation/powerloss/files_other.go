//go:build !linux

package powerloss

import (
	"errors"
	"os"
)

func lstat(string) (status, error) { return status{}, errors.ErrUnsupported }

func nextExtent(*os.File, int64, int64) (start, end int64, err error) {
	return 0, 0, errors.ErrUnsupported
}

func mknod(string, uint32) error { return errors.ErrUnsupported }
