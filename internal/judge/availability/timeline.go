// Package availability determines when each node served reads, and when it served writes.
//
// An operation is a sample of its node: it says whether an operation of its kind was served at that time. The time of the clients is not
// added up, because a client that is blocked in a write would then count against the reads, and would outweigh a client that is served.
package availability

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// Kind separates the operations that store data from all others. A dequeue counts as a read.
type Kind int

// The kinds.
const (
	Reads Kind = iota
	Writes
)

// Kinds has every kind.
var Kinds = [...]Kind{Reads, Writes}

// KindOf returns the kind of an operation.
func KindOf(p *history.Pair) Kind {
	if p.Stores() {
		return Writes
	}
	return Reads
}

// State is how a node treats the operations of one kind.
type State int

// The states. A period in which nothing was tried has none.
const (
	Unserved State = iota
	Served
	Wrong // the response was incorrect, or the write was lost
	Slow  // a request waited longer than [Patience] for a node that was still serving
)

// Patience is how long a response may take, apart from the distance between regions. The wait for a slower one is [Slow].
const Patience = 300 * time.Millisecond

// ChangedNothing reports whether a node responded to an operation without performing it, as when a lock is held or a transaction
// conflicts. A node that cannot store anything responds in the same way.
func ChangedNothing(p *history.Pair) bool {
	return p.ConditionFailed || metConflict(p)
}

// metConflict reports whether a transaction was aborted, or a lock was refused.
func metConflict(p *history.Pair) bool {
	return p.Aborted || p.Outcome == history.OK && p.Stores() && p.Output == false
}

// Run is what a [Timeline] is derived from.
type Run struct {
	History  history.History
	End      time.Duration // of the load
	Patience time.Duration
	Wrong    map[int]bool // by the Index of the operation
	// PatienceOf allows some functions more time than Patience. It may be nil.
	PatienceOf map[string]time.Duration
}

// Timeline has the states of the nodes during the load of a run.
type Timeline struct{ nodes map[string]*node }

type node struct {
	tracks   [len(Kinds)]track
	requests []request // in the order of their invocations
	// blockedUntil is when the latest long wait of a client ended. That client tried nothing meanwhile.
	blockedUntil time.Duration
}

// track has the periods of one kind on one node, in order and without overlap.
type track struct {
	periods []period
	latest  *sample // its periods depend on the next sample
	// slowUntil is the heal before which the node has responded slowly. It is 0 if an operation has failed since.
	slowUntil time.Duration
	isFailing bool // an operation has failed, and none has succeeded since
}

type period struct {
	from, to time.Duration
	state    State
	// respondedAt is when the response came, if the period is only the wait for a slow one. Otherwise it is 0.
	respondedAt time.Duration
}

// lacksResponse reports whether requests failed in the period, or were still waiting.
func (p period) lacksResponse() bool { return p.state == Unserved || p.state == Slow }

// isSlowBefore reports whether the period is the wait for a response that came before a time.
func (p period) isSlowBefore(end time.Duration) bool { return p.respondedAt > 0 && p.respondedAt < end }

// sample is an operation. It is in the state first while it is in progress, and in the state last once it has returned.
type sample struct {
	call, end   time.Duration
	first, last State
	failed      bool  // it was rejected, or it timed out
	wait        State // what first and last mean where they are Unserved: that, or Slow
}

// Of returns the timeline of a run.
func Of(run Run) Timeline {
	t := Timeline{nodes: map[string]*node{}}
	b := builder{Run: run, changes: faultChanges(run), heals: healTimes(run)}
	for i := range run.History.Pairs {
		p := &run.History.Pairs[i]
		if !p.InLoad() || p.Call >= run.End || p.RateLimited || p.Abandoned {
			continue
		}
		if t.nodes[p.Node] == nil {
			t.nodes[p.Node] = new(node)
		}
		b.add(t.nodes[p.Node], p)
	}

	for _, n := range t.nodes {
		for kind := range n.tracks {
			b.extend(&n.tracks[kind], run.End, false)
		}
	}
	return t
}

type builder struct {
	Run
	changes []time.Duration
	heals   []time.Duration
}

// faultChanges returns the times at which a fault took effect or began to heal, in order. A sample says nothing about the time after one.
func faultChanges(run Run) []time.Duration {
	var times []time.Duration
	for _, s := range run.History.Strikes {
		if s.Struck() {
			times = append(times, s.Start, HealOf(s, run.End))
		}
	}
	slices.Sort(times)
	return times
}

// healTimes returns the times at which a fault began to heal, in order.
func healTimes(run Run) []time.Duration {
	var times []time.Duration
	for _, s := range run.History.Strikes {
		if s.Struck() {
			times = append(times, HealOf(s, run.End))
		}
	}
	slices.Sort(times)
	return times
}

// HealOf returns when the heal of a fault began, or the end of the load if that was earlier.
func HealOf(s history.Strike, loadEnd time.Duration) time.Duration {
	switch {
	case s.Heal > 0:
		return min(s.Heal, loadEnd)
	case s.End > 0:
		return min(s.End, loadEnd)
	}
	return loadEnd
}

func (b builder) add(n *node, p *history.Pair) {
	t := &n.tracks[KindOf(p)]
	next, isSample := b.sampleOf(p)
	// An operation that is stuck holds its locks, so those that conflict with it are turned away at once, for as long as the outage lasts.
	continuesOutage := metConflict(p) && t.latest != nil && t.latest.last == Unserved
	if !isSample && !continuesOutage {
		return
	}
	if b.waitedForHeal(t.latest, next) {
		next.first = Unserved
	}
	next.failed = next.last == Unserved && (continuesOutage || !ChangedNothing(p))
	next.wait = b.classifyWait(t, p, next)
	n.record(request{
		call: next.call, end: next.end, kind: KindOf(p),
		isSlow: next.first == Unserved, failed: next.failed, wrote: KindOf(p) == Writes && next.last != Unserved,
	})

	if previous := t.latest; previous != nil {
		// The node is taken to have stayed as it was between two samples that agree, unless a client was blocked in between. That would be
		// a sign of an outage in which the kind was not tried.
		staysDown := previous.last == Unserved && next.first == Unserved
		staysUp := previous.last != Unserved && next.first != Unserved && n.blockedUntil <= previous.end
		b.extend(t, next.call, staysDown || staysUp)

		if previous.first == Unserved && next.last == Unserved {
			next.end = max(next.end, previous.end) // the earlier operation may still be waiting
		}
	}
	t.latest = &next
	if next.end-next.call > b.Patience {
		n.blockedUntil = max(n.blockedUntil, next.end)
	}
}

// waitedForHeal reports whether a request began in an outage and returned after a heal. However soon that was, it does
// not show that the node served during the fault.
func (b builder) waitedForHeal(previous *sample, s sample) bool {
	heal, exists := b.healAfter(s.call)
	if previous == nil || !exists || heal > s.end {
		return false
	}
	return previous.first == Unserved && (previous.last == Unserved || previous.end >= heal)
}

// healAfter returns the time of the first heal after t.
func (b builder) healAfter(t time.Duration) (heal time.Duration, exists bool) {
	next, _ := slices.BinarySearch(b.heals, t+1)
	if next == len(b.heals) {
		return 0, false
	}
	return b.heals[next], true
}

// classifyWait decides whether the wait for an operation was [Slow] or [Unserved]. It must see all samples of the track, in order.
func (b builder) classifyWait(t *track, p *history.Pair, s sample) State {
	if s.failed {
		t.isFailing = true
		t.slowUntil = 0
	} else if s.last != Unserved {
		t.isFailing = false
	}
	// A response that changed nothing does not show that a failing node has recovered.
	if t.isFailing || s.first != Unserved {
		return Unserved
	}

	heal, exists := b.healAfter(p.Call)
	if !exists {
		return Slow
	}
	if p.Return < heal {
		t.slowUntil = heal
	}
	// A node that is merely slow also has requests in progress at the heal, but unlike a blocked node, it has completed others.
	if t.slowUntil == heal {
		return Slow
	}
	return Unserved
}

func (b builder) sampleOf(p *history.Pair) (s sample, isSample bool) {
	s = sample{call: p.Call, end: b.End}
	if p.End >= 0 {
		s.end = min(max(p.Return, p.Call), b.End)
	}
	isSlow := p.Return-p.Call > max(b.Patience, b.PatienceOf[p.F])

	switch {
	case ChangedNothing(p):
		return s, isSlow
	case b.Wrong[p.Index] && (p.Outcome == history.OK || p.Malformed):
		s.last = Wrong
	case p.Outcome == history.OK:
		s.last = Served
	}
	if !isSlow {
		s.first = s.last
	}
	return s, true
}

// extend adds the periods of a track's latest sample, up to the next one.
func (b builder) extend(t *track, next time.Duration, agrees bool) {
	s := t.latest
	if s == nil {
		return
	}

	var respondedAt time.Duration
	if s.first == Unserved && !s.failed {
		respondedAt = s.end
	}

	from := s.call
	if s.first == Unserved {
		from = min(s.end, next)
		t.append(period{s.call, from, s.wait, respondedAt})
	}

	to := next
	if !agrees {
		to = min(to, s.end+b.Patience)
	}
	if change, _ := slices.BinarySearch(b.changes, from+1); change < len(b.changes) && b.changes[change] < next {
		to = min(s.end+b.Patience, b.changes[change])
	}
	if s.last == Unserved {
		t.append(period{from, to, s.wait, respondedAt})
	} else {
		t.append(period{from, to, s.last, 0})
	}
}

func (t *track) append(p period) {
	last := len(t.periods) - 1
	switch {
	case p.to <= p.from:
	case last >= 0 && t.periods[last].state == p.state && t.periods[last].respondedAt == p.respondedAt && t.periods[last].to == p.from:
		t.periods[last].to = p.to
	default:
		t.periods = append(t.periods, p)
	}
}
