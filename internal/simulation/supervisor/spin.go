//go:build linux && amd64

package supervisor

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor/x86"
)

// A thread that spins without a system call would keep the turn forever. So the supervisor interrupts every long computation, at a moment
// that is not deterministic, and single-steps the thread. If its state does not repeat, it continues as if nothing had happened. Otherwise
// it is advanced to the smallest state of the cycle, which does not depend on that moment.
//
// From there, the seed chooses where in the cycle the thread is parked. A loop may take and release a lock that the awaited thread needs,
// and that thread would starve if the loop were always parked with the lock held.

const (
	tickInterval = 20 * time.Millisecond

	// A search for a cycle takes a number of single steps that grows with the CPU time of the computation. Most computations end soon,
	// and a long search would slow them down.
	minSearchSteps, maxSearchSteps = 128, 1024
	cpuTimePerSearchStep           = 250 * time.Microsecond
)

// startTicks makes waits for threads return with EINTR now and then. Go's handler ignores SIGALRM, but would restart the call.
func startTicks() {
	const restart, noStopSignals = 0x10000000, 1 // SA_RESTART, SA_NOCLDSTOP

	var action signalAction
	swapAction(unix.SIGALRM, nil, &action)
	action.flags &^= restart
	action.mask &^= setOf(unix.SIGSEGV) // in case the handler reads the clock; see matchCounterTrap
	swapAction(unix.SIGALRM, &action, nil)
	swapAction(unix.SIGCHLD, &signalAction{flags: noStopSignals}, nil) // otherwise every stop would run Go's handler

	_, err := unix.Setitimer(unix.ItimerReal, unix.MakeItimerval(tickInterval, tickInterval))
	must(err, "start a timer")
}

// compute lets the thread run until it makes a call or gets a signal.
func (t *thread) compute() unix.WaitStatus {
	page := t.supervisor.page
	page.publishTime()

	watch := watchdog{thread: t, nextCheck: tickInterval / 2}
	for {
		t.resume(unix.PTRACE_CONT)
		status := t.awaitOr(t.realID, watch.tick)
		if status.StopSignal() == unix.SIGSTOP {
			t.hasStrayStop = false
			status = t.waitOutSpin(&watch)
		}
		if status != 0 {
			page.collectTime()
			return status
		}
	}
}

// watchdog measures one computation in real CPU time.
type watchdog struct {
	thread                 *thread
	start, used, nextCheck time.Duration
}

func (w *watchdog) tick() {
	const schedulerClock = 2
	t := w.thread
	var total unix.Timespec
	_ = unix.ClockGettime(int32(^t.process.realID<<3|schedulerClock), &total) // as clock_getcpuclockid(3) returns it

	w.start = cmp.Or(w.start, time.Duration(total.Nano()))
	w.used = time.Duration(total.Nano()) - w.start
	if w.used >= w.nextCheck && !t.hasStrayStop {
		w.nextCheck = w.used + min(w.used, time.Second)
		t.hasStrayStop = true
		_ = unix.Tgkill(t.process.realID, t.realID, unix.SIGSTOP)
	}
}

// waitOutSpin blocks an interrupted thread for as long as it spins. It returns 0, unless the thread has stopped for another reason.
func (t *thread) waitOutSpin(w *watchdog) unix.WaitStatus {
	page := t.supervisor.page
	searchSteps := min(max(int(w.used/cpuTimePerSearchStep), minSearchSteps), maxSearchSteps)
	for isRepeat := false; ; isRepeat = true {
		status, cycleStart := t.stepToCycle(searchSteps)
		if cycleStart < 0 {
			if w.used > SpinLimit {
				t.reportSpin()
			}
			return status
		}

		t.loadRegisters()
		page.collectTime()
		t.isIdle = isRepeat && cycleStart == 0
		t.isSpinning = true
		t.Block(kernel.Deadline{})
		t.isSpinning = false
		page.publishTime()
		*w = watchdog{thread: t, nextCheck: tickInterval / 2}
		searchSteps = maxSearchSteps // the next search decides whether the thread is idle, so it must not depend on real time
	}
}

// reportSpin kills the thread's program.
func (t *thread) reportSpin() {
	stack := t.Stack()
	if i := slices.IndexFunc(t.process.code, func(c codeRange) bool { return c.start <= t.registers.Rip && t.registers.Rip < c.end }); i >= 0 {
		stack = strings.Replace(stack, ":", ", at "+t.process.code[i].siteAt(t.registers.Rip)+":", 1)
	}
	kernel.Report(wire.Frame{Kind: wire.Spun, ID: t.process.program.id, Data: []byte(stack)})

	t.supervisor.doomed = []*process{t.process.program.main}
	t.yield()
}

// stepToCycle single-steps the thread. If its state repeats within searchSteps, it leaves the thread where it is to be parked, and returns
// after how many steps the cycle began. Otherwise it returns -1, and the status of a stop that was no step, or 0.
func (t *thread) stepToCycle(searchSteps int) (status unix.WaitStatus, cycleStart int) {
	// Linux would unblock SIGTRAP at the first step, and reset its handler.
	mask := t.signalMask()
	t.setSignalMask(mask &^ setOf(unix.SIGTRAP))
	defer t.setSignalMask(mask)

	var seen []string
	var period int
	for period > 0 || len(seen) < searchSteps {
		state, canStep := t.state()
		if i := slices.Index(seen, state); i >= 0 && period == 0 {
			cycleStart = i
			period = len(seen) - i
		}

		// One state can recur while the memory that other instructions use changes, so a whole cycle has to repeat.
		if period > 0 && state != seen[len(seen)-period] {
			break
		}
		if period > 0 && len(seen) >= cycleStart+2*period && state == slices.Min(seen[cycleStart:]) {
			if status := t.step(kernel.Random(period)); status != 0 {
				return status, -1
			}
			return 0, cycleStart
		}
		if !canStep {
			break
		}

		seen = append(seen, state)
		if status := t.step(1); status != 0 {
			return status, -1
		}
	}
	return 0, -1
}

// step executes a number of instructions. It returns 0, unless the thread has stopped for another reason.
func (t *thread) step(count int) unix.WaitStatus {
	for range count {
		t.resume(unix.PTRACE_SINGLESTEP)
		if status := t.await(); status.StopSignal() != unix.SIGTRAP || eventOf(status) != 0 {
			return status
		}
	}
	return 0
}

// state returns what determines the thread's next instruction: its registers, and the memory that the instruction uses. canStep is false
// for an instruction that a single step would disturb.
func (t *thread) state() (state string, canStep bool) {
	const directionFlag, vectorStateSize = 0x400, 416

	t.loadRegisters()
	r := *t.registers
	r.Orig_rax = 0
	r.Eflags &= statusFlags | directionFlag

	var vectors [512]byte
	t.ptrace(unix.PTRACE_GETFPREGS, 0, uintptr(unsafe.Pointer(&vectors)))

	var code [x86.MaxLength]byte
	var general [16]uint64
	for i, register := range generalRegisters(&r) {
		general[i] = *register
	}
	operand, canStep := x86.Operand(code[:t.Read(uintptr(r.Rip), code[:])], r.Rip, r.Fs_base, general)
	var value [8]byte
	t.Read(uintptr(operand), value[:])

	return string(wire.Bytes(&r)) + string(vectors[:vectorStateSize]) + string(value[:]), canStep
}
