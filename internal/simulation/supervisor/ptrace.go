//go:build linux && amd64

package supervisor

import (
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// syscallSize is the length of the syscall instruction.
const syscallSize = 2

const syscallInstruction = "\x0f\x05"

// noCall in Orig_rax makes Linux skip the call at which a thread has stopped, and keeps it from restarting one.
const noCall = ^uint64(0)

// callStop is the signal of a stop at the entry or the exit of a call.
const callStop = unix.SIGTRAP | 0x80

// eventOf returns the PTRACE_EVENT of a stop, or 0.
func eventOf(status unix.WaitStatus) int { return int(status >> 16) }

// ptrace ignores errors, which mean that the thread has been killed. The next wait reports that.
//
//go:uintptrescapes
func (t *thread) ptrace(request, address, data uintptr) (result uintptr, isAlive bool) {
	result, _, errno := unix.RawSyscall6(unix.SYS_PTRACE, request, uintptr(t.realID), address, data, 0, 0)
	return result, errno == 0
}

func (t *thread) loadRegisters() {
	t.ptrace(unix.PTRACE_GETREGS, 0, uintptr(unsafe.Pointer(t.registers)))
	t.areRegistersStale = false
}

// setRegisters gives the real thread other registers than the program's.
func (t *thread) setRegisters(r *unix.PtraceRegs) {
	t.ptrace(unix.PTRACE_SETREGS, 0, uintptr(unsafe.Pointer(r)))
	t.areRegistersStale = r != t.registers
}

// resume lets the program continue with its own registers.
func (t *thread) resume(request uintptr) {
	if t.areRegistersStale {
		t.setRegisters(t.registers)
	}
	matchCounterTrap()
	t.ptrace(request, 0, uintptr(t.signal))
	t.signal = 0
}

// argumentsIn returns the registers that hold the arguments of a call.
func argumentsIn(r *unix.PtraceRegs) [6]*uint64 {
	return [6]*uint64{&r.Rdi, &r.Rsi, &r.Rdx, &r.R10, &r.R8, &r.R9}
}

func (t *thread) arguments() (args [6]uintptr) {
	for i, register := range argumentsIn(t.registers) {
		args[i] = uintptr(*register)
	}
	return args
}

// withCall returns the registers with which the thread would make a call from an address.
func (t *thread) withCall(address, trap uintptr, args []uintptr) *unix.PtraceRegs {
	r := &t.supervisor.spareRegisters
	*r = *t.registers
	r.Rip = uint64(address)
	r.Rax = uint64(trap)
	r.Orig_rax = noCall
	for i, register := range argumentsIn(r) {
		*register = 0
		if i < len(args) {
			*register = uint64(args[i])
		}
	}
	return r
}

// splitResult separates the two meanings of the register in which a call returns.
func splitResult(register uint64) (uintptr, syscall.Errno) {
	const maxErrno = 4095
	if -register <= maxErrno && register != 0 {
		return 0, syscall.Errno(-register)
	}
	return uintptr(register), 0
}

// inject makes a stopped thread execute a call for real. The call must not block. The thread takes no signal meanwhile, and ends up
// stopped by the filter.
func (t *thread) inject(trap uintptr, args ...uintptr) (uintptr, syscall.Errno) {
	mask := t.signalMask()
	t.setSignalMask(allSignals)
	r := t.withCall(injectorAddress, trap, args)
	t.setRegisters(r)

	for {
		t.ptrace(unix.PTRACE_CONT, 0, 0)
		if eventOf(t.awaitOr(t.realID, func() {})) == unix.PTRACE_EVENT_SECCOMP {
			break
		}
	}

	t.hasStrayStop = false
	t.ptrace(unix.PTRACE_GETREGS, 0, uintptr(unsafe.Pointer(r)))
	t.setSignalMask(mask)
	return splitResult(r.Rdi)
}

// bootstrap is inject for a thread that lacks the injector or the filter. It borrows the instruction at which the thread stands.
func (t *thread) bootstrap(trap uintptr, args ...uintptr) (uintptr, syscall.Errno) {
	address := uintptr(t.registers.Rip)
	var original [syscallSize]byte
	_, _ = unix.PtracePeekText(t.realID, address, original[:])
	_, _ = unix.PtracePokeText(t.realID, address, []byte(syscallInstruction))
	mask := t.signalMask()
	t.setSignalMask(allSignals)
	r := t.withCall(address, trap, args)
	t.setRegisters(r)

	for stops := 0; stops < 2; { // at the entry and at the exit
		t.ptrace(unix.PTRACE_SYSCALL, 0, 0)
		if t.await().StopSignal() == callStop {
			stops++
		}
	}

	t.ptrace(unix.PTRACE_GETREGS, 0, uintptr(unsafe.Pointer(r)))
	t.setSignalMask(mask)
	_, _ = unix.PtracePokeText(t.realID, address, original[:])
	return splitResult(r.Rax)
}

// pass lets Linux execute the call in the thread's registers, at which the filter has stopped it. Unlike inject, it leaves the signal mask
// and the instruction pointer as the program has them, which a new thread inherits. onEvent gets each PTRACE_EVENT of the call.
func (t *thread) pass(onEvent func(event int)) (uintptr, syscall.Errno) {
	if t.hasStrayStop { // it would interrupt the call
		_, _ = t.inject(unix.SYS_GETPID)
	}
	for {
		t.resume(unix.PTRACE_SYSCALL)
		status := t.await()
		if status.StopSignal() == callStop {
			t.loadRegisters()
			return splitResult(t.registers.Rax)
		}
		onEvent(eventOf(status))
	}
}

// threadEnded is the value of the panic that unwinds the coroutine of a thread that has exited or was killed.
type threadEnded struct{}

// await returns when the thread, which is running, has stopped.
func (t *thread) await() unix.WaitStatus { return t.awaitOr(anyThread, func() {}) }

const anyThread = -1

// awaitOr is await, and calls onTick now and then. Until the first tick it waits only for expected, because a wait for any thread makes
// Linux examine all of them. That cannot last: the exit of a leader is reported only after the other threads have been reaped.
func (t *thread) awaitOr(expected int, onTick func()) unix.WaitStatus {
	s := t.supervisor
	for {
		id, status, errno := s.wait(expected)
		switch {
		case errno != 0:
			expected = anyThread
			onTick()
		case eventOf(status) == unix.PTRACE_EVENT_EXEC && id == t.process.realID:
			t.becomeLeader()
			return status
		case id != t.realID:
			if status.Stopped() {
				s.newborn[id] = true
			}
		case status.Stopped():
			return status
		default:
			t.process.isDying = t.process.isDying || status.Signaled()
			panic(threadEnded{})
		}
	}
}

// wait waits for an event of a thread, or of any for -1. It records an exit. The only error is EINTR.
func (s *supervisor) wait(realID int) (id int, status unix.WaitStatus, errno syscall.Errno) {
	result, _, errno := unix.RawSyscall6(unix.SYS_WAIT4, uintptr(realID), uintptr(unsafe.Pointer(&status)), unix.WALL, 0, 0, 0)
	if errno == unix.EINTR {
		return 0, 0, errno
	}
	mustCall(errno, "wait for a thread")

	id = int(result)
	if t := s.byRealID[id]; t != nil && !status.Stopped() {
		delete(s.byRealID, id)
		t.process.status = status
	}
	return id, status, 0
}

// Read copies from the thread's memory.
func (t *thread) Read(address uintptr, to []byte) int {
	return t.copy(unix.SYS_PROCESS_VM_READV, address, to)
}

// Write copies to the thread's memory.
func (t *thread) Write(address uintptr, from []byte) int {
	return t.copy(unix.SYS_PROCESS_VM_WRITEV, address, from)
}

func (t *thread) copy(trap, address uintptr, data []byte) int {
	if len(data) == 0 {
		return 0
	}
	local := unix.Iovec{Base: &data[0], Len: uint64(len(data))}
	remote := unix.RemoteIovec{Base: address, Len: len(data)}
	n, _, errno := unix.RawSyscall6(trap, uintptr(t.realID), uintptr(unsafe.Pointer(&local)), 1, uintptr(unsafe.Pointer(&remote)), 1, 0)
	if errno != 0 {
		return 0
	}
	return int(n)
}

// load returns a value from a thread's memory. It panics with a kernel.Fault if there is none.
func load[T any](t *thread, address uintptr) (value T) {
	if data := wire.Bytes(&value); t.Read(address, data) != len(data) {
		panic(kernel.Fault{})
	}
	return value
}

// loadOptional is load for a pointer that may be null.
func loadOptional[T any](t *thread, address uintptr) *T {
	if address == 0 {
		return nil
	}
	return new(load[T](t, address))
}

// store is the inverse of load. It does nothing for a null pointer.
func store[T any](t *thread, address uintptr, value T) {
	if data := wire.Bytes(&value); address != 0 && t.Write(address, data) != len(data) {
		panic(kernel.Fault{})
	}
}
