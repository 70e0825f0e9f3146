package harness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

func findingOf(a Anomaly, check Check, strikes []history.Strike) Finding {
	res := Finding{
		Name: a.Name, Guarantee: cmp.Or(a.Guarantee, check.Guarantee), Also: a.Also, Check: check.Name, Key: a.Key,
		Summary: a.Summary, Explanation: a.Explanation, Count: max(a.Count, 1), AtLeast: a.AtLeast, Of: a.Of,
		Wrong: a.Wrong, StaleMS: milliseconds(a.Staleness), Impossible: a.Impossible, Proofs: keptProofs(a.Proofs),
		Focus: a.Focus,
	}
	if res.Summary == "" {
		res.Summary = a.Name
		if res.Count > 1 {
			res.Summary = fmt.Sprintf("%s, %d times", a.Name, res.Count)
		}
	}
	res.show(slices.Clone(a.Witness), strikes)
	return res
}

// show makes some operations the example.
func (f *Finding) show(witness []history.Pair, strikes []history.Strike) {
	f.Ops, f.Faults, f.Events = []OpResult{}, []int{}, nil
	slices.SortFunc(witness, func(p, q history.Pair) int { return p.Index - q.Index })
	var from, to time.Duration
	for i, p := range witness {
		if i == 0 {
			from = p.Call
		}
		to = max(to, p.Call)
		if p.Returned() {
			to = max(to, p.Return)
		}
		f.Ops = append(f.Ops, OpResultOf(p))
	}
	f.At = completionOf(witness)
	if len(witness) > 0 {
		f.during(strikes, from, to)
	}
}

// completionOf returns when some operations had shown all that they show. An indeterminate operation counts from its invocation.
func completionOf(ops []history.Pair) (at time.Duration) {
	for _, op := range ops {
		at = max(at, op.Call)
		if op.Returned() && op.Outcome != history.Info {
			at = max(at, op.Return)
		}
	}
	return at
}

// showEarliest makes the earliest proof of each finding its example, because later ones may only follow from it. The examples of lost
// data and of divergence all end in the final reads, so the checker's choice stays.
func (res *Results) showEarliest(h history.History) {
	for i, f := range res.Findings {
		if f.Guarantee == Durable || f.Guarantee == Converges {
			continue
		}
		for _, p := range f.Proofs {
			if completionOf(operationsOf(p, h)) < res.Findings[i].At {
				res.Findings[i] = f.WithExample(p, h, nil)
			}
		}
	}
}

// attachEvents adds the events around its example to each finding.
func (res *Results) attachEvents(events []Event) {
	for i := range res.Findings {
		res.Findings[i].attach(events)
	}
}

// attach adds what happened to the nodes around the example: changes of leader, starts and ends of
// processes, and pauses of capsize itself.
func (f *Finding) attach(events []Event) {
	for _, e := range events {
		at := milliseconds(e.At)
		isRemark := slices.Contains([]EventKind{Noticed, StepOmitted, Unsimulated, CallRefused, NodeThreaded}, e.Kind)
		if !isRemark && len(f.Ops) > 0 && at >= f.Ops[0].CallMS-1000 && at <= f.end() {
			f.Events = append(f.Events, e)
		}
	}
}

// end returns when the last operation of the example ended.
func (f *Finding) end() float64 {
	end := 0.0
	for _, op := range f.Ops {
		end = max(end, op.CallMS)
		if op.ReturnMS != nil && op.Outcome != history.Info {
			end = max(end, *op.ReturnMS)
		}
	}
	return end
}

// during adds the faults that were on at some moment of [from, to].
func (f *Finding) during(strikes []history.Strike, from, to time.Duration) {
	for _, s := range strikes {
		if s.Overlaps(from, to) {
			f.Faults = append(f.Faults, s.ID)
		}
	}
}

func keptProofs(all []Proof) []Proof {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b Proof) int { return a.Wrong - b.Wrong })
	return Spread(slices.CompactFunc(all, func(a, b Proof) bool { return a.Wrong == b.Wrong }), MaxProofs)
}

// WithExample returns the finding with one of its proofs as its example.
func (f Finding) WithExample(p Proof, h history.History, events []Event) Finding {
	f.Key, f.Explanation, f.Impossible = p.Key, p.Explanation, p.Wrong
	f.Focus = p.Focus
	f.show(operationsOf(p, h), h.Strikes)
	f.attach(events)
	return f
}

// operationsOf returns the operations of a proof, in the order of their invocations.
func operationsOf(p Proof, h history.History) []history.Pair {
	var ops []history.Pair
	for _, index := range slices.Sorted(slices.Values(p.Ops)) {
		if op := h.Find(index); op != nil {
			ops = append(ops, *op)
		}
	}
	return ops
}
