package report

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// tradeoff is what a target of a comparison kept and what it gave up.
type tradeoff struct {
	group     group
	anomaly   *observedAnomaly // the worst, even if it is tolerated; nil if there was none
	known     string           // a known violation of a required guarantee
	available bool             // it met the availability need, and the performance requirements
	missed    []string         // performance requirements
}

// group is the verdict on a target. The best comes first.
type group int

const (
	correct group = iota
	keptUnpromised
	knownIncorrect
	incorrect
	lostData
	noVerdict
	didNotRun
)

// groups has the name of each group, its mark, and the class that gives it a color.
var groups = [...]struct {
	name  string
	mark  mark
	class string
}{
	correct:        {"Correct", markKept, "valid"},
	keptUnpromised: {"Kept, but not promised", markUnpromised, "slow"},
	knownIncorrect: {"Known violation", markViolated, "allowed"},
	incorrect:      {"Incorrect results", markViolated, "allowed"},
	lostData:       {"Lost writes", markViolated, "violation"},
	noVerdict:      {"No verdict", markUndecided, "unknown"},
	didNotRun:      {"Did not run", markUndecided, "unknown"},
}

// isKept reports whether there is a verdict, and no counterexample.
func (g group) isKept() bool { return g <= keptUnpromised }

func (g group) hasVerdict() bool { return g < noVerdict }

// assess weighs the consistency of a target against its availability.
func (c *Comparison) assess(t *Compared) tradeoff {
	result := tradeoff{anomaly: t.worstAnomaly(), known: t.knownViolation()}
	for need, met := range t.Needs {
		if !met && !isGuarantee(need) {
			result.missed = append(result.missed, need)
		}
	}
	slices.Sort(result.missed)
	result.available = c.servesInTime(t) && len(result.missed) == 0
	result.group = t.groupFor(result)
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

func (c *Compared) groupFor(t tradeoff) group {
	switch {
	case c.Runs == 0:
		return didNotRun
	case t.anomaly != nil && t.anomaly.level == lostWrite:
		return lostData
	case t.anomaly != nil && t.anomaly.isViolation():
		return incorrect
	case t.known != "":
		return knownIncorrect
	case c.hasOpenCell():
		return noVerdict
	case len(c.unpromised()) > 0:
		return keptUnpromised
	}
	return correct
}

// knownViolation returns the first known violation that would count if a run showed it, or "".
func (c *Compared) knownViolation() string {
	for _, g := range slices.Sorted(maps.Keys(c.KnownViolations)) {
		if levelOf(harness.Finding{Guarantee: g}, Swarm, c.required) > toleratedAnomaly {
			return clean(c.KnownViolations[g], 300)
		}
	}
	return ""
}

// unpromised returns the guarantees that the target was checked for and kept, but does not promise.
func (c *Compared) unpromised() []string {
	if g := c.checkedBeyondPromises(); g != "" && c.BadRuns == 0 {
		return []string{string(g)}
	}
	return c.Unpromised
}

func (c *Compared) unpromisedText() string {
	return "does not promise the " + clean(strings.Join(c.unpromised(), " or "), 200) + " guarantee"
}

// compareResults orders targets by their group, and then by whether they met the availability need.
func compareResults(a, b *Compared) int {
	rank := func(t *Compared) int {
		if t.tradeoff.available {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(a.tradeoff.group, b.tradeoff.group), cmp.Compare(rank(a), rank(b)))
}

// compareTargets is compareResults, followed by the length of the outage.
func compareTargets(a, b *Compared) int {
	return cmp.Or(compareResults(a, b), cmp.Compare(a.Metrics[metricOutage].value, b.Metrics[metricOutage].value))
}
