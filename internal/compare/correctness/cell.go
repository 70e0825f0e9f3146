package correctness

import (
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// Result is what one kind of run has shown.
type Result int

// The results.
const (
	Untested Result = iota
	Undecided
	Violated
	HardlySearched // kept in fewer than [EnoughSearchRuns]
	Unpromised     // kept, which may be luck
	Kept
)

// Cell accounts for the runs of one kind. The zero value has none.
type Cell struct {
	Result     Result
	Passed     int // conclusive runs without a violation
	Violations int
	Anomaly    *Anomaly // the worst, even if it is tolerated
	Folder     string   // of the run that best supports the result

	undecided int
	isSuspect bool // an inconclusive run may contain a violation, which other runs cannot disprove
	standings map[string]Standing
}

// IsEmpty reports whether there was no run.
func (c Cell) IsEmpty() bool { return c.Passed+c.Violations+c.undecided == 0 }

// count adds a run with its worst anomaly, which may be nil.
func (c *Cell) count(run Run, anomaly *Anomaly) {
	if anomaly != nil && anomaly.isWorseThan(c.Anomaly) {
		c.Anomaly = anomaly
	}
	c.isSuspect = c.isSuspect || run.IsSuspect()

	switch {
	case anomaly != nil && anomaly.IsViolation():
		c.Violations++
		c.Folder = c.Anomaly.Folder
	case run.CanPass():
		if c.Violations+c.Passed == 0 {
			c.Folder = run.Folder
		}
		c.Passed++
	default:
		if c.IsEmpty() {
			c.Folder = run.Folder
		}
		c.undecided++
	}
}

func (c *Cell) addStandings(run Run, required []harness.Guarantee) {
	if c.standings == nil {
		c.standings = map[string]Standing{}
	}
	for need, s := range standings(run.Results) {
		if s == NeedUnchecked && run.IsSuspect() {
			s = NeedUndecided
		}
		c.standings[need] = max(c.standings[need], s)
	}

	for _, g := range required {
		if slices.ContainsFunc(run.Results.Findings, func(f harness.Finding) bool { return f.Breaks([]harness.Guarantee{g}) != "" }) {
			c.standings[string(g)] = NeedBroken
		}
	}
}

func (c Cell) has(s Standing) bool {
	return slices.Contains(slices.Collect(maps.Values(c.standings)), s)
}

func (c Cell) result(kind Kind, search *Search, isPromised bool) Result {
	isEmpty := c.IsEmpty()
	isDecided := c.Passed > 0 && !c.has(NeedUnchecked)
	if kind == Swarm && search != nil {
		isEmpty = search.Runs == 0
		isDecided = search.Passed > 0
	}

	switch {
	case c.Violations > 0:
		return Violated
	case isEmpty:
		return Untested
	case c.isSuspect || !isDecided:
		return Undecided
	case kind == Swarm && search != nil && search.Passed < EnoughSearchRuns:
		return HardlySearched
	case c.has(NeedUnpromised) || !isPromised:
		return Unpromised
	}
	return Kept
}

// worstOf returns the worst anomaly, or nil. At the same level, the first kind has precedence.
func worstOf(cells map[Kind]Cell) (worst *Anomaly) {
	for _, kind := range Kinds {
		if a := cells[kind].Anomaly; a != nil && (worst == nil || a.level > worst.level) {
			worst = a
		}
	}
	return worst
}
