package harness

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/recovery"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

const (
	// minTimeoutUnderLoad allows for a backlog that drains slowly, and for the longest common delay between attempts to reconnect.
	minTimeoutUnderLoad = time.Minute
	// backlogTimeout is how long the next fault waits for an application that has recovered but is still catching up.
	backlogTimeout = 15 * time.Second
	// lull is long enough for quick jobs to finish, and short enough for a power loss to still find unsynced writes.
	lull = 250 * time.Millisecond
	// monitorInterval is how often a [loadMonitor] reads the history.
	monitorInterval = 250 * time.Millisecond
)

// loadMonitor is the [pacer] of an [Application]. It also tests the recovery from the last fault of any schedule.
type loadMonitor struct {
	run  *run
	load *load

	isAlwaysBehind atomic.Bool // the application had a backlog before the first fault

	mu       sync.Mutex // guards the follower and the history that it returns
	follower *history.Follower
}

// newLoadMonitor prepares the load of an application. recorded is the file of the history.
func (r *run) newLoadMonitor(l *load, recorded *os.File) *loadMonitor {
	r.info.UnderLoad = RecoveryUnderLoad{
		Timeout:   max(minTimeoutUnderLoad, r.recoveryTimeout().Round(time.Second)) + 2*AboutOf(r.test.Target).Failover,
		ShowsWork: slices.Contains([]string{"register", "list", "set"}, r.test.Workload.Datatype),
	}
	l.gate = &gate{}
	if r.hasArrivals() {
		l.arrivals = newArrivals(min(len(r.serving), r.test.Concurrency))
		for _, w := range l.workers {
			w.isReader = false // reads keep arriving anyway, and a reader could get all of a node's calls
		}
	}
	return &loadMonitor{run: r, load: l, follower: history.Follow(recorded, recorded.Name())}
}

func (m *loadMonitor) now() time.Duration { return time.Since(m.load.origin) }

// assess returns the state of the application in the period from a time until now.
func (m *loadMonitor) assess(from time.Duration) facts.Assessment {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.now()
	// The end of the run reports a history that cannot be written or read. Until then, the application does not seem to recover.
	_ = m.load.recorder.Flush()
	h, _ := m.follower.Read()
	return facts.Assess(h.Pairs, recovery.Between(h.Pairs, from, now), &m.run.info)
}

// awaitHealth waits until the application works, or until a timeout that counts from the beginning of the period.
func (m *loadMonitor) awaitHealth(ctx context.Context, from, timeout time.Duration) facts.Assessment {
	for {
		a := m.assess(from)
		if a.IsHealthy() || a.Period.Length() >= timeout || !Wait(ctx, monitorInterval) {
			return a
		}
	}
}

// lastHeal returns when the latest fault ended, or 0 if none has.
func (m *loadMonitor) lastHeal() (at time.Duration) {
	for _, s := range m.run.lanes.snapshot() {
		at = max(at, s.End)
	}
	return at
}

// errNotRecovered ends the paced faults without an event, because the check reports the cause.
var errNotRecovered = errors.New("the application has not recovered")

func (m *loadMonitor) awaitRest(ctx context.Context) error {
	healed := m.lastHeal()
	timeout := m.run.info.UnderLoad.Timeout
	readiness, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	notReady := awaitReady(readiness, m.run.cluster)
	if notReady == nil { // even if no request notices that a service is back, its users need the time to reconnect
		Wait(ctx, max(pacing.Rest(AboutOf(m.run.test.Target).Failover), pacing.Baseline-m.now()))
	}

	switch a := m.awaitHealth(ctx, healed, timeout); {
	case ctx.Err() != nil:
		return ctx.Err()
	case a.IsHealthy() && healed == 0:
		m.isAlwaysBehind.Store(a.HasBacklog)
	case a.IsHealthy():
		m.awaitCatchUp(ctx, healed)
	case healed == 0 || a.HasFailed():
		return errNotRecovered
	}
	return notReady
}

// awaitCatchUp lets a backlog drain, so that the grid does not blame it on the next fault.
func (m *loadMonitor) awaitCatchUp(ctx context.Context, healed time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, backlogTimeout)
	defer cancel()
	for !m.isAlwaysBehind.Load() && m.assess(healed).HasBacklog {
		if !Wait(ctx, monitorInterval) {
			return
		}
	}
}

// beforeFault delays the requests just before a long crash. A worker is then blocked in a read from its queue, where only it can notice that
// the connection is dead. The short crashes interrupt work in progress.
//
// The wait that it returns outlasts common timeouts. After that, only a failover that is still in progress keeps the fault active.
func (m *loadMonitor) beforeFault(ctx context.Context, s Strike) awaitReaction {
	if s.For >= pacing.LongOutage && history.InferEffects(s.Fault.Name()).Restarts {
		Wait(ctx, pacing.MinRest)               // for the last second of a backlog
		m.load.gate.holdFor(lull + time.Second) // the injection takes time too, and may fail
		Wait(ctx, lull)
	}

	return func(ctx context.Context, injection Injection) {
		m.load.gate.holdFor(0)
		injected := m.now()
		hasPeers := func(node string) bool { return len(m.run.info.Roles.Of(node).Nodes) > 1 }
		if slices.ContainsFunc(injection.Nodes, hasPeers) && Wait(ctx, pacing.LongOutage+pacing.Observation) {
			m.awaitHealth(ctx, injected, facts.Never)
			return
		}
		<-ctx.Done()
	}
}

// conclude keeps the load running until the application has recovered from the last fault. If it does not, two experiments find out why.
// The first takes the load away. If that helps, the second restores it, because a rate that is simply too high is no failure to recover.
func (m *loadMonitor) conclude(ctx context.Context) {
	r := m.run
	test := &r.info.UnderLoad
	healed := m.lastHeal()
	r.isServing = true
	if healed == 0 || m.assess(healed).IsHealthy() {
		return
	}
	defer func() { r.info.ExtendedUntil = m.now() }()

	r.watcher.phase(PhaseHeal, "waiting for the application to recover under load", 0)
	a := m.awaitHealth(ctx, healed, test.Timeout)
	if ctx.Err() != nil || !a.HasFailed() {
		return
	}

	r.watcher.phase(PhaseHeal, "no recovery under load; testing without the load", facts.ReliefTimeout(*test))
	test.Relieved = a.Period.To
	m.load.gate.setRelieved(true)
	r.isServing = m.awaitHealth(ctx, test.Relieved, facts.ReliefTimeout(*test)).IsHealthy()
	if !r.isServing {
		return
	}

	r.watcher.phase(PhaseHeal, "recovered; testing the same load without a fault", test.Timeout)
	test.Resumed = m.now()
	m.load.gate.setRelieved(false)
	Wait(ctx, test.Timeout)
}

// extend is [load].extend for an application. healed is closed when no fault is active.
func (m *loadMonitor) extend(ctx context.Context, healed <-chan struct{}) {
	r := m.run
	if r.caught.Load() || ctx.Err() != nil || m.load.recorder.Err() != nil {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.lost, cancel)()

	end := m.now()
	<-healed
	r.info.LoadEnd = end
	if healErrors(r.lanes.snapshot()) == nil {
		m.conclude(ctx)
	}
	if m.load.successes != nil && r.info.UnderLoad.Relieved == 0 {
		r.extendLoad(ctx, m.load, healed)
	}
}
