//go:build !linux

package imagecache

import "os"

// syncFileSystem does nothing, because only Linux runs unpacked images.
func syncFileSystem(*os.File) {}
