package ext4test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// Kind is the system call of a [Step].
type Kind string

// The kinds of steps.
const (
	Mkdir     Kind = "mkdir"
	Create    Kind = "create"
	Write     Kind = "write"
	Truncate  Kind = "truncate" // to Offset
	Allocate  Kind = "fallocate"
	Rename    Kind = "rename"
	Link      Kind = "link"
	Remove    Kind = "unlink"
	Fsync     Kind = "fsync"
	Fdatasync Kind = "fdatasync"
	Msync     Kind = "msync"
	// WriteBack sends pages to the disk without making them durable, as the kernel may do at any time.
	WriteBack Kind = "sync_file_range"
)

// PageSize is the size of a block of an [Image].
const PageSize = 4096

// Step is one file operation. Its paths are relative.
type Step struct {
	Kind           Kind
	Path, NewPath  string
	Offset, Length int64
	Byte           byte // that a write repeats
}

// Data returns what a write writes.
func (s Step) Data() []byte { return bytes.Repeat([]byte{s.Byte}, int(s.Length)) }

var (
	paths       = []string{"a", "b", "c", "d/a", "d/b"}
	directories = []string{".", "d"}

	// setUp makes the files a and b durable.
	setUp = []Step{
		{Kind: Mkdir, Path: "d"},
		{Kind: Create, Path: "a"}, {Kind: Write, Path: "a", Length: 6000, Byte: '0'}, {Kind: Fsync, Path: "a"},
		{Kind: Create, Path: "b"}, {Kind: Write, Path: "b", Length: 3 * PageSize, Byte: '1'}, {Kind: Fsync, Path: "b"},
		{Kind: Fsync, Path: "."},
	}
	// usualKinds has the frequent kinds several times.
	usualKinds = []Kind{Create, Write, Write, Write, Write, Truncate, Allocate, Rename, Rename, Link, Remove, Fsync, Fdatasync, Fdatasync}
)

// Sequence returns the random steps of a seed. They also have the extra kinds.
func Sequence(seed uint64, extra ...Kind) []Step {
	g := generator{rng: rand.New(rand.NewPCG(seed, 0)), exists: map[string]bool{"a": true, "b": true}}
	kinds := slices.Concat(usualKinds, extra)
	steps := slices.Clone(setUp)
	for length := len(setUp) + 3 + g.rng.IntN(10); len(steps) < length; {
		step := Step{Kind: kinds[g.rng.IntN(len(kinds))], Byte: 'A' + byte(len(steps))}
		if g.complete(&step) {
			steps = append(steps, step)
		}
	}
	return steps
}

type generator struct {
	rng    *rand.Rand
	exists map[string]bool
}

// complete chooses the arguments of a step, and reports whether the step is possible with them.
func (g generator) complete(s *Step) bool {
	s.Path = paths[g.rng.IntN(len(paths))]
	if s.Kind == Fsync && g.rng.IntN(3) == 0 {
		s.Path = directories[g.rng.IntN(len(directories))]
		return true
	}
	if g.exists[s.Path] == (s.Kind == Create) {
		return false
	}

	switch s.Kind {
	case Create, Remove:
		g.exists[s.Path] = s.Kind == Create
	case Rename, Link:
		s.NewPath = paths[g.rng.IntN(len(paths))]
		if s.NewPath == s.Path || s.Kind == Link && g.exists[s.NewPath] {
			return false
		}
		g.exists[s.Path] = s.Kind == Link
		g.exists[s.NewPath] = true
	case Write, Truncate, Allocate:
		s.Offset = max(0, g.rng.Int64N(4*PageSize)-PageSize)
		s.Length = 1 + g.rng.Int64N(2*PageSize)
	case Msync, WriteBack:
		s.Offset = g.rng.Int64N(3) * PageSize
		s.Length = PageSize
	default:
	}
	return true
}

// Apply performs the step in a directory.
func (s Step) Apply(dir string) error {
	path := filepath.Join(dir, s.Path)
	switch s.Kind {
	case Mkdir:
		return os.Mkdir(path, 0o755)
	case Rename:
		// rename(2) does nothing if both names are links to one file, but the later steps assume that the old name is gone.
		err := unix.Rename(path, filepath.Join(dir, s.NewPath))
		return errors.Join(err, os.RemoveAll(path))
	case Link:
		return os.Link(path, filepath.Join(dir, s.NewPath))
	case Remove:
		return os.Remove(path)
	default:
	}

	flags := unix.O_RDWR
	switch {
	case s.Kind == Create:
		flags |= unix.O_CREAT | unix.O_EXCL
	case slices.Contains(directories, s.Path):
		flags = unix.O_RDONLY
	}
	fd, err := unix.Open(path, flags|unix.O_CLOEXEC, 0o644)
	if err != nil {
		return fmt.Errorf("open %s: %w", path, err)
	}
	return errors.Join(s.applyToFile(fd), unix.Close(fd))
}

func (s Step) applyToFile(fd int) error {
	switch s.Kind {
	case Write:
		_, err := unix.Pwrite(fd, s.Data(), s.Offset)
		return err
	case Truncate:
		return unix.Ftruncate(fd, s.Offset)
	case Allocate:
		return unix.Fallocate(fd, 0, s.Offset, s.Length)
	case Fsync:
		return unix.Fsync(fd)
	case Fdatasync:
		return unix.Fdatasync(fd)
	case WriteBack:
		return unix.SyncFileRange(fd, s.Offset, s.Length, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)
	case Msync:
		memory, err := unix.Mmap(fd, s.Offset, int(s.Length), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
		if err != nil {
			return err
		}
		return errors.Join(unix.Msync(memory, unix.MS_SYNC), unix.Munmap(memory))
	default:
		return nil
	}
}

// Describe lists the random steps of a sequence, one on each line.
func Describe(steps []Step) string {
	var text strings.Builder
	for _, s := range steps[len(setUp):] {
		fmt.Fprintf(&text, "%c: %s %s %s %d %d\n", s.Byte, s.Kind, s.Path, s.NewPath, s.Offset, s.Length)
	}
	return text.String()
}

// String lists the files with their runs of equal bytes, as in "a=0*6000 _*20". An underscore stands for a zero byte.
func (t Tree) String() string {
	var text strings.Builder
	for _, path := range slices.Sorted(maps.Keys(t)) {
		text.WriteString(" " + path + "=")
		for rest := strings.ReplaceAll(t[path], "\x00", "_"); rest != ""; {
			after := strings.TrimLeft(rest, rest[:1])
			fmt.Fprintf(&text, "%s*%d ", rest[:1], len(rest)-len(after))
			rest = after
		}
	}
	return text.String()
}
