package report

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// NeedsIdleAfterHeal reports whether the runs with the comparison's own faults had stale, wrong or lost results. How soon the replicas
// agree again is then worth a run of its own.
func (c *Compared) NeedsIdleAfterHeal() bool {
	return slices.ContainsFunc(c.runs, func(in Input) bool { return dataOutcomeOf(in.Results.Findings...) != dataConsistent })
}

// stalenessReading is the longest time by which a read followed a write that it missed.
func stalenessReading(in Input) (r Reading, known bool) {
	for _, f := range in.Results.Findings {
		r.value = max(r.value, f.StaleMS)
	}
	r.Text = span(r.value)
	return r, r.value > 0
}

// agreementReading is how long after the last heal the replicas had the same data. They differ while clients write, so it is known only if
// the load ended with the fault.
func (m measurement) agreementReading() (r Reading, known bool) {
	if len(m.faults) == 0 {
		return r, false
	}
	healMS := healed(m.faults[len(m.faults)-1], math.Inf(1))
	if math.IsInf(healMS, 1) || healMS+instantMS < milliseconds(m.loadEnd) {
		return r, false
	}
	if slices.ContainsFunc(m.in.Results.Findings, func(f harness.Finding) bool { return f.Name == harness.Divergence }) {
		return Reading{Text: "never", value: math.Inf(1)}, true
	}

	agreedAt := cmp.Or(m.in.Info.CaughtUp, agreedInFinalReads(m.in))
	r = delayReading(milliseconds(agreedAt) - healMS)
	r.Detail = "without a repair"
	for _, e := range m.in.Events {
		if e.Kind != harness.ReplicasRepaired || e.At < duration(healMS) || e.At > agreedAt {
			continue
		}
		if e.For == 0 { // the replicas had no chance to agree by themselves
			return Reading{}, false
		}
		r.Detail = "after a repair"
		r.neededRepair = true
	}
	return r, agreedAt > 0
}

// agreedInFinalReads returns when the final reads, which are repeated until the nodes agree, ended. It is 0 unless they were compared.
func agreedInFinalReads(in Input) (at time.Duration) {
	converged := func(c harness.Check) bool { return c.Guarantee == harness.Converges && c.Verdict == harness.Valid }
	if !slices.ContainsFunc(in.Results.Checks, converged) {
		return 0
	}
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.Final && p.Outcome == history.OK {
			at = max(at, p.Return)
		}
	}
	return at
}

// chooseEventualReadings takes the figures of eventual consistency from the worst run that has each.
func (c *Compared) chooseEventualReadings() {
	c.worstLoss = c.Metrics[metricLost]
	for _, in := range slices.Concat(c.runs, c.idleRuns) {
		if len(in.Results.Findings) == 0 && in.Results.Verdict != harness.Valid {
			continue
		}
		metrics := metricsOf(in)
		for _, name := range []string{metricStaleness, metricAgreement} {
			chosen, hasOne := c.Metrics[name]
			if reading, isKnown := metrics[name]; isKnown && (!hasOne || valueOf(reading) > valueOf(chosen)) {
				c.Metrics[name] = reading
			}
		}
		if lost := metrics[metricLost]; valueOf(lost) > valueOf(c.worstLoss) {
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
		staleness, wasStale := t.Metrics[metricStaleness]
		agreement, wasCompared := t.Metrics[metricAgreement]
		if !t.NeedsIdleAfterHeal() || !wasStale && !wasCompared {
			continue
		}

		repair := Reading{}
		switch {
		case neededRepair(agreement):
			repair.Text = "yes"
		case wasCompared && !math.IsInf(valueOf(agreement), 1):
			repair.Text = "no"
		}
		cells := [...]link{c.metricLink(staleness), c.metricLink(agreement), c.link(repair), c.metricLink(t.worstLoss)}
		table.Rows = append(table.Rows, eventualRow{targetName(t.Target), cells})
	}
	if len(table.Rows) == 0 {
		return nil
	}
	return table
}

func (c *Comparison) printEventual(p *basePrinter) {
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
	p.table(head, rows)
	p.line("")
}
