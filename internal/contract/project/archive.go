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

// CheckSize returns an error if the source of a store is too large to be copied, or cannot be read.
func (s *Store) CheckSize() error {
	if s.Source == "" {
		return nil
	}
	var size int64
	return s.walkSource(func(_, _ string, info fs.FileInfo) error {
		if size += info.Size(); size > maxCopy {
			return fmt.Errorf("cannot copy %s: it has more than 1 GB, which is the limit for a bind mount", s.Name)
		}
		return nil
	})
}

func (s *Store) archiveSource(w *tar.Writer, name string) error {
	err := s.walkSource(func(file, relative string, info fs.FileInfo) error {
		return archiveFile(w, file, path.Join(name, relative), info)
	})
	if err != nil {
		return fmt.Errorf("cannot copy %s: %w", s.Name, err)
	}
	return nil
}

// walkSource visits the files that a copy of the store has.
func (s *Store) walkSource(visit func(file, relative string, info fs.FileInfo) error) error {
	return filepath.Walk(s.Source, func(file string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // the user's own cluster may be running
			return nil
		}
		if err != nil {
			return err
		}

		relative, _ := filepath.Rel(s.Source, file) // the file is below the source
		relative = filepath.ToSlash(relative)
		if err := visit(file, relative, info); err != nil {
			return err
		}
		if info.IsDir() && slices.Contains(s.Nested, relative) {
			return fs.SkipDir
		}
		return nil
	})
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
