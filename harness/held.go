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
