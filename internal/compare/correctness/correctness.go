// Package correctness decides whether a setting of a comparison is correct. The table, the picture, the sentences and the requirements of
// a comparison all show the result of [Assess], so they cannot disagree.
package correctness

import (
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// Evidence is everything that is known about one setting.
type Evidence struct {
	Runs   []Run
	Search *Search // nil if there was none
	// Known describes the violations that were found elsewhere.
	Known map[harness.Guarantee]string
	// IsEasier is true if the runs left out operations with which other settings were tested. They can then only
	// refute.
	IsEasier bool
}

// Search counts the runs of a simulated search, few of which are kept.
type Search struct{ Runs, Passed int }

// EnoughSearchRuns is how many runs a search must have passed to support a recommendation. They rule out a failure rate of 10%.
const EnoughSearchRuns = 30

// Verdict is the result for a setting. The best comes first.
type Verdict int

// The verdicts.
const (
	Correct Verdict = iota + 1 // it promises the required guarantees, and every run has kept them
	KeptUnpromised
	KnownIncorrect
	Incorrect
	LostData
	NoVerdict
	DidNotRun
)

// IsKept reports whether there is a verdict, and no counterexample.
func (v Verdict) IsKept() bool { return v == Correct || v == KeptUnpromised }

// IsViolated reports whether there is a counterexample.
func (v Verdict) IsViolated() bool { return v == KnownIncorrect || v == Incorrect || v == LostData }

// IsDecided reports whether the setting has either kept or violated the requirements.
func (v Verdict) IsDecided() bool { return v.IsKept() || v.IsViolated() }

// Assessment is the verdict on a setting, with its grounds.
type Assessment struct {
	Verdict Verdict
	Cells   map[Kind]Cell
	Needs   map[string]Standing // by requirement, such as durable or recovery=5s

	Anomalies []*Anomaly // the worst of each run, or nil for a run without any
	Worst     *Anomaly   // of all runs, even if it is tolerated; nil if there was none
	Known     string     // a known violation of a required guarantee

	// BeyondPromises is the guarantee that the runs were checked for and kept, if the user required none and the setting does not promise it.
	BeyondPromises harness.Guarantee
}

// Assess returns the verdict on a setting. The order of the runs decides only which of several equal ones is cited.
func Assess(e Evidence) Assessment {
	own := slices.DeleteFunc(slices.Clone(e.Runs), func(run Run) bool { return run.Kind != OwnFaults })
	required := requiredOf(own...)
	a := Assessment{Cells: map[Kind]Cell{OwnFaults: {}, Swarm: {}}, Known: knownViolation(e.Known, required)}

	for _, run := range e.Runs {
		anomaly := run.worstAnomaly(required)
		a.Anomalies = append(a.Anomalies, anomaly)

		cell := a.Cells[run.Kind]
		cell.count(run, anomaly)
		cell.addStandings(run, required)
		a.Cells[run.Kind] = cell
	}

	beyond := checkedBeyondPromises(own)
	if a.Cells[OwnFaults].Anomaly == nil {
		a.BeyondPromises = beyond
	}
	isPromised := beyond == "" && !a.Cells[OwnFaults].has(NeedUnpromised)
	for kind, cell := range a.Cells {
		cell.Result = cell.result(kind, e.Search, isPromised)
		a.Cells[kind] = cell
	}

	a.Needs = standingsOverall(a.Cells)
	a.Worst = worstOf(a.Cells)
	a.Verdict = a.verdict()
	if e.IsEasier && a.Verdict.IsKept() {
		a.Verdict = NoVerdict
	}
	return a
}

func (a Assessment) verdict() Verdict {
	switch {
	case a.Cells[OwnFaults].IsEmpty():
		return DidNotRun
	case a.Worst != nil && a.Worst.level == lostWrite:
		return LostData
	case a.Worst != nil && a.Worst.IsViolation():
		return Incorrect
	case a.Known != "":
		return KnownIncorrect
	case a.hasOpenCell():
		return NoVerdict
	case len(a.Unpromised()) > 0:
		return KeptUnpromised
	}
	return Correct
}

// hasOpenCell reports whether some kind of run leaves the setting without a verdict.
func (a Assessment) hasOpenCell() bool {
	for kind, cell := range a.Cells {
		if cell.isSuspect || kind.IsFault() && cell.Result == Undecided {
			return true
		}
	}
	return false
}

// Unpromised returns the guarantees that the setting was checked for and kept, but does not promise.
func (a Assessment) Unpromised() []string {
	if a.BeyondPromises != "" {
		return []string{string(a.BeyondPromises)}
	}
	return a.NeedsWith(NeedUnpromised)
}

// NeedsWith returns the requirements that have one of some standings, in alphabetical order.
func (a Assessment) NeedsWith(standings ...Standing) (needs []string) {
	for _, need := range slices.Sorted(maps.Keys(a.Needs)) {
		if slices.Contains(standings, a.Needs[need]) {
			needs = append(needs, need)
		}
	}
	return needs
}

// knownViolation returns the first known violation that would count if a run showed it, or "".
func knownViolation(known map[harness.Guarantee]string, required []harness.Guarantee) string {
	for _, g := range slices.Sorted(maps.Keys(known)) {
		if levelOf(harness.Finding{Guarantee: g}, Swarm, required) > toleratedAnomaly {
			return known[g]
		}
	}
	return ""
}

func checkedBeyondPromises(runs []Run) harness.Guarantee {
	for _, run := range runs {
		r := run.Results
		if len(r.Checks) > 0 && len(r.Require.Guarantees) == 0 && !r.IsPromised(r.Checks[0].Guarantee) {
			return r.Checks[0].Guarantee
		}
	}
	return ""
}
