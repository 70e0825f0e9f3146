package rootfs

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// Unmount discards the changes to the image. It does nothing if none is mounted.
func (s Site) Unmount() { _ = unix.Unmount(s.Dir, unix.MNT_DETACH) }

// MakeLayer creates an empty Layer.
func (s Site) MakeLayer() error {
	options := "mode=755"
	if s.Size > 0 {
		options += ",size=" + strconv.FormatInt(s.Size, 10)
	}
	err := cmp.Or(os.MkdirAll(s.Dir, 0o755), unix.Mount("tmpfs", s.Dir, "tmpfs", harmless, options))
	for _, dir := range []string{s.Root(), s.Layer(), s.workDir()} {
		err = cmp.Or(err, os.Mkdir(dir, 0o755))
	}
	if err != nil {
		return fmt.Errorf("create the image's writable layer: %w", err)
	}
	return nil
}

// workDir is where overlayfs prepares files.
func (s Site) workDir() string { return s.Dir + "/work" }

const harmless = unix.MS_NOSUID | unix.MS_NODEV

// Mount puts the Layer on an image, and creates the stores that do not exist yet. A Layer that is not empty must come from an earlier call
// with the same layout. No two calls for one cluster may overlap.
func (s Site) Mount(l Layout) error {
	config, err := filepath.EvalSymlinks(s.HostRoot + l.Image)
	if err != nil {
		return fmt.Errorf("the image is no longer in the cache: %w", err)
	}
	image := filepath.Join(filepath.Dir(config), project.ImageFiles)
	changes, _ := os.ReadDir(s.Layer()) // mounting reports a missing layer
	if err := s.mountOverlay(image); err != nil {
		return err
	}

	binds, err := s.bindsOf(l, image)
	if err != nil {
		return err
	}
	root := s.Root()
	if len(changes) == 0 {
		if err := cmp.Or(replaceFiles(root, accountFiles(root, l.User)), replaceFiles(root, l.Files), writeInline(root, l.Inline)); err != nil {
			return err
		}
	}

	// A mount point may lie in a mount that is going to be read-only.
	slices.SortStableFunc(binds, func(a, b bind) int { return cmp.Compare(a.target, b.target) })
	for i := range binds {
		if err := binds[i].attach(root); err != nil {
			return fmt.Errorf("mount %s: %w", binds[i].target, err)
		}
	}
	if err := inRoot(root, l.WorkingDir, func(dir *os.Root, name string) error { return dir.MkdirAll(name, 0o755) }); err != nil {
		return fmt.Errorf("create the working directory: %w", err)
	}
	for _, b := range append(binds, bind{target: "/", isReadOnly: l.IsReadOnly}) {
		if err := b.protect(root); err != nil {
			return fmt.Errorf("make %s read-only: %w", b.target, err)
		}
	}
	return nil
}

func (s Site) mountOverlay(image string) error {
	// The path of the cache may have characters that the options cannot.
	lower, err := unix.Open(image, unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("open %s: %w", image, err)
	}
	defer func() { _ = unix.Close(lower) }()

	// A survey needs the access times.
	options := fmt.Sprintf("lowerdir=/proc/self/fd/%d,upperdir=%s,workdir=%s,userxattr,xino=off", lower, s.Layer(), s.workDir())
	if err := unix.Mount("overlay", s.Root(), "overlay", harmless|unix.MS_STRICTATIME, options); err != nil {
		return fmt.Errorf("mount the image with overlayfs, which needs Linux 5.11: %w", err)
	}
	return nil
}

func writeInline(root string, files []project.Mount) error {
	for _, m := range files {
		if err := replaceFiles(root, map[string]string{m.Target: m.Store.Content}); err != nil {
			return err
		}
		if err := inRoot(root, m.Target, func(dir *os.Root, name string) error { return dir.Chmod(name, m.Store.Mode.Perm()|0o400) }); err != nil {
			return err
		}
	}
	return nil
}

// replaceFiles is [WriteFiles], but replaces a link instead of following it.
func replaceFiles(root string, files map[string]string) error {
	for name := range files {
		_ = inRoot(root, path.Dir(name), func(dir *os.Root, parent string) error { // writing reports the problem
			if _, err := dir.Readlink(path.Join(parent, path.Base(name))); err != nil {
				return nil
			}
			return dir.Remove(path.Join(parent, path.Base(name)))
		})
	}
	return WriteFiles(root, files, 0o644)
}

// bind makes a file or directory appear below a root directory.
type bind struct {
	source, target string
	isReadOnly     bool
}

// bindsOf creates the sources of all mounts.
func (s Site) bindsOf(l Layout, image string) (binds []bind, err error) {
	for _, dir := range SystemDirs {
		if err := os.MkdirAll(s.System+dir, 0o755); err != nil {
			return nil, err
		}
		binds = append(binds, bind{source: s.System + dir, target: dir})
	}
	for _, m := range l.Mounts {
		source := path.Join(s.Disks[m.Place.Disk], m.Place.Name)
		if err := s.fill(source, m, image); err != nil {
			return nil, fmt.Errorf("create %s: %w", m.Target, err)
		}
		binds = append(binds, bind{source, m.Target, m.ReadOnly})
	}
	for i, dir := range l.Tmpfs {
		if err := errors.Join(os.MkdirAll(s.TmpfsDir(i), 0o755), os.Chmod(s.TmpfsDir(i), os.ModeSticky|os.ModePerm)); err != nil {
			return nil, err
		}
		binds = append(binds, bind{source: s.TmpfsDir(i), target: dir})
	}
	for _, name := range l.Shown {
		binds = append(binds, bind{s.HostRoot + name, name, true})
	}
	return binds, nil
}

// attach creates the mount point, and mounts the source. It resolves the links in the target.
func (b *bind) attach(root string) error {
	info, err := os.Stat(b.source)
	if err != nil {
		return err
	}
	return inRoot(root, b.target, func(dir *os.Root, name string) error {
		b.target = name[1:]
		_, err := dir.Stat(name)
		switch {
		case err == nil:
		case info.IsDir():
			err = dir.MkdirAll(name, 0o755)
		default:
			err = errors.Join(dir.MkdirAll(path.Dir(name), 0o755), dir.WriteFile(name, nil, 0o644))
		}
		if err != nil {
			return err
		}
		return unix.Mount(b.source, root+b.target, "", unix.MS_BIND|unix.MS_REC, "")
	})
}

func (b bind) protect(root string) error {
	if !b.isReadOnly {
		return nil
	}
	return unix.MountSetattr(unix.AT_FDCWD, root+b.target, 0, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY})
}
