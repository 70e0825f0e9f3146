package comparereport

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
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

type markMeaning struct {
	mark    mark
	meaning string
}

var markMeanings = []markMeaning{
	{markKept, "kept"},
	{markUnpromised, "kept, but not promised"},
	{markHardlySearched, "hardly searched"},
	{markLongOutage, "kept, but the healthy majority stopped for much longer than a failover"},
	{markViolated, "violated"},
	{markUndecided, "inconclusive"},
	{markUntested, "not tested"},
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
	for _, m := range markMeanings {
		if occurs[m.mark] {
			entries = append(entries, string(m.mark)+" "+m.meaning)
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

// columns returns the kinds of run that were planned for any target. A run that repeats the comparison's own faults only adds a figure,
// unless it has the first violation with those faults.
func (c *Comparison) columns() (planned []Trial) {
	for _, kind := range correctness.Kinds {
		isNews := func(t *Compared) bool {
			return t.markOf(Trial(kind)) == markViolated && t.markOf(ownFaults) != markViolated
		}
		if kind != correctness.OwnFaults && kind.HasOwnFaults() && !slices.ContainsFunc(c.Targets, isNews) {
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

// briefAnomaly describes an anomaly in a cell of a comparison's table: by its natural count, as in "lost 50 writes", or else by its name.
func briefAnomaly(a *correctness.Anomaly) runreport.Reading {
	count := func(noun string) string {
		if a.AtLeast {
			return "≥" + prose.Counted(a.Count, noun)
		}
		return prose.Counted(a.Count, noun)
	}

	text := layout.Clean(a.Name, 60)
	switch {
	case correctness.LosesData(a.Finding):
		text = "lost " + count("write")
	case a.Guarantee == harness.Exclusive:
		text = "granted " + count("lock") + " twice"
	case a.Guarantee == harness.Linearizable && a.StaleMS > 0:
		text = "returned " + count("stale read")
	}
	return runreport.Reading{Text: text, Folder: a.Folder}
}
