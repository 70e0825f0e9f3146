package harness

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// pacingInterval is how often a [clusterPacer] looks at the responses.
const pacingInterval = 50 * time.Millisecond

// minRestTimeout allows for a replica that tries to reconnect once a minute, as those of MySQL do by default.
const minRestTimeout = 75 * time.Second

// readyAwaiter is a cluster that can wait for its nodes during the load. A [Recoverer] cannot, because its replicas need never be equal
// while clients write.
type readyAwaiter interface {
	AwaitReady(context.Context) error
}

// awaitReady waits for the nodes, if the cluster is a [readyAwaiter].
func awaitReady(ctx context.Context, cluster Cluster) error {
	if cluster, ok := cluster.(readyAwaiter); ok {
		return contain.Do(ctx, callGrace, cluster.AwaitReady)
	}
	return nil
}

// pacer decides from the clients' responses when paced strikes begin and end. It is safe for concurrent use.
type pacer interface {
	// awaitRest waits until all nodes are ready and serve their clients. It returns an error if they do not in time.
	awaitRest(load context.Context) error
	// beforeFault is called just before an injection.
	beforeFault(context.Context, Strike) awaitReaction
}

// awaitReaction waits until a fault can be healed, or until the deadline of ctx.
type awaitReaction func(ctx context.Context, injection Injection)

// clusterPacer is the [pacer] of a datastore.
type clusterPacer struct {
	cluster         Cluster
	waiting         *currentWait
	events          *occurrences
	accesses        history.Accesses
	rest            time.Duration
	observation     time.Duration
	recoveryTimeout time.Duration
	injected        sync.Map // has the names of the faults so far

	mu        sync.Mutex
	nodes     map[string]latestResponses // only those that have responded
	hasWrites bool                       // the load has tried one
}

// latestResponses says when a node last completed an operation of each kind.
type latestResponses struct{ answered, written, failed time.Time }

func (r *run) newClusterPacer() *clusterPacer {
	failover := AboutOf(r.test.Target).Failover
	return &clusterPacer{
		cluster: r.cluster, waiting: &r.waiting, events: &r.happened, accesses: r.info.Accesses,
		recoveryTimeout: max(minRestTimeout, r.recoveryTimeout()+2*failover),
		rest:            pacing.ClusterRest(failover),
		observation:     pacing.ClusterObservation(failover),
		nodes:           map[string]latestResponses{},
	}
}

func (r *run) isPaced() bool { return slices.ContainsFunc(r.schedule, isPaced) }

func isPaced(lane []Strike) bool {
	return slices.ContainsFunc(lane, func(s Strike) bool { return s.Paced })
}

func (p *clusterPacer) observe(completion history.Op, input any) {
	invocation := history.Pair{F: completion.F, Input: input, Declared: p.accesses[completion.F]}
	isWrite := !invocation.OnlyReads()
	now := time.Now()

	p.mu.Lock()
	defer p.mu.Unlock()
	p.hasWrites = p.hasWrites || isWrite
	latest, hasResponded := p.nodes[completion.Node]
	switch {
	case completion.Answered() && isWrite:
		latest.answered = now
		latest.written = now
	case completion.Answered():
		latest.answered = now
	case hasResponded:
		latest.failed = now
	default:
		return
	}
	p.nodes[completion.Node] = latest
}

// hasServedSince reports whether all nodes but the excepted ones have responded since a time, at least one of them to a write.
func (p *clusterPacer) hasServedSince(since time.Time, except []string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	hasWritten := false
	for node, latest := range p.nodes {
		if slices.Contains(except, node) {
			continue
		}
		if latest.answered.Before(since) {
			return false
		}
		hasWritten = hasWritten || !p.hasWrites || !latest.written.Before(since)
	}
	return hasWritten
}

// latestUnrest returns when the responses last showed that the cluster had not got over a fault: a spared node failed an operation, or
// an affected node still accepted a write.
func (p *clusterPacer) latestUnrest(affected []string) (unrest time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for node, latest := range p.nodes {
		if slices.Contains(affected, node) {
			unrest = later(unrest, latest.written)
		} else {
			unrest = later(unrest, latest.failed)
		}
	}
	return unrest
}

// awaitService waits until all nodes but the excepted ones serve, and still do so after a duration. It reports false if ctx ends first.
func (p *clusterPacer) awaitService(ctx context.Context, duration time.Duration, except []string) bool {
	for _, delay := range []time.Duration{0, duration} {
		since := time.Now().Add(delay)
		if !pollUntil(ctx, func() bool { return p.hasServedSince(since, except) }) {
			return false
		}
	}
	return true
}

func pollUntil(ctx context.Context, isDone func() bool) bool {
	for !isDone() {
		if !Wait(ctx, pacingInterval) {
			return false
		}
	}
	return true
}

func (p *clusterPacer) awaitRest(load context.Context) error {
	ctx, cancel := context.WithTimeout(load, p.recoveryTimeout)
	defer cancel()
	defer p.waiting.begin("the recovery", time.Now().Add(p.recoveryTimeout))()

	if err := awaitReady(ctx, p.cluster); err != nil {
		return err
	}
	if !p.awaitService(ctx, p.rest, nil) {
		return errors.New("its clients were not served within " + prose.HowLong(p.recoveryTimeout))
	}
	return nil
}

// awaitRestOrRecord reports whether the cluster has come to rest. If it has not although the load continues, it records an event with the cause.
func (l *lanes) awaitRestOrRecord(load context.Context, kind EventKind) bool {
	err := l.pacer.awaitRest(load)
	if err != nil && !errors.Is(err, errNotRecovered) && !errors.Is(err, errInvariantFailed) && load.Err() == nil {
		cause, _, _ := strings.Cut(err.Error(), "\n")
		l.event(Event{Kind: kind, Text: "no more faults were injected, because the cluster was not ready: " + cause})
	}
	return err == nil
}

func (p *clusterPacer) beforeFault(ctx context.Context, s Strike) awaitReaction {
	leaders := p.leaders(ctx)
	old := p.events.count()
	_, isRepeat := p.injected.LoadOrStore(s.Fault.Name(), true)
	return func(ctx context.Context, injection Injection) {
		earliestHeal := time.Now().Add(pacing.Observation)
		p.awaitReaction(ctx, injection, leaders, old)
		// The clients may notice nothing, although the nodes' own timeouts have yet to fire. Once is enough to see those.
		if !isRepeat {
			Wait(ctx, time.Until(earliestHeal))
		}
	}
}

// leaders returns nil if the cluster reports none.
func (p *clusterPacer) leaders(ctx context.Context) []string {
	cluster, ok := p.cluster.(Leaders)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, evidenceLimit)
	defer cancel()
	leaders, _ := contain.Call(ctx, callGrace, cluster.Leaders) // without them, the responses alone show the reaction
	return leaders
}

// awaitReaction waits until the spared nodes have served for a while without the affected ones, or until ctx ends. leaders and old, the
// number of events, are from before the injection.
//
// If the fault has hit a leader, only a successor shows a reaction, because the other nodes' clients may still reach the old leader.
func (p *clusterPacer) awaitReaction(ctx context.Context, injection Injection, leaders []string, old int) {
	affected := injection.Nodes
	if len(injection.Sides) == 2 && len(affected) == len(p.cluster.Nodes()) {
		affected = injection.Sides[0] // neither half has a majority, but the second may take over all the same
	}
	isAffected := func(node string) bool { return slices.Contains(affected, node) }
	if slices.ContainsFunc(leaders, isAffected) {
		isSuccession := func(o occurrence) bool {
			return o.what == "leads" && !isAffected(o.who) && !slices.Contains(leaders, o.who)
		}
		if pollUntil(ctx, func() bool { return p.events.has(old, isSuccession) }) {
			p.awaitService(ctx, p.observation, affected)
		}
		return
	}

	injected := time.Now()
	pollUntil(ctx, func() bool {
		calmSince := later(injected, p.latestUnrest(affected))
		return p.hasServedSince(calmSince.Add(p.observation), affected)
	})
}
