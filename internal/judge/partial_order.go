package judge

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// byProcessOrder has the strongest guarantees that need no real-time order, only the order of each process.
var byProcessOrder = []consistency.Guarantee{consistency.Sequential, consistency.Serializable, consistency.Causal}

// needsOnlyProcessOrder reports whether the order of each process is enough to prove a violation of a guarantee.
func needsOnlyProcessOrder(g consistency.Guarantee) bool {
	return slices.ContainsFunc(byProcessOrder, func(strong consistency.Guarantee) bool { return strong.Includes(g) })
}

// maxRelaxations is for how many processes a relaxed history is checked: see [history.History.Relaxed].
const maxRelaxations = 3

// checkRecordedOrder is [RunChecker] for a history whose order may be partly assumed: see [history.Order]. It reports
// no violation that depends on the assumption, and no guarantee that needs an order that was not recorded.
func checkRecordedOrder(ctx context.Context, checker consistency.Checker, h history.History, budget consistency.Budget,
	required []consistency.Guarantee) (record.Check, consistency.Verdict) {
	if h.Order == history.RealTime {
		return RunChecker(ctx, checker, h, budget)
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(budget.Time, checking.DefaultTimeout))
	defer cancel()

	check, verdict := RunChecker(ctx, checker, h, budget)
	if check.Verdict == consistency.Unknown {
		return check, verdict
	}
	c := partialCheck{checker: checker, h: h, budget: budget, assumed: check}
	c.final = slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return p.Final })
	for _, g := range required {
		separate := g == consistency.Converges || g == consistency.Causal && consistency.Causality(checker) != nil
		if check.Guarantee.Includes(g) && !separate {
			c.required = append(c.required, g)
		}
	}

	if check.Verdict == consistency.Invalid {
		c.confirm(ctx, verdict.Anomalies)
	}
	if check.Verdict == consistency.Invalid || h.Order == history.ProcessOrder {
		verdict.Plant = nil // it would measure the power of the assumed order
	}
	verdict.Anomalies = c.proven
	return c.result(), verdict
}

// partialCheck is the check of a history whose order is partly assumed.
type partialCheck struct {
	checker  consistency.Checker
	h        history.History
	budget   consistency.Budget
	required []consistency.Guarantee // those that this checker decides
	final    bool                    // the history has final reads

	assumed record.Check          // in the assumed order
	relaxed []record.Check        // in orders that are certain
	proven  []consistency.Anomaly // whatever the real order was
}

// confirm collects the anomalies that do not depend on the assumed order, starting from those that were found in it.
func (c *partialCheck) confirm(ctx context.Context, found []consistency.Anomaly) {
	for _, a := range found {
		broken := slices.DeleteFunc(append([]consistency.Guarantee{a.Guarantee}, a.Also...), func(g consistency.Guarantee) bool {
			return !needsOnlyProcessOrder(g)
		})
		if len(broken) > 0 {
			a.Guarantee = broken[0]
			a.Also = broken[1:]
			c.proven = append(c.proven, a)
		}
	}

	// Without times, a relaxed history only shows what the order of one process, the initial state or the final reads show.
	if c.h.Order == history.ProcessOrder {
		ordered := c.has(consistency.Sequential) || c.has(consistency.Serializable) && c.has(consistency.Causal)
		if c.violated() || ordered && c.has(consistency.DefiniteErrors) && !c.final && c.h.Initial == 0 {
			return
		}
	}
	for _, process := range suspects(c.h, found) {
		c.checkRelaxed(ctx, process)
		if c.violated() {
			return
		}
	}
}

// suspects returns a few processes whose operations were wrong in the assumed order.
func suspects(h history.History, found []consistency.Anomaly) []int {
	var processes []int
	for _, a := range found {
		for _, index := range slices.Concat([]int{a.Impossible}, a.Wrong) {
			if p := h.Find(index); p != nil && !slices.Contains(processes, p.Process) {
				processes = append(processes, p.Process)
			}
			if len(processes) == maxRelaxations {
				return processes
			}
		}
	}
	if len(processes) == 0 {
		return []int{-1} // no process keeps its order
	}
	return processes
}

// checkRelaxed adds the anomalies of the history in which only one process keeps all of its order.
func (c *partialCheck) checkRelaxed(ctx context.Context, process int) {
	relaxed, original := c.h.Relaxed(process)
	check, verdict := RunChecker(ctx, c.checker, relaxed, c.budget)
	c.relaxed = append(c.relaxed, check)

	for _, a := range verdict.Anomalies {
		same := slices.IndexFunc(c.proven, func(b consistency.Anomaly) bool { return b.Name == a.Name })
		if same < 0 {
			c.proven = append(c.proven, reindexed(a, c.h, original))
			continue
		}
		c.proven[same].Also = slices.Concat(c.proven[same].Also, []consistency.Guarantee{a.Guarantee}, a.Also)
	}
}

// reindexed returns an anomaly of a relaxed history with the indices that its operations have in h.
func reindexed(a consistency.Anomaly, h history.History, original map[int]int) consistency.Anomaly {
	all := func(indices []int) []int {
		mapped := make([]int, len(indices))
		for i, index := range indices {
			mapped[i] = original[index]
		}
		return mapped
	}
	focus := func(f consistency.Focus) consistency.Focus {
		if f.Missed != nil {
			f.Missed = new(original[*f.Missed])
		}
		return f
	}

	a.Witness = slices.Clone(a.Witness)
	for i := range a.Witness {
		p := &a.Witness[i]
		p.Index = original[p.Index]
		p.End = h.Find(p.Index).End
	}
	slices.SortFunc(a.Witness, func(p, q history.Pair) int { return cmp.Compare(p.Index, q.Index) })

	if a.Impossible >= 0 {
		a.Impossible = original[a.Impossible]
	}
	a.Focus = focus(a.Focus)
	a.Wrong = all(a.Wrong)
	a.Proofs = slices.Clone(a.Proofs)
	for i := range a.Proofs {
		p := &a.Proofs[i]
		p.Wrong = original[p.Wrong]
		p.Ops = all(p.Ops)
		p.Focus = focus(p.Focus)
	}
	return a
}

// has reports whether the history has a guarantee in the assumed order.
func (c *partialCheck) has(g consistency.Guarantee) bool {
	if c.assumed.Verdict == consistency.Valid {
		return c.assumed.Guarantee.Includes(g)
	}
	session := g == consistency.ReadYourWrites || g == consistency.MonotonicReads
	return c.assumed.Weaker[g] == consistency.Valid || session && c.h.Order == history.ProcessOrder && c.has(consistency.Sequential)
}

// breaks reports whether a proven anomaly breaks a guarantee.
func (c *partialCheck) breaks(g consistency.Guarantee) bool {
	return slices.ContainsFunc(c.proven, func(a consistency.Anomaly) bool { return a.Breaks(g) })
}

// violated reports whether the verdict is certain to be a violation.
func (c *partialCheck) violated() bool {
	return len(c.required) == 0 && len(c.proven) > 0 || slices.ContainsFunc(c.required, c.breaks)
}

// checkable reports whether the history records enough of its order to show that it has a guarantee.
func (c *partialCheck) checkable(g consistency.Guarantee) bool {
	switch {
	case c.h.Order == history.TiedTimes, g == consistency.DefiniteErrors:
		return true
	case g == consistency.Durable, g == consistency.ExactlyOnce:
		return c.final
	case g == consistency.ReadYourWrites, g == consistency.MonotonicReads:
		return hasSessions(c.h)
	}
	return needsOnlyProcessOrder(g)
}

// hasSessions reports whether any process has more than one operation.
func hasSessions(h history.History) bool {
	seen := make(map[int]bool)
	for i := range h.Pairs {
		process := h.Pairs[i].Process
		if seen[process] {
			return true
		}
		seen[process] = true
	}
	return false
}

// holds reports whether the history has a guarantee, as far as its order is recorded. With tied times it is enough that
// the relaxed histories have it, as for porcupine, if the order of the processes was checked as well.
func (c *partialCheck) holds(g consistency.Guarantee) bool {
	if !c.checkable(g) || c.breaks(g) {
		return false
	}
	if c.has(g) {
		return true
	}
	if c.h.Order != history.TiedTimes || len(c.relaxed) == 0 {
		return false
	}

	for _, check := range c.relaxed {
		if check.Verdict != consistency.Valid && check.Weaker[g] != consistency.Valid {
			return false
		}
	}
	return !slices.ContainsFunc(byProcessOrder, func(weak consistency.Guarantee) bool { return g.Includes(weak) && !c.has(weak) })
}

// whyUnknown says why a guarantee neither holds nor is broken.
func (c *partialCheck) whyUnknown(g consistency.Guarantee) string {
	switch {
	case c.h.Order == history.TiedTimes:
		return "the result depends on the order of operations that have equal timestamps; record timestamps at a finer resolution"
	case (g == consistency.ReadYourWrites || g == consistency.MonotonicReads) && !c.checkable(g):
		return "no process has more than one operation; record which process performed each operation"
	}
	return "the file does not record the order of operations across processes; record a start and an end time for each operation"
}

// result returns the check of the recorded order.
func (c *partialCheck) result() record.Check {
	check := c.assumed
	check.Weaker = map[consistency.Guarantee]consistency.Validity{}
	check.WhyUnknown = map[consistency.Guarantee]string{}
	if len(c.proven) > 0 {
		c.describeViolation(&check)
		return check
	}

	// By default, a history is held to the strongest guarantees that it can show.
	shown := []consistency.Guarantee{check.Guarantee}
	if c.h.Order == history.ProcessOrder {
		shown = slices.DeleteFunc(slices.Clone(byProcessOrder), func(g consistency.Guarantee) bool { return !check.Guarantee.Includes(g) })
	}
	if len(shown) == 0 { // the checker is not about an order
		if check.Verdict == consistency.Invalid {
			check.Verdict = consistency.Unknown
			check.Reason = "the history is invalid if operations ran in the order of the file's lines, but " + c.whyUnknown(check.Guarantee)
		}
		return check
	}

	lacks := func(g consistency.Guarantee) bool { return !c.holds(g) }
	if len(c.required) > 0 && (slices.ContainsFunc(c.required, lacks) || slices.ContainsFunc(shown, lacks)) {
		shown = c.required
	}
	if i := slices.IndexFunc(shown, lacks); i >= 0 {
		check.Verdict = consistency.Unknown
		check.Reason = fmt.Sprintf("the check for %s was inconclusive: %s", shown[i], c.whyUnknown(shown[i]))
		return check
	}

	if check.Verdict == consistency.Invalid || check.Guarantee != shown[0] {
		noun := "guarantee"
		if len(shown) > 1 {
			noun = "guarantees"
		}
		check.Reason = fmt.Sprintf("the history of %s satisfies the %s %s", prose.Counted(check.Ops, "operation"),
			strings.Join(prose.Words(shown), " and "), noun)
	}
	if !slices.Contains(shown, check.Guarantee) {
		check.Reason += fmt.Sprintf("; the file does not record enough ordering to check the %s guarantee", check.Guarantee)
	}
	if check.Name == string(check.Guarantee) {
		check.Name = string(shown[0])
	}
	check.Verdict = consistency.Valid
	check.Guarantee = shown[0]
	return check
}

// describeViolation fills in the reason and the weaker guarantees of a history with proven anomalies.
func (c *partialCheck) describeViolation(check *record.Check) {
	var names []string
	for _, a := range c.proven {
		names = append(names, a.Name)
	}
	check.Reason = strings.Join(names, ", ")

	for _, g := range consistency.Guarantees() {
		switch {
		case g == check.Guarantee || g == consistency.Converges || !check.Guarantee.Includes(g):
		case g == consistency.ExactlyOnce && !slices.Contains(c.required, g): // see [consistency.IsNeeded]
		case c.breaks(g):
			check.Weaker[g] = consistency.Invalid
		case c.holds(g):
			check.Weaker[g] = consistency.Valid
		default:
			check.WhyUnknown[g] = c.whyUnknown(g)
		}
	}
}
