package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/impact"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/harness/record"
)

// This file measures the time of the clients, for [Needs].Available, the recovery time and the JSON keys about time without a response.
// Reports say who was served with the figures of check_served.go, which a blocked client does not distort.

const (
	// Patience is how long a client may wait for an answer, plus [Regions.Allowance]. A longer wait is time without an answer.
	Patience = availability.Patience
	// The cluster has recovered when the share of time without an answer is, for a second, at most recoveredSlack above
	// that before the first fault.
	recoveredFor   = time.Second
	recoveredSlack = 0.05
	RecoveryStep   = 100 * time.Millisecond
	recoveryLimit  = 10 * time.Minute // a later recovery is not seen
)

// RequestPatience returns what replaces the patience for each request of an application. It is nil for a datastore.
func RequestPatience(h history.History, info record.RunInfo) map[string]time.Duration {
	if info.Application == nil {
		return nil
	}
	return impact.Patience(h)
}

// Tally adds up the time of clients, in nanoseconds.
type Tally [record.WrongAnswer + 1]float64

// Add adds the part of a span that is between two times.
func (t *Tally) Add(s record.Span, from, to time.Duration) {
	t[s.Answer] += float64(max(min(s.To, to)-max(s.From, from), 0))
}

func Sum(tallies ...Tally) (total Tally) {
	for _, t := range tallies {
		for i := range t {
			total[i] += t[i]
		}
	}
	return total
}

// Share returns the share of time with an answer of this kind, or nil if no client had any time.
func (t Tally) Share(a record.Answer) *float64 {
	all := t[record.NoAnswer] + t[record.RightAnswer] + t[record.WrongAnswer]
	if all == 0 {
		return nil
	}
	return new(t[a] / all)
}

// Outage adds up the time of the clients during a fault, and after it.
type Outage struct {
	Strike   history.Strike
	from, to time.Duration // while the fault was in effect
	// Hit and others are about the clients of the nodes that were hit and of the others: first reads, then writes.
	Hit, Others [2]Tally
	// after is about the calls that began after the heal: a tally for each recoveryStep until the next fault. called has
	// the time from the heal to the first of them on each node.
	after  []Tally
	called map[string]time.Duration
	// written has the times at which the other nodes acknowledged a write during the fault.
	written []time.Duration
}

func NewOutage(s history.Strike, all []history.Strike, end time.Duration) *Outage {
	o := &Outage{Strike: s, from: s.Start, to: cmp.Or(s.Heal, s.End, end), called: map[string]time.Duration{}}
	if s.State == history.Healed {
		watched := min(undisturbed(s.ID, o.to, all, end)-o.to, recoveryLimit)
		o.after = make([]Tally, max(watched, 0)/RecoveryStep)
	}
	return o
}

// undisturbed returns when the first fault after a heal begins, or the heal itself if another fault was still on.
func undisturbed(id int, heal time.Duration, all []history.Strike, end time.Duration) time.Duration {
	for _, s := range all {
		switch {
		case s.ID == id || !s.Struck():
		case s.Began > heal:
			end = min(end, s.Began)
		case s.End == 0 || s.End > heal:
			return heal
		}
	}
	return end
}

// Add counts a span.
func (o *Outage) Add(s record.Span) {
	if s.To > o.from && s.From < o.to {
		side, kind := &o.Others, 1
		if slices.Contains(o.Strike.Nodes, s.Call.Node) {
			side = &o.Hit
		}
		if s.Call.OnlyReads() {
			kind = 0
		}
		side[kind].Add(s, o.from, o.to)
		stored := s.Call.Stores() && s.Call.Outcome == history.OK
		if at := s.Call.Return; side == &o.Others && stored && at > o.from && at < o.to {
			o.written = append(o.written, at)
		}
	}
	first := int((s.From - o.to) / RecoveryStep)
	if s.Call.Call < o.to || first < 0 || first >= len(o.after) {
		return
	}
	if at, ok := o.called[s.Call.Node]; !ok || s.Call.Call-o.to < at {
		o.called[s.Call.Node] = s.Call.Call - o.to
	}
	for i := first; i < len(o.after); i++ {
		begin := o.to + time.Duration(i)*RecoveryStep
		if begin >= s.To {
			return
		}
		o.after[i].Add(s, begin, begin+RecoveryStep)
	}
}

// OthersWrite returns the longest time without an acknowledged write on the other nodes, or nil if that lasted until
// the heal.
func (o *Outage) OthersWrite() *float64 {
	slices.Sort(o.written)
	longest, last := time.Duration(0), o.from
	for _, at := range o.written {
		longest, last = max(longest, at-last), at
	}
	if len(o.written) == 0 || o.to-last > max(longest, recoveredFor) {
		return nil
	}
	return new(millis.Of(longest))
}

// Recovery returns how long the cluster took to recover. normal is the share without an answer before the first fault.
// While all clients of one of the nodes still wait for calls from before the heal, nothing says that it is back.
func (o *Outage) Recovery(normal float64, nodes map[string]bool) record.Recovery {
	var all time.Duration // when a call had begun on each node
	for node := range nodes {
		at, ok := o.called[node]
		if !ok {
			return record.Recovery{}
		}
		all = max(all, at)
	}
	const steps = int(recoveredFor / RecoveryStep)
	var r record.Recovery
	for i := 0; i+steps <= len(o.after); i++ {
		after := time.Duration(i) * RecoveryStep
		silent := Sum(o.after[i : i+steps]...).Share(record.NoAnswer)
		switch {
		case silent != nil && *silent > normal+recoveredSlack:
			r.UnrecoveredMS = millis.Of(after + RecoveryStep)
		case all < after+RecoveryStep:
			return record.Recovery{RecoveryMS: new(millis.Of(after))}
		}
	}
	return r
}

// LeastRecovery returns how long the recovery took at least, in milliseconds.
func LeastRecovery(r record.Recovery) float64 {
	if r.RecoveryMS != nil {
		return *r.RecoveryMS
	}
	return r.UnrecoveredMS
}

// Longer returns the recovery that took longer. One that was not over counts if it took a second at least: faults often
// follow each other too soon.
func Longer(a, b record.Recovery) record.Recovery {
	switch {
	case b.RecoveryMS == nil && b.UnrecoveredMS < millis.Of(recoveredFor), LeastRecovery(a) > LeastRecovery(b):
		return a
	}
	return b
}
