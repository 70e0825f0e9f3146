//go:build linux && amd64

package supervisor

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/xattr"
)

// snapshot is what an initializer has done to an empty node. It is empty if the initializer is of no use.
type snapshot struct {
	Dirs [][]savedFile // in the order of savedDirs; each directory comes before its entries
	// Reports has the frames that the coordinator would have seen, and a wire.Launch frame if the program has to be continued.
	Reports []wire.Frame

	// The content of all regular files is an entry of its own in the cache, because decoding it would be slow.
	content []byte
}

type savedFile struct {
	Path    string // relative to its element of savedDirs
	Mode    fs.FileMode
	Content wire.Range // within that of the snapshot
	Target  string     // of a link

	Attributes xattr.Set
}

// savedDirs returns the directories to which a node can write.
func (p Preparation) savedDirs(at NodeFiles) []string {
	dirs := []string{at.Root + wire.DataDir, at.Root + hub.Tmp, at.Root + hub.SharedMemory}
	if p.Image != nil {
		dirs = append(dirs, at.Site.Layer())
	}
	return dirs
}

func contentKey(of cacheKey) cacheKey { return keyOf(of) }

func (s *snapshot) store(c *cache, key cacheKey) {
	c.putBytes(contentKey(key), s.content)
	c.put(key, s)
}

func loadSnapshot(c *cache, key cacheKey) (s snapshot, exists bool) {
	if c.get(key, &s) {
		s.content, exists = c.getBytes(contentKey(key))
	}
	return s, exists
}

func (s *snapshot) save(dirs []string) error {
	for _, dir := range dirs {
		files, err := s.saveDir(dir)
		if err != nil {
			return err
		}
		s.Dirs = append(s.Dirs, files)
	}
	return nil
}

// saveDir returns the files below a directory, except for the host's files that are shown there.
func (s *snapshot) saveDir(dir string) (files []savedFile, err error) {
	deviceOf := func(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Dev }
	top, err := os.Stat(dir)
	if err != nil {
		return nil, err
	}

	err = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		switch {
		case err != nil:
			return err
		case deviceOf(info) != deviceOf(top) && info.IsDir():
			return filepath.SkipDir
		case deviceOf(info) != deviceOf(top):
			return nil
		}

		file := savedFile{Path: "." + path[len(dir):], Mode: info.Mode()}
		switch info.Mode().Type() {
		case fs.ModeDir, fs.ModeNamedPipe, whiteout:
		case fs.ModeSymlink:
			file.Target, err = os.Readlink(path)
		case 0:
			var content []byte
			content, err = os.ReadFile(path)
			file.Content = wire.Range{Start: int64(len(s.content)), End: int64(len(s.content) + len(content))}
			s.content = append(s.content, content...)
		default:
			return nil // a socket, which nothing listens on any more
		}
		if err == nil {
			file.Attributes, err = xattr.Read(path)
		}
		files = append(files, file)
		return err
	})
	return files, err
}

// whiteout is the type of the file with which overlayfs hides one of the image.
const whiteout = fs.ModeDevice | fs.ModeCharDevice

// restore creates the files in directories that have none of them yet.
func (s *snapshot) restore(dirs []string) {
	for i, files := range s.Dirs {
		dir, err := os.OpenRoot(dirs[i])
		must(err, "open a directory of the node")
		for _, file := range files {
			must(s.create(dir, file), "copy the initialized files")
		}
		_ = dir.Close()
	}
}

func (s *snapshot) create(dir *os.Root, f savedFile) error {
	mode := f.Mode & (fs.ModePerm | fs.ModeSticky)
	switch f.Mode.Type() {
	case fs.ModeDir:
		return errors.Join(dir.MkdirAll(f.Path, 0o700), dir.Chmod(f.Path, mode|0o700), f.setAttributes(dir))
	case fs.ModeSymlink:
		return dir.Symlink(f.Target, f.Path)
	case fs.ModeNamedPipe:
		return errors.Join(unix.Mkfifo(filepath.Join(dir.Name(), f.Path), 0o600), dir.Chmod(f.Path, mode))
	case whiteout:
		return unix.Mknod(filepath.Join(dir.Name(), f.Path), unix.S_IFCHR, 0)
	}

	file, err := dir.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(s.content[f.Content.Start:f.Content.End])
	return errors.Join(err, f.setAttributes(dir), file.Chmod(mode), file.Close())
}

func (f savedFile) setAttributes(dir *os.Root) error {
	if len(f.Attributes) == 0 {
		return nil
	}
	return xattr.Replace(filepath.Join(dir.Name(), f.Path), f.Attributes)
}
