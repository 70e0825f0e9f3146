package comparereport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// screenColumn is a column of the comparison's table in the terminal.
type screenColumn struct {
	title   [2]string
	cell    func(*Compared) string
	urgency urgency
	legend  string // explains the cells, if their marks do not
	trial   *Trial // nil unless the column has the marks of a kind of run
}

// urgency decides which columns are left for a further table if the screen is narrow. The most urgent comes first.
type urgency int

const (
	essential urgency = iota
	ofLastingFault
	ofOtherSide
	ofLatency
	ofSearch
	ofMark
)

// screenStripParts is the length of a strip in the table, which shows only the time of the fault.
const screenStripParts = 6

func (c *Comparison) screenColumns() (all []screenColumn) {
	for of, urgency := range [...]urgency{runreport.HitSide: essential, runreport.OtherSide: ofOtherSide} {
		hasClients := func(t *Compared) bool { return t.whyNoStrips(runreport.Side(of)) == "" }
		if slices.ContainsFunc(c.Targets, hasClients) {
			cell := func(t *Compared) string { return t.screenStrips(runreport.Side(of)) }
			title := [2]string{c.terms().Sides[of], "reads  writes"}
			all = append(all, screenColumn{title: title, cell: cell, urgency: urgency, legend: stripLegend})
		}
	}

	for _, measured := range c.metricColumns() {
		cell := func(t *Compared) string { return cmp.Or(t.Metrics[measured.metric].Text, "–") }
		column := screenColumn{title: twoLines(measured.title), cell: cell}
		if measured.metric == runreport.MetricWriteLatency {
			column.urgency = ofLatency
			if c.noiseText() != "" {
				column.legend = "some latencies differ only by noise"
			}
		}
		all = append(all, column)
	}

	if slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.Metrics[runreport.MetricVendorOutage].Text != "" }) {
		cell := func(t *Compared) string { return cmp.Or(t.Metrics[runreport.MetricVendorOutage].Text, "–") }
		all = append(all, screenColumn{title: [2]string{"outage with", "--defaults"}, cell: cell, urgency: ofSearch})
	}

	for _, trial := range c.columns() {
		title, _ := trial.words(c.terms())
		column := screenColumn{title: twoLines(title), cell: func(t *Compared) string { return t.markText(trial) }, urgency: ofMark, trial: &trial}
		switch {
		case trial == ownFaults && !c.hasFurtherRuns(), trial == FlatOut && !c.isViolatedIn(trial):
			continue
		case trial == Swarm:
			column.title = [2]string{"simulated", title}
			column.urgency = ofSearch
		case correctness.Kind(trial).IsLasting():
			column.urgency = ofLastingFault
			column.legend = "lasting faults: time without writes"
		}
		all = append(all, column)
	}

	if c.hasRequirements() {
		all = append(all, screenColumn{title: [2]string{"", "verdict"}, cell: (*Compared).verdictWord})
	}
	return all
}

func (c *Comparison) hasFurtherRuns() bool {
	return slices.ContainsFunc(c.columns(), func(trial Trial) bool { return trial != ownFaults && trial != Swarm })
}

func twoLines(title string) [2]string {
	if upper, lower, hasTwoWords := strings.Cut(title, " "); hasTwoWords {
		return [2]string{upper, lower}
	}
	return [2]string{"", title}
}

func (c *Compared) screenStrips(of runreport.Side) string {
	if note := c.whyNoStrips(of); note != "" {
		return note
	}
	var strips []string
	for _, kind := range availability.Kinds {
		strips = append(strips, stripText(c.service.Strip(of, kind, c.service.FaultWindow(), screenStripParts)))
	}
	return strings.Join(strips, " ")
}

// markText is the mark of a cell. That of a search without a violation has its runs, and that of a lasting fault the outage.
func (c *Compared) markText(trial Trial) string {
	mark := c.markOf(trial)
	switch outage := c.trialOf(trial).outage; {
	case mark == markViolated || mark == markUndecided || mark == markUntested:
	case trial == Swarm && c.Search != nil:
		return string(mark) + " " + prose.Number(len(c.Search.Passed))
	case outage.Text != "":
		return outage.Text
	}
	return string(mark)
}

// screenTables distributes the columns over tables that fit the width, the most urgent ones first. There is at least one table.
func (c *Comparison) screenTables(width int) (tables [][]screenColumn) {
	const indent, longestName = 2, 26 // a longer name gets a line of its own
	widest := func(texts ...string) int {
		return layout.Width(slices.MaxFunc(texts, func(a, b string) int { return layout.Width(a) - layout.Width(b) }))
	}
	widthOf := func(column screenColumn) int {
		texts := column.title[:]
		for _, t := range c.Targets {
			texts = append(texts, column.cell(t))
		}
		return 1 + widest(texts...)
	}

	names := []string{""}
	for _, t := range c.Targets {
		names = append(names, t.annotatedName())
	}

	for left := c.screenColumns(); len(left) > 0 || len(tables) == 0; {
		room := width - indent - min(widest(names...), longestName)
		fits := make([]bool, len(left))
		for u := essential; u <= ofMark; u++ {
			for i, column := range left {
				if column.urgency == u && (widthOf(column) <= room || u == essential || !slices.Contains(fits, true)) {
					fits[i] = true
					room -= widthOf(column)
				}
			}
		}

		var table, later []screenColumn
		for i, column := range left {
			if fits[i] {
				table = append(table, column)
			} else {
				later = append(later, column)
			}
		}
		tables = append(tables, table)
		left = later
	}
	return tables
}

// printTables writes every column.
func (c *Comparison) printTables(p *layout.Printer) {
	for _, columns := range c.screenTables(p.Width) {
		c.printColumns(p, columns)
	}
}

// printTable writes the columns that fit on one line.
func (c *Comparison) printTable(p *layout.Printer) { c.printColumns(p, c.screenTables(p.Width)[0]) }

func (c *Comparison) printColumns(p *layout.Printer, columns []screenColumn) {
	head := [][]string{{""}, {""}}
	var legends []string
	var marked []Trial
	for _, column := range columns {
		head[0] = append(head[0], column.title[0])
		head[1] = append(head[1], column.title[1])
		switch {
		case column.legend != "":
			legends = append(legends, column.legend)
		case column.trial != nil:
			marked = append(marked, *column.trial)
		}
	}

	var rows [][]string
	headings := map[int]string{}
	settings := c.byPosition()
	for i, t := range settings {
		if i == 0 || t.placed.position != settings[i-1].placed.position {
			headings[len(rows)] = t.placed.title()
			if c.hasFurtherRuns() {
				headings[len(rows)] += " (during the " + c.terms().Fault + ")"
			}
		}
		row := []string{t.annotatedName()}
		for _, column := range columns {
			row = append(row, column.cell(t))
		}
		rows = append(rows, row)
	}
	if strings.Join(head[0], "") == "" {
		head = head[1:]
	}
	p.GroupedTable(head, rows, headings)

	if legend := c.legend(marked); legend != "" {
		legends = append(legends, legend)
	}
	p.Paragraph("  ", 2, p.Style.Dim, strings.Join(slices.Compact(legends), "; "))
	p.Line("")
}
