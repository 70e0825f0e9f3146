package harness

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// ClientTime divides the time of the clients among their calls, in no order. A call owns the time until the next call of
// its client, and the last one the time until the load ends. A client is a process number modulo the number of clients;
// if that is not known, as for a history from elsewhere, there are no spans. The final reads do not count, and neither do
// calls that were rate limited. Most workers of an [Application] are idle, so all those of a node count as one client.
func (res *Results) ClientTime(h history.History, info RunInfo) iter.Seq[Span] {
	end, wrong := facts.LoadEnd(h, info), res.WrongOps()
	limits := facts.RequestPatience(h, info)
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
				if p.Return-p.Call > max(facts.Patience, limits[p.F])+info.Regions.Allowance() {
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

// measure computes the availability and recovery of the run and of each fault. It needs the findings, which say which
// answers were wrong. It returns the share of the clients' time without an answer before the first fault, or nil if they had
// no time.
func (res *Results) measure(h history.History, info RunInfo) (normal *float64) {
	end := facts.LoadEnd(h, info)
	calm, first := end, end // when the first fault began, and when it was in effect
	var outages []*facts.Outage
	for _, s := range h.Strikes {
		if s.Struck() {
			calm, first = min(calm, s.Began), min(first, s.Start)
			outages = append(outages, facts.NewOutage(s, h.Strikes, end))
		}
	}
	if len(outages) == 0 {
		first = 0
	}
	var before, since facts.Tally
	nodes := map[string]bool{} // those with clients
	for s := range res.ClientTime(h, info) {
		before.Add(s, 0, calm)
		since.Add(s, first, end)
		nodes[s.Call.Node] = true
		for _, o := range outages {
			o.Add(s)
		}
	}
	if silent := since.Share(NoAnswer); silent != nil {
		res.Available = new(1 - *silent)
	}
	normal = before.Share(NoAnswer)
	for _, o := range outages {
		f := res.fault(o.Strike.ID)
		hit, others := facts.Sum(o.Hit[:]...), facts.Sum(o.Others[:]...)
		f.NoAnswer = Sides{hit.Share(NoAnswer), others.Share(NoAnswer)}
		f.NoAnswerReads = Sides{o.Hit[0].Share(NoAnswer), o.Others[0].Share(NoAnswer)}
		f.NoAnswerWrites = Sides{o.Hit[1].Share(NoAnswer), o.Others[1].Share(NoAnswer)}
		f.WrongAnswer = Sides{hit.Share(WrongAnswer), others.Share(WrongAnswer)}
		f.WrongReads = Sides{o.Hit[0].Share(WrongAnswer), o.Others[0].Share(WrongAnswer)}
		f.WrongWrites = Sides{o.Hit[1].Share(WrongAnswer), o.Others[1].Share(WrongAnswer)}
		f.OthersWriteMS = o.OthersWrite()
		if normal != nil {
			f.Recovery = o.Recovery(*normal, nodes)
			res.Recovery = facts.Longer(res.Recovery, f.Recovery)
		}
	}
	return normal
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
	slow := func(f FaultResult) bool { return facts.LeastRecovery(f.Recovery) > millis.Of(need.Recovery) }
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
		return f.RecoveryMS != nil || facts.LeastRecovery(f.Recovery) > millis.Of(res.Require.Recovery)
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
