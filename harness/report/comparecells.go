package report

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/internal/correctness"
)

// mark is the result of a cell.
type mark string

const (
	markKept           mark = "✓"
	markUnpromised     mark = "○"
	markHardlySearched mark = "~"
	markLongOutage     mark = "△"
	markViolated       mark = "✗"
	markUndecided      mark = "?"
	markUntested       mark = "–"
)

// markStyles has the meaning of each mark, and the class that gives it a color.
var markStyles = []struct {
	mark           mark
	meaning, class string
}{
	{markKept, "kept", "valid"},
	{markUnpromised, "kept, but not promised", "slow"},
	{markHardlySearched, "hardly searched", "unknown"},
	{markLongOutage, "kept, but the healthy majority stopped for much longer than a failover", "allowed"},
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

// cellOf returns the cell of a kind of run, which is empty if there was none.
func (c *Compared) cellOf(trial Trial) correctness.Cell {
	return c.assessed.Cells[correctness.Kind(trial)]
}

var marks = map[correctness.Result]mark{
	correctness.Kept: markKept, correctness.Unpromised: markUnpromised, correctness.Violated: markViolated,
	correctness.Undecided: markUndecided, correctness.Untested: markUntested, correctness.HardlySearched: markHardlySearched,
}

func (c *Compared) markOf(trial Trial) mark {
	mark := marks[c.cellOf(trial).Result]
	if (mark == markKept || mark == markUnpromised) && c.trialOf(trial).hasLongOutage {
		return markLongOutage
	}
	return mark
}

func (c *Comparison) isViolatedIn(trial Trial) bool {
	return slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.markOf(trial) == markViolated })
}

// columns returns the kinds of run that were planned for any target. A run with the vendor's timeouts stands beside the outage instead,
// unless it has a violation.
func (c *Comparison) columns() (planned []Trial) {
	for _, kind := range correctness.Kinds {
		if kind == correctness.VendorTimeouts && !c.isViolatedIn(VendorTimeouts) {
			continue
		}
		if slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.wasPlanned(Trial(kind)) }) {
			planned = append(planned, Trial(kind))
		}
	}
	return planned
}

func (c *Compared) wasPlanned(trial Trial) bool {
	isOfKind := func(t trialResult) bool { return t.kind == trial }
	return trial == ownFaults || trial == Swarm && c.Search != nil || slices.ContainsFunc(c.trials, isOfKind)
}
