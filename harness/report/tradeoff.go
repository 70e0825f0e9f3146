package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// tradeoff is what a target of a comparison kept and what it gave up.
type tradeoff struct {
	availability
	group     group
	level     consistencyLevel
	anomaly   *observedAnomaly // the one that determines the level; nil if there was none
	available bool             // it met the availability need
	missed    []string         // performance requirements
}

// group is a heading of a comparison. The best come first.
type group int

const (
	keptBoth group = iota
	keptBothUnpromised
	onlyCorrect
	onlyAvailable
	keptNeither
	incorrectUnmeasured
	noVerdict
	didNotRun
)

var groupNames = [...]string{
	"Correct and available", "Correct and available in these runs, but not promised", "Correct, but not available enough",
	"Available, but not correct", "Neither correct nor available", "Not correct", "No verdict", "Did not run",
}

// consistencyLevel classifies the worst that the runs of a target showed. The best comes first.
type consistencyLevel int

const (
	noAnomaly        consistencyLevel = iota
	toleratedAnomaly                  // it breaks no promise and none of the required guarantees
	incorrectResult
	lostWrite
)

// observedAnomaly is a finding, with the run that showed it.
type observedAnomaly struct {
	harness.Finding
	level  consistencyLevel
	trial  Trial // "" in a run with the comparison's own faults
	folder string
}

// assess weighs the consistency of a target against its availability.
func (c *Comparison) assess(t *Compared) tradeoff {
	result := tradeoff{anomaly: t.worstAnomaly(), availability: t.availability()}
	if result.anomaly != nil {
		result.level = result.anomaly.level
	}
	for need, met := range t.Needs {
		if !met && !isGuarantee(need) {
			result.missed = append(result.missed, need)
		}
	}
	slices.Sort(result.missed)
	inTime := c.MaxOutageMS == 0 || result.outageMS <= c.MaxOutageMS
	result.available = result.resumed && inTime && len(result.missed) == 0
	result.group = t.groupFor(result)
	return result
}

func isGuarantee(need string) bool { return harness.CheckGuarantee(harness.Guarantee(need)) == nil }

func (c *Compared) groupFor(t tradeoff) group {
	incorrect := t.level >= incorrectResult
	switch {
	case c.Runs == 0:
		return didNotRun
	case incorrect && len(c.measured) == 0:
		return incorrectUnmeasured
	case incorrect && t.available:
		return onlyAvailable
	case incorrect:
		return keptNeither
	case len(c.Open) > 0 || len(c.measured) == 0 || slices.ContainsFunc(suspectCauses, c.outcomes.Has):
		return noVerdict
	case !t.available:
		return onlyCorrect
	case len(c.unpromised()) > 0:
		return keptBothUnpromised
	}
	return keptBoth
}

// minAvailability is the fraction of time in which clients need responses if the write outage does not describe a target.
const minAvailability = 0.5

// availability is how a target served the majority side.
type availability struct {
	outageMS float64
	resumed  bool // before the fault healed
}

// availability returns the write outage or, if that understates the downtime, the clients' time without a response.
func (c *Compared) availability() availability {
	outage, hasSides := c.Metrics[metricOutage]
	if !hasSides {
		return availability{resumed: c.Metrics[metricAvailability].value >= minAvailability}
	}

	if !outage.partial {
		return availability{outageMS: outage.value, resumed: !math.IsInf(outage.value, 1)}
	}
	var late []float64
	for _, in := range c.measured {
		late = append(late, lateAvailability(in))
	}
	return availability{outageMS: outage.value, resumed: median(late) >= minAvailability}
}

// lateAvailability returns the availability of the majority side in the last quarter of the faults.
func lateAvailability(in Input) float64 {
	faults := measuredFaults(in)
	for i, f := range faults {
		faults[i].StartMS += 0.75 * (healed(f, milliseconds(loadLength(in))) - f.StartMS)
	}
	kinds := during(in, faults)
	return value(sum(kinds[0][1], kinds[1][1]).answered())
}

func meanFaultLength(in Input) float64 {
	var lengths []float64
	for _, f := range measuredFaults(in) {
		lengths = append(lengths, healed(f, milliseconds(loadLength(in)))-f.StartMS)
	}
	return mean(lengths)
}

// worstAnomaly returns the anomaly that the headline names. At the same level, a partition run precedes the additional runs.
func (c *Compared) worstAnomaly() (worst *observedAnomaly) {
	consider := func(a observedAnomaly) {
		lostMore := worst != nil && a.level == lostWrite && a.trial == worst.trial && a.Count > worst.Count
		if worst == nil || a.level > worst.level || lostMore {
			worst = &a
		}
	}
	// The run that the row shows comes first, so that the headline and the row state the same count.
	for _, in := range slices.Concat([]Input{c.shown}, c.runs) {
		for _, f := range in.Results.Findings {
			consider(c.observe(f, in, ""))
		}
	}
	for _, t := range c.trials {
		if t.anomaly != nil {
			consider(*t.anomaly)
		}
	}
	return worst
}

// observe classifies a finding. If the user required no guarantee, every anomaly counts as incorrect.
func (c *Compared) observe(f harness.Finding, in Input, trial Trial) observedAnomaly {
	a := observedAnomaly{Finding: f, level: incorrectResult, trial: trial, folder: in.Folder}
	if losesData(f) {
		a.level = lostWrite
		a.Count, a.AtLeast = lostWrites(in)
	}

	isTolerated := c.requiresGuarantee() && !f.Promised && len(c.brokenNeeds(f)) == 0
	// A lost write is tolerated only in an additional run, even if durability is not required.
	if isTolerated && (a.level != lostWrite || trial != "") {
		a.level = toleratedAnomaly
	}
	return a
}

func (c *Compared) requiresGuarantee() bool {
	for need := range c.standings {
		if isGuarantee(need) {
			return true
		}
	}
	return false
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

// compareTargets orders the rows: by group, then by consistency, and then by the length of the outage.
func compareTargets(a, b *Compared) int {
	return cmp.Or(
		cmp.Compare(a.tradeoff.group, b.tradeoff.group),
		cmp.Compare(a.tradeoff.level, b.tradeoff.level),
		cmp.Compare(a.tradeoff.outageMS, b.tradeoff.outageMS),
	)
}
