//go:build !linux

package imagecache

import (
	"errors"
	"os"
)

// syncFileSystem does nothing, because only Linux runs unpacked images.
func syncFileSystem(*os.File) {}

func makeNamedPipe(*os.Root, string) error { return errors.ErrUnsupported }
