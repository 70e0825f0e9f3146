//go:build linux && (amd64 || arm64)

package lockstep

import (
	"fmt"
	"io"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor"
)

// child is the real process of a server. The coordinator waits for it with raw system calls, so that no other goroutine runs meanwhile
// and the runtime starts no thread.
type child struct {
	log      logFile
	pid      int // 0 until it has been started
	reaped   bool
	exitCode int
	// isSupervisor means that it is no server, but traces those. It watches their CPU time itself.
	isSupervisor bool
	sharesMounts bool // with the coordinator
}

// mapShared creates the memory that a node shares with the coordinator.
func mapShared() (*wire.Memory, int, error) {
	const size = int(unsafe.Sizeof(wire.Memory{}))
	fd, err := unix.MemfdCreate("capsize-node", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, 0, fmt.Errorf("create shared memory: %w", err)
	}
	if err := unix.Ftruncate(fd, int64(size)); err != nil {
		return nil, 0, fmt.Errorf("resize shared memory: %w", err)
	}

	memory, err := unix.MmapPtr(fd, 0, nil, uintptr(size), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, 0, fmt.Errorf("map shared memory: %w", err)
	}
	return (*wire.Memory)(memory), fd, nil
}

// start starts the process, which has the turn.
func (c *child) start(m *machine, executable string, command, environment []string) error {
	const noAddressRandomization = 0x40000

	// Addresses show in stack traces, and order maps with pointer keys. A container may forbid this; the Go heap is fixed even then.
	_, _, _ = syscall.RawSyscall(syscall.SYS_PERSONALITY, noAddressRandomization, 0, 0)

	files := make([]uintptr, wire.RootFD+1)
	files[syscall.Stdin] = uintptr(c.log) // the kernel replaces it
	files[syscall.Stdout] = uintptr(c.log)
	files[syscall.Stderr] = uintptr(c.log)
	files[wire.MemoryFD] = uintptr(m.sharedFD)
	files[wire.RootFD] = uintptr(m.root.fd)
	namespaces := uintptr(syscall.CLONE_NEWPID | syscall.CLONE_NEWIPC)
	if c.isSupervisor {
		files = append(files[:supervisor.CacheFD], replay.CacheFD)
	}
	if c.isSupervisor && !c.sharesMounts {
		namespaces |= syscall.CLONE_NEWNS
	}

	atomic.StoreUint32(&m.shared.Turn, wire.NodesTurn)
	pid, err := syscall.ForkExec(executable, command, &syscall.ProcAttr{
		Env: environment, Files: files,
		Sys: &syscall.SysProcAttr{Cloneflags: namespaces, Pdeathsig: syscall.SIGKILL},
	})
	c.pid = pid
	return err
}

func giveTurn(turn *uint32) {
	atomic.StoreUint32(turn, wire.NodesTurn)
	_, _, _ = syscall.RawSyscall(syscall.SYS_FUTEX, uintptr(unsafe.Pointer(turn)), wire.FutexWake, 1)
}

// turnOutcome is how a node's turn has ended.
type turnOutcome int

const (
	turnReturned turnOutcome = iota
	childExited
	childKilled // by something other than the coordinator
	childSpun   // it was stopped because it computed for too long
)

const (
	// exitPollInterval is how soon, in real time, the coordinator notices that a process has exited.
	exitPollInterval = 10 * time.Millisecond
	// spinLimit is how much real CPU time a step may take. A step ends after a few milliseconds of virtual time, so only a loop without
	// a scheduling point comes near it.
	spinLimit = 5 * time.Second
)

// awaitTurn blocks until the process has ended its step or has exited. How often it polls has no effect on the simulation.
func (c *child) awaitTurn(turn *uint32) turnOutcome {
	timeout := syscall.NsecToTimespec(int64(exitPollInterval))
	var cpuAtStart time.Duration
	outcome := childExited

	for atomic.LoadUint32(turn) == wire.NodesTurn {
		_, _, errno := syscall.RawSyscall6(syscall.SYS_FUTEX, uintptr(unsafe.Pointer(turn)), wire.FutexWait, wire.NodesTurn,
			uintptr(unsafe.Pointer(&timeout)), 0, 0)
		if errno == 0 || errno == syscall.EAGAIN {
			continue
		}

		if status, exited := c.reap(syscall.WNOHANG); exited {
			if outcome == childExited && status.Signal() == syscall.SIGKILL {
				return childKilled
			}
			return outcome
		}

		used := c.cpuTime()
		switch {
		case c.isSupervisor:
		case cpuAtStart == 0:
			cpuAtStart = used
		case used-cpuAtStart > 2*spinLimit: // it does not even handle signals
			_ = syscall.Kill(c.pid, syscall.SIGKILL)
		case used-cpuAtStart > spinLimit && outcome != childSpun:
			outcome = childSpun
			_ = syscall.Kill(c.pid, syscall.SIGVTALRM) // it prints its stack and exits
		}
	}
	return turnReturned
}

// cpuTime returns the CPU time that the process has used.
func (c *child) cpuTime() time.Duration {
	const schedulerClock = 2
	clock := ^c.pid<<3 | schedulerClock // as clock_getcpuclockid(3) returns it

	var used syscall.Timespec
	_, _, _ = syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, uintptr(clock), uintptr(unsafe.Pointer(&used)), 0)
	return time.Duration(used.Nano())
}

// reap collects the status of the process if it has exited.
func (c *child) reap(options uintptr) (status syscall.WaitStatus, exited bool) {
	for {
		pid, _, errno := syscall.RawSyscall6(syscall.SYS_WAIT4, uintptr(c.pid), uintptr(unsafe.Pointer(&status)), options, 0, 0, 0)
		if errno == syscall.EINTR {
			continue
		}
		if pid == 0 {
			return 0, false
		}

		c.reaped = true
		c.exitCode = status.ExitStatus()
		if status.Signaled() {
			c.exitCode = exitCodeOf(status.Signal())
		}
		return status, true
	}
}

func (c *child) kill() {
	if c.pid != 0 && !c.reaped {
		_ = syscall.Kill(c.pid, syscall.SIGKILL)
		c.reap(0)
	}
}

// logFile is the descriptor of a file in memory, to which a process appends its standard output and error.
type logFile int

func newLogFile() (logFile, error) {
	fd, err := unix.MemfdCreate("capsize-log", unix.MFD_CLOEXEC)
	if err == nil {
		_, err = unix.FcntlInt(uintptr(fd), unix.F_SETFL, unix.O_APPEND)
	}
	if err != nil {
		return 0, fmt.Errorf("create the log: %w", err)
	}
	return logFile(fd), nil
}

// logBuffer is used only with the host's lock held, and a process has one host.
var logBuffer [64 << 10]byte

// moveTo empties the file into a writer.
func (f logFile) moveTo(w io.Writer) {
	var offset int64
	for {
		n, _ := unix.Pread(int(f), logBuffer[:], offset)
		if n <= 0 {
			break
		}
		_, _ = w.Write(logBuffer[:n])
		offset += int64(n)
	}
	if offset > 0 {
		_ = unix.Ftruncate(int(f), 0)
	}
}

func (f logFile) close() { _ = unix.Close(int(f)) }
