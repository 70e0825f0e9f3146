package ext4test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/host/filelock"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The ioctl EXT4_IOC_SHUTDOWN, and its flag that stops the file system without writing the journal or any data.
const (
	shutdownRequest = 0x8004587d
	withoutFlush    = 2
)

// Image is a mounted ext4 file system with the default options, except that no timer commits its journal.
type Image struct {
	t          *testing.T
	file       string
	mountPoint string
}

// Mount creates an image, and skips the test unless the system tier is running. It gives the goroutine a mount namespace of its own, so
// only that goroutine can see the image or any later mount, and no mount outlives it.
func Mount(t *testing.T) *Image {
	if required := testtier.System(t); os.Geteuid() != 0 {
		required.Skip("mounting ext4 needs root")
	}
	runtime.LockOSThread() // the thread exits with the goroutine
	Must(t, unix.Unshare(unix.CLONE_NEWNS))
	Must(t, unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""))

	dir := MemoryDir(t)
	m := &Image{t: t, file: filepath.Join(dir, "image"), mountPoint: filepath.Join(dir, "mounted")}
	Must(t, os.Mkdir(m.mountPoint, 0o755))
	m.run("mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_itable_init=0,lazy_journal_init=0", m.file, "32M")
	m.mount()
	return m
}

// MemoryDir returns a temporary directory on a file system in memory. Call it after [Mount].
func MemoryDir(t *testing.T) string {
	dir := t.TempDir()
	Must(t, unix.Mount("memory", dir, "tmpfs", 0, ""))
	t.Cleanup(func() { Must(t, unix.Unmount(dir, unix.MNT_DETACH)) })
	return dir
}

// Must ends the test if there is an error.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (m *Image) run(name string, args ...string) {
	m.t.Helper()
	if output, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		m.t.Fatalf("%s: %v\n%s", name, err, output)
	}
}

func (m *Image) mount() { m.run("mount", "-o", "loop,commit=600", m.file, m.mountPoint) }

// AfterPowerLoss calls change with an empty directory, and returns the directory after a power loss. It is valid until the next call.
func (m *Image) AfterPowerLoss(change func(dir string)) string {
	// A change may call sync, which flushes every file system, including the image of a test in another process.
	turn, err := filelock.Wait(m.t.Context(), filepath.Join(os.TempDir(), "capsize-ext4test.lock"), filelock.Exclusive, func() {})
	Must(m.t, err)
	defer func() { _ = turn.Close() }()

	dir := filepath.Join(m.mountPoint, "data")
	Must(m.t, os.RemoveAll(dir))
	Must(m.t, os.Mkdir(dir, 0o755))
	root, err := unix.Open(m.mountPoint, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	Must(m.t, err)
	Must(m.t, unix.Syncfs(root))

	change(dir)

	Must(m.t, unix.IoctlSetPointerInt(root, shutdownRequest, withoutFlush))
	Must(m.t, unix.Close(root))
	Must(m.t, unix.Unmount(m.mountPoint, 0))
	m.mount()
	return dir
}

// Tree maps the paths of the regular files below a directory to their content.
type Tree map[string]string

// ReadTree reads the regular files below a directory.
func ReadTree(t *testing.T, dir string) Tree {
	tree := Tree{}
	files := os.DirFS(dir)
	Must(t, fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := fs.ReadFile(files, path)
		tree[path] = string(content)
		return err
	}))
	return tree
}
