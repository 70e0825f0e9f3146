//go:build linux && amd64

package supervisor

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// program is a command that the coordinator has launched, with all processes that it starts.
type program struct {
	id          uint64
	description Program
	main        *process

	isThreaded bool // one of its processes has had several threads
}

// noteThreads tells the coordinator, once, that the program has several threads in one process.
func (p *program) noteThreads() {
	if !p.isThreaded {
		p.isThreaded = true
		kernel.Report(wire.Frame{Kind: wire.Threaded, ID: p.id})
	}
}

// obey carries out the coordinator's commands.
func (s *supervisor) obey() {
	for _, frame := range s.commands {
		if frame.Kind == wire.Launch {
			s.launch(frame)
		} else if i := slices.IndexFunc(s.programs, func(p *program) bool { return p.id == frame.ID }); i >= 0 {
			s.command(s.programs[i], frame)
		}
	}
	s.commands = s.commands[:0]
}

func (s *supervisor) command(p *program, frame wire.Frame) {
	switch frame.Kind {
	case wire.Signal:
		p.main.signalFromOutside(syscall.Signal(frame.A))
	case wire.Freeze:
		for _, member := range s.processesOf(p) {
			member.isFrozen = frame.A == 1
		}
	case wire.SignalNamed:
		kernel.Transmit(s.signalNamed(p, string(frame.Data), syscall.Signal(frame.A)))
	default:
	}
}

func (s *supervisor) processesOf(p *program) []*process {
	return slices.DeleteFunc(slices.Clone(s.processes), func(member *process) bool { return member.program != p })
}

// signalNamed returns the reply to a wire.SignalNamed frame.
func (s *supervisor) signalNamed(p *program, name string, signal syscall.Signal) wire.Frame {
	reply := wire.Frame{Kind: wire.Signaled, ID: p.id}
	for _, member := range s.processesOf(p) {
		if member.Name != name || member == p.main {
			continue
		}
		if reply.A == 0 {
			reply.A = int64(member.PID)
			if member.isFrozen {
				reply.B = 1
			}
		}
		member.signalFromOutside(signal)
	}
	return reply
}

func (p *process) signalFromOutside(signal syscall.Signal) {
	switch signal {
	case 0:
	case unix.SIGKILL:
		p.kill()
	case unix.SIGSTOP, unix.SIGCONT:
		p.isFrozen = signal == unix.SIGSTOP
	default:
		p.send(signal)
	}
}

// launch forks the founder. The child executes the program in its first turn.
func (s *supervisor) launch(frame wire.Frame) {
	var description Program
	must(json.Unmarshal(frame.Data, &description), "read the description of a program")

	if description.NeedsHome {
		description.Environment = append(description.Environment, "HOME="+rootfs.Home(""))
		description.NeedsHome = false
	}
	launched := &program{id: frame.ID, description: description}
	start := kernel.Start{
		Program: frame.ID, Stdio: uint64(frame.A), Dir: description.Dir, Umask: description.Umask, KeepsStdinOpen: description.KeepsStdinOpen,
	}
	s.programs = append(s.programs, launched)

	founder := s.founder
	_, _ = founder.inject(unix.SYS_GETPID) // to stop it at the filter
	founder.registers.Orig_rax = unix.SYS_FORK
	_, errno := founder.pass(func(int) {
		launched.main = s.addProcess(founder.createdID(), kernel.NewProcess(start), launched)
	})
	mustCall(errno, "start a process")

	launched.main.Parent = founder.id
	t := launched.main.threads[0]
	t.start(func() { t.becomeProgram(description) })
}

// becomeProgram executes a program in a child of the founder.
func (t *thread) becomeProgram(p Program) {
	const notFound = 127 // as in a shell

	_, _ = t.inject(unix.SYS_SETSID)
	t.setSignalMask(0)

	path, arguments, environment := t.storeArguments(lookPath(p), p.Command, p.Environment)
	t.registers.Orig_rax = unix.SYS_EXECVE
	t.registers.Rdi = uint64(path)
	t.registers.Rsi = uint64(arguments)
	t.registers.Rdx = uint64(environment)

	if errno := t.execute(); errno != 0 {
		message := fmt.Sprintf("cannot start %s: %v\n", p.Command[0], errno)
		kernel.Report(wire.Frame{Kind: wire.Logged, ID: t.process.program.id, Data: []byte(message)})
		t.process.isDying = true
		_, _ = t.inject(unix.SYS_EXIT_GROUP, notFound)
	}
}

// lookPath returns the file of a program, or its name if there is none.
func lookPath(p Program) string {
	if p.File != "" {
		return p.File
	}
	for _, variable := range p.Environment {
		if path, isPath := strings.CutPrefix(variable, "PATH="); isPath {
			for _, dir := range filepath.SplitList(path) {
				kernel.NoteLookup(filepath.Join(dir, p.Command[0]))
			}
			return rootfs.LookPath("", p.Command[0], path)
		}
	}
	return p.Command[0]
}

// storeArguments copies the arguments of execve to new memory of the thread, and returns their addresses.
func (t *thread) storeArguments(file string, command, variables []string) (path, arguments, environment uintptr) {
	const word = 8
	listSize := word * (len(command) + len(variables) + 2)
	textSize := len(strings.Join(slices.Concat([]string{file}, command, variables), " ")) + 1
	base, errno := t.inject(unix.SYS_MMAP, 0, uintptr(listSize+textSize), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	mustCall(errno, "map the arguments of a program")

	var lists []byte
	texts := []byte(file + "\x00")
	for _, list := range [][]string{command, variables} {
		for _, text := range list {
			lists = binary.LittleEndian.AppendUint64(lists, uint64(base)+uint64(listSize+len(texts)))
			texts = append(texts, text+"\x00"...)
		}
		lists = binary.LittleEndian.AppendUint64(lists, 0)
	}

	t.Write(base, append(lists, texts...))
	return base + uintptr(listSize), base, base + uintptr(word*(len(command)+1))
}

// end kills what a program has left behind, as the end of a container does, and reports the exit.
func (s *supervisor) end(p *program) {
	s.programs = without(s.programs, p)
	for _, member := range s.processesOf(p) {
		member.kill()
	}

	code := p.main.status.ExitStatus()
	if p.main.status.Signaled() {
		code = 128 + int(p.main.status.Signal())
	}
	kernel.Transmit(wire.Frame{Kind: wire.Exited, ID: p.id, A: int64(code)})
}
