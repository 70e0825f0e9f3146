//go:build linux && amd64

package supervisor

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/xattr"
	"github.com/capsize-dev/capsize/targets/native/hub"
)

// initialization is what a program has done to an empty node. It has no files if the program has failed.
type initialization struct {
	Files []savedFile // each directory before its entries
	// Reports has the frames that the coordinator would have seen of the program.
	Reports []wire.Frame

	// content has that of all regular files. It is an entry of its own in the cache, because decoding it would be slow.
	content []byte
}

// contentKey returns the key of the content of an initialization.
func contentKey(of cacheKey) cacheKey { return keyOf(of) }

type savedFile struct {
	Path    string
	Mode    fs.FileMode
	Content wire.Range // within that of the initialization
	Target  string     // of a link

	Attributes xattr.Set
}

// initialize implements the mode [Initialize]. The shared memory has a seed that is the same for all runs.
func initialize(scratch, node, identity string) {
	memory := sharedMemory()
	key := initializationKey(memory, identity)
	c := &cache{fd: CacheFD}

	var result initialization
	if !c.get(key, &result) {
		// That takes another process, because a supervisor gives up its access to the node.
		pid, err := syscall.ForkExec(Executable, Command(fillCache, scratch, identity), &syscall.ProcAttr{
			Env: Environment, Files: []uintptr{0, 1, 2, wire.MemoryFD, wire.RootFD, CacheFD},
			Sys: &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNS | unix.CLONE_NEWPID},
		})
		must(err, "start a supervisor")
		for err = unix.EINTR; errors.Is(err, unix.EINTR); {
			_, err = unix.Wait4(pid, nil, 0, nil)
		}
		if !c.get(key, &result) {
			fail(errors.New("the supervisor has left no result"))
		}
	}

	destination, err := os.OpenRoot(node)
	must(err, "open the node's root directory")
	content, _ := c.find(contentKey(key)) // there is none if all files are empty
	result.apply(destination, memory, func(to *os.File, r wire.Range) error {
		if r.End > content.End-content.Start {
			return errors.New("the cache has no room for them")
		}
		return c.copyTo(to, wire.Range{Start: content.Start + r.Start, End: content.Start + r.End})
	})
}

func initializationKey(memory *wire.Memory, identity string) cacheKey {
	launch, _, _ := memory.Input.At(0)
	return keyOf([]any{identity, string(launch.Data), memory.Hostname, memory.Address, memory.StartDate, memory.DiskFree})
}

// cacheInitialization runs the program of [initialize], and puts its result in the cache.
func cacheInitialization(scratch, identity string) {
	memory := sharedMemory()
	key := initializationKey(memory, identity)
	c := &cache{fd: CacheFD}

	runAlone(scratch, memory, c, func(succeeded bool, reports []wire.Frame) {
		var result initialization
		if succeeded {
			result.Reports = reports
			must(errors.Join(result.save(wire.DataDir), result.save(hub.Tmp), result.save(hub.SharedMemory)), "read the initialized files")
		}
		if len(result.content) > 0 {
			c.putBytes(contentKey(key), result.content)
		}
		c.put(key, result)
	})
}

// runAlone runs the program in the input without a coordinator. It calls finish and exits when the program has ended, or has tried to
// reach another node.
func runAlone(root string, memory *wire.Memory, c *cache, finish func(succeeded bool, reports []wire.Frame)) {
	deadline := memory.Now + int64(10*time.Minute)
	var reports []wire.Frame
	end := func(succeeded bool) {
		finish(succeeded, reports)
		os.Exit(0)
	}

	passTurn := func() {
		for frame, next, ok := memory.Output.At(0); ok; frame, next, ok = memory.Output.At(next) {
			switch frame.Kind {
			case wire.Exited:
				end(frame.A == 0)
			case wire.Dial, wire.Packet, wire.Spun, wire.OutOfSpace:
				end(false)
			case wire.Logged, wire.Used, wire.Unsupported, wire.Ignored, wire.Refused:
				frame.Data = slices.Clone(frame.Data)
				reports = append(reports, frame)
			default:
			}
		}
		if memory.NextTimer == 0 || memory.NextTimer > deadline {
			end(false)
		}

		memory.Now = memory.NextTimer
		memory.Input.Size = 0
		memory.Output.Size = 0
	}
	newSupervisor(root, memory, c, passTurn).run()
}

// save adds the files below a directory, except for the host's files that are shown there.
func (i *initialization) save(dir string) error {
	deviceOf := func(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Dev }
	top, err := os.Stat(dir)
	if err != nil {
		return err
	}

	return filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		switch {
		case err != nil:
			return err
		case deviceOf(info) != deviceOf(top) && info.IsDir():
			return filepath.SkipDir
		case deviceOf(info) != deviceOf(top):
			return nil
		}

		file := savedFile{Path: strings.TrimPrefix(path, "/"), Mode: info.Mode()}
		switch info.Mode().Type() {
		case fs.ModeDir:
		case fs.ModeSymlink:
			file.Target, err = os.Readlink(path)
		case 0:
			var content []byte
			content, err = os.ReadFile(path)
			file.Content = wire.Range{Start: int64(len(i.content)), End: int64(len(i.content) + len(content))}
			i.content = append(i.content, content...)
		default:
			return nil // a socket, which nothing listens on any more
		}
		if err == nil {
			file.Attributes, err = xattr.Read(path)
		}
		i.Files = append(i.Files, file)
		return err
	})
}

// contentWriter writes a range of the content of an initialization to a file.
type contentWriter func(to *os.File, r wire.Range) error

// apply replaces the node's data with the files, and leaves the reports in the output.
func (i *initialization) apply(node *os.Root, memory *wire.Memory, write contentWriter) {
	memory.Output.Size = 0
	for _, frame := range i.Reports {
		memory.Output.Put(frame)
	}
	if len(i.Files) == 0 {
		return
	}

	data := strings.TrimPrefix(wire.DataDir, "/")
	entries, err := fs.ReadDir(node.FS(), data)
	for _, entry := range entries {
		err = errors.Join(err, node.RemoveAll(filepath.Join(data, entry.Name())))
	}
	must(err, "empty the node's disk")

	unix.Umask(0)
	for _, file := range i.Files {
		must(file.create(node, write), "copy the initialized files")
	}
}

func (f savedFile) create(node *os.Root, write contentWriter) error {
	switch f.Mode.Type() {
	case fs.ModeDir:
		return errors.Join(node.MkdirAll(f.Path, 0o700), node.Chmod(f.Path, f.Mode.Perm()|0o700), f.setAttributes(node))
	case fs.ModeSymlink:
		return node.Symlink(f.Target, f.Path)
	}

	file, err := node.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(write(file, f.Content), f.setAttributes(node), file.Chmod(f.Mode.Perm()), file.Close())
}

func (f savedFile) setAttributes(node *os.Root) error {
	if len(f.Attributes) == 0 {
		return nil
	}
	return xattr.Replace(filepath.Join(node.Name(), f.Path), f.Attributes)
}
