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
	"github.com/capsize-dev/capsize/targets/native/hub"
)

// initialization is what a program has done to an empty node. It has no files if the program has failed.
type initialization struct {
	Files []savedFile // each directory before its entries
	// Reports has the frames that the coordinator would have seen of the program.
	Reports []wire.Frame
}

type savedFile struct {
	Path    string
	Mode    fs.FileMode
	Content []byte // or the target of a link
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
	result.apply(destination, memory)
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
			must(errors.Join(result.save(wire.DataDir), result.save(hub.Tmp)), "read the initialized files")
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
			case wire.Logged, wire.Used, wire.Unsupported, wire.Ignored:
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
			var target string
			target, err = os.Readlink(path)
			file.Content = []byte(target)
		case 0:
			file.Content, err = os.ReadFile(path)
		default:
			return nil // a socket, which nothing listens on any more
		}
		i.Files = append(i.Files, file)
		return err
	})
}

// apply replaces the node's data with the files, and leaves the reports in the output.
func (i *initialization) apply(node *os.Root, memory *wire.Memory) {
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
		must(file.create(node), "copy the initialized files")
	}
}

func (f savedFile) create(node *os.Root) error {
	switch f.Mode.Type() {
	case fs.ModeDir:
		return errors.Join(node.MkdirAll(f.Path, 0o700), node.Chmod(f.Path, f.Mode.Perm()|0o700))
	case fs.ModeSymlink:
		return node.Symlink(string(f.Content), f.Path)
	}
	return node.WriteFile(f.Path, f.Content, f.Mode.Perm())
}
