package figure

import (
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// MaxTextOps is how many operations a drawing has on the first screen.
const MaxTextOps = 6

// Draw draws the counterexample of a finding as text of at most width columns, with at most so many operations, steps of a
// cycle, or lines of a stack. Time runs from left to right. It also shows the faults of the run that were active, and the rows of [LeaderRows].
//
//	3.355 s  n1 was partitioned from n2, n3   ════════════════
//	5.580 s  n2 acknowledged writing 12 to x  ├────┤
//	         62 ms later                            ·······
//	5.642 s  n1 returned 9 for x                           ├─┤
func Draw(f harness.Finding, run harness.Results, leaders []TimelineRow, width, most int, st layout.Style) string {
	if check := InvariantOf(f, run); check != nil {
		return DrawFailure(check.Failure, width, most, st)
	}
	if IsOwnFailure(f) {
		return DrawOwnFailure(f, run.Faults, width, most)
	}
	if len(f.Ops) == 0 {
		return StackOf(f, width, most)
	}
	var b strings.Builder
	if cycle := CycleOf(f); cycle != nil {
		shown := cycle[:min(len(cycle), (most+1)/2)]
		drawCycle(&b, shown, width, st)
		if more := len(cycle) - len(shown); more > 0 {
			b.WriteString(st.Dim("… and "+prose.Counted(more, "more step")) + "\n")
		}
		return b.String()
	}
	const narrowestBar = 12
	rows, omitted := TimelineOf(f, run, leaders, most)
	times, texts := 0, 0
	for _, r := range rows {
		times, texts = max(times, layout.Width(r.Time)), max(texts, layout.Width(r.Text))
	}
	texts = max(min(texts, width-times-4-narrowestBar), 8)
	for _, r := range rows {
		paint, lines := r.paint(st), layout.Wrap(r.Text, texts)
		b.WriteString(st.Dim(layout.PadLeft(r.Time, times)) + "  " + paint(layout.Pad(lines[0], texts)+"  "+r.bar(max(width-times-texts-4, 2))) + "\n")
		for _, line := range continuation(lines[1:], width-times-4) {
			b.WriteString(layout.Pad("", times+4) + paint(line) + "\n")
		}
		for _, line := range r.errorLines(width-times-4, most <= MaxTextOps) {
			b.WriteString(layout.Pad("", times+4) + paint(line) + "\n")
		}
	}
	if omitted > 0 {
		b.WriteString(st.Dim(OmittedText(omitted)+".") + "\n")
	}
	return b.String()
}

// maxContinuation is how many further lines a row can have. A transaction with several long lists needs some.
const maxContinuation = 5

// continuation wraps the rest of the text of a row, which has no bar beside it.
func continuation(rest []string, width int) []string {
	if len(rest) == 0 {
		return nil
	}
	lines := layout.Wrap(strings.Join(rest, " "), width)
	if last := maxContinuation - 1; len(lines) > maxContinuation {
		lines = append(lines[:last], layout.Clip(strings.Join(lines[last:], " "), width))
	}
	return lines
}

// errorLines wraps the error of a row. In a brief drawing, which shares one screen with the verdict, it takes at most two lines.
func (r TimelineRow) errorLines(width int, brief bool) []string {
	if r.Error == "" {
		return nil
	}
	lines := layout.Wrap("error: "+r.Error, width)
	if brief && len(lines) > 2 {
		return []string{lines[0], layout.Clip(strings.Join(lines[1:], " "), width)}
	}
	return lines
}

func (r TimelineRow) paint(st layout.Style) func(string) string {
	switch {
	case r.Bad:
		return st.Bad
	case r.Kind == gapRow:
		return st.Dim
	case r.Kind == AnsweredRow || r.Kind == OpenRow:
		return st.Plain
	}
	return st.Fault
}

// bars has the beginning, the middle and the end of each kind of bar.
var bars = map[rowKind][3]string{
	AnsweredRow: {"├", "─", "┤"}, OpenRow: {"├", "┄", ">"}, struckRow: {"═", "═", "═"}, oneWayRow: {"╌", "╌", "╌"},
	eventRow: {"•"}, LeaderRow: {"━", "━", "━"}, gapRow: {"·", "·", "·"},
}

func (r TimelineRow) bar(room int) string {
	column := func(at float64) int { return min(int(at/100*float64(room)), room) }
	from, parts := min(column(r.Left), room-2), bars[r.Kind]
	return strings.Repeat(" ", from) + parts[0] + strings.Repeat(parts[1], max(column(r.Left+r.Width)-from-2, 0)) + parts[2]
}

// drawCycle draws the steps of a cycle of transactions below each other.
func drawCycle(b *strings.Builder, rows []CycleRow, width int, st layout.Style) {
	const arrow = 14
	side := (width - arrow) / 2
	both := func(left, middle, right string, paintLeft, paintRight func(string) string) {
		b.WriteString(strings.TrimRight(paintLeft(layout.Pad(left, side))+layout.Pad(middle, arrow)+paintRight(layout.Clip(right, side)), " ") + "\n")
	}
	for _, r := range rows {
		if r.Left.Name != "" {
			both(r.Left.Name, "", r.Right.Name, st.Bold, st.Bold)
		}
		read, write := " didn't see →", "← didn't see "
		if r.Back {
			both(r.Left.Text, write, r.Right.Text, st.Plain, st.Bad)
		} else {
			both(r.Left.Text, read, r.Right.Text, st.Bad, st.Plain)
		}
		if note := r.Left.Note + r.Right.Note; r.Back {
			both("", "", "  "+note, st.Plain, st.Dim)
		} else {
			both("  "+note, "", "", st.Dim, st.Plain)
		}
	}
}

// MaxStack is how many lines of the log of a crash are shown. The others are in results.json.
const MaxStack = 12

// StackOf returns what a node wrote about its crash. If that is too long, it keeps the start of a stack trace, or else the last lines,
// which say why the server gave up. Those include the whole chain of a Java exception.
func StackOf(f harness.Finding, width, most int) string {
	if f.Log == "" {
		return ""
	}

	lines := strings.Split(f.Log, "\n")
	if nodelog.Marker(lines[0]) != "" {
		lines = crash.FromOwnFrame(lines)
	}
	shown := min(len(lines), most, MaxStack)
	if from, to := nodelog.FatalTrace(lines); from < to {
		lines = nodelog.Tail(lines[from:to], to-from)
		shown = min(len(lines), nodelog.StackLines)
	} else if f.Guarantee == harness.StaysUp && nodelog.Marker(lines[0]) == "" {
		lines = nodelog.Tail(lines, shown)
		shown = min(len(lines), nodelog.StackLines)
	}

	var b strings.Builder
	for _, line := range lines[:shown] {
		b.WriteString(layout.Clip(layout.Clean(strings.ReplaceAll(line, "\t", "  "), width), width) + "\n")
	}
	return b.String()
}
