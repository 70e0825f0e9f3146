package disk

import (
	"context"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/testing/ext4test"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == Service {
		log.Fatal(Serve(context.Background(), nil, nil))
	}
	m.Run()
}

// mountDisk mounts a disk in the namespace that [ext4test.Mount] has created.
func mountDisk(t *testing.T) *Disk {
	at := ext4test.MemoryDir(t)
	process := exec.Command(os.Args[0], Service)
	d, err := Mount(at, "/dev/fuse", process)
	ext4test.Must(t, err)
	t.Cleanup(func() {
		ext4test.Must(t, unix.Unmount(at, unix.MNT_DETACH))
		ext4test.Must(t, process.Process.Kill())
		_ = process.Wait() // it was killed
	})
	return d
}

// settle waits for two things that the disk takes for granted. The kernel's clock has ticked, so ext4 records a new modification time for
// the next change. The write-back that auto_da_alloc has started is complete.
func settle(t *testing.T, dir string) {
	var start, now unix.Timespec
	ext4test.Must(t, unix.ClockGettime(unix.CLOCK_REALTIME, &start))
	for now.Nano() <= start.Nano() {
		time.Sleep(time.Millisecond)
		ext4test.Must(t, unix.ClockGettime(unix.CLOCK_REALTIME_COARSE, &now))
	}

	for path := range ext4test.ReadTree(t, dir) {
		file, err := os.Open(filepath.Join(dir, path))
		ext4test.Must(t, err)
		ext4test.Must(t, unix.SyncFileRange(int(file.Fd()), 0, 0, unix.SYNC_FILE_RANGE_WAIT_BEFORE))
		ext4test.Must(t, file.Close())
	}
}

// isAsNew reports whether a file has all the data of another. Later steps write higher bytes, and a truncation may write zeros.
func isAsNew(content, other string, steps []ext4test.Step) bool {
	if len(content) < len(other) {
		return false
	}
	for i := range len(other) {
		isZeroed := func(s ext4test.Step) bool {
			isInLastPage := s.Offset <= int64(i) && s.Offset/ext4test.PageSize == int64(i)/ext4test.PageSize
			return s.Kind == ext4test.Truncate && s.Byte > other[i] && isInLastPage
		}
		if content[i] < other[i] && (content[i] != 0 || !slices.ContainsFunc(steps, isZeroed)) {
			return false
		}
	}
	return true
}

// ext4 must have the same names, and may have written more data.
func TestExt4KeepsWhatTheDiskKeeps(t *testing.T) {
	image := ext4test.Mount(t)
	d := mountDisk(t)
	for seed := range testtier.Sweep[uint64](40, 1000) {
		steps := ext4test.Sequence(seed)
		onExt4 := ext4test.ReadTree(t, image.AfterPowerLoss(func(dir string) {
			for _, s := range steps {
				ext4test.Must(t, s.Apply(dir))
				settle(t, dir)
			}
		}))

		dir := filepath.Join(d.path, "data")
		ext4test.Must(t, os.RemoveAll(dir))
		ext4test.Must(t, os.Mkdir(dir, 0o755))
		for _, s := range steps {
			ext4test.Must(t, s.Apply(dir))
		}
		_, err := d.Forget()
		ext4test.Must(t, err)

		kept := ext4test.ReadTree(t, dir)
		if !maps.EqualFunc(onExt4, kept, func(a, b string) bool { return isAsNew(a, b, steps) }) {
			t.Errorf("seed %d: after\n%sthe disk has%s\next4 has    %s", seed, ext4test.Describe(steps), kept, onExt4)
		}
	}
}
