//go:build linux && amd64

package supervisor

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/childcrash"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/simulation/coredump"
	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// process is a traced process.
type process struct {
	*kernel.Process
	supervisor *supervisor
	program    *program
	parent     *process // nil if that is the founder
	realID     int
	threads    []*thread

	isFrozen bool
	isDying  bool // all of its threads are exiting
	isBuried bool
	status   unix.WaitStatus // of the thread that was reaped last

	vforker       *thread // waits until the process executes a program or exits
	orphanSignal  syscall.Signal
	adoptsOrphans bool
	timers        timers
	code          []codeRange
	mappedFile    mappedFile
}

func (s *supervisor) addProcess(realID int, state *kernel.Process, of *program) *process {
	p := &process{Process: state, supervisor: s, program: of, realID: realID}
	p.RealPID = realID
	s.processes = append(s.processes, p)
	s.addThread(realID, p)
	return p
}

// createdID returns the real ID of the thread that this one has just created.
func (t *thread) createdID() int {
	id, _ := unix.PtraceGetEventMsg(t.realID)
	return int(id)
}

// clone answers the calls that create a thread or a process.
func (t *thread) clone(trap uintptr, flags uint64) syscall.Errno {
	const exitSignal, ofThreads = 0xff, unix.CLONE_THREAD | unix.CLONE_FILES | unix.CLONE_FS

	for rest := flags &^ exitSignal; rest != 0; rest &= rest - 1 {
		if flag := uintptr(rest & -rest); !abi.IsAccepted(abi.Supervised, abi.CloneFlag, flag) {
			return kernel.Unsupported(trap, flag)
		}
	}
	if shared := flags & ofThreads; shared != 0 && shared != ofThreads {
		return kernel.Unsupported(trap, uintptr(flags))
	}

	_, _ = t.pass(func(event int) {
		if flags&unix.CLONE_THREAD != 0 {
			t.supervisor.addThread(t.createdID(), t.process).start(func() {})
			return
		}

		child := t.process.fork(t.createdID())
		if event == unix.PTRACE_EVENT_VFORK { // Linux would let the parent continue at a moment of its own choosing
			child.vforker = t
			for child.vforker != nil {
				t.Block(kernel.Deadline{})
			}
		}
	})
	return answered
}

func (p *process) fork(realID int) *process {
	child := p.supervisor.addProcess(realID, p.Fork(), p.program)
	child.parent = p
	child.code = slices.Clone(p.code)
	child.mappedFile = p.mappedFile
	child.threads[0].start(func() {})
	return child
}

func (p *process) releaseVforker() {
	if p.vforker != nil {
		p.vforker.Wake()
		p.vforker = nil
	}
}

// execute lets the thread make the call of execve that is in its registers. It returns 0 once the new program is ready to run.
func (t *thread) execute() syscall.Errno {
	page := t.supervisor.page
	named := t.task.Text(uintptr(t.registers.Rdi))
	path, dir := kernel.ResolveProgram(named)
	if dir != "" { // the real working directory does not matter otherwise
		_, _ = t.inject(unix.SYS_CHDIR, page.stage(dir+"\x00"))
	}

	argument := t.registers.Rdi
	if path != named {
		t.registers.Rdi = uint64(page.stage(path + "\x00"))
	}
	t.areRegistersStale = true
	if _, errno := t.pass(func(int) {}); errno != 0 {
		t.registers.Rdi = argument
		return errno
	}

	t.prepareProgram(filepath.Base(path))
	return 0
}

// becomeLeader is called when execve has ended the other threads. Linux gives the caller the ID of the process.
func (t *thread) becomeLeader() {
	s := t.supervisor
	p := t.process
	for _, other := range without(p.threads, t) {
		other.remove()
	}

	delete(s.byRealID, t.realID)
	t.realID = p.realID
	t.id = p.PID
	s.byRealID[t.realID] = t
	p.Threads = []int{t.id}
	t.publish()
}

// maxNameLength is that of the name of a process.
const maxNameLength = 15

func (t *thread) prepareProgram(name string) {
	p := t.process
	p.Name = name[:min(len(name), maxNameLength)]
	executable := make([]byte, unix.PathMax)
	n, _ := unix.Readlinkat(coredump.ProcFD, strconv.Itoa(p.realID)+"/exe", executable)
	p.Executable = string(executable[:max(n, 0)])

	p.Exec()
	p.timers.deletePOSIX()
	p.mappedFile = mappedFile{}
	p.code = nil
	p.releaseVforker()

	const codeSegment64 = 0x33
	if t.registers.Cs != codeSegment64 {
		_ = kernel.Unsupported(unix.SYS_EXECVE, 0) // a 32-bit program
		t.killOwnProcess()
	}
	t.registers.Orig_rax = noCall
	t.mapVDSO()
	if kernel.Lookups != nil { // Linux has looked for the interpreter of a script, which is now the first argument
		interpreter, _, _ := strings.Cut(readProc(p.realID, "cmdline"), "\x00")
		kernel.NoteLookup(interpreter)
	}
	t.supervisor.noteExecuted(p)
	t.hideHost()
	t.patchLoadedFiles()
}

// exit lets the thread make the call of exit or exit_group that is in its registers. It does not return.
func (t *thread) exit(isWholeProcess bool) {
	p := t.process
	p.isDying = isWholeProcess
	t.resume(unix.PTRACE_CONT)

	// Linux reports the exit of a leader only after those of the other threads.
	if t.realID == p.realID && len(p.threads) > 1 && !isWholeProcess {
		for !strings.HasPrefix(statusField(readProc(t.realID, "status"), "State"), "Z") {
			_ = unix.Nanosleep(&unix.Timespec{Nsec: int64(50 * time.Microsecond)}, nil)
		}
		panic(threadEnded{})
	}
	t.await()
}

// killOwnProcess does not return.
func (t *thread) killOwnProcess() {
	t.supervisor.doomed = []*process{t.process}
	t.yield()
}

// kill ends the process. It must be called between the turns of threads.
func (p *process) kill() {
	if !p.isBuried {
		_ = unix.Kill(p.realID, unix.SIGKILL)
		p.bury()
	}
}

// bury waits until all threads of a dying process have gone, and releases what it has held.
func (p *process) bury() {
	s := p.supervisor
	p.isBuried = true
	p.reap()
	for _, t := range p.threads {
		t.remove()
	}

	s.processes = without(s.processes, p)
	p.Exit()
	p.timers.stop()
	p.releaseVforker()
	s.wakeChangedFutexes()
	for ancestor := p.parent; ancestor != nil; ancestor = ancestor.parent {
		if ancestor == p.parent || ancestor.adoptsOrphans { // it may have got the zombies of this process
			ancestor.noteSignal()
		}
	}

	for _, child := range s.processes {
		if child.parent == p {
			child.becomeOrphan()
			child.signalFromOutside(child.orphanSignal)
		}
	}
	if p == p.program.main {
		s.end(p.program)
	} else if _, crashed := childcrash.Of(p.Name, p.status); crashed {
		kernel.Transmit(wire.Frame{Kind: wire.Crashed, ID: p.program.id, A: int64(p.status), Data: []byte(p.Name)})
	}
}

// becomeOrphan gives a process whose parent has died the one that Linux has chosen.
func (p *process) becomeOrphan() {
	for p.parent != nil && (p.parent.isBuried || !p.parent.adoptsOrphans) {
		p.parent = p.parent.parent
	}
	p.Parent = p.supervisor.founder.id
	if p.parent != nil {
		p.Parent = p.parent.PID
	}
}

// reap collects the exits of all threads. The leader's comes last, and has the status of the process.
func (p *process) reap() {
	s := p.supervisor
	collect := func(realID int) {
		for s.byRealID[realID] != nil {
			_, _, _ = s.wait(realID)
		}
	}

	for realID, t := range s.byRealID {
		if t.process == p && realID != p.realID {
			collect(realID)
		}
	}
	collect(p.realID)
}

// waitForChild answers wait4 and waitid.
func (t *thread) waitForChild(trap uintptr, args [6]uintptr) (uintptr, syscall.Errno) {
	options := 2
	if trap == unix.SYS_WAITID {
		options = 3
	}
	mayBlock := args[options]&unix.WNOHANG == 0
	args[options] |= unix.WNOHANG
	usage := args[options+1]
	args[options+1] = 0

	for {
		result, errno := t.inject(trap, args[:]...)
		found := result != 0
		if trap == unix.SYS_WAITID && errno == 0 {
			found = args[2] == 0 || load[int32](t, args[2]) != 0
		}
		if found {
			store(t, usage, unix.Rusage{})
		}
		if found || errno != 0 || !mayBlock {
			return result, errno
		}
		if t.BlockInterruptibly(kernel.Deadline{}) {
			return 0, kernel.ErrRestart
		}
	}
}

func (t *thread) prctl(args [6]uintptr) (uintptr, syscall.Errno) {
	row, _ := abi.Find(abi.Supervised, abi.PrctlOption, args[0])
	switch {
	case row == nil:
		return 0, kernel.Unsupported(unix.SYS_PRCTL, args[0])
	case row.Treatment == abi.Harmless:
		return 0, 0
	case args[0] == unix.PR_SET_PDEATHSIG: // Linux would send it at a moment of its own choosing
		t.process.orphanSignal = syscall.Signal(args[1])
		return 0, 0
	case args[0] == unix.PR_GET_PDEATHSIG:
		store(t, args[1], int32(t.process.orphanSignal))
		return 0, 0
	case args[0] == unix.PR_SET_CHILD_SUBREAPER:
		t.process.adoptsOrphans = args[1] != 0
	case args[0] == unix.PR_SET_NAME && t.id == t.process.PID:
		name := t.task.Text(args[1])
		t.process.Name = name[:min(len(name), maxNameLength)]
	}
	return t.inject(unix.SYS_PRCTL, args[:]...)
}

// readCapabilities answers capget in an image. The process only appears to have rootfs.Capability, because Linux would not let the
// supervisor read the memory of a process with more capabilities than its own.
func (t *thread) readCapabilities(header, sets uintptr) syscall.Errno {
	_, errno := t.inject(unix.SYS_CAPGET, header, sets)
	if errno == 0 {
		const only = 1 << rootfs.Capability
		store(t, sets, unix.CapUserData{Effective: only, Permitted: only, Inheritable: only})
	}
	return errno
}
