package harness

import (
	"fmt"
	"slices"
	"strings"
)

// BrokenPromise returns the promise that a finding breaks, or "". Among several, it prefers the guarantee that the finding's check is
// about, so that a record lost from a log breaks ordered-log rather than linearizable.
func (res *Results) BrokenPromise(f Finding) Guarantee {
	for _, c := range res.Checks {
		if c.Name == f.Check && slices.Contains(res.Promises, c.Guarantee) && f.Breaks([]Guarantee{c.Guarantee}) != "" {
			return c.Guarantee
		}
	}
	return f.Breaks(res.Promises)
}

// followsFromWipe reports whether a wipe of a majority explains a finding. No system can keep what was on those disks, and a log that
// starts again uses its offsets again.
func (res *Results) followsFromWipe(f *Finding) bool {
	if !res.wiped || !slices.Contains([]Guarantee{Durable, OneOrder, Gapless, InOrder}, f.Guarantee) {
		return false
	}
	if f.Guarantee == Durable {
		return true // even an early example counts as a loss only because the write was missing at the end
	}
	if len(f.Ops) == 1 {
		return false // the operation is impossible by itself, such as the delivery of a record that nobody wrote
	}
	afterWipe := func(op OpResult) bool { return op.ReturnMS == nil || *op.ReturnMS >= milliseconds(res.wipedAt) }
	return len(f.Ops) == 0 || slices.ContainsFunc(f.Ops, afterWipe)
}

// narrowedTo makes an inconclusive check valid, if it has verified all of its guarantees that are promised or required.
func (c Check) narrowedTo(info RunInfo) Check {
	held := slices.DeleteFunc(slices.Concat(info.Promises, info.Require.Guarantees), func(g Guarantee) bool { return !c.Guarantee.Includes(g) })
	isOpen := func(g Guarantee) bool { return c.Weaker[g] != Valid }
	// Without promises, the check's own guarantee is promised. Without WhyUnknown, the doubt may concern the whole history.
	if c.Verdict != Unknown || len(info.Promises) == 0 || len(c.WhyUnknown) == 0 || len(held) == 0 || slices.ContainsFunc(held, isOpen) {
		return c
	}

	slices.Sort(held)
	held = slices.Compact(held)
	c.Reason = fmt.Sprintf("the history of %s satisfies %s; the check for %s was inconclusive: %s",
		Counted(c.Ops, "operation"), strings.Join(words(held), ", "), c.Guarantee, c.Reason)
	c.Verdict = Valid
	c.Guarantee = held[0]
	return c
}
