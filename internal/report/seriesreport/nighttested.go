package seriesreport

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// testedRow is a [nights.Tested] in words.
type testedRow struct {
	Target, Runs, Operations, Strikes string
	Kinds                             string // kill 120, pause 31
	Bound                             string // at most 1.5%; "" if it would say nothing
	Chosen                            string // sentences about the seeds that were not random, or ""
}

func testedRows(tested []nights.Tested) []testedRow {
	var rows []testedRow
	for _, t := range tested {
		row := testedRow{
			Target: layout.TargetName(t.Target), Runs: prose.Number(t.Runs), Operations: prose.Number(t.Operations), Strikes: prose.Number(t.Strikes),
		}
		if isInformative(t) {
			row.Bound = "at most " + layout.PercentRoundedUp(t.Bound)
		}
		var kinds []string
		for _, kind := range slices.SortedFunc(maps.Keys(t.Kinds), func(a, b string) int { return cmp.Or(t.Kinds[b]-t.Kinds[a], strings.Compare(a, b)) }) {
			kinds = append(kinds, layout.Clean(kind, 60)+" "+prose.Number(t.Kinds[kind]))
		}
		row.Kinds = strings.Join(kinds, ", ")
		row.Chosen = describeChosenSeeds(t)
		rows = append(rows, row)
	}
	return rows
}

func describeChosenSeeds(t nights.Tested) string {
	var sentences []string
	if t.Steered > 0 {
		const steered = "No rate counts the %s whose seed was chosen to avoid a frequent failure."
		sentences = append(sentences, fmt.Sprintf(steered, prose.Counted(t.Steered, "run")))
	}
	if t.Repeats > 0 {
		sentences = append(sentences, fmt.Sprintf("%d of %s that failed in earlier nightly runs failed again.",
			t.Recurred, prose.Counted(t.Repeats, "seed")))
	}
	return strings.Join(sentences, " ")
}

// HasBounds reports whether the runs of any target say something about its failure rate.
func (p nightPage) HasBounds() bool {
	return slices.ContainsFunc(p.Tested, func(row testedRow) bool { return row.Bound != "" })
}

// isInformative reports whether the bound on a failure rate rules out a good part of the rates that are possible.
func isInformative(t nights.Tested) bool {
	const maxBound, maxUncertainty = 0.99, 0.4
	return t.Bound <= maxBound && t.Bound-float64(t.Failed)/float64(max(t.Runs, 1)) <= maxUncertainty
}

// coverageRow is a [nights.Coverage] in words.
type coverageRow struct {
	Server, Profile string
	Summary         string // sentences
	Files           []coveredFile
}

type coveredFile struct{ Name, Reached, NeverRan string }

func coverageRows(all []nights.Coverage) []coverageRow {
	var rows []coverageRow
	for _, c := range all {
		row := coverageRow{Server: layout.Clean(c.Server, 100), Profile: layout.Clean(c.Profile, 200)}
		neverRan := 0
		for _, f := range c.Files {
			neverRan += len(f.NeverRan)
			row.Files = append(row.Files, coveredFile{
				Name: layout.Clean(f.File, 200), Reached: prose.Number(f.Reached) + " of " + prose.Number(f.Blocks),
				NeverRan: layout.Printable(strings.Join(f.NeverRan, ", ")),
			})
		}

		recent := "no new block"
		if c.Recent > 0 {
			recent = prose.Counted(c.Recent, "new block")
		}
		row.Summary = fmt.Sprintf("%s reached %s of %s (%s), and %s of %s never ran. The last %s reached %s.",
			prose.Counted(c.Runs, "run"), prose.Number(c.Reached), prose.Counted(c.Blocks, "block"),
			prose.Percent(float64(c.Reached)/float64(max(c.Blocks, 1))), prose.Number(neverRan), prose.Counted(c.Functions, "function"),
			wholeSeconds(c.Window), recent)
		rows = append(rows, row)
	}
	return rows
}

func wholeSeconds(d time.Duration) string {
	return prose.HowLong(max(d.Round(time.Second), time.Second))
}

// printTested prints what a night has tested. dir is the nightly directory.
func printTested(p *layout.Printer, night nightPage, dir string) {
	const most = 5
	for i, t := range night.Night.Tested {
		if i == most {
			p.Line(fmt.Sprintf("  and %d more", len(night.Tested)-most))
			break
		}
		row := night.Tested[i]
		text := fmt.Sprintf("Tested %s: %s with %s and %s.", row.Target,
			prose.Counted(t.Runs, "run"), prose.Counted(t.Operations, "operation"), prose.Counted(t.Strikes, "fault"))
		if row.Bound != "" {
			text += " With 95% confidence, " + row.Bound + " of such runs fail."
		}
		if row.Chosen != "" {
			text += " " + row.Chosen
		}
		p.Paragraph("  ", 4, p.Style.Plain, text)
	}
	for _, c := range night.Coverage[:min(len(night.Coverage), most)] {
		p.Paragraph("  ", 4, p.Style.Plain, "Code of "+c.Server+": "+c.Summary)
		p.Line("    go tool cover -html " + shell.Path(filepath.Join(dir, c.Profile)))
	}
}

func writeTested(m *layout.Markdown, night nightPage) {
	if len(night.Tested) == 0 {
		return
	}
	m.Heading("What was tested")
	var rows [][]string
	for _, t := range night.Tested {
		rows = append(rows, []string{t.Target, t.Runs, t.Operations, t.Strikes, cmp.Or(t.Bound, "–")})
	}
	m.Table([]string{"target", "runs", "operations", "faults", "failure rate (95% confidence)"}, "--- --: --: --: ---", rows)

	for _, t := range night.Tested {
		if t.Chosen != "" {
			m.Block(layout.EscapeMarkdown(t.Target + ": " + t.Chosen))
		}
	}
	for _, c := range night.Coverage {
		m.Block(layout.EscapeMarkdown("Code of " + c.Server + ": " + c.Summary))
	}
}
