package seriesreport

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// nightGrid has a column for each of the last nights, and a row for each target under each of its faults.
type nightGrid struct {
	Nights []gridNight
	Rows   []gridRow
}

type gridNight struct {
	Name, Label string
	Runs        []outcomeRow
}

type outcomeRow struct {
	Outcome                     layout.Outcome
	Target, What, Runs, Command string
	Reports                     []string
}

type gridRow struct {
	Target, Faults string
	Cells          []gridCell
	Last           string // what this night had
}

// gridCell is the worst that a night had. Its sign says the same as its colour.
type gridCell struct{ Class, Sign, About string }

func gridOf(n nights.Night) (g nightGrid) {
	for i, name := range n.Nights {
		night := gridNight{Name: layout.Clean(name, 60), Label: day(name)}
		if began, err := time.Parse(time.DateTime, name); err == nil && i > 0 && day(n.Nights[i-1]) == night.Label {
			night.Label = began.Format("15:04")
		}
		if i < len(n.Outcomes) { // an older file has none
			night.Runs = outcomeRows(n.Outcomes[i])
		}
		g.Nights = append(g.Nights, night)
	}
	for _, r := range n.Rows {
		target := layout.TargetName(r.Target)
		if r.Virtual && n.Runs > 0 {
			target += " (simulated)"
		}
		for i, tallies := range r.Cells {
			row := gridRow{Target: target, Faults: layout.Clean(cmp.Or(n.Columns[i], "no faults"), 60)}
			for _, t := range tallies {
				cell := gridCellOf(t)
				row.Cells, row.Last = append(row.Cells, cell), cell.About
			}
			if slices.ContainsFunc(n.NotReached, func(s nights.Skipped) bool {
				return s.Target == r.Target && s.Virtual == r.Virtual && s.Faults == n.Columns[i] && s.Bug == ""
			}) {
				row.Last = cmp.Or(row.Last, "not run")
			}
			if row.Last != "" {
				g.Rows, target = append(g.Rows, row), ""
			}
		}
	}
	return g
}

func gridCellOf(t nights.Tally) gridCell {
	of := func(n int, what string) string {
		return prose.Number(n) + " of " + prose.Number(t.All()) + " " + what
	}
	switch {
	case t.New > 0:
		return gridCell{"wrong", "✗", of(t.New+t.Known, "failed")}
	case t.Known > 0:
		return gridCell{"known", "•", of(t.Known, "failed")}
	case t.NoVerdict > t.Passed, t.Unexcused > 0:
		return gridCell{"none", "?", of(t.NoVerdict, "reached no verdict")}
	case t.LostData > 0:
		return gridCell{"allowed", "△", of(t.LostData, "lost data")}
	case t.Allowed > 0:
		return gridCell{"allowed", "△", of(t.Allowed, "had an anomaly")}
	case t.Passed > 0:
		return gridCell{"passed", "✓", of(t.Passed, "passed")}
	}
	return gridCell{}
}

func outcomeRows(outcomes []nights.Outcome) (rows []outcomeRow) {
	for _, o := range outcomes {
		row := outcomeRow{
			Outcome: layout.OutcomeOf(harness.Results{Verdict: o.Verdict}),
			Target:  layout.TargetName(o.Target),
			Runs:    prose.Counted(o.Runs, "run"),
		}
		switch o.Verdict {
		case harness.Valid:
			row.What = "passed"
		case harness.Allowed:
			row.What = "anomalies that violate no promise"
		case harness.Invalid:
			row.What = several(o.Anomaly) + " under " + underOf(o.Faults)
		default:
			row.What = "no verdict under " + underOf(o.Faults)
		}
		row.What, row.Command = layout.Clean(row.What, 200), layout.RecordedCommand(o.Command)
		for _, folder := range o.Folders {
			row.Reports = append(row.Reports, reportIn(folder))
		}
		rows = append(rows, row)
	}
	return rows
}
