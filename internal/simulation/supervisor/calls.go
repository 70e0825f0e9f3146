//go:build linux && amd64

package supervisor

import (
	"cmp"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// answered is the result of a call that Linux has executed, so that the registers are already right.
const answered = syscall.Errno(1 << 16)

// serveCall answers the call at which the filter has stopped the thread.
func (t *thread) serveCall() {
	trap := uintptr(t.registers.Orig_rax)
	args := t.arguments()
	address := t.registers.Rip
	isPollingClock := t.supervisor.page.readingsLeft < 0

	t.mayYield(trap)
	t.task.Begin()
	t.waitMask = nil
	if isPollingClock || trap == unix.SYS_SCHED_YIELD {
		t.letTimePass()
	} else {
		t.idleCalls = 0
	}

	result, errno := t.answer(trap, args)
	switch {
	case errno == answered:
		result, errno = splitResult(t.registers.Rax)
	case errno == kernel.ErrRestart || errno == unix.EINTR && t.waitMask != nil:
		t.interrupt(errno)
	case errno != 0:
		t.setResult(-uintptr(errno))
	default:
		t.setResult(result)
	}
	t.recordCall(trap, args[0], address, result-uintptr(errno))
}

func (t *thread) setResult(value uintptr) {
	t.registers.Orig_rax = noCall
	t.registers.Rax = uint64(value)
	t.areRegistersStale = true
}

func (t *thread) answer(trap uintptr, args [6]uintptr) (result uintptr, errno syscall.Errno) {
	defer func() {
		switch p := recover(); p {
		case nil:
		case kernel.Fault{}:
			errno = unix.EFAULT
		default:
			panic(p)
		}
	}()

	if t.registers.Rcx != t.registers.Rip { // the syscall instruction makes them equal, so this is a 32-bit call or a vsyscall
		return 0, kernel.Unsupported(trap, 0)
	}

	switch trap {
	case unix.SYS_MREMAP:
		return t.moveMapping(args)
	case unix.SYS_CAPGET:
		return 0, t.readCapabilities(args[0], args[1])
	case unix.SYS_PPOLL:
		t.waitMask = loadOptional[uint64](t, args[3])
	case unix.SYS_EPOLL_PWAIT, unix.SYS_EPOLL_PWAIT2:
		t.waitMask = loadOptional[uint64](t, args[4])
	case unix.SYS_PSELECT6:
		if mask := loadOptional[uintptr](t, args[5]); mask != nil {
			t.waitMask = loadOptional[uint64](t, *mask)
		}
	}

	if row := kernel.RowOf(trap); row == nil || row.Handler != abi.Supervisor {
		return t.task.Call(trap, args)
	}
	return t.answerOwn(trap, args)
}

// answerOwn answers the calls whose handler is abi.Supervisor.
func (t *thread) answerOwn(trap uintptr, args [6]uintptr) (uintptr, syscall.Errno) {
	switch trap {
	case unix.SYS_FUTEX:
		return t.onFutex(args)
	case unix.SYS_SCHED_YIELD:
		return 0, 0

	case unix.SYS_FORK, unix.SYS_VFORK:
		return 0, t.clone(trap, 0)
	case unix.SYS_CLONE:
		return 0, t.clone(trap, uint64(uint32(args[0])))
	case unix.SYS_CLONE3:
		return 0, t.clone(trap, load[uint64](t, args[0]))
	case unix.SYS_EXECVE:
		return 0, cmp.Or(t.execute(), answered)
	case unix.SYS_EXIT, unix.SYS_EXIT_GROUP:
		t.recordCall(trap, args[0], t.registers.Rip, 0)
		t.exit(trap == unix.SYS_EXIT_GROUP)
		return 0, 0
	case unix.SYS_WAIT4, unix.SYS_WAITID:
		return t.waitForChild(trap, args)
	case unix.SYS_PRCTL:
		return t.prctl(args)

	case unix.SYS_KILL, unix.SYS_TKILL, unix.SYS_TGKILL, unix.SYS_RT_SIGQUEUEINFO, unix.SYS_RT_TGSIGQUEUEINFO:
		return 0, t.sendSignal(trap, args)
	case unix.SYS_PAUSE, unix.SYS_RT_SIGSUSPEND:
		return 0, t.awaitSignal(trap, args[0])
	case unix.SYS_RT_SIGTIMEDWAIT:
		return t.awaitOneOf(load[uint64](t, args[0]), args[1], args[2])

	case unix.SYS_MMAP:
		return t.mapMemory(args)
	case unix.SYS_MSYNC:
		return 0, t.syncMapping(args)
	case unix.SYS_MADVISE:
		return 0, t.removePages(args)
	case unix.SYS_MINCORE:
		return 0, t.reportResident(args)
	case unix.SYS_SHMCTL:
		return t.controlSegment(args)
	}
	return t.onTimer(trap, args)
}

// callNames caches the names of calls.
var callNames = map[uintptr]string{}

// recordCall adds a line to the record from which a repeat of the run finds where it differs. The hash covers where the thread was, and
// the data that it passed.
func (t *thread) recordCall(trap, argument uintptr, address uint64, result uintptr) {
	name, isKnown := callNames[trap]
	if !isKnown {
		_, name = abi.Find(abi.Supervised, abi.Call, trap)
		name = cmp.Or(name, "syscall_"+strconv.Itoa(int(trap)))
		callNames[trap] = name
	}
	if t.slot != nil {
		t.slot.Calls++
	}

	const prime = 1099511628211
	hash := uint64(t.task.Digest())
	for _, value := range [...]uint64{uint64(argument), address, t.registers.Rsp} {
		hash = (hash ^ value) * prime
	}

	line := strconv.AppendInt(t.supervisor.trace, kernel.Now(), 10)
	line = append(append(line, ' '), name...)
	line = strconv.AppendInt(append(line, " = "...), int64(result), 10)
	line = strconv.AppendInt(append(line, " in thread "...), int64(t.id), 10)
	line = append(append(line, " of "...), t.process.Name...)
	line = strconv.AppendUint(append(line, " #"...), uint64(uint32(hash^hash>>32)), 16)
	t.supervisor.trace = append(line, '\n')
}

func (s *supervisor) reportCalls() {
	if len(s.trace) > 0 {
		kernel.Report(wire.Frame{Kind: wire.Called, Data: s.trace})
		s.trace = s.trace[:0]
	}
}
