package powerloss

import (
	"io/fs"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fixture changes real files and reports each change, as a coordinator does. Paths are relative to the disk's directory.
type fixture struct {
	*testing.T
	dir  string
	disk *Disk
}

func newFixture(t *testing.T, ordered bool) *fixture {
	f := &fixture{T: t, dir: t.TempDir()}
	f.load(ordered)
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) load(ordered bool) {
	disk, err := Load(f.dir, ordered)
	f.must(err)
	f.disk = disk
}

func (f *fixture) abs(path string) string { return filepath.Join(f.dir, path) }

func (f *fixture) stat(path string) status {
	f.Helper()
	s, err := lstat(f.abs(path))
	f.must(err)
	return s
}

func (f *fixture) parent(path string) uint64 { return f.stat(filepath.Dir(path)).inode }

func (f *fixture) reportCreation(path string) {
	target, _ := os.Readlink(f.abs(path))
	s := f.stat(path)
	f.disk.Create(f.parent(path), s.inode, filepath.Base(path), s.mode, target)
}

func (f *fixture) create(path, content string) {
	f.must(os.WriteFile(f.abs(path), nil, 0o644))
	f.reportCreation(path)
	f.write(path, 0, content)
}

func (f *fixture) mkdir(path string) {
	f.must(os.Mkdir(f.abs(path), 0o755))
	f.reportCreation(path)
}

func (f *fixture) link(from, to string) {
	f.must(os.Link(f.abs(from), f.abs(to)))
	f.reportCreation(to)
}

func (f *fixture) symlink(target, path string) {
	f.must(os.Symlink(target, f.abs(path)))
	f.reportCreation(path)
}

func (f *fixture) remove(path string) {
	f.must(os.Remove(f.abs(path)))
	f.disk.Remove(f.parent(path), filepath.Base(path))
}

func (f *fixture) rename(from, to string) {
	f.must(os.Rename(f.abs(from), f.abs(to)))
	f.disk.Rename(f.parent(from), filepath.Base(from), f.parent(to), filepath.Base(to))
}

func (f *fixture) writeUnreported(path string, offset int64, data string) {
	file, err := os.OpenFile(f.abs(path), os.O_WRONLY, 0)
	f.must(err)
	_, err = file.WriteAt([]byte(data), offset)
	f.must(err)
	f.must(file.Close())
}

func (f *fixture) write(path string, offset int64, data string) {
	f.writeUnreported(path, offset, data)
	buffer := []byte(data)
	f.disk.Write(f.stat(path).inode, offset, buffer)
	clear(buffer) // the model must have made a copy
}

func (f *fixture) writeDirect(path string, offset int64, data string) {
	f.writeUnreported(path, offset, data)
	f.disk.WriteDirect(f.stat(path).inode, offset, []byte(data))
}

func (f *fixture) truncate(path string, size int64) {
	f.must(os.Truncate(f.abs(path), size))
	f.disk.Truncate(f.stat(path).inode, size)
}

func (f *fixture) beginSync(path string) Sync { return f.disk.BeginSync(f.stat(path).inode) }
func (f *fixture) sync(path string)           { f.beginSync(path).Finish() }
func (f *fixture) syncAll()                   { f.disk.BeginSync(0).Finish() }

// failSync fails a sync of a file, and checks whether that loses anything.
func (f *fixture) failSync(path string, wantLoss bool) {
	f.Helper()
	failed, err := f.disk.FailSync(f.stat(path).inode)
	f.must(err)
	if hasLost := len(failed) > 0; hasLost != wantLoss {
		f.Errorf("the failed sync lost the writes of the inodes %v", failed)
	}
}

func (f *fixture) powerLoss(seed uint64) Loss {
	f.Helper()
	loss, err := f.disk.PowerLoss(rand.New(rand.NewPCG(seed, 1)))
	f.must(err)
	return loss
}

// highest is a random source that always makes the last choice.
type highest struct{}

func (highest) Uint64() uint64 { return math.MaxUint64 }

// loseEverything causes a power loss that no pending change survives.
func (f *fixture) loseEverything() Loss {
	f.Helper()
	loss, err := f.disk.PowerLoss(rand.New(highest{}))
	f.must(err)
	return loss
}

func (f *fixture) read(path string) string {
	data, err := os.ReadFile(f.abs(path))
	f.must(err)
	return string(data)
}

// list returns the real entries in sorted order. Directories end in a slash.
func (f *fixture) list() (paths []string) {
	f.must(fs.WalkDir(os.DirFS(f.dir), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		if e.IsDir() {
			path += "/"
		}
		paths = append(paths, path)
		return nil
	}))
	return paths
}

// describe returns the real tree in the form "dir/ dir/file=content symlink->target".
func (f *fixture) describe() string {
	paths := f.list()
	for i, path := range paths {
		switch f.stat(path).mode & typeMask {
		case typeRegular:
			paths[i] += "=" + f.read(path)
		case typeSymlink:
			target, err := os.Readlink(f.abs(path))
			f.must(err)
			paths[i] += "->" + target
		}
	}
	return strings.Join(paths, " ")
}
