//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// Host is what the hosted kernel needs from the supervisor.
type Host struct {
	Memory *wire.Memory
	// RealProc is a descriptor of the real /proc, which no path leads to.
	RealProc int
	// Image is nil unless the root directory is an image.
	Image *Image
	// ProcessorFlags returns the features in /proc/cpuinfo.
	ProcessorFlags func() string
	// PassTurn blocks between two steps. If it is nil, the kernel waits for a coordinator.
	PassTurn func()
	// Control gets the frames about programs. It is called at the start of a step, and the frame's Data is valid during that step.
	Control func(wire.Frame)
	// Signal sends a signal to a process, if that still exists.
	Signal func(pid int, signal syscall.Signal)
}

var (
	host      Host
	generator *rand.ChaCha8

	now            int64
	wallOffset     int64 // the wall clock minus the monotonic clock
	wallClockReads int64
	stepDeadline   int64
)

// Epoch is the time at which every simulation begins.
var Epoch = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// bootTime is the time at which the monotonic clock shows 0.
var bootTime = Epoch.Add(-time.Hour).UnixNano()

// Boot prepares the kernel and begins the first step. The process must be confined to the node's root directory.
func Boot(h Host) {
	host = h
	shared = h.Memory
	var seed [32]byte
	copy(seed[:], shared.Seed[:])
	generator = rand.NewChaCha8(seed)
	tickPhase = int64(random() % tick)
	sitesByName = map[string]*site{}

	bootCalls(abi.Table[:])
	bootCalls(abi.Supervised[:len(abi.Supervised)-len(abi.Table)])
	bootFiles()
	bootForeignFiles()
	bootImage()
	bootSockets()
	beginStep()
}

func random() uint64 { return generator.Uint64() }

// Random returns a number below n from the node's generator.
func Random(n int) int { return int(random() % uint64(n)) }

// FillRandom fills a buffer from the node's generator.
func FillRandom(buffer []byte) { fillRandom(buffer) }

func skipDraw() { random() }

func passTurn() {
	if host.PassTurn != nil {
		host.PassTurn()
		return
	}
	awaitCoordinator()
}

func control(frame wire.Frame) {
	if frame.Kind == wire.Launch && frame.A != 0 {
		adoptStream(uint64(frame.A)) // at once, because its data may follow in the same step
	}
	host.Control(frame)
}

// Idle lets time pass until wake, or until there is input. A wake of 0 means never.
func Idle(wake int64) { idle(wake) }

// EndStep lets the coordinator see the output, and returns in the next step.
func EndStep() { exchange(now) }

// IsStepOver reports whether the node has computed for so long that it must take new input.
func IsStepOver() bool { return now >= stepDeadline }

// Report adds a frame to the output of the step.
func Report(frame wire.Frame) { report(frame) }

// Transmit is Report for a frame that the coordinator must see without delay.
func Transmit(frame wire.Frame) { transmit(frame) }

func flush() { current.thread.Flush() }

func table() []abi.Row { return abi.Supervised }

// RowOf returns the row of a system call, or nil.
func RowOf(trap uintptr) *abi.Row {
	if trap >= uintptr(len(callRows)) {
		return nil
	}
	return callRows[trap]
}

// Unsupported reports a call of the current thread, and returns its error. variant is the argument that is not supported, or 0.
func Unsupported(trap, variant uintptr) syscall.Errno {
	_, errno := (&call{trap: trap}).unsupported(variant)
	return errno
}

// Check reports a value in a call of the current thread, unless the table accepts it.
func Check(trap uintptr, kind abi.Kind, value uintptr) { (&call{trap: trap}).check(kind, value) }

func appendStack(text []byte) []byte { return append(text, current.thread.Stack()...) }

// waitQueue holds the threads that wait for something to change. A thread may remain in it after it has stopped waiting, so every
// caller must check its condition again.
type waitQueue []Thread

func (q *waitQueue) join() {
	if !slices.Contains(*q, current.thread) {
		*q = append(*q, current.thread)
	}
}

// wait blocks until the next wakeAll. No signal interrupts it.
func (q *waitQueue) wait() {
	q.join()
	current.thread.Block(Deadline{})
}

// waitUntil is wait with a deadline, and reports whether a signal has interrupted it.
func (q *waitQueue) waitUntil(deadline Deadline) (isInterrupted bool) {
	q.join()
	return current.thread.BlockInterruptibly(deadline)
}

func (q *waitQueue) wakeAll() {
	for _, t := range *q {
		t.Wake()
	}
	*q = (*q)[:0]
}

func watchSites() {}

// isServer reports whether the current thread belongs to the system under test.
func isServer() bool { return !current.process.isClient }

func ioPoint() { schedulingPoint(true) }

// LockPoint is the scheduling point before the current thread waits for another one, or wakes it.
func LockPoint() { schedulingPoint(false) }

func schedulingPoint(isIO bool) {
	if !selecting || !isServer() {
		return
	}

	var found callers
	for i, name := range current.thread.Callers(len(found)) {
		found[i] = siteNamed(name, name)
	}
	reach(found, isIO)
}
