package comparereport

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// comparisonTable has a row for each setting, and a column for each kind of run. The page and the Markdown show all of it.
type comparisonTable struct {
	Source    string   // where the measured columns come from
	Measured  []string // the titles of the columns of each row's Measured
	HasSearch bool
	Rows      []settingRow
}

// Width returns the number of columns, including that of the settings.
func (t comparisonTable) Width() int {
	if t.HasSearch {
		return len(t.Measured) + 2
	}
	return len(t.Measured) + 1
}

type settingRow struct {
	comparedRow
	StartsProduct bool
	Verdict       string // "" without requirements
	Footnotes     []int
	Simulated     bool // unlike other rows
	Measured      []tableCell
	Search        tableCell
}

type tableCell struct {
	Mark      mark // "" for a metric
	Class     string
	Text      []link
	Note      []link // the evidence for Text
	Tolerated []link
	Beside    []link // what qualifies Text
}

// String returns the cell as plain text.
func (x tableCell) String() string {
	text := plainText(x.Text)
	if x.Mark != "" {
		text = string(x.Mark) + " " + text
	}
	if note := plainText(x.Note); note != "" {
		text += " (" + note + ")"
	}
	if beside := plainText(x.Beside); beside != "" {
		text += "; " + beside
	}
	if also := plainText(x.Tolerated); also != "" {
		text += "; tolerated: " + also
	}
	return text
}

func plainText(links []link) (text string) {
	for _, l := range links {
		text += l.Text
	}
	return text
}

// metricColumn is a column that shows a metric of the runs with the comparison's own faults.
type metricColumn struct{ metric, title string }

// metricColumns returns the metrics that any target has.
func (c *Comparison) metricColumns() []metricColumn {
	all := []metricColumn{
		{runreport.MetricOutage, "write outage"},
		{runreport.MetricWriteLatency, "write latency"},
	}
	return slices.DeleteFunc(all, func(column metricColumn) bool {
		return !slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.Metrics[column.metric].Text != "" })
	})
}

// countSimulated returns how many targets have metrics from simulation, and how many from real processes.
func (c *Comparison) countSimulated() (simulated, real int) {
	for _, t := range c.Targets {
		switch {
		case t.Simulated:
			simulated++
		case t.Runs > 0:
			real++
		}
	}
	return simulated, real
}

// hasDisksInMemory reports whether some latencies lack the cost of fsync, which is often the price of a safer setting.
func (c *Comparison) hasDisksInMemory() bool {
	return slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.inMemory })
}

func (c *Comparison) table() comparisonTable {
	trials := c.columns()
	table := comparisonTable{Source: "With real processes", HasSearch: slices.Contains(trials, Swarm)}
	simulated, real := c.countSimulated()
	if c.hasDisksInMemory() {
		table.Source += " and disks in memory, on which fsync is free"
	}
	switch {
	case simulated > 0 && real > 0:
		table.Source += ", unless marked as simulated"
	case simulated > 0:
		table.Source = "In simulation, which measures neither latency nor throughput"
	}

	trials = slices.DeleteFunc(trials, func(t Trial) bool { return t == Swarm })
	metrics := c.metricColumns()
	for _, trial := range trials {
		title, _ := trial.words(c.terms())
		table.Measured = append(table.Measured, title)
	}
	for _, column := range metrics {
		table.Measured = append(table.Measured, column.title)
	}

	for _, p := range c.products() {
		for i, t := range p.settings {
			row := settingRow{comparedRow: c.row(t), StartsProduct: i == 0, Footnotes: t.footnotes, Simulated: t.Simulated && real > 0}
			if c.hasRequirements() {
				row.Verdict = t.verdictWord()
			}
			for _, trial := range trials {
				row.Measured = append(row.Measured, c.markedCell(t, trial))
			}
			for _, column := range metrics {
				row.Measured = append(row.Measured, c.metricCell(t, column.metric))
			}
			row.Search = c.markedCell(t, Swarm)
			table.Rows = append(table.Rows, row)
		}
	}
	return table
}

// notablyWorse is the factor by which the worst outage must exceed the median to be shown beside it.
const notablyWorse = 1.25

func (c *Comparison) metricCell(t *Compared, metric string) tableCell {
	reading := t.Metrics[metric]
	result := tableCell{Class: "metric", Text: []link{c.metricLink(reading)}}
	if reading.Detail != "" {
		result.Note = []link{{Text: reading.Detail}}
	} else if metric == runreport.MetricOutage && runreport.ValueOf(t.worstOutage) > notablyWorse*max(runreport.ValueOf(reading), runreport.InstantMS) {
		result.Note = []link{{Text: "worst run: "}, c.metricLink(t.worstOutage)}
	}
	if vendor, isMeasured := t.Metrics[runreport.MetricVendorOutage]; isMeasured && metric == runreport.MetricOutage {
		result.Beside = []link{{Text: "vendor's timeouts: "}, c.metricLink(vendor)}
		if vendor.Detail != "" {
			result.Beside = append(result.Beside, link{Text: ", " + vendor.Detail})
		}
	}
	if tied := c.tiedSettings(t); len(tied) > 0 && metric == runreport.MetricWriteLatency {
		result.Beside = []link{{Text: "within the noise of " + layout.TargetName(tied[0].Target)}}
	}
	return result
}

// markedCell shows what one kind of run found, and how many runs support that.
func (c *Comparison) markedCell(t *Compared, trial Trial) tableCell {
	x := t.cellOf(trial)
	violations, runs := x.Violations, x.Violations+x.Passed
	if trial == Swarm && t.Search != nil {
		rate := t.Search.rate()
		violations, runs = rate.Hits, rate.Runs
	}

	cell := tableCell{Mark: t.markOf(trial)}
	var text runreport.Reading
	note := ""
	outage := t.trialOf(trial).outage
	switch {
	case cell.Mark == markViolated:
		text = briefAnomaly(x.Anomaly)
		note = "in " + prose.Number(violations) + " of " + prose.Counted(runs, "run")
		if outcome := dataOutcomeOf(x.Anomaly.Finding); outcome != dataConsistent {
			cell.Class = dataClasses[outcome]
		}
	case cell.Mark == markUndecided:
		text = runreport.Reading{Text: "inconclusive", Folder: x.Folder}
	case cell.Mark == markUntested && trial == Swarm && t.Violated:
		text.Text = "not needed"
	case cell.Mark == markUntested:
		text.Text = "not tested"
	case cell.Mark == markHardlySearched:
		text.Text = "hardly searched"
		note = prose.Counted(runs, "run")
	case outage.Text != "":
		text = outage
		note = cmp.Or(outage.Detail, "without writes")
	case trial == Swarm && t.Search != nil:
		text.Text = prose.Counted(runs, "run")
		note = "failure rate " + t.Search.bound()
	case trial == FlatOut:
		text = runreport.Reading{Text: prose.Number(int(t.Rate)) + " ops/s", Folder: x.Folder}
	default:
		text = runreport.Reading{Text: prose.Counted(runs, "run"), Folder: x.Folder}
	}

	cell.Text = []link{c.link(text)}
	if note != "" {
		cell.Note = []link{{Text: note}}
	}
	if outage.Text != "" && text != outage {
		cell.Beside = []link{{Text: "no writes for "}, c.link(outage)}
	}
	if x.Anomaly != nil && !x.Anomaly.IsViolation() {
		cell.Tolerated = []link{c.link(briefAnomaly(x.Anomaly))}
	}
	return cell
}
