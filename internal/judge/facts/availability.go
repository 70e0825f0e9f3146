package facts

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/judge/impact"
)

// This file measures the time of the clients, for [record.Needs].Available, the recovery time and the JSON keys about time without a response.
// Reports say who was served with the figures of served.go, which a blocked client does not distort.

const (
	// Patience is how long a client may wait for an answer, plus [record.Regions.Allowance]. A longer wait is time without an answer.
	Patience = availability.Patience
	// The cluster has recovered when the share of time without an answer is, for a second, at most recoveredSlack above
	// that before the first fault.
	recoveredFor   = time.Second
	recoveredSlack = 0.05
	RecoveryStep   = 100 * time.Millisecond
	recoveryLimit  = 10 * time.Minute // a later recovery is not seen
)

// requestPatience returns what replaces the patience for each request of an application. It is nil for a datastore.
func requestPatience(h history.History, info record.RunInfo) map[string]time.Duration {
	if info.Application == nil {
		return nil
	}
	return impact.Patience(h)
}

// tally adds up the time of clients, in nanoseconds.
type tally [record.WrongAnswer + 1]float64

// add adds the part of a span that is between two times.
func (t *tally) add(s record.Span, from, to time.Duration) {
	t[s.Answer] += float64(max(min(s.To, to)-max(s.From, from), 0))
}

func sum(tallies ...tally) (total tally) {
	for _, t := range tallies {
		for i := range t {
			total[i] += t[i]
		}
	}
	return total
}

// share returns the share of time with an answer of this kind, or nil if no client had any time.
func (t tally) share(a record.Answer) *float64 {
	all := t[record.NoAnswer] + t[record.RightAnswer] + t[record.WrongAnswer]
	if all == 0 {
		return nil
	}
	return new(t[a] / all)
}

// outage adds up the time of the clients during a fault, and after it.
type outage struct {
	strike   history.Strike
	from, to time.Duration // while the fault was in effect
	// hit and others are about the clients of the nodes that were hit and of the others: first reads, then writes.
	hit, others [2]tally
	// after is about the calls that began after the heal: a tally for each recoveryStep until the next fault. called has
	// the time from the heal to the first of them on each node.
	after  []tally
	called map[string]time.Duration
	// written has the times at which the other nodes acknowledged a write during the fault.
	written []time.Duration
}

func newOutage(s history.Strike, all []history.Strike, end time.Duration) *outage {
	o := &outage{strike: s, from: s.Start, to: cmp.Or(s.Heal, s.End, end), called: map[string]time.Duration{}}
	if s.State == history.Healed {
		watched := min(undisturbed(s.ID, o.to, all, end)-o.to, recoveryLimit)
		o.after = make([]tally, max(watched, 0)/RecoveryStep)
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

// add counts a span.
func (o *outage) add(s record.Span) {
	if s.To > o.from && s.From < o.to {
		side, kind := &o.others, 1
		if slices.Contains(o.strike.Nodes, s.Call.Node) {
			side = &o.hit
		}
		if s.Call.OnlyReads() {
			kind = 0
		}
		side[kind].add(s, o.from, o.to)
		stored := s.Call.Stores() && s.Call.Outcome == history.OK
		if at := s.Call.Return; side == &o.others && stored && at > o.from && at < o.to {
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
		o.after[i].add(s, begin, begin+RecoveryStep)
	}
}

// othersWrite returns the longest time without an acknowledged write on the other nodes, or nil if that lasted until
// the heal.
func (o *outage) othersWrite() *float64 {
	slices.Sort(o.written)
	longest, last := time.Duration(0), o.from
	for _, at := range o.written {
		longest, last = max(longest, at-last), at
	}
	if len(o.written) == 0 || o.to-last > max(longest, recoveredFor) {
		return nil
	}
	return new(latency.Millis(longest))
}

// recovery returns how long the cluster took to recover. normal is the share without an answer before the first fault.
// While all clients of one of the nodes still wait for calls from before the heal, nothing says that it is back.
func (o *outage) recovery(normal float64, nodes map[string]bool) record.Recovery {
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
		silent := sum(o.after[i : i+steps]...).share(record.NoAnswer)
		switch {
		case silent != nil && *silent > normal+recoveredSlack:
			r.UnrecoveredMS = latency.Millis(after + RecoveryStep)
		case all < after+RecoveryStep:
			return record.Recovery{RecoveryMS: new(latency.Millis(after))}
		}
	}
	return r
}

// leastRecovery returns how long the recovery took at least, in milliseconds.
func leastRecovery(r record.Recovery) float64 {
	if r.RecoveryMS != nil {
		return *r.RecoveryMS
	}
	return r.UnrecoveredMS
}

// longer returns the recovery that took longer. One that was not over counts if it took a second at least: faults often
// follow each other too soon.
func longer(a, b record.Recovery) record.Recovery {
	switch {
	case b.RecoveryMS == nil && b.UnrecoveredMS < latency.Millis(recoveredFor), leastRecovery(a) > leastRecovery(b):
		return a
	}
	return b
}

// ClientTime divides the time of the clients among their calls, as harness.Results.ClientTime documents. wrong is [WrongOps].
func ClientTime(h history.History, info record.RunInfo, wrong map[int]bool) iter.Seq[record.Span] {
	end := LoadEnd(h, info)
	limits := requestPatience(h, info)
	lulls := Lulls(h, info)
	return func(yield func(record.Span) bool) {
		next := make(map[int]time.Duration) // when the next call of a client begins
		for i := range slices.Backward(h.Pairs) {
			p := &h.Pairs[i]
			if !info.HasClients() || !p.InLoad() || p.Call >= end {
				continue
			}
			all := record.Span{From: p.Call, To: end, Call: p}
			client := p.Process % info.Concurrency
			if info.Application != nil {
				client = slices.Index(info.Nodes, p.Node)
			}
			if begins, ok := next[client]; ok {
				all.To = begins
			}
			all.To = untilLull(lulls, p.Call, all.To)
			next[client] = p.Call
			if p.RateLimited {
				continue
			}
			if p.Answered() || p.Malformed && wrong[p.Index] {
				all.Answer = record.RightAnswer
				if wrong[p.Index] {
					all.Answer = record.WrongAnswer
				}
				if p.Return-p.Call > max(Patience, limits[p.F])+info.Regions.Allowance() {
					wait := record.Span{From: p.Call, To: min(p.Return, all.To), Call: p}
					if all.From = wait.To; !yield(wait) {
						return
					}
				}
			}
			if !yield(all) {
				return
			}
		}
	}
}

// measureClientTime computes the availability and recovery of the run and of each fault. It returns the fraction of the clients' time
// without a response before the first fault, or nil if they had no time.
func (m *Metrics) measureClientTime(h history.History, info record.RunInfo, wrong map[int]bool) (normal *float64) {
	end := LoadEnd(h, info)
	calm, first := end, end // when the first fault began, and when it was in effect
	var outages []*outage
	for _, s := range h.Strikes {
		if s.Struck() {
			calm, first = min(calm, s.Began), min(first, s.Start)
			outages = append(outages, newOutage(s, h.Strikes, end))
		}
	}
	if len(outages) == 0 {
		first = 0
	}
	var before, since tally
	nodes := map[string]bool{} // those with clients
	for s := range ClientTime(h, info, wrong) {
		before.add(s, 0, calm)
		since.add(s, first, end)
		nodes[s.Call.Node] = true
		for _, o := range outages {
			o.add(s)
		}
	}
	if silent := since.share(record.NoAnswer); silent != nil {
		m.Available = new(1 - *silent)
	}
	normal = before.share(record.NoAnswer)
	for _, o := range outages {
		f := faultWithID(m.Faults, o.strike.ID)
		hit, others := sum(o.hit[:]...), sum(o.others[:]...)
		f.NoAnswer = record.Sides{Hit: hit.share(record.NoAnswer), Others: others.share(record.NoAnswer)}
		f.NoAnswerReads = record.Sides{Hit: o.hit[0].share(record.NoAnswer), Others: o.others[0].share(record.NoAnswer)}
		f.NoAnswerWrites = record.Sides{Hit: o.hit[1].share(record.NoAnswer), Others: o.others[1].share(record.NoAnswer)}
		f.WrongAnswer = record.Sides{Hit: hit.share(record.WrongAnswer), Others: others.share(record.WrongAnswer)}
		f.WrongReads = record.Sides{Hit: o.hit[0].share(record.WrongAnswer), Others: o.others[0].share(record.WrongAnswer)}
		f.WrongWrites = record.Sides{Hit: o.hit[1].share(record.WrongAnswer), Others: o.others[1].share(record.WrongAnswer)}
		f.OthersWriteMS = o.othersWrite()
		if normal != nil {
			f.Recovery = o.recovery(*normal, nodes)
			m.Recovery = longer(m.Recovery, f.Recovery)
		}
	}
	return normal
}
