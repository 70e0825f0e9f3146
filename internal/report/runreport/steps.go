package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// stepRow is a step of a scenario, in the terminal and on the page.
type stepRow struct {
	Glyph, Time, Text, Outcome string
	IsWrong                    bool // it is the evidence of a finding, or did not happen
}

func stepRows(r harness.Results) (rows []stepRow) {
	for i, s := range r.Steps {
		row := stepRow{
			Glyph: "✓", Time: fmt.Sprintf("%.2f s", s.End.Seconds()),
			Text: layout.Clean(s.Text, layout.MaxLineLength),
		}
		isFault := slices.ContainsFunc(r.Faults, func(f record.FaultResult) bool { return f.Step == i+1 })
		row.Outcome = layout.Clean(stepOutcome(s, isFault), layout.MaxLineLength)
		hadNoEffect := func(f record.FaultResult) bool { return f.Step == i+1 && f.EndMS != nil && !f.TookEffect }
		switch {
		case s.State == record.StepNotReached:
			row.Glyph, row.Time, row.Outcome = "·", "", "not reached"
		case s.State == record.StepFailed:
			row.Glyph, row.IsWrong = "?", true
		case slices.ContainsFunc(r.Faults, hadNoEffect):
			row.Glyph, row.IsWrong, row.Outcome = "?", true, "no effect"
		case s.State == record.StepUnexpected || len(r.Findings) > 0 && isWrongOperation(s, r.Findings[0]):
			row.Glyph, row.IsWrong = "✗", true
		}
		rows = append(rows, row)
	}
	return rows
}

// stepOutcome returns the outcome of a step with its real nodes. That of a fault names them already.
func stepOutcome(s record.Step, isFault bool) string {
	nodes := strings.Join(s.Nodes, " ")
	if s.Outcome == "" || nodes == "" || isFault {
		return cmp.Or(s.Outcome, nodes)
	}
	return nodes + ": " + s.Outcome
}

// madeBy reports whether a step has sent an operation.
func madeBy(s record.Step, op record.OpResult) bool {
	called := latency.FromMillis(op.CallMS)
	const rounding = time.Microsecond
	return s.Process == op.Process && s.Process > 0 && called >= s.At-rounding && called <= s.End+rounding
}

func isWrongOperation(s record.Step, f record.Finding) bool {
	return slices.ContainsFunc(f.Ops, func(op record.OpResult) bool { return op.Index == f.Impossible && madeBy(s, op) })
}

// stepsShowProof reports whether the steps have all the evidence for the first finding, so that no timeline is needed.
func stepsShowProof(r harness.Results) bool {
	isBesideSteps := func(op record.OpResult) bool {
		return !slices.ContainsFunc(r.Steps, func(s record.Step) bool { return madeBy(s, op) })
	}
	return len(r.Steps) > 0 && len(r.Findings) > 0 && !slices.ContainsFunc(r.Findings[0].Ops, isBesideSteps)
}

// steps writes the steps of a scenario. If there is no room for all, it keeps those that lead to the first wrong one.
func (p *printer) steps(r harness.Results) {
	rows := stepRows(r)
	if len(rows) == 0 {
		return
	}
	from, to := 0, len(rows)
	if p.stepRows > 0 && len(rows) > p.stepRows+1 {
		if wrong := slices.IndexFunc(rows, func(row stepRow) bool { return row.IsWrong }); wrong >= 0 {
			to = max(wrong+1, p.stepRows)
		}
		from = to - p.stepRows
	}

	timeWidth, textWidth, outcomeWidth := 0, 0, 0
	for _, row := range rows[from:to] {
		timeWidth = max(timeWidth, len(row.Time))
		textWidth = max(textWidth, layout.Width(row.Text))
		outcomeWidth = max(outcomeWidth, layout.Width(row.Outcome))
	}
	room := max(p.Width-len("  x   ")-timeWidth-2, 2)
	textWidth = min(textWidth, max(room-outcomeWidth, room*3/5))

	omitted := func(count int, which string) {
		if count > 0 {
			p.Line("  " + p.Style.Dim("… "+prose.Counted(count, which+" step")))
		}
	}
	omitted(from, "earlier")
	for _, row := range rows[from:to] {
		text := layout.Pad(layout.Clip(row.Text, textWidth), textWidth) + "  " + layout.Clip(row.Outcome, room-textWidth)
		if text = strings.TrimRight(text, " "); row.IsWrong {
			text = p.Style.Bold(text)
		}
		p.Line("  " + row.Glyph + " " + p.Style.Dim(fmt.Sprintf("%*s", timeWidth, row.Time)) + "  " + text)
	}
	omitted(len(rows)-to, "later")
	p.Line("")
}
