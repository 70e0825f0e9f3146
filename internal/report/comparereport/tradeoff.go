package comparereport

import (
	"cmp"
	"math"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// tradeoff is what a target of a comparison gave up besides correctness.
type tradeoff struct {
	available bool     // it met the availability need, and the performance requirements
	missed    []string // performance requirements
}

// verdictLabels has the word and the mark of each verdict. What went wrong is on the map, or in a footnote.
var verdictLabels = [...]struct {
	word string
	mark mark
}{
	correctness.Correct:        {"correct", markKept},
	correctness.KeptUnpromised: {"unpromised", markUnpromised},
	correctness.KnownIncorrect: {"violated", markViolated},
	correctness.Incorrect:      {"violated", markViolated},
	correctness.LostData:       {"violated", markViolated},
	correctness.NoVerdict:      {"unknown", markUndecided},
	correctness.DidNotRun:      {"unknown", markUndecided},
}

func (c *Compared) verdictWord() string { return verdictLabels[c.assessed.Verdict].word }

// tradeoffText is the name, the position and the outage of a target, for the JSON.
func (c *Compared) tradeoffText() string {
	text := layout.TargetName(c.Target) + ": " + layout.LowerFirst(c.placed.title())
	if outage, hasSides := c.Metrics[runreport.MetricOutage]; hasSides {
		text += " · write outage " + outage.String()
	}
	return text + "."
}

func (c *Comparison) tradeoffOf(t *Compared) tradeoff {
	var result tradeoff
	for need, met := range t.Needs {
		if !met && !isGuarantee(need) {
			result.missed = append(result.missed, need)
		}
	}
	slices.Sort(result.missed)
	result.available = c.servesInTime(t) && len(result.missed) == 0
	return result
}

func isGuarantee(need string) bool { return consistency.CheckGuarantee(harness.Guarantee(need)) == nil }

// servesInTime reports whether a target met the availability need.
func (c *Comparison) servesInTime(t *Compared) bool {
	outage, hasSides := t.Metrics[runreport.MetricOutage]
	switch {
	case !hasSides:
		return runreport.ValueOf(t.Metrics[runreport.MetricAvailability]) >= runreport.MinAvailability
	case c.MaxOutageMS > 0:
		return runreport.ValueOf(outage) <= c.MaxOutageMS
	}
	return !math.IsInf(runreport.ValueOf(outage), 1)
}

// compareResults orders targets by their verdict, and then by whether they met the availability need.
func compareResults(a, b *Compared) int {
	rank := func(t *Compared) int {
		if t.tradeoff.available {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(a.assessed.Verdict, b.assessed.Verdict), cmp.Compare(rank(a), rank(b)))
}

// compareTargets is compareResults, followed by the length of the outage.
func compareTargets(a, b *Compared) int {
	return cmp.Or(compareResults(a, b), cmp.Compare(runreport.ValueOf(a.Metrics[runreport.MetricOutage]), runreport.ValueOf(b.Metrics[runreport.MetricOutage])))
}
