package comparereport

import (
	"math"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// NeedsIdleAfterHeal reports whether the runs with the comparison's own faults had stale, wrong or lost results. How soon the replicas
// agree again is then worth a run of its own.
func (c *Compared) NeedsIdleAfterHeal() bool {
	return slices.ContainsFunc(c.runs, func(in figure.Input) bool { return dataOutcomeOf(in.Results.Findings...) != dataConsistent })
}

// chooseEventualReadings takes the figures of eventual consistency from the worst run that has each.
func (c *Compared) chooseEventualReadings() {
	c.worstLoss = c.Metrics[runreport.MetricLost]
	for _, in := range slices.Concat(c.runs, c.idleRuns) {
		if len(in.Results.Findings) == 0 && in.Results.Verdict != harness.Valid {
			continue
		}
		metrics := runreport.MetricsOf(in)
		for _, name := range []string{runreport.MetricStaleness, runreport.MetricAgreement} {
			chosen, hasOne := c.Metrics[name]
			if reading, isKnown := metrics[name]; isKnown && (!hasOne || runreport.ValueOf(reading) > runreport.ValueOf(chosen)) {
				c.Metrics[name] = reading
			}
		}
		if lost := metrics[runreport.MetricLost]; runreport.ValueOf(lost) > runreport.ValueOf(c.worstLoss) {
			c.worstLoss = lost
		}
	}
}

// eventualTable has the figures of the settings that were not consistent.
type eventualTable struct {
	Titles [4][2]string // each on two lines
	Rows   []eventualRow
}

type eventualRow struct {
	Target string
	Cells  [4]link
}

// eventualTable returns nil if no setting has its figures.
func (c *Comparison) eventualTable() *eventualTable {
	table := &eventualTable{Titles: [...][2]string{
		{"reads stale", "by up to"}, {"replicas agreed", "after the heal"}, {"needed", "a repair"}, {"writes", "lost"},
	}}
	for _, t := range c.byPosition() {
		staleness, wasStale := t.Metrics[runreport.MetricStaleness]
		agreement, wasCompared := t.Metrics[runreport.MetricAgreement]
		if !t.NeedsIdleAfterHeal() || !wasStale && !wasCompared {
			continue
		}

		repair := runreport.Reading{}
		switch {
		case runreport.NeededRepair(agreement):
			repair.Text = "yes"
		case wasCompared && !math.IsInf(runreport.ValueOf(agreement), 1):
			repair.Text = "no"
		}
		cells := [...]link{c.metricLink(staleness), c.metricLink(agreement), c.link(repair), c.metricLink(t.worstLoss)}
		table.Rows = append(table.Rows, eventualRow{layout.TargetName(t.Target), cells})
	}
	if len(table.Rows) == 0 {
		return nil
	}
	return table
}

func (c *Comparison) printEventual(p *layout.Printer) {
	table := c.eventualTable()
	if table == nil {
		return
	}
	head := [][]string{{""}, {""}}
	for _, title := range table.Titles {
		head[0] = append(head[0], title[0])
		head[1] = append(head[1], title[1])
	}
	var rows [][]string
	for _, r := range table.Rows {
		row := []string{r.Target}
		for _, cell := range r.Cells {
			row = append(row, cell.Text)
		}
		rows = append(rows, row)
	}
	p.Table(head, rows)
	p.Line("")
}
