//go:build linux && amd64

package supervisor

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

func preparationIn(memory *wire.Memory) (p Preparation, text string) {
	frame, _, _ := memory.Input.At(0)
	must(json.Unmarshal(frame.Data, &p), "read the description of a node's files")
	return p, string(frame.Data)
}

// prepare implements the mode [Prepare].
func prepare() {
	unix.Umask(defaultUmask)
	memory := sharedMemory()
	p, text := preparationIn(memory)

	var result snapshot
	if p.Initializer != nil && !p.isPythonServer() {
		result = p.initialize(memory, text)
	}
	p.install(p.Node, result)

	memory.Output.Size = 0
	for _, frame := range result.Reports {
		memory.Output.Put(frame)
	}
}

// isPythonServer reports whether the supposed entrypoint is a Python program, which is almost always the server itself. The other runtimes
// reveal that at once by starting a thread, but Python would first import the whole application.
func (p Preparation) isPythonServer() bool {
	return p.StopsAtExec && strings.HasPrefix(path.Base(p.Initializer.Command[0]), "python")
}

// install creates a node's files, from a snapshot if that has any.
func (p Preparation) install(at NodeFiles, from snapshot) {
	if p.Image != nil {
		must(at.Site.MakeLayer(), "mount the image")
	}
	from.restore(p.savedDirs(at))
	if p.Image != nil {
		must(at.Site.Mount(*p.Image), "mount the image")
	}
	if len(from.Dirs) == 0 {
		must(rootfs.WriteFiles(p.programsRoot(at), p.Files, 0o600), "write the server's files")
	}
}

func (p Preparation) programsRoot(at NodeFiles) string {
	if p.Image != nil {
		return at.Site.Root()
	}
	return at.Root
}

// initialize returns what the initializer does to an empty node, from the cache if possible. The memory has a seed that is the same for all
// runs.
//
// The cache has two entries for it. The first lists the files of the host that the initializer has looked for. The key
// of the second includes their versions, so that it is not found once one of them has changed, appeared or gone.
func (p Preparation) initialize(memory *wire.Memory, description string) (result snapshot) {
	var image string
	if p.Image != nil {
		image, _ = os.Readlink(p.Image.Image) // it is a descriptor, and the cache has the image's ID in its path
	}
	request := keyOf([]any{
		description, image, memory.Hostname, memory.Address, memory.StartDate, memory.Now, memory.DiskFree,
	})
	c := &cache{fd: CacheFD}
	var inputs hostFiles
	if c.get(request, &inputs) {
		if cached, exists := loadSnapshot(c, p.keyWith(request, inputs)); exists {
			return cached
		}
	}

	p.install(p.Scratch, snapshot{})
	defer p.Scratch.Site.Unmount()
	isUseful := runInitializer()
	inputs = p.fixedInputs()
	for frame, next, ok := memory.Output.At(0); ok; frame, next, ok = memory.Output.At(next) {
		if frame.Kind == wire.LookedUp {
			inputs = append(inputs, p.onHost(string(frame.Data))...)
		} else if isUseful {
			frame.Data = slices.Clone(frame.Data)
			result.Reports = append(result.Reports, frame)
		}
	}
	if isUseful {
		must(result.save(p.savedDirs(p.Scratch)), "read the initialized files")
	}

	c.put(request, inputs)
	result.store(c, p.keyWith(request, inputs))
	return result
}

// exitUseless is the exit code of the mode initializeAlone if its files must not be used.
const exitUseless = 3

// runInitializer takes another process, because a supervisor gives up its access to the host.
func runInitializer() (isUseful bool) {
	pid, err := syscall.ForkExec(Executable, Command(initializeAlone), &syscall.ProcAttr{
		Env: Environment, Files: []uintptr{0, 1, 2, wire.MemoryFD, wire.RootFD, CacheFD},
		Sys: &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNS | unix.CLONE_NEWPID},
	})
	must(err, "start a supervisor")

	var status unix.WaitStatus
	for err = unix.EINTR; errors.Is(err, unix.EINTR); {
		_, err = unix.Wait4(pid, &status, 0, nil)
	}
	if status != 0 && status.ExitStatus() != exitUseless {
		fail(errors.New("the supervisor of the initializer has failed"))
	}
	return status == 0
}

// runInitializerHere implements the mode initializeAlone. It leaves the lookups and the reports in the output.
func runInitializerHere() {
	memory := sharedMemory()
	p, _ := preparationIn(memory)
	memory.Input.Size = 0
	memory.Input.Put(p.Initializer.Frame())

	where := sandbox{root: p.programsRoot(p.Scratch)}
	if p.Image != nil {
		where.imageDisk = p.Scratch.Root + wire.DataDir
	}
	kernel.Lookups = map[string]bool{}
	runAlone(where, memory, &cache{fd: CacheFD}, p.StopsAtExec, func(succeeded bool, reports []wire.Frame) {
		memory.Output.Size = 0
		for _, name := range slices.Sorted(maps.Keys(kernel.Lookups)) {
			if !memory.Output.Put(wire.Frame{Kind: wire.LookedUp, Data: []byte(name)}) {
				os.Exit(exitUseless) // nothing would tell when its result is out of date
			}
		}
		if !succeeded {
			os.Exit(exitUseless)
		}
		for _, frame := range reports {
			memory.Output.Put(frame)
		}
	})
}

// runAlone runs the program in the input without a coordinator. It calls finish and exits when the program has ended, or has used the
// network. With stopsAtExec, it succeeds only at an execve at which the program can be continued later, and reports how.
func runAlone(where sandbox, memory *wire.Memory, c *cache, stopsAtExec bool, finish func(succeeded bool, reports []wire.Frame)) {
	deadline := memory.Now + int64(InitializationLimit)
	var reports []wire.Frame
	end := func(succeeded bool) {
		finish(succeeded, reports)
		os.Exit(0)
	}
	collect := func() {
		for frame, next, ok := memory.Output.At(0); ok; frame, next, ok = memory.Output.At(next) {
			switch frame.Kind {
			case wire.Exited:
				end(frame.A == 0 && !stopsAtExec)
			case wire.Dial, wire.Packet, wire.Spun, wire.OutOfSpace:
				end(false)
			case wire.Listen, wire.ListenPacket: // the server has started
				if stopsAtExec {
					end(false)
				}
			case wire.Logged, wire.Assertion, wire.Used, wire.Unsupported, wire.Ignored, wire.Refused:
				frame.Data = slices.Clone(frame.Data)
				reports = append(reports, frame)
			default:
			}
		}
	}

	s := newSupervisor(where, memory, c, func() {
		collect()
		if memory.NextTimer == 0 || memory.NextTimer > deadline {
			end(false)
		}
		memory.Now = memory.NextTimer
		memory.Input.Size = 0
		memory.Output.Size = 0
	})
	if stopsAtExec {
		s.watchEntrypoint(func(next *Program) {
			collect()
			if next != nil {
				reports = append(reports, next.Frame())
			}
			end(next != nil)
		})
	}
	s.run()
}

// entrypointWatch finds the moment at which an entrypoint has initialized the disk and becomes the server.
type entrypointWatch struct {
	inodes uint64 // that were in use on the disk at the start
	// done gets the program that continues from there, or nil if there is no such moment.
	done func(*Program)
}

func (s *supervisor) watchEntrypoint(done func(*Program)) {
	s.entrypoint = &entrypointWatch{inodes: s.usedInodes(), done: done}
}

func (s *supervisor) usedInodes() uint64 {
	var disk unix.Statfs_t
	must(unix.Fstatfs(s.imageDisk, &disk), "examine the disk")
	return disk.Files - disk.Ffree
}

// noteExecuted is called when a process has loaded a new program. Launching that program instead is the same as continuing, provided that
// the entrypoint has left nothing behind except files.
func (s *supervisor) noteExecuted(p *process) {
	w := s.entrypoint
	if w == nil || p != p.program.main || s.usedInodes() == w.inodes {
		return
	}
	status := readProc(p.realID, "status")
	if len(s.processes) > 1 || !p.IsAsLaunched() || signalField(status, "SigIgn")|signalField(status, "SigBlk") != 0 {
		w.done(nil)
	}

	words := func(name string) []string {
		all := strings.Split(readProc(p.realID, name), "\x00")
		return all[:len(all)-1]
	}
	next := p.program.description
	next.File = p.Executable
	next.Command = words("cmdline")
	next.Environment = words("environ")
	next.Dir, next.Umask = p.Surroundings()
	w.done(&next)
}

// noteThread is called when a process has a further thread. No shell has, so the main process is the server by then.
func (s *supervisor) noteThread(p *process) {
	p.program.noteThreads()
	if s.entrypoint != nil && p == p.program.main {
		s.entrypoint.done(nil)
	}
}
