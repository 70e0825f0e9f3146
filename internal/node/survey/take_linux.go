package survey

import (
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// Take surveys the node whose root directory is at root. It clears the access times of the files that it lists.
func Take(root string, r Request) (Result, error) {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_REALTIME, &now); err != nil {
		return Result{}, fmt.Errorf("read the clock: %w", err)
	}

	w := walker{Request: r, root: root, result: Result{Now: Timestamp(now.Nano())}}
	if r.Since == 0 {
		return w.result, nil
	}
	return w.run()
}

// TakeSimulated is [Take] for a simulated node, which does not see the real times of its files. It clears them all. Otherwise the
// result would depend on the ticks of the real clock, between two of which a simulation does a lot.
func TakeSimulated(root string, r Request) (Result, error) {
	w := walker{Request: r, root: root, clearsTimes: true, result: Result{Now: 1}}
	return w.run()
}

type walker struct {
	Request
	root        string
	clearsTimes bool

	imageDevice uint64 // of a root directory that overlays an image, or 0
	written     int    // how many of the listed files are neither followed nor shared
	shared      int    // how many are shared, but not followed
	result      Result
}

func (w *walker) run() (Result, error) {
	status, err := stat(w.root + "/")
	if err != nil {
		return Result{}, fmt.Errorf("read the node's root directory: %w", err)
	}
	if w.Container != nil && w.Container.Layer == "" && isOverlay(w.root+"/") {
		w.imageDevice = deviceOf(status)
	}

	if err := w.walk("/", deviceOf(status)); err != nil {
		return Result{}, err
	}

	if len(w.result.Files) == 0 && len(w.Follow) == 0 && !w.clearsTimes {
		return w.result, nil
	}
	for _, name := range w.diskPaths() {
		if err := w.walkDisk(name); err != nil {
			return Result{}, err
		}
	}
	return w.result, nil
}

// diskPaths returns the paths at which the node's disk, or a part of it, is mounted.
func (w *walker) diskPaths() []string {
	switch {
	case w.Container != nil && len(w.Container.OnDisk) > 0:
		return w.Container.OnDisk
	case w.Disk != "":
		return []string{path.Clean(w.Disk)}
	}
	return nil
}

// isOnDisk reports whether the innermost mount that holds a file is on the disk.
func (w *walker) isOnDisk(name string) bool { return slices.Contains(w.diskPaths(), w.mountOf(name)) }

// sharedMountOf returns the innermost mount that holds a file, if that is a shared one.
func (w *walker) sharedMountOf(name string) (_ SharedMount, isShared bool) {
	i := slices.IndexFunc(w.Shared, func(m SharedMount) bool { return m.Path == w.mountOf(name) })
	if i < 0 {
		return SharedMount{}, false
	}
	return w.Shared[i], true
}

func (w *walker) mountOf(name string) string {
	mounts := w.diskPaths()
	if w.Container != nil {
		mounts = slices.Concat(mounts, w.Container.Mounts)
	}
	innermost := ""
	for _, mount := range mounts {
		if (name == mount || isBelow(name, mount)) && len(mount) > len(innermost) {
			innermost = mount
		}
	}
	return innermost
}

func (w *walker) walkDisk(name string) error {
	status, err := stat(w.root + name)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if status.Mode&unix.S_IFMT == unix.S_IFREG {
		w.visitFile(name, status)
		return nil
	}
	return w.walk(name, deviceOf(status))
}

// knowsEnough reports whether the rest of the disk cannot change the result.
func (w *walker) knowsEnough() bool {
	return w.result.DiskWritten && len(w.Follow) == 0 && !w.clearsTimes
}

// withoutState has the directories of the kernel and of capsize.
var withoutState = []string{"/proc", "/sys", project.SDKDir}

// walk visits the entries of a directory. The server keeps running, so any of them may have disappeared.
func (w *walker) walk(dir string, device uint64) error {
	entries, err := os.ReadDir(w.root + dir)
	if err != nil && !isOutOfReach(err) {
		return err
	}

	for _, entry := range entries {
		if w.knowsEnough() {
			return nil
		}
		name := path.Join(dir, entry.Name())
		if slices.Contains(withoutState, name) || slices.Contains(w.diskPaths(), name) || !entry.IsDir() && !entry.Type().IsRegular() {
			continue
		}

		if w.isAbsentFromLayer(name) {
			continue
		}

		status, err := stat(w.root + name)
		switch {
		case isOutOfReach(err):
			continue
		case err != nil:
			return fmt.Errorf("%s: %w", name, err)
		case deviceOf(status) != device && isReadOnly(w.root+name): // the host's files
			continue
		}

		if status.Mode&unix.S_IFMT == unix.S_IFREG {
			w.visitFile(name, status)
		} else if !w.isOnlyInImage(name, status) {
			if err := w.walk(name, deviceOf(status)); err != nil {
				return err
			}
		}
	}
	return nil
}

func isOutOfReach(err error) bool {
	return errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrPermission) || errors.Is(err, unix.ENOTDIR) ||
		errors.Is(err, unix.ESTALE) || errors.Is(err, unix.ENAMETOOLONG)
}

// isAbsentFromLayer reports whether a file or a directory is known to be as the image has it.
func (w *walker) isAbsentFromLayer(name string) bool {
	if w.Container == nil || w.Container.Layer == "" {
		return false
	}
	isMounted := func(mount string) bool { return name == mount || isBelow(name, mount) || isBelow(mount, name) }
	if slices.ContainsFunc(w.Container.Mounts, isMounted) {
		return false
	}
	_, err := stat(w.Container.Layer + name)
	return err != nil
}

// isOnlyInImage reports whether nothing below a directory can have been written. Before an overlay modifies a file, it copies all
// directories above it into the container's layer, which gives them a new change time.
func (w *walker) isOnlyInImage(dir string, status unix.Statx_t) bool {
	if deviceOf(status) != w.imageDevice || timestamp(status.Ctime) >= w.Container.Created {
		return false
	}
	return !slices.ContainsFunc(w.Container.Mounts, func(mount string) bool { return isBelow(mount, dir) })
}

func isBelow(name, dir string) bool { return dir != "" && strings.HasPrefix(name, path.Clean(dir)+"/") }

func (w *walker) visitFile(name string, status unix.Statx_t) {
	isWritten := w.Since != 0 && timestamp(status.Mtime) > w.Since
	mount, isShared := w.sharedMountOf(name)
	listed := &w.written
	if isShared {
		listed = &w.shared
	}

	switch {
	case w.isOnDisk(name):
		w.result.DiskWritten = w.result.DiskWritten || isWritten
		w.result.DiskBytes += int64(status.Size)
	case slices.Contains(w.Follow, name):
		w.list(name, status, isWritten)
	case isWritten && *listed < maxFiles && !w.isCachedBytecode(name):
		*listed++
		w.list(name, status, isWritten)
	}

	if w.clearsTimes && (!isShared || mount.IsLast) {
		_ = setTimes(w.root+name, unix.Timespec{}, unix.Timespec{}) // it cannot fail, because the simulator owns the file
	}
}

// isCachedBytecode reports whether a file is Python's cache of a source file that exists (PEP 3147). A module that a request imports
// leaves one, which is read after a restart as state would be. Python recreates it if it is lost.
func (w *walker) isCachedBytecode(name string) bool {
	dir, file := path.Split(name)
	if path.Base(dir) != "__pycache__" || path.Ext(file) != ".pyc" {
		return false
	}
	module, _, _ := strings.Cut(file, ".")
	_, err := stat(w.root + path.Join(dir, "..", module+".py"))
	return err == nil
}

func (w *walker) list(name string, status unix.Statx_t, isWritten bool) {
	file := File{Path: name, Identity: Identity{Inode: status.Ino}, Written: isWritten, HasData: status.Size > 0}
	_, file.IsShared = w.sharedMountOf(name)
	if status.Mask&unix.STATX_BTIME != 0 {
		file.Identity.Born = timestamp(status.Btime)
	}

	isFUSE := fileSystemType(w.root+name) == unix.FUSE_SUPER_MAGIC
	switch accessed := timestamp(status.Atime); {
	case !recordsReads(w.root+name, isFUSE):
		file.Access = Unknown
	case isFUSE && isWritten && !file.IsShared: // the kernel reads a page in order to write a part of it, except on capsize's disks
		file.Access = Unknown
	case accessed > max(w.Since, file.Identity.Born): // the creation sets it too
		file.Access = Read
	default:
		file.Access = Unread
	}
	w.result.Files = append(w.result.Files, file)
}

// recordsReads tests whether a read changes the access time of a file. The options of the mount do not say so, if it is an overlay.
// It leaves that time cleared, because Linux does not update an access time that is more recent than the last write.
//
// A FUSE file system sees only the reads that miss the page cache. That of a container is empty after a restart.
func recordsReads(name string, isFUSE bool) bool {
	clearAccessTime := func() error { return setTimes(name, unix.Timespec{}, unix.Timespec{Nsec: unix.UTIME_OMIT}) }
	if clearAccessTime() != nil {
		return false
	}

	flags := unix.O_RDONLY | unix.O_NOFOLLOW | unix.O_NONBLOCK | unix.O_CLOEXEC
	if isFUSE {
		flags |= unix.O_DIRECT
	}
	fd, err := unix.Open(name, flags, 0)
	if err != nil {
		return false
	}
	_, _ = unix.Read(fd, make([]byte, 1))
	_ = unix.Close(fd)

	status, err := stat(name)
	return err == nil && timestamp(status.Atime) > 0 && clearAccessTime() == nil
}

// stat bypasses the kernel's cache of a FUSE file system.
func stat(name string) (status unix.Statx_t, err error) {
	const flags = unix.AT_SYMLINK_NOFOLLOW | unix.AT_STATX_FORCE_SYNC
	for err = unix.EINTR; errors.Is(err, unix.EINTR); {
		err = unix.Statx(unix.AT_FDCWD, name, flags, unix.STATX_BASIC_STATS|unix.STATX_BTIME, &status)
	}
	return status, err
}

func setTimes(name string, accessed, modified unix.Timespec) error {
	return unix.UtimesNanoAt(unix.AT_FDCWD, name, []unix.Timespec{accessed, modified}, unix.AT_SYMLINK_NOFOLLOW)
}

func timestamp(t unix.StatxTimestamp) Timestamp { return Timestamp(t.Sec*1e9 + int64(t.Nsec)) }

func deviceOf(status unix.Statx_t) uint64 { return unix.Mkdev(status.Dev_major, status.Dev_minor) }

func isReadOnly(name string) bool {
	var system unix.Statfs_t
	return unix.Statfs(name, &system) == nil && system.Flags&unix.ST_RDONLY != 0
}

// isOverlay reports whether the root directory of a container is overlayfs or fuse-overlayfs.
func isOverlay(root string) bool {
	kind := fileSystemType(root)
	return kind == unix.OVERLAYFS_SUPER_MAGIC || kind == unix.FUSE_SUPER_MAGIC
}

// fileSystemType returns the magic number of the file system that holds a file, or 0.
func fileSystemType(name string) int64 {
	var system unix.Statfs_t
	if unix.Statfs(name, &system) != nil {
		return 0
	}
	return int64(system.Type)
}
