package comparereport

import (
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// tradeoffMap has a row for what happened to the data, and a column for who was still served.
type tradeoffMap struct {
	Columns  [reachUnknown]axisLabel
	Rows     [dataUndecided]mapRow
	Unplaced []mapEntry
	Legend   string // of the entries' marks; "" without requirements
}

type mapRow struct {
	axisLabel
	Class string
	Cells [reachUnknown]mapCell
}

type mapCell struct {
	Entries  []mapEntry
	RuledOut string // what the CAP theorem says about the cell
}

type mapEntry struct {
	Product, Setting string // the two parts of the name
	Evidence         string
	Outage           link
	Footnotes        []int
	// Mark says whether the setting meets the requirements, if there are any. Note says what went wrong, or why it does not meet them.
	Mark mark
	Note string
}

// tradeoffMap returns nil unless the comparison's own faults are partitions.
func (c *Comparison) tradeoffMap() *tradeoffMap {
	if c.terms() != runreport.PartitionTerms {
		return nil
	}
	m := &tradeoffMap{Columns: reachLabels}
	for data := range m.Rows {
		m.Rows[data] = mapRow{axisLabel: dataLabels[data], Class: dataClasses[data]}
	}
	m.Rows[dataConsistent].Cells[reachReadsOnBoth].RuledOut = "Possible only if all writes stop"
	m.Rows[dataConsistent].Cells[reachWritesOnBoth].RuledOut = "Impossible, by the CAP theorem"

	for _, t := range c.byPosition() {
		outage := t.Metrics[runreport.MetricOutage]
		if math.IsInf(runreport.ValueOf(outage), 1) {
			outage.Text = runreport.UntilHealed
		}
		name := layout.TargetName(t.Target)
		product, _, _ := strings.Cut(name, "/")
		entry := mapEntry{
			Product: product, Setting: name[len(product):], Evidence: c.href(t.placed.evidence), Outage: c.metricLink(outage), Footnotes: t.footnotes,
			Mark: c.standingOf(t), Note: c.entryNote(t),
		}

		entries := &m.Unplaced
		if t.placed.isOnMap() {
			entries = &m.Rows[t.placed.data].Cells[t.placed.reach].Entries
		}
		*entries = append(*entries, entry)
	}
	m.Legend = c.standingLegend()
	return m
}

// standingOf returns "" if there are no requirements.
func (c *Comparison) standingOf(t *Compared) mark {
	switch {
	case !c.hasRequirements():
		return ""
	case t.assessed.Verdict.IsKept() && !t.tradeoff.available:
		return markViolated
	}
	return verdictLabels[t.assessed.Verdict].mark
}

func (c *Comparison) standingLegend() string {
	var entries []string
	for _, m := range []markMeaning{
		{markKept, "meets the requirements"}, {markUnpromised, "met them, without promising to"}, {markViolated, "does not meet them"},
		{markUndecided, "inconclusive"},
	} {
		if slices.ContainsFunc(c.Targets, func(t *Compared) bool { return c.standingOf(t) == m.mark }) {
			entries = append(entries, string(m.mark)+" "+m.meaning)
		}
	}
	return strings.Join(entries, "; ")
}

// entryNote names the anomaly that has placed a setting, and then whatever else keeps it from meeting the requirements.
func (c *Comparison) entryNote(t *Compared) string {
	if !t.placed.isOnMap() {
		return strings.TrimSuffix(layout.LowerFirst(t.placed.caveat), ".")
	}

	var parts []string
	worst := t.assessed.Worst
	isViolated := worst != nil && worst.IsViolation()
	switch {
	case t.placed.anomaly != "" && c.hasRequirements() && t.assessed.Verdict.IsKept():
		parts = append(parts, t.placed.anomaly+", which is tolerated")
	case t.placed.anomaly != "":
		parts = append(parts, t.placed.anomaly)
	case t.placed.data != dataConsistent:
		parts = append(parts, "not "+layout.Clean(string(t.knownWeakness()), 40)+" in an earlier test")
	case t.assessed.Verdict == correctness.KnownIncorrect && !isViolated:
		parts = append(parts, "failed an earlier test")
	}
	if isViolated && (!worst.Kind.HasOwnFaults() || t.placed.anomaly == "") {
		_, cause := Trial(worst.Kind).words(c.terms())
		parts = append(parts, layout.Clean(worst.Name, 60)+cause)
	}

	switch {
	case !c.hasRequirements() || !t.assessed.Verdict.IsKept():
	case !c.servesInTime(t):
		parts = append(parts, "the outage is too long")
	case len(t.tradeoff.missed) > 0:
		parts = append(parts, "missed "+layout.Clean(prose.And(t.tradeoff.missed), 200))
	case t.isCandidate() && !t.isRecommended() && t.Search != nil:
		parts = append(parts, "too few simulated runs")
	}
	return strings.Join(parts, "; ")
}

func (m *tradeoffMap) writeMarkdown(to *layout.Markdown) {
	head := []string{""}
	for _, column := range m.Columns {
		head = append(head, column.Name)
	}
	var rows [][]string
	for _, row := range m.Rows {
		cells := []string{row.Name}
		for _, cell := range row.Cells {
			text := cell.RuledOut
			if len(cell.Entries) > 0 {
				text = entriesText(cell.Entries)
			}
			cells = append(cells, text)
		}
		rows = append(rows, cells)
	}

	to.Block("The times are outages, in which the majority side accepted no writes.")
	to.Table(head, strings.Repeat("--- ", len(head)), rows)
	if m.Legend != "" {
		to.Block(m.Legend + ".")
	}
	if len(m.Unplaced) > 0 {
		to.Block("Not placed: " + layout.EscapeMarkdown(entriesText(m.Unplaced)))
	}
}

func entriesText(entries []mapEntry) string {
	var texts []string
	for _, e := range entries {
		text := e.Product + e.Setting + superscripts(e.Footnotes...) + " (" + e.Outage.Text + ") " + string(e.Mark)
		texts = append(texts, strings.TrimSpace(text))
	}
	return strings.Join(texts, ", ")
}
