//go:build linux && amd64

package supervisor

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/simulation/coredump"
)

// mountRealProc opens a /proc for the supervisor's pid namespace. It is attached nowhere, so no program can reach it.
func mountRealProc() {
	context, err := unix.Fsopen("proc", unix.FSOPEN_CLOEXEC)
	if err == nil {
		err = unix.FsconfigCreate(context)
	}
	must(err, "create a /proc")
	mount, err := unix.Fsmount(context, unix.FSMOUNT_CLOEXEC, unix.MOUNT_ATTR_NOSUID|unix.MOUNT_ATTR_NODEV|unix.MOUNT_ATTR_NOEXEC)
	must(err, "mount a /proc")
	must(unix.Dup3(mount, coredump.ProcFD, unix.O_CLOEXEC), "keep /proc")
}

// readProc returns a file about a thread from the real /proc, or "" if the thread has gone.
func readProc(realID int, name string) string {
	fd, err := unix.Openat(coredump.ProcFD, strconv.Itoa(realID)+"/"+name, unix.O_RDONLY, 0)
	if err != nil {
		return ""
	}
	defer func() { _ = unix.Close(fd) }()

	var text []byte
	var chunk [4096]byte
	for {
		n, _ := unix.Read(fd, chunk[:])
		if n <= 0 {
			return string(text)
		}
		text = append(text, chunk[:n]...)
	}
}

// statusField returns the value in a line of /proc/PID/status.
func statusField(status, name string) string {
	_, rest, _ := strings.Cut(status, "\n"+name+":")
	value, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(value)
}

// sandbox is where a node's programs are confined.
type sandbox struct {
	root      string
	imageDisk string // the directory of the node's disk if root is an image, and otherwise ""
	// otherDisks has the directories of kernel.Image.OtherDisks.
	otherDisks []string
}

func (s sandbox) isImage() bool { return s.imageDisk != "" }

// enter makes the node's root directory that of this mount namespace, and gives up all capabilities. The kernel opens files on behalf of the
// programs, so the supervisor must see nothing that they may not. A node without an image gets the host's programs.
func (s sandbox) enter() {
	if !s.isImage() {
		must(shareHost(s.root), "share the host's directories with a node")
	}

	must(unix.Chdir(s.root), "enter the node's root directory")
	must(unix.PivotRoot(".", "."), "change the root directory")
	must(unix.Unmount(".", unix.MNT_DETACH), "unmount the host's root directory")
	must(unix.Chdir("/"), "enter the node's root directory")

	// Only now, because a node may have left links in these places.
	must(addSystemFiles(), "create the system files of a node")

	var none [2]unix.CapUserData
	must(unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]), "drop the capabilities")
}

// shareHost shows the directories that a native node sees too, except for /sys. The node keeps its own name files.
func shareHost(root string) error {
	own := map[string]int{}
	for _, file := range hub.NameFiles("", nil) {
		if fd, err := unix.OpenTree(unix.AT_FDCWD, root+file.Path, unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC); err == nil {
			own[file.Path] = fd
		}
	}

	entries, err := os.ReadDir("/")
	for _, entry := range entries {
		if path := "/" + entry.Name(); path != "/sys" && !slices.Contains(hub.Hidden, path) {
			err = errors.Join(err, share(path, root+path, entry.Type()))
		}
	}

	for _, file := range hub.NameFiles("", nil) {
		if fd, isOwn := own[file.Path]; isOwn {
			// A link, as resolv.conf often is, is covered itself. A file that the host lacks is not needed.
			failed := unix.MoveMount(fd, "", unix.AT_FDCWD, root+file.Path, unix.MOVE_MOUNT_F_EMPTY_PATH)
			if failed == nil {
				failed = protect(root + file.Path)
			}
			if !errors.Is(failed, unix.ENOENT) {
				err = errors.Join(err, failed)
			}
			_ = unix.Close(fd)
		}
	}
	return err
}

func share(from, to string, kind fs.FileMode) error {
	switch kind {
	case fs.ModeSymlink: // such as /bin
		target, err := os.Readlink(from)
		if existing, _ := os.Readlink(to); err != nil || existing == target {
			return err
		}
		if _, err := os.Lstat(to); err == nil { // the coordinator has created a directory for a shown file
			return share(from, to, fs.ModeDir)
		}
		return os.Symlink(target, to)

	case fs.ModeDir:
		if err := os.MkdirAll(to, 0o755); err != nil {
			return err
		}
		if err := unix.Mount(from, to, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
			return fmt.Errorf("mount %s: %w", from, err)
		}
		return protect(to)
	}
	return nil
}

func protect(path string) error {
	readOnly := unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY | unix.MOUNT_ATTR_NOSUID | unix.MOUNT_ATTR_NODEV}
	return unix.MountSetattr(unix.AT_FDCWD, path, unix.AT_RECURSIVE, &readOnly)
}

// addSystemFiles creates /proc, which the kernel fills, the files from which libraries count the processors, and placeholders for the
// devices that the kernel simulates.
func addSystemFiles() error {
	err := errors.Join(
		unix.Mount("tmpfs", "/proc", "tmpfs", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, "mode=755,size=64m"),
		os.MkdirAll("/sys/devices/system/cpu/cpu0", 0o755),
	)
	for _, name := range []string{"online", "possible", "present"} {
		err = errors.Join(err, os.WriteFile("/sys/devices/system/cpu/"+name, []byte("0\n"), 0o644))
	}
	for _, name := range []string{"null", "zero", "random", "urandom", "stdin", "stdout", "stderr"} {
		err = errors.Join(err, os.WriteFile("/dev/"+name, nil, 0o644))
	}
	return err
}
