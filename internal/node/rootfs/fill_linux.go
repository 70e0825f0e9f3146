package rootfs

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// fill creates a store unless it exists. As in Docker, a volume that is empty gets what the image has at the mount point.
func (s Site) fill(at string, m Mount, image string) error {
	store := m.Store
	if _, err := os.Lstat(at); errors.Is(err, fs.ErrNotExist) {
		if err := s.create(at, store); err != nil {
			return err
		}
	}
	if m.NoCopy || store.Kind != project.Volume && store.Kind != project.DataDir {
		return nil
	}

	entries, err := os.ReadDir(at)
	if err != nil || len(entries) > 0 {
		return err
	}
	target, err := Resolve(image, m.Target)
	if err != nil {
		return err
	}
	if info, err := os.Stat(image + target); err != nil || !info.IsDir() {
		return nil
	}
	return copyTree(image+target, at, nil)
}

func (s Site) create(at string, store *project.Store) error {
	switch {
	case store.Source != "":
		return copyTree(s.HostRoot+store.Source, at, store.Nested)
	case store.Kind == project.File:
		return errors.Join(os.WriteFile(at, store.Bytes(), 0o600), os.Chmod(at, store.Mode|0o400))
	case store.Kind == project.DataDir || store.Kind == project.Volume:
		// PostgreSQL refuses a directory that others can read, and an entrypoint may correct that only if it starts as root.
		return os.Mkdir(at, 0o700)
	}
	return errors.Join(os.Mkdir(at, 0o700), os.Chmod(at, store.Mode|0o700))
}

// copyTree copies directories, regular files, links and named pipes, in lexical order. The directories in nested, which are relative to
// from, stay empty.
func copyTree(from, to string, nested []string) error {
	return filepath.Walk(from, func(source string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) && source != from { // the user's own cluster may be running
			return nil
		}
		if err != nil {
			return err
		}

		relative, _ := filepath.Rel(from, source) // the file is below from
		if err := copyEntry(source, filepath.Join(to, relative), info.Mode()); err != nil {
			return err
		}
		if info.IsDir() && slices.Contains(nested, relative) {
			return fs.SkipDir
		}
		return nil
	})
}

func copyEntry(from, to string, mode fs.FileMode) error {
	switch mode.Type() {
	case fs.ModeDir:
		return errors.Join(os.MkdirAll(to, 0o700), os.Chmod(to, mode&(fs.ModePerm|fs.ModeSticky)|0o700))
	case fs.ModeSymlink:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	case fs.ModeNamedPipe:
		return errors.Join(syscall.Mkfifo(to, 0o600), os.Chmod(to, mode.Perm()))
	case 0:
		return copyFile(from, to, mode.Perm())
	}
	return nil
}

func copyFile(from, to string, mode fs.FileMode) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()

	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, source)
	return errors.Join(err, file.Chmod(mode|0o400), file.Close())
}
