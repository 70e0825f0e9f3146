package hub

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/resolver"
)

// machine is where the machine's files are while the root of a node is made.
const machine = "/.machine"

// makeRoot makes the root folder of a node in memory, with the folders of the machine in it.
func makeRoot(all Cluster, me Node) error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}
	if err := unix.Mount("tmpfs", "/tmp", "tmpfs", 0, "mode=755,size=4m"); err != nil {
		return fmt.Errorf("mount the root directory: %w", err)
	}
	if err := os.Mkdir("/tmp"+machine, 0o700); err != nil {
		return err
	}
	if err := unix.PivotRoot("/tmp", "/tmp"+machine); err != nil {
		return fmt.Errorf("change the root directory: %w", err)
	}
	if err := os.Chdir("/"); err != nil {
		return err
	}
	for _, step := range []func() error{
		shareFolders, mountProc, protectProc, makeDevices,
		func() error { return mountDisks(all, me) }, func() error { return makeTemporary(all.TmpLimit, me.SharedMemory) },
		func() error { return showFiles(all.Files) }, func() error { return coverSockets(all.Sockets) },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// leaveMachine takes the machine's root folder from the node, and protects the node's own.
func leaveMachine() error {
	if err := unix.Unmount(machine, unix.MNT_DETACH); err != nil {
		return fmt.Errorf("unmount the host's root directory: %w", err)
	}
	if err := os.Remove(machine); err != nil {
		return err
	}
	return protect("/", 0, unix.MOUNT_ATTR_RDONLY)
}

// protect sets attributes of a mount, and with AT_RECURSIVE those of the mounts below it.
func protect(path string, flags uint, attributes uint64) error {
	err := unix.MountSetattr(unix.AT_FDCWD, path, flags, &unix.MountAttr{Attr_set: attributes})
	if errors.Is(err, unix.ENOSYS) {
		return fmt.Errorf("set mount attributes on %s: %w (requires Linux 5.12 or later)", path, err)
	}
	if err != nil {
		return fmt.Errorf("set mount attributes on %s: %w", path, err)
	}
	return nil
}

// harmless are the attributes of mounts that show what is the machine's.
const harmless = unix.MOUNT_ATTR_NOSUID | unix.MOUNT_ATTR_NODEV

// show makes a file or folder appear at a path of the node, where it cannot be changed.
func show(from, at string, attributes uint64) error {
	if err := unix.Mount(from, at, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return fmt.Errorf("bind-mount %s: %w", at, err)
	}
	return protect(at, unix.AT_RECURSIVE, unix.MOUNT_ATTR_RDONLY|attributes)
}

// shareFolders shows the machine's folders that are not hidden.
func shareFolders() error {
	for _, path := range Hidden {
		if err := os.Mkdir(path, 0o755); err != nil {
			return err
		}
	}
	entries, err := os.ReadDir(machine)
	if err != nil {
		return err
	}
	for _, e := range entries {
		from, at := filepath.Join(machine, e.Name()), "/"+e.Name()
		switch {
		case slices.Contains(Hidden, at):
		case e.Type()&os.ModeSymlink != 0: // such as /bin
			to, err := os.Readlink(from)
			if err = errors.Join(err, os.Symlink(to, at)); err != nil {
				return err
			}
		case e.IsDir():
			if err := errors.Join(os.Mkdir(at, 0o755), show(from, at, harmless)); err != nil {
				return err
			}
		}
	}
	return nil
}

// mountProc shows the processes of this pid namespace.
func mountProc() error {
	if err := unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""); err != nil {
		return fmt.Errorf("mount proc: %w", err)
	}
	return nil
}

// protectProc protects the kernel's settings, which root could change otherwise.
func protectProc() error {
	for _, name := range []string{"bus", "fs", "irq", "sys", "sysrq-trigger"} {
		if err := show("/proc/"+name, "/proc/"+name, harmless); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// makeDevices shows the devices that belong to nobody. A disk of the machine could be written otherwise.
func makeDevices() error {
	for _, name := range []string{"full", "null", "random", "urandom", "zero"} {
		at := "/dev/" + name
		if err := os.WriteFile(at, nil, 0o600); err != nil {
			return err
		}
		if err := show(machine+at, at, unix.MOUNT_ATTR_NOSUID); err != nil {
			return err
		}
	}
	var err error
	for at, to := range map[string]string{
		"fd": "/proc/self/fd", "stdin": "/proc/self/fd/0", "stdout": "/proc/self/fd/1", "stderr": "/proc/self/fd/2",
	} {
		err = errors.Join(err, os.Symlink(to, "/dev/"+at))
	}
	return err
}

// Each inode takes about a kilobyte of memory that the size of a tmpfs does not count. So a disk has as many as ext4 would
// give it, or minInodes if it is small.
const (
	bytesPerInode = 16 << 10
	minInodes     = 1 << 15
)

// makeDisk mounts a writable directory in memory. Size 0 means the kernel's default.
func makeDisk(at string, size int64) error {
	options := "mode=1777"
	if size > 0 {
		options += fmt.Sprintf(",size=%d,nr_inodes=%d", size, max(size/bytesPerInode, minInodes))
	}
	if err := unix.Mount("tmpfs", at, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, options); err != nil {
		return fmt.Errorf("mount %s: %w", at, err)
	}
	return nil
}

// makeTemporary mounts two directories of one file system as [SharedMemory] and [Tmp]. The latter covers the root of that file system.
// If the former has a size of its own, it gets another file system.
func makeTemporary(size, sharedMemory int64) error {
	if err := errors.Join(makeDisk(Tmp, size), os.Mkdir(SharedMemory, 0o755)); err != nil {
		return err
	}

	for _, at := range []string{SharedMemory, Tmp} {
		dir := filepath.Join(Tmp, filepath.Base(at))
		if err := errors.Join(os.Mkdir(dir, 0o777), os.Chmod(dir, os.ModeSticky|0o777)); err != nil {
			return err
		}
		if err := unix.Mount(dir, at, "", unix.MS_BIND, ""); err != nil {
			return fmt.Errorf("mount %s: %w", at, err)
		}
	}
	if sharedMemory > 0 {
		return makeDisk(SharedMemory, sharedMemory)
	}
	return nil
}

// showFiles shows files and folders of the machine in folders that are hidden.
func showFiles(files map[string]string) error {
	for _, at := range slices.Sorted(maps.Keys(files)) {
		if _, err := os.Lstat(at); err == nil {
			continue // it is in a folder that is shown
		}
		from := machine + files[at]
		info, err := os.Stat(from)
		switch {
		case err != nil:
		case info.IsDir():
			err = os.MkdirAll(at, 0o755)
		default:
			err = errors.Join(os.MkdirAll(filepath.Dir(at), 0o755), os.WriteFile(at, nil, 0o600))
		}
		if err != nil {
			return err
		}
		if err := show(from, at, harmless); err != nil {
			return err
		}
	}
	return nil
}

// coverSockets hides the Unix sockets of other programs, to which one can connect although their folder is read-only. It covers those that
// existed when the cluster started. A node can use later sockets, and those of containers, if it sees their directory.
func coverSockets(paths []string) error {
	for _, at := range paths {
		if info, err := os.Stat(at); err != nil || info.Mode().Type() != os.ModeSocket {
			continue // it is in a hidden folder, or covered already
		}
		if err := show("/dev/null", at, harmless); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// writeNames replaces the machine's files that say who is who. It returns server.Machine.UpdateNames.
func writeNames(all Cluster, me Node) (update func(resolver.View) error, _ error) {
	const own = "/.names"
	if err := os.Mkdir(own, 0o755); err != nil {
		return nil, err
	}
	for _, file := range NameFiles(me.Name, all.Nodes) {
		from := filepath.Join(own, filepath.Base(file.Path))
		if err := os.WriteFile(from, []byte(file.Content), 0o644); err != nil {
			return nil, err
		}
		at, err := filepath.EvalSymlinks(file.Path)
		if errors.Is(err, os.ErrNotExist) && file.Path != hostsFile {
			continue // resolv.conf often is a link into a hidden folder
		}
		if err != nil {
			return nil, err
		}
		if err := show(from, at, harmless); err != nil {
			return nil, err
		}
	}

	// All other mounts of the file are going to be read-only. This one has no path, and lasts as long as the agent.
	hosts, err := unix.OpenTree(unix.AT_FDCWD, filepath.Join(own, filepath.Base(hostsFile)), unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("keep %s writable: %w", hostsFile, err)
	}
	update = func(view resolver.View) error {
		return errors.Join(view.UpdateFile(fmt.Sprint("/proc/self/fd/", hosts)), view.UpdateRoot(ImageSite.Layer()))
	}
	return update, os.RemoveAll(own) // what is shown stays
}
