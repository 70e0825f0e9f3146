package project

import (
	"archive/tar"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"
)

// Archive writes what the store starts with, under a name. A copy keeps the modes and owners of its files, as a bind mount shows them.
func (s *Store) Archive(w *tar.Writer, name string) error {
	if s.Source != "" {
		return s.archiveSource(w, name)
	}

	header := &tar.Header{Typeflag: tar.TypeDir, Name: name, Mode: int64(s.Mode.Perm()), Uid: s.UID, Gid: s.GID, ModTime: time.Now()}
	if s.Mode&fs.ModeSticky != 0 {
		const sticky = 0o1000
		header.Mode |= sticky
	}
	if s.Kind == File {
		header.Typeflag = tar.TypeReg
		header.Size = int64(len(s.Bytes()))
	}
	if err := w.WriteHeader(header); err != nil {
		return err
	}
	_, err := w.Write(s.Bytes())
	return err
}

// maxCopy is the largest size of a copy. Each run makes it again, and may keep it in memory.
const maxCopy = 1 << 30

// ErrTooLarge is wrapped by the error of a store whose source is too large to be copied.
var ErrTooLarge = errors.New("it has more than 1 GB")

func (s *Store) archiveSource(w *tar.Writer, name string) error {
	var size int64
	err := filepath.WalkDir(s.Source, func(file string, entry fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = entry.Info()
		}
		if errors.Is(err, fs.ErrNotExist) { // the user's own cluster may be running
			return nil
		}
		if err != nil {
			return err
		}

		size += info.Size()
		if size > maxCopy {
			return ErrTooLarge
		}
		relative, _ := filepath.Rel(s.Source, file) // the file is below the source
		relative = filepath.ToSlash(relative)
		if err := archiveFile(w, file, path.Join(name, relative), info); err != nil {
			return err
		}
		if entry.IsDir() && slices.Contains(s.Nested, relative) {
			return fs.SkipDir
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot copy %s: %w", s.Name, err)
	}
	return nil
}

// archiveFile writes a directory, a regular file or a link, which it does not follow. It leaves out sockets, pipes and devices.
func archiveFile(w *tar.Writer, file, name string, info fs.FileInfo) (err error) {
	var link string
	var content []byte
	switch {
	case info.Mode()&fs.ModeSymlink != 0:
		link, err = os.Readlink(file)
	case info.Mode().IsRegular():
		content, err = os.ReadFile(file) // its size may have changed
	case !info.IsDir():
		return nil
	}
	if err != nil {
		return err
	}

	header, err := tar.FileInfoHeader(info, link)
	if err != nil {
		return err
	}
	header.Name = name
	header.Size = int64(len(content))
	if err := w.WriteHeader(header); err != nil {
		return err
	}
	_, err = w.Write(content)
	return err
}
