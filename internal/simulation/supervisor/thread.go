//go:build linux && amd64

package supervisor

import (
	"fmt"
	"iter"
	"runtime/debug"
	"slices"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/coredump"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
)

// thread is a traced thread. It is stopped unless its coroutine is waiting for it.
type thread struct {
	supervisor *supervisor
	process    *process
	task       *kernel.Task
	id         int // as the programs see it
	realID     int // as the supervisor sees it

	// registers are those of the program at the current stop.
	registers *unix.PtraceRegs
	slot      *coredump.Thread // that holds them; nil if the table is full
	// areRegistersStale means that the real thread does not have them.
	areRegistersStale bool
	signal            syscall.Signal // to deliver when it resumes
	hasStrayStop      bool           // the watchdog's SIGSTOP may still be pending

	takeTurn func() (struct{}, bool)
	abandon  func()
	suspend  func(struct{}) bool

	isBlocked  bool
	deadline   kernel.Deadline
	isSpinning bool // it is blocked in a loop that only another thread can end
	isIdle     bool // its last turn never left that loop
	isUrgent   bool // it runs before the others, so that it gets a signal for its process
	givesWay   bool // it usually runs after the others
	hasExited  bool

	mayHaveSignals bool
	waitMask       *uint64 // replaces the signal mask while the current call waits
	futex          futexWait
	idleCalls      int // how many calls in a row have only let time pass
	busyRounds     int // how many rounds of an event loop it has begun since it last had to wait
}

// addThread registers a thread that has been created, and waits for its first stop.
func (s *supervisor) addThread(realID int, p *process) *thread {
	t := &thread{supervisor: s, process: p, realID: realID, registers: new(unix.PtraceRegs)}
	if i := slices.IndexFunc(s.slots[:], func(slot coredump.Thread) bool { return slot.ID == 0 }); i >= 0 {
		t.slot = &s.slots[i]
		t.registers = (*unix.PtraceRegs)(unsafe.Pointer(&t.slot.Registers))
	}
	s.byRealID[realID] = t
	if !s.newborn[realID] {
		t.await()
	}
	delete(s.newborn, realID)

	t.loadRegisters()
	t.registers.Orig_rax = noCall
	id, _ := t.inject(unix.SYS_GETTID)
	t.id = int(id)
	t.task = p.NewTask(t)
	if p.PID == 0 {
		p.PID = t.id
	}
	t.publish()

	p.threads = append(p.threads, t)
	p.Threads = append(p.Threads, t.id)
	s.threads = append(s.threads, t)
	if len(p.threads) > 1 {
		s.noteThread(p)
	}
	return t
}

// publish describes the thread to a debugger.
func (t *thread) publish() {
	if t.slot != nil {
		t.slot.ID = int64(t.id)
		t.slot.PID = int64(t.process.PID)
		t.slot.RealID = int64(t.realID)
		t.slot.Calls = 0
	}
}

// start gives the thread its coroutine, which calls prepare before it runs the program.
func (t *thread) start(prepare func()) {
	t.takeTurn, t.abandon = iter.Pull(func(suspend func(struct{}) bool) {
		defer func() {
			if p := recover(); p != nil && p != (threadEnded{}) {
				panic(fmt.Sprintf("%v\n%s", p, debug.Stack()))
			}
		}()
		t.suspend = suspend
		prepare()
		t.run()
	})
}

func (t *thread) run() {
	for {
		status := t.compute()
		t.loadRegisters()
		if eventOf(status) == unix.PTRACE_EVENT_SECCOMP {
			t.serveCall()
		} else {
			t.serveSignal(status.StopSignal())
		}
	}
}

// remove forgets a thread that has exited. Its coroutine must not be running.
func (t *thread) remove() {
	s := t.supervisor
	p := t.process
	t.hasExited = true
	t.abandon()
	if t.slot != nil {
		t.slot.ID = 0
	}

	s.threads = without(s.threads, t)
	p.threads = without(p.threads, t)
	p.Threads = without(p.Threads, t.id)
}

func without[T comparable](all []T, unwanted T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(element T) bool { return element == unwanted })
}

// yield lets the scheduler choose a thread.
func (t *thread) yield() {
	if !t.suspend(struct{}{}) {
		panic(threadEnded{})
	}
}

// Block lets other threads run until the deadline or a call of Wake.
func (t *thread) Block(until kernel.Deadline) {
	t.isBlocked = true
	t.busyRounds = 0
	t.deadline = until
	t.yield()
}

// BlockInterruptibly is Block, and reports whether a signal interrupts the call.
func (t *thread) BlockInterruptibly(until kernel.Deadline) bool {
	if t.isInterrupted() {
		return true
	}
	t.Block(until)
	return false // the caller looks at its condition first
}

// Wake lets a blocked thread look at its condition again.
func (t *thread) Wake() { t.isBlocked = false }

// Flush ends the step.
func (t *thread) Flush() {
	t.supervisor.mustFlush = true
	t.yield()
}
