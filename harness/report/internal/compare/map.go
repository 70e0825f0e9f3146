package compare

import (
	"math"
	"strings"

	"github.com/capsize-dev/capsize/harness/report/internal/layout"
	"github.com/capsize-dev/capsize/harness/report/internal/run"
)

// tradeoffMap has a row for what happened to the data, and a column for who was still served.
type tradeoffMap struct {
	Columns  [reachUnknown]axisLabel
	Rows     [dataUndecided]mapRow
	Unplaced []mapEntry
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
}

// tradeoffMap returns nil unless the comparison's own faults are partitions.
func (c *Comparison) tradeoffMap() *tradeoffMap {
	if c.terms() != run.PartitionTerms {
		return nil
	}
	m := &tradeoffMap{Columns: reachLabels}
	for data := range m.Rows {
		m.Rows[data] = mapRow{axisLabel: dataLabels[data], Class: dataClasses[data]}
	}
	m.Rows[dataConsistent].Cells[reachReadsOnBoth].RuledOut = "Possible only if all writes stop"
	m.Rows[dataConsistent].Cells[reachWritesOnBoth].RuledOut = "Impossible, by the CAP theorem"

	for _, t := range c.byPosition() {
		outage := t.Metrics[run.MetricOutage]
		if math.IsInf(run.ValueOf(outage), 1) {
			outage.Text = run.UntilHealed
		}
		name := layout.TargetName(t.Target)
		product, _, _ := strings.Cut(name, "/")
		entry := mapEntry{
			Product: product, Setting: name[len(product):], Evidence: c.href(t.placed.evidence), Outage: c.metricLink(outage), Footnotes: t.footnotes,
		}

		entries := &m.Unplaced
		if t.placed.isOnMap() {
			entries = &m.Rows[t.placed.data].Cells[t.placed.reach].Entries
		}
		*entries = append(*entries, entry)
	}
	return m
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
	if len(m.Unplaced) > 0 {
		to.Block("Not placed: " + layout.EscapeMarkdown(entriesText(m.Unplaced)))
	}
}

func entriesText(entries []mapEntry) string {
	var texts []string
	for _, e := range entries {
		texts = append(texts, e.Product+e.Setting+superscripts(e.Footnotes...)+" ("+e.Outage.Text+")")
	}
	return strings.Join(texts, ", ")
}
