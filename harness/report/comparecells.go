package report

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// trialCell is what one kind of run showed about one target. The table, the picture, the sentences and the requirements of a comparison are
// all derived from the cells, so they cannot disagree.
type trialCell struct {
	trial      Trial
	passed     int // conclusive runs without a violation
	violations int
	undecided  int
	isSuspect  bool             // an inconclusive run may contain a violation, which other runs cannot disprove
	anomaly    *observedAnomaly // the worst, even if it is tolerated
	standings  map[string]standing
	folder     string // of the run that best supports the mark
}

// mark is the result of a cell.
type mark string

const (
	markKept       mark = "✓"
	markUnpromised mark = "○"
	markViolated   mark = "✗"
	markUndecided  mark = "?"
	markUntested   mark = "–"
)

// markStyles has the meaning of each mark, and the class that gives it a color.
var markStyles = []struct {
	mark           mark
	meaning, class string
}{
	{markKept, "kept", "valid"},
	{markUnpromised, "kept, but not promised", "slow"},
	{markViolated, "violated", "violation"},
	{markUndecided, "inconclusive", "unknown"},
	{markUntested, "not tested", "unknown"},
}

func (m mark) class() string {
	for _, style := range markStyles {
		if style.mark == m {
			return style.class
		}
	}
	return ""
}

// legend explains the marks that occur in some columns.
func (c *Comparison) legend(columns []Trial) string {
	occurs := map[mark]bool{}
	for _, t := range c.Targets {
		for _, trial := range columns {
			occurs[t.markOf(trial)] = true
		}
	}

	var entries []string
	for _, style := range markStyles {
		if occurs[style.mark] {
			entries = append(entries, string(style.mark)+" "+style.meaning)
		}
	}
	return strings.Join(entries, "; ")
}

// suspectCauses are those of inconclusive runs that may contain a violation.
var suspectCauses = []runcount.Cause{runcount.Unconfirmed, runcount.Undecided, runcount.NoRecovery}

// isSuspect reports whether an inconclusive run may contain a violation. A swarm may leave a cluster that needs an operator, which says
// nothing about the requirements.
func isSuspect(r harness.Results, trial Trial) bool {
	cause := runcount.CauseOf(r)
	if trial == FlatOut || trial == Swarm && cause == runcount.NoRecovery {
		return false
	}
	return slices.Contains(suspectCauses, cause)
}

func (x *trialCell) isEmpty() bool { return x.passed+x.violations+x.undecided == 0 }

// cellOf returns the cell of a kind of run, which is empty if there was none.
func (c *Compared) cellOf(trial Trial) *trialCell {
	if x := c.cells[trial]; x != nil {
		return x
	}
	return &trialCell{trial: trial, standings: map[string]standing{}}
}

// addToCell adds a run, and returns its worst anomaly or nil. Without a violation, the run passes only if it isConclusive.
func (c *Compared) addToCell(trial Trial, in Input, isConclusive bool) *observedAnomaly {
	x := c.cellOf(trial)
	anomaly := observe(in, trial, c.required)
	if anomaly != nil && anomaly.isWorseThan(x.anomaly) {
		x.anomaly = anomaly
	}

	switch {
	case anomaly != nil && anomaly.isViolation():
		x.violations++
		x.folder = x.anomaly.folder
	case isConclusive:
		if x.violations+x.passed == 0 {
			x.folder = in.Folder
		}
		x.passed++
	default:
		if x.isEmpty() {
			x.folder = in.Folder
		}
		x.undecided++
	}
	x.addStandings(in.Results, c.required)

	if c.cells == nil {
		c.cells = map[Trial]*trialCell{}
	}
	c.cells[trial] = x
	c.updateNeeds()
	return anomaly
}

func (x *trialCell) addStandings(r harness.Results, required []harness.Guarantee) {
	isSuspect := isSuspect(r, x.trial)
	x.isSuspect = x.isSuspect || isSuspect
	for need, s := range standings(r) {
		if s == needUnchecked && isSuspect {
			s = needUndecided
		}
		x.standings[need] = max(x.standings[need], s)
	}

	for _, g := range required {
		if slices.ContainsFunc(r.Findings, func(f harness.Finding) bool { return f.Breaks([]harness.Guarantee{g}) != "" }) {
			x.standings[string(g)] = needBroken
		}
	}
}

func (x *trialCell) has(s standing) bool {
	for _, found := range x.standings {
		if found == s {
			return true
		}
	}
	return false
}

// markOf returns the result of a kind of run. Only guarantees that the target promises get a check mark.
func (c *Compared) markOf(trial Trial) mark {
	x := c.cellOf(trial)
	isEmpty := x.isEmpty()
	isDecided := x.passed > 0 && !x.has(needUnchecked)
	if trial == Swarm && c.Search != nil { // it keeps few of its runs
		isEmpty = c.Search.Runs() == 0
		isDecided = len(c.Search.Passed) > 0
	}

	switch {
	case x.violations > 0:
		return markViolated
	case isEmpty:
		return markUntested
	case x.isSuspect || !isDecided:
		return markUndecided
	case x.has(needUnpromised), c.cellOf(ownFaults).has(needUnpromised), c.checkedBeyondPromises() != "":
		return markUnpromised
	}
	return markKept
}

// hasOpenCell reports whether some kind of run leaves the target without a verdict.
func (c *Compared) hasOpenCell() bool {
	for trial, x := range c.cells {
		if x.isSuspect || trial.isFault() && c.markOf(trial) == markUndecided {
			return true
		}
	}
	return false
}

// allTrials returns every kind of run, in the order of the columns.
func allTrials() []Trial {
	all := []Trial{ownFaults}
	for _, w := range trialWords {
		all = append(all, w.trial)
	}
	return all
}

// worstAnomaly returns the anomaly that the sentences name, or nil. At the same level, the first column has precedence.
func (c *Compared) worstAnomaly() (worst *observedAnomaly) {
	for _, trial := range allTrials() {
		if a := c.cellOf(trial).anomaly; a != nil && (worst == nil || a.level > worst.level) {
			worst = a
		}
	}
	return worst
}

// columns returns the kinds of run that were planned for any target.
func (c *Comparison) columns() []Trial {
	return slices.DeleteFunc(allTrials(), func(trial Trial) bool {
		return !slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.wasPlanned(trial) })
	})
}

func (c *Compared) wasPlanned(trial Trial) bool {
	isOfKind := func(t trialResult) bool { return t.kind == trial }
	return trial == ownFaults || trial == Swarm && c.Search != nil || slices.ContainsFunc(c.trials, isOfKind)
}
