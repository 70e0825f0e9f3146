//go:build linux && (amd64 || arm64)

package lockstep

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/userns"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// scratch is where the nodes' root directories are mounted, in the coordinator's own mount namespace. It exists on every host, has the
// same name in every run, and holds nothing that the coordinator or a node needs.
const scratch = "/sys"

// The sizes of the file systems, which are kept in memory.
const (
	diskLimit = "1g"
	rootLimit = "256m" // includes /tmp and /dev/shm
)

func mountScratch() error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return userns.Refused(fmt.Errorf("mount the nodes' file systems: %w", err))
	}
	return cmp.Or(mountMemory(scratch, "1m"), mountMemory(sharedDiskDir, diskLimit), mountMemory(plainDiskDir, diskLimit))
}

// mountMemory mounts an empty file system. Its inode numbers are deterministic.
func mountMemory(dir, size string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if err := unix.Mount("tmpfs", dir, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "mode=755,size="+size); err != nil {
		return fmt.Errorf("mount %s: %w", dir, err)
	}
	return nil
}

// root is the root directory of a node. It holds none of the host's files except those that are shown.
type root struct {
	dir string
	fd  int
}

// makeRoot creates a root directory for the node, under a name that no other has.
func (m *machine) makeRoot(dir string) (root, error) {
	h := m.host
	r := root{dir: filepath.Join(scratch, dir)}
	if err := errors.Join(mountMemory(r.dir, rootLimit), mountMemory(r.path(wire.DataDir), diskLimit)); err != nil {
		return r, err
	}

	for _, file := range append(hub.NameFiles(m.name, h.rootNodes()), hub.File{Path: serverPath}) {
		if err := r.write(file.Path, file.Content, 0o644); err != nil {
			return r, err
		}
	}

	err := errors.Join(
		os.Mkdir(r.path(hub.Tmp), 0o755),
		os.Mkdir(r.path("/dev"), 0o755),
		os.Mkdir(r.path(hub.SharedMemory), 0o755),
		os.MkdirAll(r.path("/proc/self"), 0o755),
		os.Symlink(serverPath, r.path("/proc/self/exe")),
	)
	if size := h.described.SharedMemory(m.name); size > 0 {
		err = errors.Join(err, mountMemory(r.path(hub.SharedMemory), fmt.Sprint(size)))
	}
	for _, path := range slices.Compact(slices.Sorted(slices.Values(h.RoleOf(m.name).Spec.Shown))) {
		err = errors.Join(err, r.show(filepath.Clean(path)))
	}
	if err != nil {
		return r, err
	}

	r.fd, err = unix.Open(r.dir, unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	return r, err
}

// rootNodes returns the nodes as the name files of a new root directory have them.
func (h *host) rootNodes() []hub.Node {
	all := make([]hub.Node, len(h.Names))
	for i, name := range h.Names {
		all[i] = hub.Node{Name: name, Address: h.rootAddress(i)}
	}
	return all
}

// serverPath is what os.Executable returns on a node. The file is empty.
const serverPath = "/usr/local/bin/server"

// path returns the coordinator's name for a file of the node.
func (r root) path(inside string) string { return filepath.Join(r.dir, inside) }

func (r root) write(path, content string, mode os.FileMode) error {
	return rootfs.WriteFiles(r.dir, map[string]string{path: content}, mode)
}

// show makes a file or directory of the host appear at the same path in the node, read-only.
func (r root) show(path string) error {
	isInside := func(dir string) bool { return strings.HasPrefix(path, dir+"/") }
	switch {
	case path == "/", slices.Contains(hub.Hidden, path), path == scratch, isInside("/dev"), isInside("/proc"), isInside(scratch):
		return nil // the node has its own
	case isInside(wire.DataDir):
		return advice.Refuse("nodes cannot access %s, because each node's own disk is mounted at %s", path, wire.DataDir).
			Try("move the file or directory out of " + wire.DataDir)
	}

	at := r.path(path)
	if _, err := os.Lstat(at); err == nil {
		return nil // it is in a directory that is shown, or the node has its own
	}
	info, err := os.Stat(path)
	switch {
	case err != nil:
	case info.IsDir():
		err = os.MkdirAll(at, 0o755)
	default:
		err = r.write(path, "", 0o644)
	}

	if err == nil {
		err = unix.Mount(path, at, "", unix.MS_BIND|unix.MS_REC, "")
	}
	if err == nil {
		readOnly := unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY | unix.MOUNT_ATTR_NOSUID | unix.MOUNT_ATTR_NODEV}
		err = unix.MountSetattr(unix.AT_FDCWD, at, unix.AT_RECURSIVE, &readOnly)
	}
	if err != nil {
		return fmt.Errorf("cannot share %s with the nodes: %w", path, err)
	}
	return nil
}

// remove frees the memory of a root directory that is no longer used.
func (r root) remove() {
	_ = unix.Close(r.fd)
	_ = unix.Unmount(r.dir, unix.MNT_DETACH)
}

func (r root) replaceDisk() error {
	if err := unix.Unmount(r.path(wire.DataDir), unix.MNT_DETACH|unix.UMOUNT_NOFOLLOW); err != nil {
		return fmt.Errorf("unmount the disk: %w", err)
	}
	return mountMemory(r.path(wire.DataDir), diskLimit)
}

// emptyTemp removes the node's temporary files.
func (r root) emptyTemp() error { return r.empty(hub.Tmp) }

// empty removes the files in one of the node's directories. Files of the host that are shown there cannot be removed, and stay.
func (r root) empty(path string) error {
	dir, err := os.OpenRoot(r.dir)
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()

	path = strings.TrimPrefix(path, "/")
	_ = dir.RemoveAll(path)
	return dir.MkdirAll(path, 0o755)
}
