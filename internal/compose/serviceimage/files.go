package serviceimage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/targets/containers"
)

// Visitor gets a file by its path in a container. The content of a link is its destination, and that of a directory is empty.
type Visitor = func(name string, mode fs.FileMode, content io.Reader) error

// Walk visits the files that a container starts with, at and below some paths. They are those of its image, which must have been
// prepared, and of the project's mounts. It follows no link below those paths.
func Walk(ctx context.Context, c *project.Container, roots []string, visit Visitor) error {
	err := walkImage(ctx, c.Resolved, roots, func(name string, mode fs.FileMode, content io.Reader) error {
		if m, _ := c.MountOf(name); m.Store != nil && (m.Store.Kind == project.Directory || m.Store.Kind == project.File) {
			return nil
		}
		return visit(name, mode, content)
	})
	for _, m := range c.Mounts {
		visitUnlessHidden := func(name string, mode fs.FileMode, content io.Reader) error {
			if inner, _ := c.MountOf(name); inner.Target != m.Target {
				return nil
			}
			return visit(name, mode, content)
		}
		for _, root := range roots {
			err = errors.Join(err, walkMount(m, root, visitUnlessHidden))
		}
	}
	if err != nil {
		return fmt.Errorf("cannot read the files of %s: %w", c.Service, err)
	}
	return nil
}

func walkImage(ctx context.Context, image project.Image, roots []string, visit Visitor) (err error) {
	if image.Path == "" {
		engine := containers.NewHost().(interface {
			WalkImage(ctx context.Context, image string, roots []string, visit Visitor) error
		})
		return engine.WalkImage(ctx, image.Ref, roots, visit)
	}
	for _, root := range roots {
		err = errors.Join(err, walkTree(filepath.Join(filepath.Dir(image.Path), project.ImageFiles), "/", root, visit))
	}
	return err
}

func walkMount(m project.Mount, root string, visit Visitor) error {
	if project.IsWithin(m.Target, root) {
		root = m.Target
	}
	switch {
	case !project.IsWithin(root, m.Target):
		return nil
	case m.Store.Source != "":
		source, err := filepath.EvalSymlinks(m.Store.Source)
		if err != nil {
			return nil // the start of the project reports it
		}
		return walkTree(source, m.Target, root, visit)
	case m.Store.Kind == project.File:
		return visit(m.Target, m.Store.Mode, strings.NewReader(m.Store.Content))
	}
	return nil
}

// walkTree visits the files below root, in a tree of this machine that a container sees at mountPoint.
func walkTree(tree, mountPoint, root string, visit Visitor) error {
	inTree, err := rootfs.Resolve(tree, strings.TrimPrefix(root, mountPoint))
	if err != nil {
		return err
	}
	start := filepath.Join(tree, inTree)
	return filepath.WalkDir(start, func(file string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
			return nil
		}
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}

		name := path.Join(root, filepath.ToSlash(strings.TrimPrefix(file, start)))
		if info.Mode()&fs.ModeSymlink != 0 {
			destination, err := os.Readlink(file)
			if err != nil {
				return err
			}
			return visit(name, info.Mode(), strings.NewReader(destination))
		}
		if !info.Mode().IsRegular() {
			return visit(name, info.Mode(), strings.NewReader(""))
		}
		content, err := os.Open(file)
		if err != nil {
			return err
		}
		defer func() { _ = content.Close() }()
		return visit(name, info.Mode(), content)
	})
}
