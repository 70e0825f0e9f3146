package harness

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

const (
	// minTimeoutUnderLoad allows for a backlog that drains slowly, and for the longest common delay between attempts to reconnect.
	minTimeoutUnderLoad = time.Minute
	// backlogTimeout is how long the next fault waits for an application that has recovered but is still catching up.
	backlogTimeout = 15 * time.Second
	// lull is long enough for quick jobs to finish, and short enough for a power loss to still find unsynced writes.
	lull = 250 * time.Millisecond
	// burstBuildup is how long requests are held back, so that their jobs keep a worker busy when they are released
	// together.
	burstBuildup = 500 * time.Millisecond
	// monitorInterval is how often a [loadMonitor] reads the history.
	monitorInterval = 250 * time.Millisecond
)

// loadMonitor is the [pacer] of an [Application]. It also tests the recovery from the last fault of any schedule.
type loadMonitor struct {
	run     *run
	load    *load
	traffic *trafficMeter

	isAlwaysBehind atomic.Bool // the application had a backlog before the first fault
	hasGivenUp     atomic.Bool // it has had its time under load, and has not recovered

	mu       sync.Mutex // guards the fields below, and the history that the follower returns
	follower *history.Follower
	unready  *record.UnreadyMember
}

// newLoadMonitor prepares the load of an application. recorded is the file of the history.
func (r *run) newLoadMonitor(l *load, recorded *os.File) *loadMonitor {
	r.info.UnderLoad = record.RecoveryUnderLoad{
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
	return &loadMonitor{run: r, load: l, traffic: r.newTrafficMeter(l.origin), follower: history.Follow(recorded, recorded.Name())}
}

// store adds to the record what the monitor has observed beside the history. The load must have ended.
func (m *loadMonitor) store() {
	test := &m.run.info.UnderLoad
	test.Unready = m.unready
	m.examine(func(rec facts.Record) {
		baseline := rec.Between(0, min(latency.FirstFault(rec.History), pacing.Baseline))
		if steady := baseline.SteadyLinks(); len(steady) > 0 {
			test.Traffic = &recovery.Links{All: steady}
		}
	})
}

func (m *loadMonitor) now() time.Duration { return time.Since(m.load.origin) }

// examine calls a function with the record so far. The function must keep none of its operations.
func (m *loadMonitor) examine(look func(facts.Record)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	// The end of the run reports a history that cannot be written or read. Until then, the application does not seem to recover.
	_ = m.load.recorder.Flush()
	rec := facts.Record{Info: m.run.info}
	rec.History, _ = m.follower.Read()
	rec.History.Strikes = m.run.lanes.snapshot()
	rec.Info.UnderLoad.Traffic = m.traffic.snapshot()
	look(rec)
}

// await waits until the period from a time until now meets a condition. It returns false if ctx ends first, or if the run
// stops at a violation.
func (m *loadMonitor) await(ctx context.Context, from time.Duration, isMet func(recovery.Period) bool) bool {
	for isDone := false; ; {
		now := m.now()
		m.examine(func(rec facts.Record) { isDone = isMet(rec.Between(from, now)) })
		if isDone || m.run.caught.Load() || !Wait(ctx, monitorInterval) {
			return isDone
		}
	}
}

func (m *loadMonitor) normAt(healed time.Duration) (norm recovery.Norm) {
	m.examine(func(rec facts.Record) { norm = facts.NormAt(rec, healed) })
	return norm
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
	rest := pacing.Rest(AboutOf(m.run.test.Target).Failover)
	healed := m.lastHeal()
	if healed == 0 {
		return m.awaitBaseline(ctx, rest)
	}

	// Even if no request notices that a service is back, its users need the time to reconnect.
	err := m.awaitRecovery(ctx, healed, rest)
	if err == nil && !m.isAlwaysBehind.Load() { // the grid would blame a backlog on the next fault
		catchingUp, cancel := context.WithTimeout(ctx, backlogTimeout)
		defer cancel()
		m.await(catchingUp, healed, func(p recovery.Period) bool { return !p.HasBacklog() })
	}
	return err
}

// awaitBaseline waits until the application has shown how it works without faults.
func (m *loadMonitor) awaitBaseline(ctx context.Context, rest time.Duration) error {
	timeout := m.run.info.UnderLoad.Timeout
	readiness, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	notReady := awaitReady(readiness, m.run.cluster)
	if notReady == nil {
		Wait(ctx, max(rest, pacing.Baseline-m.now()))
	}

	works := false
	hasEnded := m.await(ctx, 0, func(p recovery.Period) bool {
		works = !slices.ContainsFunc(facts.Streams(&m.run.info), func(s recovery.Stream) bool { return !p.Serves(s) })
		m.isAlwaysBehind.Store(p.HasBacklog())
		return works || p.Length() >= timeout
	})
	switch {
	case !hasEnded:
		return ctx.Err()
	case !works:
		return errNotRecovered
	}
	return notReady
}

// awaitRecovery keeps the load running while the application differs from how it was. It returns errNotRecovered if an outage lasts, or if
// a member does not come back. After any other lasting difference, the remaining faults can still be tested.
func (m *loadMonitor) awaitRecovery(ctx context.Context, healed, rest time.Duration) error {
	test := m.run.info.UnderLoad
	underLoad := facts.WaitUnderLoad(test)
	began := m.now()
	defer m.run.waiting.begin("the recovery", m.load.origin.Add(began+facts.LongestWait(test)))()
	notReady := m.awaitMembers(ctx, max(healed+test.Timeout, began+pacing.LongOutage))
	if isUnreadyMember(notReady) {
		notReady = m.awaitMembers(ctx, m.now()+underLoad-test.Timeout)
	}
	if notReady == nil {
		Wait(ctx, rest)
	}

	norm := m.normAt(healed)
	hasOutage := false
	hasEnded := m.await(ctx, healed, func(p recovery.Period) bool {
		state := norm.Assess(p)
		hasOutage = state.HasOutage()
		switch {
		case hasOutage || isUnreadyMember(notReady):
			return p.Length() >= underLoad
		case len(state.Lasting) > 0:
			return p.Length() >= facts.LongestWait(test)
		case len(state.Open) > 0:
			return p.To-began >= underLoad+test.Timeout
		}
		return state.IsUsual || p.To-began >= test.Timeout // what remains is small, or comes and goes
	})
	switch {
	case !hasEnded:
		return ctx.Err()
	case hasOutage || isUnreadyMember(notReady):
		m.hasGivenUp.Store(true)
		return errNotRecovered
	}
	return notReady
}

// unreadyMember is the error of a cluster whose node has not become ready.
type unreadyMember interface {
	error
	UnreadyNode() string
	Unwrap() error
}

func isUnreadyMember(err error) bool { return errors.As(err, new(unreadyMember)) }

// awaitMembers waits until all members are ready, or until a time. It records a member that is not, and when that one is ready after all.
func (m *loadMonitor) awaitMembers(ctx context.Context, deadline time.Duration) error {
	readiness, cancel := context.WithTimeout(ctx, deadline-m.now())
	defer cancel()
	err := awaitReady(readiness, m.run.cluster)

	m.mu.Lock()
	defer m.mu.Unlock()
	switch member, isMember := errors.AsType[unreadyMember](err); {
	case ctx.Err() != nil:
	case isMember:
		reason, _, _ := strings.Cut(member.Unwrap().Error(), "\n")
		m.unready = &record.UnreadyMember{Node: member.UnreadyNode(), Reason: m.run.secrets.Redact(reason), At: m.now()}
		m.unready.Log = m.run.endOfLog(ctx, member.UnreadyNode())
	case err == nil && m.unready != nil && m.unready.ReadyAt == 0:
		m.unready.ReadyAt = m.now()
	}
	return err
}

// awaitService waits until the application serves its requests as before. It returns false if it does not by a time.
func (m *loadMonitor) awaitService(ctx context.Context, norm recovery.Norm, from, deadline time.Duration) (isServing bool) {
	m.await(ctx, from, func(p recovery.Period) bool {
		isServing = norm.Assess(p).IsServing
		return isServing || p.To >= deadline
	})
	return isServing
}

// beforeFault delays the requests just before a long crash. A worker is then blocked in a read from its queue, where
// only it can notice that the connection is dead. The short kills interrupt work in progress, which a burst of requests
// provides.
//
// The wait that it returns outlasts common timeouts. After that, only a failover that is still in progress keeps the fault active. An
// outage without a failover lasts as planned, but at a low rate: it tests clients' timers, and the full load would only build a backlog.
func (m *loadMonitor) beforeFault(ctx context.Context, s Strike) awaitReaction {
	switch effects := history.InferEffects(s.Fault.Name()); {
	case s.For >= pacing.LongOutage && effects.Restarts:
		Wait(ctx, pacing.MinRest)               // for the last second of a backlog
		m.load.gate.holdFor(lull + time.Second) // the injection takes time too, and may fail
		Wait(ctx, lull)
	case s.Optional && effects.Restarts && !effects.LosesUnsynced && !effects.Stops:
		// This is a short kill. Before a graceful stop, the pause would let a service flush what a deploy can lose.
		m.load.gate.holdFor(burstBuildup)
		Wait(ctx, burstBuildup+backoffMax)
	}

	return func(ctx context.Context, injection Injection) {
		m.load.gate.holdFor(0)
		injected := m.now()
		if !Wait(ctx, pacing.LongOutage+pacing.Observation) {
			return
		}

		isSpared := func(node string) bool { return !slices.Contains(injection.Nodes, node) }
		hasSparedPeer := func(node string) bool { return slices.ContainsFunc(m.run.info.Roles.Of(node).Nodes, isSpared) }
		if slices.ContainsFunc(injection.Nodes, hasSparedPeer) {
			m.awaitService(ctx, m.normAt(injected), injected, facts.Never)
			return
		}
		m.load.gate.relieve(outageInterval)
		defer m.load.gate.relieve(0)
		<-ctx.Done()
	}
}
