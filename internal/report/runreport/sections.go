package runreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The titles of the page's sections that have labelled rows.
const (
	metricsTitle = "Availability and latency"
	checksTitle  = "Coverage and checks"
	setupTitle   = "Configuration and versions"
)

// rowSource makes some labelled rows, and says where they are shown.
type rowSource struct {
	rows   func(figure.Input) []layout.Fact
	inText bool   // in the full text, which Markdown and JUnit contain too
	onPage string // the title of a section; "" if the page omits the rows, or shows their content in another form
	// ofClients is set for the rows about responses, which a project's own test commands do not report.
	ofClients bool
}

func (s rowSource) rowsOf(in figure.Input) []layout.Fact {
	if s.ofClients && in.Info.Tests != nil {
		return nil
	}
	return s.rows(in)
}

// rowSources lists the labelled rows of a run, in the order in which they are shown.
var rowSources = []rowSource{
	{rows: errorRows, inText: true},
	{rows: proofRows, inText: true},
	{rows: testedRows, inText: true},
	{rows: operationRows, inText: true},
	{rows: accountingRows, inText: true, onPage: checksTitle, ofClients: true},
	{rows: behaviourRows, inText: true, ofClients: true},
	{rows: conditionRows, inText: true},
	{rows: metricRows, onPage: metricsTitle, ofClients: true},
	{rows: noteRows, onPage: setupTitle},
	{rows: setupRows, onPage: setupTitle},
}

// textRows returns what the full text says of a run beyond its headline.
func textRows(in figure.Input) []layout.Fact {
	var rows []layout.Fact
	for _, source := range rowSources {
		if source.inText {
			rows = append(rows, source.rowsOf(in)...)
		}
	}
	return rows
}

// pageSection returns the section of the page that has a title.
func pageSection(in figure.Input, title string) layout.Section {
	section := layout.Section{Title: title}
	for _, source := range rowSources {
		if source.onPage == title {
			section.Rows = append(section.Rows, source.rowsOf(in)...)
		}
	}
	return section
}

// errorRows has the details of the error with which the run itself failed.
func errorRows(in figure.Input) []layout.Fact {
	rows := errorDetails(errorOf(in.Results), layout.Program(), nil)
	return slices.DeleteFunc(rows, func(f layout.Fact) bool { return f.Label != "" && f.Text == "" })
}

// proofRows explains the first finding.
func proofRows(in figure.Input) []layout.Fact {
	r := in.Results
	if len(r.Findings) == 0 {
		return nil
	}
	return layout.NonEmptyFacts([]layout.Fact{
		{Label: "why", Text: layout.Sentence(r.Findings[0].Explanation)},
		{Label: "when", Text: whenText(r.Findings[0], r.Faults)},
		{Label: "still met", Text: keptText(r)},
	})
}

// testedRows says what was run, and what was checked.
func testedRows(in figure.Input) []layout.Fact {
	return layout.NonEmptyFacts([]layout.Fact{
		{Label: "tested", Text: ranText(in.Info)},
		{Label: "options", Text: strings.Join(optionsOf(in.Results.Target), ", ")},
		{Label: "upgrade", Text: upgradeText(in.Results)},
		{Label: "checked", Text: checkedText(in)},
	})
}

// operationRows counts the operations by their outcomes.
func operationRows(in figure.Input) []layout.Fact {
	r := in.Results
	if r.Ops.Total == 0 {
		return nil
	}

	hung := ""
	if r.Ops.Hung > 0 {
		hung = fmt.Sprintf(" (%s hung)", prose.Number(r.Ops.Hung))
	}
	abandoned := ""
	if r.Ops.Abandoned > 0 {
		abandoned = fmt.Sprintf(" (%s aborted on purpose)", prose.Number(r.Ops.Abandoned))
	}
	text := fmt.Sprintf("%s succeeded, %s failed%s, %s indeterminate%s",
		prose.Number(r.Ops.OK), prose.Number(r.Ops.Fail), abandoned, prose.Number(r.Ops.Info), hung)
	if figure.HasLatencies(in.History) {
		text += fmt.Sprintf("; latency p50 %s, p99 %s, max %s", layout.Span(r.P50), layout.Span(r.P99), layout.Span(r.Max))
	}
	return []layout.Fact{{Label: "operations", Text: text}}
}

// accountingRows says what the verdict made of the operations, and why it did not use some responses.
func accountingRows(in figure.Input) []layout.Fact {
	a := in.Results.Accounting
	total := a.Checked + a.Indeterminate + a.Failed + a.Malformed + a.Unchecked
	if total == 0 {
		return nil
	}

	counts := fmt.Sprintf("%s checked, %s indeterminate, %s failed without effect, %s malformed, %s unchecked", prose.Number(a.Checked),
		prose.Number(a.Indeterminate), prose.Number(a.Failed), prose.Number(a.Malformed), prose.Number(a.Unchecked))
	rows := []layout.Fact{{Label: "accounting", Text: prose.Counted(total, "operation") + ": " + counts}}
	for _, group := range a.Reasons {
		rows = append(rows, layout.Fact{Label: "not checked", Text: layout.Clean(group.String(), 400)})
	}
	return rows
}

// behaviourRows says what the clients observed.
func behaviourRows(in figure.Input) []layout.Fact {
	r := in.Results
	return layout.NonEmptyFacts([]layout.Fact{
		{Label: "regions", Text: RegionsText(RegionRows(r.Regions))},
		{Label: "available", Text: availableText(r)},
		{Label: "errors", Text: layout.Sentence(r.Observable)},
		{Label: "recovery", Text: layout.Sentence(r.Recoverable)},
	})
}

// conditionRows lists the conditions for a valid verdict.
func conditionRows(in figure.Input) []layout.Fact {
	var rows []layout.Fact
	for _, c := range in.Results.Coverage {
		label := "not met"
		if c.Met {
			label = "met"
		}
		rows = append(rows, layout.Fact{Label: label, Text: layout.Sentence(c.Rule) + " (" + layout.Sentence(c.Detail) + ")"})
	}
	return rows
}

// metricRows has the metrics, and the latencies of each region if there are any metrics.
func metricRows(in figure.Input) []layout.Fact {
	rows := metricFacts(in)
	if len(rows) == 0 {
		return nil
	}
	for _, region := range RegionRows(in.Results.Regions) {
		label := "latency from " + region.Title() + ": " + region.Nodes
		rows = append(rows, layout.Fact{Label: label, Text: "reads " + region.Reads + ", writes " + region.Writes})
	}
	return rows
}

// noteRows has the notes, unless the page shows them below the grid of an application.
func noteRows(in figure.Input) []layout.Fact {
	if spreadOf(in.Results) != nil {
		return nil
	}
	var rows []layout.Fact
	for _, note := range in.Results.Notes {
		rows = append(rows, layout.Fact{Label: "note", Text: noteText(note)})
	}
	return rows
}
