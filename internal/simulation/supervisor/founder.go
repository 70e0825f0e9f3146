//go:build linux && amd64

package supervisor

import (
	"encoding/binary"
	"math/bits"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/simulation/coredump"
	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// The real descriptors of every supervised process. The programs cannot close them, because their own descriptors are simulated.
const (
	vdsoFD  = 0
	filesFD = 1
	// procFD is open only in the founder, while it is being prepared.
	procFD = 2
)

// startFounder starts process 1 of a new pid namespace, and confines it. All programs inherit that.
func (s *supervisor) startFounder() {
	const noAddressRandomization = 0x40000
	_, _, errno := unix.RawSyscall(unix.SYS_PERSONALITY, noAddressRandomization, 0, 0)
	mustCall(errno, "turn off address randomization")

	vdso := s.createVDSO()
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	must(err, "create a pair of sockets")
	s.files = pair[0]

	// Any executable will do, because none of its instructions ever runs.
	pid, err := syscall.ForkExec(Executable, []string{"init"}, &syscall.ProcAttr{
		Dir:   "/",
		Files: []uintptr{vdsoFD: uintptr(vdso), filesFD: uintptr(pair[1]), procFD: coredump.ProcFD},
		Sys:   &syscall.SysProcAttr{Ptrace: true, Cloneflags: unix.CLONE_NEWPID | unix.CLONE_NEWIPC},
	})
	must(err, "start a traced process")

	t := &thread{supervisor: s, id: 1, realID: pid, registers: new(unix.PtraceRegs), process: &process{realID: pid}}
	s.founder = t
	s.byRealID[pid] = t
	t.await()
	must(unix.PtraceSetOptions(pid, unix.PTRACE_O_EXITKILL|unix.PTRACE_O_TRACESYSGOOD|unix.PTRACE_O_TRACESECCOMP|
		unix.PTRACE_O_TRACECLONE|unix.PTRACE_O_TRACEFORK|unix.PTRACE_O_TRACEVFORK|unix.PTRACE_O_TRACEEXEC), "set the options of ptrace")
	t.loadRegisters()
	t.setSignalMask(allSignals)
	t.mapVDSO()

	s.chooseFirstPID()
	s.resetInheritance()
	s.confine()
}

// chooseFirstPID makes the pids differ between nodes and between starts, as they do on real machines. Servers seed their random numbers
// with them, and look for the process that a stale pid file names. Some kernels cannot do this.
func (s *supervisor) chooseFirstPID() {
	const lowest, count = 100, 20000
	t := s.founder

	fd, errno := t.bootstrap(unix.SYS_OPENAT, procFD, s.page.stage("sys/kernel/ns_last_pid\x00"), unix.O_WRONLY)
	if errno == 0 {
		last := strconv.Itoa(lowest + int(binary.LittleEndian.Uint32(s.memory.Seed[4:])%count))
		_, _ = t.bootstrap(unix.SYS_WRITE, fd, s.page.stage(last), uintptr(len(last)))
	}
}

// signalAction is the kernel's struct sigaction.
type signalAction struct{ handler, flags, restorer, mask uint64 }

// resetInheritance removes what the founder has inherited from the user's shell, and makes Linux reap its children.
func (s *supervisor) resetInheritance() {
	const noZombies = 2 // SA_NOCLDWAIT, which execve clears
	t := s.founder
	setAction := func(signal int, action signalAction) {
		_, errno := t.bootstrap(unix.SYS_RT_SIGACTION, uintptr(signal), s.page.stage(string(wire.Bytes(&action))), 0, signalSetSize)
		mustCall(errno, "reset a signal")
	}

	for ignored := signalField(readProc(t.realID, "status"), "SigIgn"); ignored != 0; ignored &= ignored - 1 {
		setAction(bits.TrailingZeros64(ignored)+1, signalAction{})
	}
	setAction(int(unix.SIGCHLD), signalAction{flags: noZombies})

	// The size of the stack decides where mappings go. A core of one byte keeps Linux from starting the host's handler of crashes.
	for resource, soft := range map[int]uint64{unix.RLIMIT_STACK: kernel.StackLimit, unix.RLIMIT_CORE: 1} {
		var limit unix.Rlimit
		must(unix.Prlimit(t.realID, resource, nil, &limit), "read a resource limit")
		limit.Cur = min(soft, limit.Max)
		must(unix.Prlimit(t.realID, resource, &limit, nil), "set a resource limit")
	}

	_, errno := t.bootstrap(unix.SYS_CLOSE_RANGE, procFD, 1<<31-1)
	mustCall(errno, "close the inherited descriptors")
}

func (s *supervisor) confine() {
	t := s.founder
	call := func(action string, trap uintptr, args ...uintptr) {
		_, errno := t.bootstrap(trap, args...)
		mustCall(errno, action)
	}

	capabilities := [8]uint32{unix.LINUX_CAPABILITY_VERSION_3} // a header, and two empty sets
	staged := s.page.stage(string(wire.Bytes(&capabilities)))
	call("drop the capabilities", unix.SYS_CAPSET, staged, staged+8)
	call("forbid new privileges", unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)

	// This also catches rdtsc in generated code. In some virtual machines it succeeds, but only slows down every context switch.
	_, _ = t.bootstrap(unix.SYS_PRCTL, unix.PR_SET_TSC, unix.PR_TSC_SIGSEGV)
	if t.trapsCycleCounter() {
		handleCounterTraps()
	} else {
		_, _ = t.bootstrap(unix.SYS_PRCTL, unix.PR_SET_TSC, unix.PR_TSC_ENABLE)
	}

	instructions := filter(s.image != nil)
	program := [2]uint64{uint64(len(instructions)), scratchAddress + 16} // struct sock_fprog
	encoded, _ := binary.Append(wire.Bytes(&program), binary.LittleEndian, instructions)
	call("install a seccomp filter", unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW,
		s.page.stage(string(encoded)))
}

// trapsCycleCounter reports whether rdtsc raises a signal in the thread. The signal is not delivered.
func (t *thread) trapsCycleCounter() bool {
	const rdtscAndBreakpoint = "\x0f\x31\xcc"

	defer t.setSignalMask(t.signalMask())
	t.setSignalMask(allSignals &^ setOf(unix.SIGSEGV) &^ setOf(unix.SIGTRAP))
	t.setRegisters(t.withCall(t.supervisor.page.stage(rdtscAndBreakpoint), 0, nil))
	t.ptrace(unix.PTRACE_CONT, 0, 0)
	return t.await().StopSignal() != unix.SIGTRAP
}

// filter returns a seccomp program that stops a thread at every call that Linux must not answer by itself.
func filter(isImage bool) (program []unix.SockFilter) {
	// The offsets in struct seccomp_data.
	const number, architecture, addressLow, addressHigh, arguments = 0, 4, 8, 12, 16

	emit := func(code uint16, k uint32, skipIfTrue, skipIfFalse uint8) {
		program = append(program, unix.SockFilter{Code: code, K: k, Jt: skipIfTrue, Jf: skipIfFalse})
	}
	load := func(offset uint32) { emit(unix.BPF_LD|unix.BPF_W|unix.BPF_ABS, offset, 0, 0) }
	skipUnless := func(value uint32, count uint8) { emit(unix.BPF_JMP|unix.BPF_JEQ, value, 0, count) }
	skipIf := func(value uint32, count uint8) { emit(unix.BPF_JMP|unix.BPF_JEQ, value, count, 0) }
	allow := func() { emit(unix.BPF_RET, unix.SECCOMP_RET_ALLOW, 0, 0) }
	stop := func() { emit(unix.BPF_RET, unix.SECCOMP_RET_TRACE, 0, 0) }

	load(architecture)
	skipIf(unix.AUDIT_ARCH_X86_64, 1)
	stop() // see thread.answer

	load(addressHigh)
	skipUnless(afterInjectedCall>>32, 3)
	load(addressLow)
	skipUnless(afterInjectedCall&0xffffffff, 1)
	allow()

	if isImage {
		program = append(program, rootfs.OneUserFilter()...)

		load(number) // see thread.readCapabilities
		skipUnless(unix.SYS_CAPGET, 1)
		stop()
		skipUnless(unix.SYS_CAPSET, 1)
		emit(unix.BPF_RET, unix.SECCOMP_RET_ERRNO, 0, 0) // with the number 0, which is a success
	}

	stopIfLarge := func(trap, lengthArgument uint32) { // see isLarge
		load(number)
		skipUnless(trap, 5)
		load(arguments + lengthArgument*8 + 4)
		skipUnless(0, 2)
		load(arguments + lengthArgument*8)
		emit(unix.BPF_JMP|unix.BPF_JGT, hugePageSize-pageSize, 0, 1)
		stop()
	}
	stopIfLarge(unix.SYS_MMAP, 1)
	stopIfLarge(unix.SYS_MREMAP, 2)

	load(number)
	for _, row := range abi.Supervised {
		for _, member := range row.Members {
			if first, _ := abi.Find(abi.Supervised, row.Kind, member.Value); row.Handler == abi.Linux && first.Handler == abi.Linux {
				skipUnless(uint32(member.Value), 1)
				allow()
			}
		}
	}

	skipUnless(unix.SYS_MMAP, 3)
	load(arguments + 3*8)
	emit(unix.BPF_JMP|unix.BPF_JSET, unix.MAP_ANONYMOUS, 0, 1)
	allow()

	load(number)
	skipUnless(unix.SYS_MADVISE, 3)
	load(arguments + 2*8)
	skipIf(unix.MADV_REMOVE, 1)
	allow()

	stop()
	return program
}
