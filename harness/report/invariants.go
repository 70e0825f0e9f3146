package report

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/invariant"
)

// invariantOf returns the check whose failure is a finding, or nil.
func invariantOf(f harness.Finding, r harness.Results) *harness.InvariantResult {
	for i, check := range r.Invariants {
		if invariant.FindingName(check.Name) == f.Name {
			return &r.Invariants[i]
		}
	}
	return nil
}

// isInvariantReason reports whether a check has made the verdict unknown. The reason then has the only advice that fits.
func isInvariantReason(r harness.Results) bool {
	return slices.ContainsFunc(r.Invariants, func(check harness.InvariantResult) bool {
		return check.Verdict == harness.Unknown && check.String() == r.Reason
	})
}

// drawFailure returns the rows or the output of a check in at most so many columns and lines. The failure may be nil.
func drawFailure(f *harness.InvariantFailure, width, most int, st style) string {
	var lines []string
	switch {
	case f == nil:
	case f.RowCount > 0:
		lines = rowLines(f, width, most, st)
	case f.Output != "":
		lines = outputLines(f, width, most, st)
	}
	return strings.Join(append(lines, ""), "\n")
}

func outputLines(f *harness.InvariantFailure, width, most int, st style) (lines []string) {
	shown := strings.Split(f.Output, "\n")
	if total := max(f.OutputLines, len(shown)); total > min(most, len(shown)) {
		shown = shown[max(len(shown)-most+1, 0):]
		lines = append(lines, st.dim("… "+harness.Counted(total-len(shown), "earlier line")))
	}
	for _, line := range shown {
		lines = append(lines, clip(clean(line, longestLine), width))
	}
	return lines
}

func rowLines(f *harness.InvariantFailure, width, most int, st style) (lines []string) {
	shown := len(f.Rows)
	if max(shown, f.RowCount) >= most {
		shown = min(shown, most-2) // besides the names and the number of other rows
	}
	table := cleanCells(append([][]string{f.Columns}, f.Rows[:shown]...))
	widths := fitColumns(table, width)
	for _, row := range table {
		for i := range row {
			row[i] = pad(row[i], widths[i])
		}
		lines = append(lines, clip(strings.TrimRight(strings.Join(row, "  "), " "), width))
	}

	lines[0] = st.dim(lines[0])
	if more := f.RowCount - shown; more > 0 {
		lines = append(lines, st.dim("… and "+harness.Counted(more, "more row")))
	}
	return lines
}

func cleanCells(rows [][]string) [][]string {
	cleaned := make([][]string, len(rows))
	for i, row := range rows {
		for _, cell := range row {
			cleaned[i] = append(cleaned[i], clean(cell, longestLine))
		}
	}
	return cleaned
}

// fitColumns narrows the widest columns, so that a long text does not push a count off the screen.
func fitColumns(table [][]string, room int) (widths []int) {
	const narrowest, gap = 8, 2
	for _, row := range table {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], min(cells(cell), room))
		}
	}

	excess := -gap - room
	for _, width := range widths {
		excess += width + gap
	}
	for ; excess > 0 && slices.Max(widths) > narrowest; excess-- {
		widths[slices.Index(widths, slices.Max(widths))]--
	}
	return widths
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
	return harness.Counted(f.RowCount, "row") + ", first " + strings.Join(values, " ")
}

// isHeadline reports whether a check is the first finding, whose rows are below the verdict.
func isHeadline(check harness.InvariantResult, r harness.Results) bool {
	return len(r.Findings) > 0 && r.Findings[0].Name == invariant.FindingName(check.Name)
}

// invariantSummary lists the checks that the verdict is not about.
func (p *printer) invariantSummary(r harness.Results) {
	var passed, failed, undecided []string
	var waited string
	for _, check := range r.Invariants {
		name := `"` + clean(check.Name, longestValue) + `"`
		switch {
		case check.Verdict == harness.Valid:
			passed = append(passed, name)
			waited = harness.HowLong(check.Waited)
		case check.Verdict == harness.Invalid && check.Failure != nil && !isHeadline(check, r):
			failed = append(failed, strings.TrimSuffix(name+": "+clip(clean(briefFailure(check.Failure), longestLine), 60), ": "))
		case check.Verdict != harness.Invalid && check.String() != r.Reason:
			undecided = append(undecided, name)
		}
	}

	var parts []string
	if len(failed) > 0 {
		parts = append(parts, "✗ "+harness.Listed(failed, 1))
	}
	if len(passed) > 0 {
		parts = append(parts, "✓ "+harness.Listed(passed, 3)+" passed "+waited+" after the load")
	}
	if len(undecided) > 0 && r.Error == "" {
		parts = append(parts, "undecided: "+harness.Listed(undecided, 2))
	}
	if len(parts) > 0 {
		p.labelled("checks", strings.Join(parts, "; "))
	}
}

// invariants writes every check with its text and its failure.
func (p *printer) invariants(r harness.Results) {
	for i, row := range invariantRows(r) {
		p.line("")
		p.paragraph("  "+row.Glyph+" ", 4, p.style.plain, row.Sentence)
		if row.Text != "" {
			p.paragraph("    ", 4, p.style.dim, row.Text)
		}
		if isHeadline(r.Invariants[i], r) {
			continue
		}
		for line := range strings.Lines(drawFailure(r.Invariants[i].Failure, p.width-6, maxTextRows, p.style)) {
			p.line("    " + strings.TrimSuffix(line, "\n"))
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
		row := invariantRow{Glyph: "?", Text: Printable(check.Text)}
		text := check.String()
		switch check.Verdict {
		case harness.Valid:
			row.Glyph = "✓"
			text += " " + harness.HowLong(check.Waited) + " after the load"
		case harness.Invalid:
			row.Glyph = "✗"
			text += ", " + harness.HowLong(check.Waited) + " after the load"
		default:
		}
		row.Sentence = upper(sentence(text)) + "."
		if check.FailedBeforeLoad {
			row.Sentence += " It had failed before the load and before any fault."
		}

		if f := check.Failure; f != nil {
			table := cleanCells(append([][]string{f.Columns}, f.Rows...))
			row.Columns, row.Rows = table[0], table[1:]
			row.Output = Printable(f.Output)
			if more := f.RowCount - len(f.Rows); more > 0 {
				row.MoreRows = harness.Counted(more, "more row")
			}
		}
		rows = append(rows, row)
	}
	return rows
}
