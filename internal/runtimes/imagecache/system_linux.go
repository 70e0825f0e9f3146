package imagecache

import (
	"errors"
	"os"
	"path"

	"golang.org/x/sys/unix"
)

// syncFileSystem makes all files durable that are on the same file system as a file. Otherwise a crash of the host could leave an image
// with empty files.
func syncFileSystem(file *os.File) { _ = unix.Syncfs(int(file.Fd())) }

func makeNamedPipe(root *os.Root, name string) error {
	dir, err := root.Open(path.Dir(name))
	if err != nil {
		return err
	}
	return errors.Join(unix.Mkfifoat(int(dir.Fd()), path.Base(name), 0o600), dir.Close())
}
