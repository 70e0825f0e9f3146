package figure

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// InvariantOf returns the check whose failure is a finding, or nil.
func InvariantOf(f harness.Finding, r harness.Results) *record.InvariantResult {
	for i, check := range r.Invariants {
		if invariant.FindingName(check.Name) == f.Name {
			return &r.Invariants[i]
		}
	}
	return nil
}

// DrawFailure returns the rows or the output of a check in at most so many columns and lines. The failure may be nil.
func DrawFailure(f *harness.InvariantFailure, width, most int, st layout.Style) string {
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

func outputLines(f *harness.InvariantFailure, width, most int, st layout.Style) (lines []string) {
	shown := strings.Split(f.Output, "\n")
	if total := max(f.OutputLines, len(shown)); total > min(most, len(shown)) {
		shown = shown[max(len(shown)-most+1, 0):]
		lines = append(lines, st.Dim("… "+prose.Counted(total-len(shown), "earlier line")))
	}
	for _, line := range shown {
		lines = append(lines, layout.Clip(layout.Clean(line, layout.MaxLineLength), width))
	}
	return lines
}

func rowLines(f *harness.InvariantFailure, width, most int, st layout.Style) (lines []string) {
	shown := len(f.Rows)
	if max(shown, f.RowCount) >= most {
		shown = min(shown, most-2) // besides the names and the number of other rows
	}
	table := CleanCells(append([][]string{f.Columns}, f.Rows[:shown]...))
	widths := fitColumns(table, width)
	for _, row := range table {
		for i := range row {
			row[i] = layout.Pad(row[i], widths[i])
		}
		lines = append(lines, layout.Clip(strings.TrimRight(strings.Join(row, "  "), " "), width))
	}

	lines[0] = st.Dim(lines[0])
	if more := f.RowCount - shown; more > 0 {
		lines = append(lines, st.Dim("… and "+prose.Counted(more, "more row")))
	}
	return lines
}

// CleanCells returns a copy of a table whose cells are cleaned.
func CleanCells(rows [][]string) [][]string {
	cleaned := make([][]string, len(rows))
	for i, row := range rows {
		for _, cell := range row {
			cleaned[i] = append(cleaned[i], layout.Clean(cell, layout.MaxLineLength))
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
			widths[i] = max(widths[i], min(layout.Width(cell), room))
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
