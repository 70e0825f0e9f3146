package runreport

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"

	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// faultLogs is [troubleLogs] for a page with a grid, each of whose cells links to the logs. Every fault and every heal therefore gets its
// share of each node's lines.
func faultLogs(in figure.Input, first story) (lines []logLine, about string) {
	edges, marks := faultMarks(in)
	for _, row := range first.Rows {
		if row.Kind == figure.AnsweredRow || row.Kind == figure.OpenRow {
			edges = append(edges, row.From)
		}
	}
	slices.Sort(edges)

	var untimed []string
	for _, node := range slices.Sorted(maps.Keys(in.Logs)) {
		all := linesOf(in, node)
		if len(all) > 0 && math.IsInf(all[len(all)-1].ms, 1) {
			untimed = append(untimed, node)
			lines = append(lines, all[max(len(all)-tailLines, 0):]...)
			continue
		}
		lines = append(lines, distinctLines(all, edges)...)
	}
	if len(lines) == 0 {
		return nil, ""
	}

	kept := fitting(lines)
	about = logsAbout(in, "These are the first distinct lines after the start and the end of each fault", len(lines)-len(kept))
	if len(untimed) > 0 {
		about += " No timestamps were recognized for " + figure.NodeList(untimed) + ", whose last lines are at the end."
	}
	kept = append(marks, kept...)
	slices.SortStableFunc(kept, func(a, b logLine) int { return cmp.Compare(a.ms, b.ms) })
	return kept, about
}

// faultMarks returns when each fault began and ended, and a line that says so.
func faultMarks(in figure.Input) (edges moments, marks []logLine) {
	mark := func(ms float64, text string) {
		edges = append(edges, ms)
		marks = append(marks, logLine{At: layout.TimeAt(ms), Text: text, Class: "edge", ms: ms})
	}
	faults := figure.InjectedFaults(in.Results.Faults)
	for _, f := range faults[:min(len(faults), figure.MaxFaultRows)] {
		mark(f.StartMS, fmt.Sprintf("fault #%d: %s", f.ID, figure.FaultSentence(f)))
		if f.EndMS != nil {
			mark(*f.EndMS, fmt.Sprintf("fault #%d ended", f.ID))
		}
	}
	return edges, marks
}

// distinctLines returns the lines of a node that are new since the latest edge, ranked by their order since then. Under load, a service
// logs the same error hundreds of times.
func distinctLines(all []logLine, edges moments) (kept []logLine) {
	type message struct {
		edge    int
		pattern string
	}
	positions := map[message]int{}
	repeats := map[int]int{} // by the position in kept
	counts := make([]float64, len(edges)+1)
	for _, line := range all {
		edge := sort.Search(len(edges), func(i int) bool { return edges[i] > line.ms })
		if line.ms < 0 || math.IsInf(line.ms, 1) || line.Text == "" {
			continue
		}
		key := message{edge, figure.LogLine{Text: line.Text}.Statement()}
		if at, isRepeat := positions[key]; isRepeat {
			repeats[at]++
			continue
		}
		positions[key] = len(kept)
		counts[edge]++
		line.rank = counts[edge]
		kept = append(kept, line)
	}

	for at, count := range repeats {
		kept[at].Text += " (and " + prose.Counted(count, "similar line") + ")"
	}
	return kept
}
