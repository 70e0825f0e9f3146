package imagecache

import (
	"os"

	"golang.org/x/sys/unix"
)

// syncFileSystem makes all files durable that are on the same file system as a file. Otherwise a crash of the host could leave an image
// with empty files.
func syncFileSystem(file *os.File) { _ = unix.Syncfs(int(file.Fd())) }
