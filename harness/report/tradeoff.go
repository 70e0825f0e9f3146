package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/correctness"
)

// tradeoff is what a target of a comparison gave up besides correctness.
type tradeoff struct {
	available bool     // it met the availability need, and the performance requirements
	missed    []string // performance requirements
}

// knownViolationMark refers to the legend of the terminal's table, because the runs in the table do not show the violation.
const knownViolationMark = "†"

// groups has the name of each verdict, a shorter one for the terminal, its mark, and the class that gives it a color.
var groups = [...]struct {
	name, brief string
	mark        mark
	class       string
}{
	correctness.Correct:        {"Correct", "correct", markKept, "valid"},
	correctness.KeptUnpromised: {"Kept, but not promised", "unpromised", markUnpromised, "slow"},
	correctness.KnownIncorrect: {"Known violation", "incorrect" + knownViolationMark, markViolated, "allowed"},
	correctness.Incorrect:      {"Incorrect results", "incorrect", markViolated, "allowed"},
	correctness.LostData:       {"Lost writes", "lost writes", markViolated, "violation"},
	correctness.NoVerdict:      {"No verdict", "no verdict", markUndecided, "unknown"},
	correctness.DidNotRun:      {"Did not run", "did not run", markUndecided, "unknown"},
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

func isGuarantee(need string) bool { return harness.CheckGuarantee(harness.Guarantee(need)) == nil }

// servesInTime reports whether a target met the availability need.
func (c *Comparison) servesInTime(t *Compared) bool {
	outage, hasSides := t.Metrics[metricOutage]
	switch {
	case !hasSides:
		return t.Metrics[metricAvailability].value >= minAvailability
	case c.MaxOutageMS > 0:
		return outage.value <= c.MaxOutageMS
	}
	return !math.IsInf(outage.value, 1)
}

func (c *Compared) unpromisedText() string {
	return "does not promise the " + clean(strings.Join(c.assessed.Unpromised(), " or "), 200) + " guarantee"
}

// compareResults orders targets by their group, and then by whether they met the availability need.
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
	return cmp.Or(compareResults(a, b), cmp.Compare(a.Metrics[metricOutage].value, b.Metrics[metricOutage].value))
}
