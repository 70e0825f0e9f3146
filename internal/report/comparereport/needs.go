package comparereport

import (
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

func evidenceOf(trial Trial, in figure.Input) correctness.Run {
	evidence := correctness.Run{Kind: correctness.Kind(trial), Results: in.Results, Folder: in.Folder}
	evidence.Lost, evidence.AtLeast = runreport.LostWrites(in)
	return evidence
}

// assess derives everything that depends on the verdict from all runs so far, so they may be added in any order.
func (c *Compared) assess() {
	e := correctness.Evidence{Runs: c.evidence, Known: c.KnownViolations, IsEasier: len(c.Spared) > 0}
	if c.Search != nil {
		e.Search = &correctness.Search{Runs: c.Search.Runs(), Passed: len(c.Search.Passed)}
	}
	c.assessed = correctness.Assess(e)
	c.assessed.Known = layout.Clean(c.assessed.Known, 300)

	c.Needs = map[string]bool{}
	for _, need := range c.assessed.NeedsWith(correctness.NeedHeld, correctness.NeedBroken) {
		c.Needs[need] = c.assessed.Needs[need] == correctness.NeedHeld
	}
	c.Open = c.assessed.NeedsWith(correctness.NeedUnchecked, correctness.NeedUndecided)
	c.Unpromised = c.assessed.NeedsWith(correctness.NeedUnpromised)

	for i := range c.trials {
		c.describeTrial(&c.trials[i])
	}
}

// needsText marks each requirement. Only one that is promised and was checked gets a tick.
func (c *Compared) needsText() string {
	var all []string
	for _, need := range slices.Sorted(maps.Keys(c.Needs)) {
		mark := markViolated
		if c.Needs[need] {
			mark = markKept
		}
		all = append(all, string(mark)+" "+need)
	}
	for _, need := range c.Open {
		all = append(all, string(markUndecided)+" "+need)
	}
	if len(c.Unpromised) > 0 {
		all = append(all, string(markUnpromised)+" "+prose.And(c.Unpromised)+": not promised, but no violation seen")
	}
	return layout.Clean(strings.Join(all, ", "), 400)
}
