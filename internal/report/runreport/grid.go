package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// maxGridRows is the most rows of a grid. results.json has the rest.
const maxGridRows = 48

// grid is the part of a [harness.FailureSpread] that reports show. Its names are cleaned.
type grid struct {
	impact.Grid
	isCut bool
}

// spreadOf returns nil if there is nothing to show. The results may come from a file of unknown origin.
func spreadOf(r harness.Results) *grid {
	if r.Spread == nil || len(r.Spread.Requests) == 0 {
		return nil
	}
	g := &grid{isCut: len(r.Spread.Requests) > figure.MaxGridRequests || len(r.Spread.Rows) > maxGridRows}
	g.Untested = gridNames(r.Spread.Untested)
	for _, request := range r.Spread.Requests[:min(len(r.Spread.Requests), figure.MaxGridRequests)] {
		request.Name = layout.Clean(request.Name, figure.MaxGridNameLength)
		g.Requests = append(g.Requests, request)
	}

	isUnknown := func(c impact.Cell) bool { return !slices.Contains(impact.Outcomes, c.Outcome) }
	saysSomething := func(c impact.Cell) bool { return c.Outcome != impact.TooFew }
	for _, row := range r.Spread.Rows[:min(len(r.Spread.Rows), maxGridRows)] {
		isBriefOverlap := max(len(row.Services), len(row.Kinds)) > 1 && !slices.ContainsFunc(row.Cells, saysSomething)
		if isBriefOverlap || len(row.Cells) < len(g.Requests) || slices.ContainsFunc(row.Cells, isUnknown) {
			continue
		}
		row.Services = gridNames(row.Services)
		row.Kinds = []string{layout.Clean(strings.Join(row.Kinds, "+"), figure.MaxGridNameLength)} // from here on, several kinds are alternatives
		row.Cells = row.Cells[:len(g.Requests)]
		g.Rows = append(g.Rows, row)
	}
	if len(g.Rows) == 0 {
		return nil
	}
	return g
}

// withWorstRequests returns the grid with at most some columns, in their order. It prefers those that show a bug, and then those with an
// outage. A limit of 0 keeps all.
func (g *grid) withWorstRequests(limit int) *grid {
	if limit == 0 || len(g.Requests) <= limit {
		return g
	}
	has := func(column int, matches func(impact.Cell) bool) bool {
		return slices.ContainsFunc(g.Rows, func(row impact.Row) bool { return matches(row.Cells[column]) })
	}
	isOutage := func(c impact.Cell) bool { return c.Outcome.IsOutage() }
	columns := make([]int, len(g.Requests))
	for i := range columns {
		columns[i] = i
	}
	slices.SortStableFunc(columns, func(a, b int) int {
		return cmp.Or(slice.TrueFirst(has(a, isAlarming), has(b, isAlarming)), slice.TrueFirst(has(a, isOutage), has(b, isOutage)))
	})
	columns = columns[:limit]
	slices.Sort(columns)

	narrow := *g
	narrow.Requests = elementsAt(g.Requests, columns)
	narrow.Rows = slices.Clone(g.Rows)
	for i, row := range narrow.Rows {
		narrow.Rows[i].Cells = elementsAt(row.Cells, columns)
	}
	return &narrow
}

func elementsAt[T any](list []T, indexes []int) (elements []T) {
	for _, i := range indexes {
		elements = append(elements, list[i])
	}
	return elements
}

func gridNames(names []string) (cleaned []string) {
	for _, name := range names {
		cleaned = append(cleaned, layout.Clean(name, figure.MaxGridNameLength))
	}
	return cleaned
}

// looksAlike reports whether two kinds of fault of a service had the same effect, so that they can share a row.
func looksAlike(a, b impact.Row) bool {
	return a.HasSameServices(b) && slices.EqualFunc(a.Cells, b.Cells, func(x, y impact.Cell) bool {
		return x.Outcome == y.Outcome && isStuck(x) == isStuck(y)
	})
}

func isStuck(c impact.Cell) bool { return c.Recovery.State == impact.Stuck }

// isAlarming reports whether a cell shows a bug, rather than a dependency that may be intended.
func isAlarming(c impact.Cell) bool { return isStuck(c) || c.Required && c.Outcome.IsOutage() }

func serviceName(row impact.Row) string {
	return layout.Clip(strings.Join(row.Services, " + "), 2*figure.MaxGridNameLength)
}

// remark qualifies the service of a row, or is "".
func (g *grid) remark(row impact.Row) string {
	var parts []string
	if row.Hit > 0 {
		parts = append(parts, fmt.Sprintf("%d of %d", row.Hit, row.Replicas))
	}
	if slices.ContainsFunc(g.Untested, row.IsOnly) {
		parts = append(parts, "untested")
	}
	return strings.Join(parts, ", ")
}

// label names the service of a row with its remark. It shortens the name to fit in some columns.
func (g *grid) label(row impact.Row, width int) string {
	remark := g.remark(row)
	if remark != "" {
		remark = " (" + remark + ")"
	}
	return layout.Clip(serviceName(row), max(width-layout.Width(remark), 8)) + remark
}

// outcomeText returns a text such as "× failed", or "× 48% failed" if many requests were served nevertheless.
func outcomeText(c impact.Cell) string {
	const nearlyAll = 0.8
	look := figure.OutcomeLooks[c.Outcome]
	if c.Outcome.IsOutage() && c.Unserved() < nearlyAll {
		return look.Glyph + " " + prose.Percent(c.Unserved()) + " " + look.Word
	}
	return look.Glyph + " " + look.Word
}

// promptRecovery is the recovery time that is too short to mention.
const promptRecovery = 500 * time.Millisecond

// recoveryPhrase says how a request recovered, or returns "" if it had nothing to recover from.
func recoveryPhrase(c impact.Cell) string {
	switch r := c.Recovery; {
	case r.State == impact.Stuck:
		return "did not recover"
	case r.State == impact.Interrupted:
		return "not back after " + prose.HowLong(r.After)
	case r.After >= promptRecovery:
		return "recovered in " + prose.HowLong(r.After)
	case !c.Outcome.IsOutage() && c.Outcome != impact.Deferred:
		return ""
	case r.State == impact.Recovered:
		return "recovered at once"
	}
	return "recovery not measured"
}

func someCell(rows []impact.Row, matches func(impact.Cell) bool) bool {
	return slices.ContainsFunc(rows, func(row impact.Row) bool { return slices.ContainsFunc(row.Cells, matches) })
}

// outcomesIn returns the outcomes that a legend must explain.
func outcomesIn(rows []impact.Row) []impact.Outcome {
	return slices.DeleteFunc(slices.Clone(impact.Outcomes), func(o impact.Outcome) bool {
		return !someCell(rows, func(c impact.Cell) bool { return c.Outcome == o })
	})
}

// caveats returns the sentences without which the grid would mislead.
func (g *grid) caveats() (sentences []string) {
	var failing []string
	for _, r := range g.Requests {
		if r.IsMeasured() && !r.IsHealthy() {
			failing = append(failing, fmt.Sprintf("%s (%s served)", r.Name, prose.Percent(float64(r.Served)/float64(r.Sent))))
		}
	}
	if len(failing) > 0 {
		sentences = append(sentences, "Unreliable even without faults: "+prose.Listed(failing, 3)+".")
	}
	if g.isCut {
		sentences = append(sentences, "The complete grid is in results.json.")
	}
	return sentences
}

// writeGrid adds the grid as a table, if there is one.
func writeGrid(m *layout.Markdown, g *grid) {
	if g == nil {
		return
	}
	head := []string{"failed service", "fault"}
	for _, request := range g.Requests {
		head = append(head, layout.EscapeMarkdown(request.Name))
	}

	var rows [][]string
	for _, row := range impact.Merge(g.Rows, looksAlike) {
		texts := []string{g.label(row, 2*figure.MaxGridNameLength), strings.Join(row.Kinds, ", ")}
		for _, c := range row.Cells {
			text := strings.TrimSuffix(outcomeText(c)+", "+recoveryPhrase(c), ", ")
			if c.Required {
				text += " (must survive)"
			}
			texts = append(texts, text)
		}
		rows = append(rows, texts)
	}
	m.Table(head, strings.Repeat("--- ", len(head)), rows)
}
