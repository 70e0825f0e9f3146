package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/internal/prose"
)

// groupRow is a [nights.Group] in words.
type groupRow struct {
	Target, Anomalies, Runs, After string
	Common                         string // what the runs have in common besides that
	Warning, AlsoIn                string // a line of their logs, and which other runs have it
	Report, Command                string
	Seed                           uint64
}

func groupRows(groups []nights.Group) []groupRow {
	var rows []groupRow
	for _, g := range groups {
		row := groupRow{
			Target: targetName(g.Target), Anomalies: clean(strings.Join(g.Anomalies, ", "), 300), Common: "various faults",
			Runs: harness.Counted(g.Runs, "run"), After: wholeSeconds(g.After), Report: reportIn(g.Folder), Command: recordedCommand(g.Command), Seed: g.Seed,
			Warning: clean(g.Warning, 200), AlsoIn: "in no other run",
		}
		if strings.Contains(row.Anomalies, row.Warning) { // it is the cause of a crash
			row.Warning = ""
		}
		if len(g.Faults) > 0 {
			row.Common = clean(prose.And(g.Faults), 200)
		}
		switch {
		case g.Passed > 0:
			row.AlsoIn = "also in " + harness.Counted(g.Passed, "run") + " that passed"
		case g.ByWarning:
			row.AlsoIn = "in no run that passed"
		}
		rows = append(rows, row)
	}
	return rows
}

// Logged describes the warning of the group, or is "".
func (r groupRow) Logged() string {
	if r.Warning == "" {
		return ""
	}
	return `"` + r.Warning + `" (` + r.AlsoIn + ")"
}

func wholeSeconds(d time.Duration) string {
	return harness.HowLong(max(d.Round(time.Second), time.Second))
}

func printGroups(p *printer, rows []groupRow) {
	const most = 15
	for i, r := range rows[:min(len(rows), most)] {
		if i == 0 || r.Target != rows[i-1].Target {
			p.paragraph("  ", 2, p.style.plain, r.Target+", by likely cause:")
		}
		text := fmt.Sprintf("%s: %s under %s (seed %d)", r.Runs, r.Anomalies, r.Common, r.Seed)
		if r.Warning != "" {
			text += "; logged " + r.Logged()
		}
		p.paragraph("    ", 6, p.style.plain, text)
	}
	if len(rows) > most {
		p.line(fmt.Sprintf("    and %d more", len(rows)-most))
	}
}
