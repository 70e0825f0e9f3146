package report

import (
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/nodelog"
)

// maxTextOps is how many operations a drawing has on the first screen.
const maxTextOps = 6

// draw draws the counterexample of a finding as text of at most width columns, with at most so many operations, steps of a
// cycle, or lines of a stack. Time runs from left to right. It also shows the faults of the run that were active, and the rows of [leaderRows].
//
//	3.355 s  n1 was partitioned from n2, n3   ════════════════
//	5.580 s  n2 acknowledged writing 12 to x  ├────┤
//	         62 ms later                            ·······
//	5.642 s  n1 returned 9 for x                           ├─┤
func draw(f harness.Finding, run harness.Results, leaders []storyRow, width, most int, st style) string {
	if check := invariantOf(f, run); check != nil {
		return drawFailure(check.Failure, width, most, st)
	}
	if len(f.Ops) == 0 {
		return stackOf(f, width, most)
	}
	var b strings.Builder
	if cycle := cycleOf(f); cycle != nil {
		shown := cycle[:min(len(cycle), (most+1)/2)]
		drawCycle(&b, shown, width, st)
		if more := len(cycle) - len(shown); more > 0 {
			b.WriteString(st.dim("… and "+harness.Counted(more, "more step")) + "\n")
		}
		return b.String()
	}
	const narrowestBar = 12
	rows, omitted := storyOf(f, run, leaders, most)
	times, texts := 0, 0
	for _, r := range rows {
		times, texts = max(times, cells(r.Time)), max(texts, cells(r.Text))
	}
	texts = max(min(texts, width-times-4-narrowestBar), 8)
	for _, r := range rows {
		paint, lines := r.paint(st), wrap(r.Text, texts)
		b.WriteString(st.dim(padLeft(r.Time, times)) + "  " + paint(pad(lines[0], texts)+"  "+r.bar(max(width-times-texts-4, 2))) + "\n")
		for _, line := range continuation(lines[1:], width-times-4) {
			b.WriteString(pad("", times+4) + paint(line) + "\n")
		}
		for _, line := range r.errorLines(width-times-4, most <= maxTextOps) {
			b.WriteString(pad("", times+4) + paint(line) + "\n")
		}
	}
	if omitted > 0 {
		b.WriteString(st.dim(omittedText(omitted)+".") + "\n")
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
	lines := wrap(strings.Join(rest, " "), width)
	if last := maxContinuation - 1; len(lines) > maxContinuation {
		lines = append(lines[:last], clip(strings.Join(lines[last:], " "), width))
	}
	return lines
}

// errorLines wraps the error of a row. In a brief drawing, which shares one screen with the verdict, it takes at most two lines.
func (r storyRow) errorLines(width int, brief bool) []string {
	if r.Error == "" {
		return nil
	}
	lines := wrap("error: "+r.Error, width)
	if brief && len(lines) > 2 {
		return []string{lines[0], clip(strings.Join(lines[1:], " "), width)}
	}
	return lines
}

func (r storyRow) paint(st style) func(string) string {
	switch {
	case r.Bad:
		return st.bad
	case r.Kind == gapRow:
		return st.dim
	case r.Kind == answeredRow || r.Kind == openRow:
		return st.plain
	}
	return st.fault
}

// bars has the beginning, the middle and the end of each kind of bar.
var bars = map[rowKind][3]string{
	answeredRow: {"├", "─", "┤"}, openRow: {"├", "┄", ">"}, struckRow: {"═", "═", "═"}, oneWayRow: {"╌", "╌", "╌"},
	eventRow: {"•"}, leaderRow: {"━", "━", "━"}, gapRow: {"·", "·", "·"},
}

func (r storyRow) bar(room int) string {
	column := func(at float64) int { return min(int(at/100*float64(room)), room) }
	from, parts := min(column(r.Left), room-2), bars[r.Kind]
	return strings.Repeat(" ", from) + parts[0] + strings.Repeat(parts[1], max(column(r.Left+r.Width)-from-2, 0)) + parts[2]
}

// drawCycle draws the steps of a cycle of transactions below each other.
func drawCycle(b *strings.Builder, rows []cycleRow, width int, st style) {
	const arrow = 14
	side := (width - arrow) / 2
	both := func(left, middle, right string, paintLeft, paintRight func(string) string) {
		b.WriteString(strings.TrimRight(paintLeft(pad(left, side))+pad(middle, arrow)+paintRight(clip(right, side)), " ") + "\n")
	}
	for _, r := range rows {
		if r.Left.Name != "" {
			both(r.Left.Name, "", r.Right.Name, st.bold, st.bold)
		}
		read, write := " didn't see →", "← didn't see "
		if r.Back {
			both(r.Left.Text, write, r.Right.Text, st.plain, st.bad)
		} else {
			both(r.Left.Text, read, r.Right.Text, st.bad, st.plain)
		}
		if note := r.Left.Note + r.Right.Note; r.Back {
			both("", "", "  "+note, st.plain, st.dim)
		} else {
			both("  "+note, "", "", st.dim, st.plain)
		}
	}
}

// maxStack is how many lines of the log of a crash are shown. The others are in results.json.
const maxStack = 12

// stackOf returns what a node wrote about its crash. If that is too long, it keeps the start of a stack trace, or else the last lines,
// which say why the server gave up. Those include the whole chain of a Java exception.
func stackOf(f harness.Finding, width, most int) string {
	if f.Log == "" {
		return ""
	}

	lines := strings.Split(f.Log, "\n")
	shown := min(len(lines), most, maxStack)
	if from, to := nodelog.FatalTrace(lines); from < to {
		lines = nodelog.Tail(lines[from:to], to-from)
		shown = min(len(lines), nodelog.StackLines)
	} else if f.Guarantee == harness.StaysUp && nodelog.Marker(lines[0]) == "" {
		lines = nodelog.Tail(lines, shown)
		shown = min(len(lines), nodelog.StackLines)
	}

	var b strings.Builder
	for _, line := range lines[:shown] {
		b.WriteString(clip(clean(strings.ReplaceAll(line, "\t", "  "), width), width) + "\n")
	}
	return b.String()
}
