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
	Target, Anomalies, Faults, Runs, After string
	Report, Command                        string
	Seed                                   uint64
}

func groupRows(groups []nights.Group) []groupRow {
	var rows []groupRow
	for _, g := range groups {
		faults := "various faults"
		if len(g.Faults) > 0 {
			faults = clean(prose.And(g.Faults), 200)
		}
		rows = append(rows, groupRow{
			Target: targetName(g.Target), Anomalies: clean(strings.Join(g.Anomalies, ", "), 300), Faults: faults,
			Runs: harness.Counted(g.Runs, "run"), After: wholeSeconds(g.After), Report: reportIn(g.Folder), Command: recordedCommand(g.Command), Seed: g.Seed,
		})
	}
	return rows
}

func wholeSeconds(d time.Duration) string {
	return harness.HowLong(max(d.Round(time.Second), time.Second))
}

func printGroups(p *printer, rows []groupRow) {
	const most = 15
	for i, r := range rows[:min(len(rows), most)] {
		if i == 0 || r.Target != rows[i-1].Target {
			p.paragraph("  ", 2, p.style.plain, r.Target+", by anomaly and likely cause:")
		}
		p.paragraph("    ", 6, p.style.plain, fmt.Sprintf("%s under %s: %s, first after %s (example: seed %d)", r.Anomalies, r.Faults, r.Runs, r.After, r.Seed))
	}
	if len(rows) > most {
		p.line(fmt.Sprintf("    and %d more", len(rows)-most))
	}
}
