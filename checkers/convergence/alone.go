package convergence

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Alone returns the checker of a workload whose sets or counters promise nothing but [harness.Converges]. Unlike [Checker], it does
// not rely on a stronger check beside it: it measures its own detection power, and also checks a cluster of one node.
func Alone(steps Steps) consistency.Checker { return aloneChecker{steps} }

type aloneChecker struct{ steps Steps }

func (aloneChecker) Name() string { return "converges" }

func (aloneChecker) Guarantee() consistency.Guarantee { return consistency.Converges }

// Convergence implements [harness.Replicated].
func (c aloneChecker) Convergence() consistency.Checker { return c }

func (c aloneChecker) Check(_ context.Context, h history.History) (consistency.Verdict, error) {
	v, err := c.check(h)
	if v.Validity == consistency.Valid {
		v.Plant = func(op int) []consistency.Violation { return c.violations(h, op) }
	}
	if v.Validity != consistency.Unknown {
		v.Ledger = c.ledger(h)
	}
	return v, err
}

func (c aloneChecker) check(h history.History) (consistency.Verdict, error) {
	if !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return p.Final && p.Outcome == history.OK }) {
		return consistency.Verdict{Reason: "no final read succeeded, so convergence could not be checked"}, nil
	}
	r := reader{steps: c.steps, byKey: map[string]*object{}, allowSingle: true}
	if missing, err := r.read(h); err != nil || missing != "" {
		return consistency.Verdict{Reason: missing}, err
	}
	return r.verdict(), nil
}

// violations offers to lose an acknowledged addition on every replica.
func (c aloneChecker) violations(h history.History, op int) []consistency.Violation {
	p := &h.Pairs[op]
	steps, _ := c.steps(nil, p) // the check has accepted it
	if p.Outcome != history.OK || len(steps) != 1 || steps[0].Act != Add && steps[0].Act != Increase {
		return nil
	}
	return []consistency.Violation{{Kind: consistency.LostWrite, Try: func() consistency.Planted {
		if v, _ := c.check(without(h, steps[0])); v.Validity == consistency.Invalid {
			return consistency.Found
		}
		return consistency.Missed
	}}}
}

// without returns a copy of the history whose final reads lack an addition.
func without(h history.History, lost Step) history.History {
	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if !p.Final || p.Outcome != history.OK || p.Key != lost.Key {
			continue
		}
		if lost.Act == Increase {
			sum, _ := p.Output.(int64)
			p.Output = sum - number(step{Step: lost})
			continue
		}
		elements, _ := history.Elements(p.Output)
		isLost := func(e any) bool { return history.Identity(e) == history.Identity(lost.Value) }
		p.Output, _ = history.Normalize(slices.DeleteFunc(slices.Clone(elements), isLost))
	}
	return h
}
