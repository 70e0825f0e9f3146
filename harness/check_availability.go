package harness

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/impact"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// This file measures the time of the clients, for [Needs].Available, the recovery time and the JSON keys about time without a response.
// Reports say who was served with the figures of check_served.go, which a blocked client does not distort.

const (
	// patience is how long a client may wait for an answer, plus [Regions.Allowance]. A longer wait is time without an answer.
	patience = availability.Patience
	// The cluster has recovered when the share of time without an answer is, for a second, at most recoveredSlack above
	// that before the first fault.
	recoveredFor   = time.Second
	recoveredSlack = 0.05
	recoveryStep   = 100 * time.Millisecond
	recoveryLimit  = 10 * time.Minute // a later recovery is not seen
)

// ClientTime divides the time of the clients among their calls, in no order. A call owns the time until the next call of
// its client, and the last one the time until the load ends. A client is a process number modulo the number of clients;
// if that is not known, as for a history from elsewhere, there are no spans. The final reads do not count, and neither do
// calls that were rate limited. Most workers of an [Application] are idle, so all those of a node count as one client.
func (res *Results) ClientTime(h history.History, info RunInfo) iter.Seq[Span] {
	end, wrong := loadEnd(h, info), res.WrongOps()
	limits := requestPatience(h, info)
	return func(yield func(Span) bool) {
		next := make(map[int]time.Duration) // when the next call of a client begins
		for i := range slices.Backward(h.Pairs) {
			p := &h.Pairs[i]
			if info.Concurrency <= 0 || !p.InLoad() || p.Call >= end {
				continue
			}
			all := Span{From: p.Call, To: end, Call: p}
			client := p.Process % info.Concurrency
			if info.Application != nil {
				client = slices.Index(info.Nodes, p.Node)
			}
			if begins, ok := next[client]; ok {
				all.To = begins
			}
			next[client] = p.Call
			if p.RateLimited {
				continue
			}
			if p.Answered() || p.Malformed && wrong[p.Index] {
				all.Answer = RightAnswer
				if wrong[p.Index] {
					all.Answer = WrongAnswer
				}
				if p.Return-p.Call > max(patience, limits[p.F])+info.Regions.Allowance() {
					wait := Span{From: p.Call, To: min(p.Return, all.To), Call: p}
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

// requestPatience returns what replaces the patience for each request of an application. It is nil for a datastore.
func requestPatience(h history.History, info RunInfo) map[string]time.Duration {
	if info.Application == nil {
		return nil
	}
	return impact.Patience(h)
}

// tally adds up the time of clients, in nanoseconds.
type tally [WrongAnswer + 1]float64

// add adds the part of a span that is between two times.
func (t *tally) add(s Span, from, to time.Duration) {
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
func (t tally) share(a Answer) *float64 {
	all := t[NoAnswer] + t[RightAnswer] + t[WrongAnswer]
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
		o.after = make([]tally, max(watched, 0)/recoveryStep)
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
func (o *outage) add(s Span) {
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
	first := int((s.From - o.to) / recoveryStep)
	if s.Call.Call < o.to || first < 0 || first >= len(o.after) {
		return
	}
	if at, ok := o.called[s.Call.Node]; !ok || s.Call.Call-o.to < at {
		o.called[s.Call.Node] = s.Call.Call - o.to
	}
	for i := first; i < len(o.after); i++ {
		begin := o.to + time.Duration(i)*recoveryStep
		if begin >= s.To {
			return
		}
		o.after[i].add(s, begin, begin+recoveryStep)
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
	return new(millis.Of(longest))
}

// recovery returns how long the cluster took to recover. normal is the share without an answer before the first fault.
// While all clients of one of the nodes still wait for calls from before the heal, nothing says that it is back.
func (o *outage) recovery(normal float64, nodes map[string]bool) Recovery {
	var all time.Duration // when a call had begun on each node
	for node := range nodes {
		at, ok := o.called[node]
		if !ok {
			return Recovery{}
		}
		all = max(all, at)
	}
	const steps = int(recoveredFor / recoveryStep)
	var r Recovery
	for i := 0; i+steps <= len(o.after); i++ {
		after := time.Duration(i) * recoveryStep
		silent := sum(o.after[i : i+steps]...).share(NoAnswer)
		switch {
		case silent != nil && *silent > normal+recoveredSlack:
			r.UnrecoveredMS = millis.Of(after + recoveryStep)
		case all < after+recoveryStep:
			return Recovery{RecoveryMS: new(millis.Of(after))}
		}
	}
	return r
}

// measure computes the availability and recovery of the run and of each fault. It needs the findings, which say which
// answers were wrong. It returns the share of the clients' time without an answer before the first fault, or nil if they had
// no time.
func (res *Results) measure(h history.History, info RunInfo) (normal *float64) {
	end := loadEnd(h, info)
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
	for s := range res.ClientTime(h, info) {
		before.add(s, 0, calm)
		since.add(s, first, end)
		nodes[s.Call.Node] = true
		for _, o := range outages {
			o.add(s)
		}
	}
	if silent := since.share(NoAnswer); silent != nil {
		res.Available = new(1 - *silent)
	}
	normal = before.share(NoAnswer)
	for _, o := range outages {
		f := res.fault(o.strike.ID)
		hit, others := sum(o.hit[:]...), sum(o.others[:]...)
		f.NoAnswer = Sides{hit.share(NoAnswer), others.share(NoAnswer)}
		f.NoAnswerReads = Sides{o.hit[0].share(NoAnswer), o.others[0].share(NoAnswer)}
		f.NoAnswerWrites = Sides{o.hit[1].share(NoAnswer), o.others[1].share(NoAnswer)}
		f.WrongAnswer = Sides{hit.share(WrongAnswer), others.share(WrongAnswer)}
		f.WrongReads = Sides{o.hit[0].share(WrongAnswer), o.others[0].share(WrongAnswer)}
		f.WrongWrites = Sides{o.hit[1].share(WrongAnswer), o.others[1].share(WrongAnswer)}
		f.OthersWriteMS = o.othersWrite()
		if normal != nil {
			f.Recovery = o.recovery(*normal, nodes)
			res.Recovery = longer(res.Recovery, f.Recovery)
		}
	}
	return normal
}

// leastRecovery returns how long the recovery took at least, in milliseconds.
func leastRecovery(r Recovery) float64 {
	if r.RecoveryMS != nil {
		return *r.RecoveryMS
	}
	return r.UnrecoveredMS
}

// longer returns the recovery that took longer. One that was not over counts if it took a second at least: faults often
// follow each other too soon.
func longer(a, b Recovery) Recovery {
	switch {
	case b.RecoveryMS == nil && b.UnrecoveredMS < millis.Of(recoveredFor), leastRecovery(a) > leastRecovery(b):
		return a
	}
	return b
}

// WrongOps returns the Index of each operation that a finding proves wrong: all of them if the check names them, and
// otherwise those that its example and its proofs mark.
func (res *Results) WrongOps() map[int]bool {
	wrong := map[int]bool{}
	for _, f := range res.Findings {
		if len(f.Wrong) == 0 && len(f.Ops) > 0 && f.Impossible >= 0 { // a crash has no operations
			wrong[f.Impossible] = true
		}
		for _, p := range f.Proofs {
			wrong[p.Wrong] = true
		}
		for _, i := range f.Wrong {
			wrong[i] = true
		}
	}
	return wrong
}

// missed returns the required figures that the run did not reach, as the user wrote them.
func (res *Results) missed() []string {
	if res.UnreliableTiming != "" {
		return nil
	}
	var missed []string
	need := res.Require
	if need.Available > 0 && res.Available != nil && *res.Available < need.Available {
		missed = append(missed, Needs{Available: need.Available}.String())
	}
	slow := func(f FaultResult) bool { return leastRecovery(f.Recovery) > millis.Of(need.Recovery) }
	if need.Recovery > 0 && slices.ContainsFunc(res.Faults, slow) {
		missed = append(missed, Needs{Recovery: need.Recovery}.String())
	}
	if need.P99 > 0 && res.P99 > millis.Of(need.P99) {
		missed = append(missed, Needs{P99: need.P99}.String())
	}
	return missed
}

// unmeasured says which required figure the run could not measure, or returns "".
func (res *Results) unmeasured() string {
	known := func(f FaultResult) bool {
		return f.RecoveryMS != nil || leastRecovery(f.Recovery) > millis.Of(res.Require.Recovery)
	}
	switch need := res.Require; {
	case need.HasMetrics() && res.UnreliableTiming != "":
		return fmt.Sprintf("the requirement %s could not be checked: %s", need, res.UnreliableTiming)
	case need.Available > 0 && res.Available == nil:
		return fmt.Sprintf("the requirement %s could not be checked, because availability was not measured",
			Needs{Available: need.Available})
	case need.Recovery > 0 && len(res.Faults) == 0:
		return fmt.Sprintf("the requirement %s could not be checked, because no fault was injected", Needs{Recovery: need.Recovery})
	case need.Recovery > 0 && !slices.ContainsFunc(res.Faults, known):
		return fmt.Sprintf("the requirement %s could not be checked, because no fault was followed by enough time to measure recovery; %s",
			Needs{Recovery: need.Recovery}, res.advise("use a longer %s or %s", remedy.Set("interval"), remedy.Set("time-limit")))
	}
	return ""
}

// loadEnd returns when the load ended: for a run that was killed, and for a history from elsewhere, with its last event.
func loadEnd(h history.History, info RunInfo) time.Duration {
	end := info.LoadEnd
	if end > 0 {
		return end
	}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.InLoad() {
			end = max(end, p.Call, p.Return)
		}
	}
	return end
}
