//go:build linux && amd64

package supervisor

import (
	"slices"
	"strconv"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// Linux keeps and delivers signals. All threads but one are stopped, so each takes its signals when it next runs, which is a
// deterministic moment. The supervisor only has to interrupt the calls that it keeps waiting.

const (
	allSignals    = ^uint64(0)
	signalSetSize = 8
)

func setOf(signal syscall.Signal) uint64 { return 1 << (signal - 1) }

// ignoredByDefault has the signals that do nothing unless they have a handler.
var ignoredByDefault = setOf(unix.SIGCHLD) | setOf(unix.SIGURG) | setOf(unix.SIGWINCH) | setOf(unix.SIGCONT)

func signalField(status, name string) uint64 {
	set, _ := strconv.ParseUint(statusField(status, name), 16, 64)
	return set
}

// swapAction sets and gets how the supervisor itself handles a signal. Either pointer may be nil.
func swapAction(signal syscall.Signal, action, old *signalAction) {
	_, _, errno := unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(signal), uintptr(unsafe.Pointer(action)), uintptr(unsafe.Pointer(old)),
		signalSetSize, 0, 0)
	mustCall(errno, "change a signal handler")
}

func (t *thread) signalMask() (mask uint64) {
	t.ptrace(unix.PTRACE_GETSIGMASK, signalSetSize, uintptr(unsafe.Pointer(&mask)))
	return mask
}

func (t *thread) setSignalMask(mask uint64) {
	t.ptrace(unix.PTRACE_SETSIGMASK, signalSetSize, uintptr(unsafe.Pointer(&mask)))
}

// send sends a signal to the process from outside its pid namespace.
func (p *process) send(signal syscall.Signal) {
	_ = unix.Kill(p.realID, signal)
	p.noteSignal()
}

func (s *supervisor) signalProcess(pid int, signal syscall.Signal) {
	if i := slices.IndexFunc(s.processes, func(p *process) bool { return p.PID == pid }); i >= 0 {
		s.processes[i].send(signal)
	}
}

// noteSignal is called when the process may have got a signal. Linux prefers the main thread, and some programs rely on that.
func (p *process) noteSignal() {
	for _, t := range p.threads {
		t.noteSignal()
		t.isUrgent = t.id == p.PID && len(p.threads) > 1
	}
	p.NoteSignal()
}

func (t *thread) noteSignal() {
	t.mayHaveSignals = true
	t.Wake()
}

// Raise sends a signal to the thread.
func (t *thread) Raise(signal syscall.Signal) {
	_ = unix.Tgkill(t.process.realID, t.realID, signal)
	t.noteSignal()
}

// peekRequest is a struct ptrace_peeksiginfo_args.
type peekRequest struct {
	offset       uint64
	flags, count uint32
}

var peeked [64]kernel.SignalInfo

// PendingSignals returns the signals that wait for the thread or for its process.
func (t *thread) PendingSignals() (set uint64) {
	if !t.mayHaveSignals {
		return 0
	}
	for _, queue := range [...]uint32{0, unix.PTRACE_PEEKSIGINFO_SHARED} {
		request := peekRequest{flags: queue, count: uint32(len(peeked))}
		if n, ok := t.ptrace(unix.PTRACE_PEEKSIGINFO, uintptr(unsafe.Pointer(&request)), uintptr(unsafe.Pointer(&peeked))); ok {
			for i := range n {
				set |= setOf(syscall.Signal(peeked[i].Signal))
			}
		}
	}

	set &^= setOf(unix.SIGSTOP) // only the watchdog sends it
	t.mayHaveSignals = set != 0
	return set
}

// TakeSignal dequeues one of a set of signals.
func (t *thread) TakeSignal(set uint64) (info kernel.SignalInfo, ok bool) {
	if t.PendingSignals()&set == 0 {
		return info, false
	}

	// The set, a timeout of zero, and room for the result.
	const timeoutAt, infoAt = 8, 24
	page := t.supervisor.page
	staged := page.stage(string(wire.Bytes(&[3]uint64{set})))
	if _, errno := t.inject(unix.SYS_RT_SIGTIMEDWAIT, staged, staged+infoAt, staged+timeoutAt, signalSetSize); errno != 0 {
		return info, false
	}
	info = wire.Value[kernel.SignalInfo](page.scratch[infoAt:])
	hideTimes(&info)
	return info, true
}

func hideTimes(info *kernel.SignalInfo) {
	if info.Signal == int32(unix.SIGCHLD) {
		info.UserTime = 0
		info.SystemTime = 0
	}
}

// isInterrupted reports whether a signal is due that has an effect. Linux keeps ignored signals for a tracer, so those are discarded here.
func (t *thread) isInterrupted() bool {
	due := t.PendingSignals()
	switch {
	case due == 0:
		return false
	case t.waitMask != nil:
		due &^= *t.waitMask
	default:
		due &^= t.signalMask()
	}
	if due == 0 {
		return false
	}

	status := readProc(t.realID, "status")
	ignored := signalField(status, "SigIgn") | ignoredByDefault&^signalField(status, "SigCgt")
	for ok := true; ok; {
		_, ok = t.TakeSignal(due & ignored)
	}
	return due&^ignored != 0
}

// interrupt ends the current call in such a way that Linux runs the signal's handler with the call's own mask, and restarts the call if
// errno and the handler ask for that. Linux does so only on the way out of a call that it has executed.
func (t *thread) interrupt(errno syscall.Errno) {
	original := *t.registers
	t.registers.Orig_rax = unix.SYS_GETPID
	if t.waitMask != nil {
		t.registers.Orig_rax = unix.SYS_RT_SIGSUSPEND
		t.registers.Rdi = uint64(t.supervisor.page.stage(string(wire.Bytes(t.waitMask))))
		t.registers.Rsi = signalSetSize
	}
	t.areRegistersStale = true
	_, _ = t.pass(func(int) {})

	*t.registers = original
	t.registers.Rax = -uint64(errno)
	t.areRegistersStale = true
}

// awaitSignal answers pause and rt_sigsuspend.
func (t *thread) awaitSignal(trap, mask uintptr) syscall.Errno {
	if trap == unix.SYS_RT_SIGSUSPEND {
		t.waitMask = new(load[uint64](t, mask))
	}
	for !t.BlockInterruptibly(kernel.Deadline{}) {
	}
	return unix.EINTR
}

// awaitOneOf answers rt_sigtimedwait.
func (t *thread) awaitOneOf(set uint64, result, timeout uintptr) (uintptr, syscall.Errno) {
	deadline, errno := kernel.Timeout(loadOptional[syscall.Timespec](t, timeout))
	for errno == 0 {
		if info, ok := t.TakeSignal(set); ok {
			store(t, result, info)
			return uintptr(info.Signal), 0
		}

		switch {
		case deadline.HasPassed():
			errno = unix.EAGAIN
		case t.BlockInterruptibly(deadline):
			errno = unix.EINTR
		}
	}
	return 0, errno
}

// sendSignal answers kill and its relatives.
func (t *thread) sendSignal(trap uintptr, args [6]uintptr) syscall.Errno {
	id, number := int(int32(args[0])), args[1]
	if trap == unix.SYS_TGKILL || trap == unix.SYS_RT_TGSIGQUEUEINFO {
		id, number = int(int32(args[1])), args[2]
	}
	signal := syscall.Signal(int32(number))
	isForThread := trap != unix.SYS_KILL && trap != unix.SYS_RT_SIGQUEUEINFO
	receivers := t.receivers(id)

	switch {
	case signal == unix.SIGSTOP:
		kernel.Check(trap, abi.Signal, uintptr(signal))
		return 0
	case signal == unix.SIGKILL && len(receivers) > 0:
		t.supervisor.doomed = receivers
		t.yield()
		return 0
	}

	if _, errno := t.inject(trap, args[:]...); errno != 0 || signal == 0 {
		return errno
	}
	for _, p := range receivers {
		if !isForThread {
			p.noteSignal()
			continue
		}
		p.threads[slices.Index(p.Threads, id)].noteSignal()
		p.NoteSignal()
	}
	if !isForThread && t.id != t.process.PID && slices.Contains(receivers, t.process) {
		t.yield() // to the main thread
	}
	return 0
}

// receivers returns the processes that the first argument of kill selects. It may also be the ID of a thread.
func (t *thread) receivers(id int) []*process {
	group := uintptr(-id)
	if id == 0 {
		group, _ = t.inject(unix.SYS_GETPGID, 0)
	}

	return slices.DeleteFunc(slices.Clone(t.supervisor.processes), func(p *process) bool {
		switch {
		case id > 0:
			return p.PID != id && !slices.Contains(p.Threads, id)
		case id == -1:
			return p == t.process
		}
		own, _ := t.inject(unix.SYS_GETPGID, uintptr(p.PID))
		return own != group
	})
}

// serveSignal handles a stop before the delivery of a signal.
func (t *thread) serveSignal(signal syscall.Signal) {
	const fromKernel = 0x80 // SI_KERNEL

	var info kernel.SignalInfo
	t.ptrace(unix.PTRACE_GETSIGINFO, 0, uintptr(unsafe.Pointer(&info)))
	switch signal {
	case unix.SIGTRAP, unix.SIGSEGV:
		if info.Code == fromKernel && t.emulateInstruction(signal) {
			return
		}
	case unix.SIGCHLD:
		hideTimes(&info)
		t.ptrace(unix.PTRACE_SETSIGINFO, 0, uintptr(unsafe.Pointer(&info)))
	case unix.SIGTSTP, unix.SIGTTIN, unix.SIGTTOU:
		if signalField(readProc(t.realID, "status"), "SigCgt")&setOf(signal) == 0 {
			return // as for a process without a terminal, whose group is orphaned
		}
	default:
	}
	t.signal = signal
}
