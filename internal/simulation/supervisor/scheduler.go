//go:build linux && amd64

package supervisor

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
)

// run takes steps until the supervisor is killed.
func (s *supervisor) run() {
	for {
		s.obey()
		t, wake := s.choose(kernel.FireTimers())
		switch {
		case s.mustFlush || kernel.IsStepOver():
			s.mustFlush = false
			s.reportCalls()
			kernel.EndStep()
		case t == nil:
			s.reportCalls()
			kernel.Idle(wake)
		default:
			s.giveTurn(t)
		}
	}
}

// choose returns the next thread to run. If there is none, it returns when the next deadline is, given that of the timers.
func (s *supervisor) choose(wake int64) (*thread, int64) {
	s.runnable = s.runnable[:0]
	for _, t := range s.threads {
		due := t.deadline.Due()
		switch {
		case t.process.isFrozen:
		case !t.isBlocked && t.isUrgent:
			return t, 0
		case !t.isBlocked || due != 0 && due <= kernel.Now():
			s.runnable = append(s.runnable, t)
		case due != 0 && (wake == 0 || due < wake):
			wake = due
		}
	}

	if len(s.runnable) == 0 {
		return nil, wake
	}
	return draw(s.runnable), 0
}

// draw chooses one of the runnable threads, and may reorder them. It seldom takes one that gives way while there is another.
func draw(runnable []*thread) *thread {
	const seldom = 16

	givesWay := func(t *thread) bool { return t.givesWay }
	if kernel.Random(seldom) != 0 && slices.ContainsFunc(runnable, func(t *thread) bool { return !t.givesWay }) {
		runnable = slices.DeleteFunc(runnable, givesWay)
	}
	return runnable[kernel.Random(len(runnable))]
}

// giveTurn runs a thread until it blocks, yields or ends. No other thread can observe an exit in progress.
func (s *supervisor) giveTurn(t *thread) {
	t.isBlocked = false
	t.isUrgent = false
	t.isIdle = false
	t.givesWay = false
	t.deadline = kernel.Deadline{}
	t.task.Enter()

	if _, continues := t.takeTurn(); !continues {
		t.remove()
		if t.process.isDying || len(t.process.threads) == 0 {
			t.process.bury()
		} else {
			s.wakeChangedFutexes() // Linux has cleared the word on which a join waits
		}
	}

	// If they died together, their parents could notice it in any order.
	for _, p := range s.doomed {
		p.kill()
	}
	s.doomed = nil

	for _, other := range s.threads {
		if other.isSpinning && other != t && !t.isIdle {
			other.Wake()
		}
	}
}

// pointsPerCall converts the coordinator's interval between yields, which is meant for the many scheduling points of a Go server.
const pointsPerCall = 4

// pollCalls are the calls with which an event loop begins its next round.
var pollCalls = []uintptr{
	unix.SYS_POLL, unix.SYS_PPOLL, unix.SYS_SELECT, unix.SYS_PSELECT6, unix.SYS_EPOLL_WAIT, unix.SYS_EPOLL_PWAIT, unix.SYS_EPOLL_PWAIT2,
}

// mayYield is the scheduling point before each call. An event loop gives way in every round, because it may be waking itself until
// another thread has made progress, as Erlang's does.
func (t *thread) mayYield(trap uintptr) {
	beginsRound := slices.Contains(pollCalls, trap)
	if beginsRound {
		t.slowBusyLoop()
	}

	t.givesWay = beginsRound
	interval := max(int(t.supervisor.memory.YieldInterval)/pointsPerCall, 1)
	if t.givesWay || kernel.IsStepOver() || kernel.Random(interval) == 0 {
		t.yield()
	}
}

// slowBusyLoop delays an event loop that never waits, as a busy machine might. Kafka's sender of transaction markers wakes itself for as
// long as a partition has no leader, and at full speed, a simulated second of that would take a million stops.
func (t *thread) slowBusyLoop() {
	const maxRounds, delay = 1024, int64(time.Millisecond)

	rounds := t.busyRounds + 1
	if rounds > maxRounds {
		t.Block(kernel.ExactlyAfter(delay))
	}
	t.busyRounds = rounds // the delay does not count as a wait
}

// mayWaitAtThrow is the scheduling point before an exception. A thread may retry an operation that throws until another thread stops it,
// as mongod does during its shutdown. Such a loop is too long to single-step, and its counters keep its state from repeating.
func (t *thread) mayWaitAtThrow() {
	const throwsPerWait = 32 // on average

	if kernel.Random(throwsPerWait) == 0 {
		t.letTimePass()
	}
}

// letTimePass is called when a thread waits by polling. Each call in a row delays it for longer, as a busy machine might, because
// polling at full speed would take far too many stops.
func (t *thread) letTimePass() {
	const shortest, maxDoublings = 2000, 9 // nanoseconds

	t.Block(kernel.ExactlyAfter(shortest << min(t.idleCalls, maxDoublings)))
	t.idleCalls++
}
