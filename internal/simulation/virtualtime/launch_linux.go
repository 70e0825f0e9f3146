package virtualtime

import (
	"cmp"
	"crypto/sha256"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// Keys of the auxiliary vector, in which Linux tells a new process where things are in its memory.
const (
	atRandom = 25 // 16 random bytes
	atVDSO   = 33 // functions that need no system call, such as the one that returns the time
)

// launch starts a process whose runtime is seeded from the seed, sees no time pass and has no monitor thread. It returns the
// exit code, which is -1 if the process was killed. A debugger can attach to the process only if it is debuggable.
func launch(cmd *exec.Cmd, seed uint64, debuggable bool, started func(*os.Process)) (int, error) {
	runtime.LockOSThread() // only the thread that started a process can trace it
	defer runtime.UnlockOSThread()
	// In a group of their own, all threads of the process can be waited for together.
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{})
	cmd.SysProcAttr.Setpgid = true
	cmd.SysProcAttr.Pdeathsig = syscall.SIGKILL
	if err := startTraced(cmd); err != nil {
		if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.ENOSYS) || errors.Is(err, syscall.EACCES) {
			err = fmt.Errorf("%w: %w", ErrNoTrace, err)
		}
		return 0, err
	}
	started(cmd.Process)
	pid := cmd.Process.Pid
	status, err := steer(pid, seed, debuggable)
	if err != nil {
		_ = cmd.Process.Kill()
	}
	if !ended(status) {
		var waitErr error
		status, waitErr = wait(pid, ended)
		err = errors.Join(err, waitErr)
	}
	_ = cmd.Process.Release()
	if errors.Is(err, syscall.ESRCH) { // it was killed before it was prepared
		err = nil
	}
	return status.ExitStatus(), err
}

// steer prepares the runtime of a process that has just been started, and lets it run as soon as it has a monitor
// thread. That thread never begins. It returns the last status of the process.
func steer(pid int, seed uint64, debuggable bool) (syscall.WaitStatus, error) {
	status, err := wait(pid, stoppedOrEnded)
	if err != nil || ended(status) {
		return status, err
	}
	orderThreads(pid)
	err = errors.Join(syscall.PtraceSetOptions(pid, syscall.PTRACE_O_TRACECLONE), seedRuntime(pid, seed), stopClock(pid))
	if err != nil {
		return status, fmt.Errorf("%w: %w", ErrNoTrace, err)
	}
	for signal := 0; status.TrapCause() != syscall.PTRACE_EVENT_CLONE; signal = int(status.StopSignal()) {
		if err := syscall.PtraceCont(pid, signal); err != nil {
			return status, err
		}
		if status, err = wait(pid, stoppedOrEnded); err != nil || ended(status) {
			return status, err
		}
	}
	if debuggable {
		if err := endNewThread(pid); err != nil {
			return status, fmt.Errorf("cannot prepare the simulation process for a debugger: %w", err)
		}
	}
	return status, syscall.PtraceDetach(pid)
}

// endNewThread makes the thread that a process has just created exit before its first instruction. Otherwise that thread would stay
// traced by this process, and a thread can have only one tracer.
func endNewThread(pid int) error {
	message, err := syscall.PtraceGetEventMsg(pid)
	if err != nil {
		return err
	}
	thread := int(message)

	// Its first stop may have been waited for already, in which case the first attempt succeeds.
	var registers unix.PtraceRegs
	err = unix.PtraceGetRegs(thread, &registers)
	if errors.Is(err, syscall.ESRCH) {
		_, _ = syscall.Wait4(thread, nil, syscall.WALL, nil)
		err = unix.PtraceGetRegs(thread, &registers)
	}
	if err != nil {
		return err
	}
	return cmp.Or(repeatAsExit(&registers), unix.PtraceSetRegs(thread, &registers), syscall.PtraceDetach(thread))
}

// auxiliary returns the value of a key in the auxiliary vector of a process.
func auxiliary(pid int, key uint64) (uintptr, error) {
	vector, err := os.ReadFile(fmt.Sprintf("/proc/%d/auxv", pid))
	const word = 8
	for ; len(vector) >= 2*word; vector = vector[2*word:] {
		if binary.NativeEndian.Uint64(vector) == key {
			return uintptr(binary.NativeEndian.Uint64(vector[word:])), nil
		}
	}
	return 0, errors.Join(err, fmt.Errorf("the process's auxiliary vector has no key %d", key))
}

// seedRuntime replaces the random bytes that Linux hands to a program. Go's runtime derives all its random numbers from
// them.
func seedRuntime(pid int, seed uint64) error {
	address, err := auxiliary(pid, atRandom)
	if err != nil {
		return err
	}
	bytes := sha256.Sum256(binary.LittleEndian.AppendUint64(nil, seed))
	_, err = syscall.PtracePokeData(pid, address, bytes[:16])
	return err
}

// clocks has the name of the function that returns the time, by architecture, and code that always returns one second after
// the epoch.
var clocks = map[string]struct {
	name string
	code []byte
}{
	"amd64": {"__vdso_clock_gettime", []byte{
		0x48, 0xc7, 0x06, 1, 0, 0, 0, // mov qword [rsi], 1
		0x48, 0xc7, 0x46, 8, 0, 0, 0, 0, // mov qword [rsi+8], 0
		0x31, 0xc0, // xor eax, eax
		0xc3, // ret
	}},
	"arm64": {"__kernel_clock_gettime", []byte{
		0x22, 0x00, 0x80, 0xd2, // mov x2, #1
		0x22, 0x7c, 0x00, 0xa9, // stp x2, xzr, [x1]
		0x00, 0x00, 0x80, 0x52, // mov w0, #0
		0xc0, 0x03, 0x5f, 0xd6, // ret
	}},
}

// stopClock makes real time stand still for a process. Otherwise a busy machine could change the run: the garbage collector
// works by the clock, and a mutex that was waited for during a millisecond is handed over in another order.
func stopClock(pid int) error {
	address, err := auxiliary(pid, atVDSO)
	if err != nil {
		return err
	}
	memory, err := os.Open(fmt.Sprintf("/proc/%d/mem", pid))
	if err != nil {
		return err
	}
	defer func() { _ = memory.Close() }()
	file, err := elf.NewFile(io.NewSectionReader(memory, int64(address), math.MaxInt64-int64(address)))
	if err != nil {
		return err
	}
	symbols, err := file.DynamicSymbols()
	clock, known := clocks[runtime.GOARCH]
	for _, symbol := range symbols {
		if known && symbol.Name == clock.name {
			_, err := syscall.PtracePokeText(pid, address+uintptr(symbol.Value), clock.code)
			return err
		}
	}
	return errors.Join(err, errors.New("cannot freeze the process's clock: its vDSO has no supported clock function"))
}

func ended(s syscall.WaitStatus) bool          { return s.Exited() || s.Signaled() }
func stoppedOrEnded(s syscall.WaitStatus) bool { return s.Stopped() || ended(s) }

// beforeWait is called with the process that is waited for. Tests kill it there.
var beforeWait = func(int) {}

// wait waits until the status of a process is as wanted. It waits for all its threads meanwhile: a process that was killed has
// ended only when its tracer was told of the end of each thread, even of one whose birth it has not heard of.
func wait(pid int, wanted func(syscall.WaitStatus) bool) (status syscall.WaitStatus, err error) {
	for {
		beforeWait(pid)
		thread, err := syscall.Wait4(-pid, &status, syscall.WALL, nil)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if err != nil || thread == pid && wanted(status) {
			return status, err
		}
	}
}
