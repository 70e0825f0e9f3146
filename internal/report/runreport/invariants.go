package runreport

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// isInvariantReason reports whether a check has made the verdict unknown. The reason then has the only advice that fits.
func isInvariantReason(r harness.Results) bool {
	return slices.ContainsFunc(r.Invariants, func(check record.InvariantResult) bool {
		return check.Verdict == harness.Unknown && check.String() == r.Reason
	})
}

// briefFailure returns the first row or the last line of a failure.
func briefFailure(f *harness.InvariantFailure) string {
	if len(f.Rows) == 0 {
		return f.Output[strings.LastIndexByte(f.Output, '\n')+1:]
	}
	var values []string
	for i, value := range f.Rows[0][:min(len(f.Rows[0]), len(f.Columns))] {
		values = append(values, f.Columns[i]+"="+value)
	}
	return prose.Counted(f.RowCount, "row") + ", first " + strings.Join(values, " ")
}

// isHeadline reports whether a check is the first finding, whose rows are below the verdict.
func isHeadline(check record.InvariantResult, r harness.Results) bool {
	return len(r.Findings) > 0 && r.Findings[0].Name == invariant.FindingName(check.Name)
}

// invariantSummary lists the checks that the verdict is not about.
func (p *printer) invariantSummary(r harness.Results) {
	var passed, failed, undecided []string
	var waited string
	for _, check := range r.Invariants {
		name := `"` + layout.Clean(check.Name, layout.MaxValueLength) + `"`
		switch {
		case check.Verdict == harness.Valid:
			passed = append(passed, name)
			waited = prose.HowLong(check.Waited)
		case check.Verdict == harness.Invalid && check.Failure != nil && !isHeadline(check, r):
			failed = append(failed, strings.TrimSuffix(name+": "+layout.Clip(layout.Clean(briefFailure(check.Failure), layout.MaxLineLength), 60), ": "))
		case check.Verdict != harness.Invalid && check.String() != r.Reason:
			undecided = append(undecided, name)
		}
	}

	var parts []string
	if len(failed) > 0 {
		parts = append(parts, "✗ "+prose.Listed(failed, 1))
	}
	if len(passed) > 0 {
		parts = append(parts, "✓ "+prose.Listed(passed, 3)+" passed "+waited+" after the load")
	}
	if len(undecided) > 0 && r.Error == "" {
		parts = append(parts, "undecided: "+prose.Listed(undecided, 2))
	}
	if len(parts) > 0 {
		p.Labelled("checks", strings.Join(parts, "; "))
	}
}

// invariants writes every check with its text and its failure.
func (p *printer) invariants(r harness.Results) {
	for i, row := range invariantRows(r) {
		p.Line("")
		p.Paragraph("  "+row.Glyph+" ", 4, p.Style.Plain, row.Sentence)
		if row.Text != "" {
			p.Paragraph("    ", 4, p.Style.Dim, row.Text)
		}
		if isHeadline(r.Invariants[i], r) {
			continue
		}
		for line := range strings.Lines(figure.DrawFailure(r.Invariants[i].Failure, p.Width-6, maxTextRows, p.Style)) {
			p.Line("    " + strings.TrimSuffix(line, "\n"))
		}
	}
}

// invariantRow is a check on the page.
type invariantRow struct {
	Glyph, Sentence, Text string

	Columns  []string
	Rows     [][]string
	MoreRows string
	Output   string
}

func invariantRows(r harness.Results) (rows []invariantRow) {
	for _, check := range r.Invariants {
		row := invariantRow{Glyph: "?", Text: layout.Printable(check.Text)}
		text := check.String()
		switch check.Verdict {
		case harness.Valid:
			row.Glyph = "✓"
			text += " " + prose.HowLong(check.Waited) + " after the load"
		case harness.Invalid:
			row.Glyph = "✗"
			text += ", " + prose.HowLong(check.Waited) + " after the load"
		default:
		}
		row.Sentence = prose.UpperFirst(layout.Sentence(text)) + "."
		if check.FailedBeforeLoad {
			row.Sentence += " It had failed before the load and before any fault."
		}

		if f := check.Failure; f != nil {
			table := figure.CleanCells(append([][]string{f.Columns}, f.Rows...))
			row.Columns, row.Rows = table[0], table[1:]
			row.Output = layout.Printable(f.Output)
			if more := f.RowCount - len(f.Rows); more > 0 {
				row.MoreRows = prose.Counted(more, "more row")
			}
		}
		rows = append(rows, row)
	}
	return rows
}
