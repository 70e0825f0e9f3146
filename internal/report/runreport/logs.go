package runreport

import (
	"cmp"
	"html"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Which part of the logs is shown.
const (
	maxLogLines    = 400
	maxLogBytes    = 36_000
	maxLogNodeName = 20
	tailLines      = 20     // of a node, if it is not known which lines matter
	aroundMS       = 2000.0 // before and after a moment that matters
)

// logLine is a line of a node, or a row of the story among them.
type logLine struct {
	At                string // since the start of the run; "" if that is not known
	Node, Text, Class string

	ms   float64 // infinite if it is not known
	rank float64 // the lowest are kept
}

// troubleLogs returns one list of what all nodes logged near the stories and near faults that failed, with the first story
// in it. For a valid run, it returns the lines near the first failover. about says which lines these are.
func troubleLogs(in figure.Input, first story, stories []story) (lines []logLine, about string) {
	main, others := failedFaults(in.Results), momentsOf(stories)
	for _, row := range first.Rows {
		if row.Time != "" && row.Kind != figure.LeaderRow { // an election long ago would take the room of the anomaly's lines
			main = append(main, row.At)
		}
	}
	slices.Sort(main)
	about = "These lines were logged within two seconds of an anomaly or a failed fault injection"
	switch {
	case len(main) == 0 && in.Results.Verdict == harness.Valid && in.Results.Error == "":
		about = "These lines were logged within two seconds of the first fault or of the end of its write outage"
		main = firstFailover(in)
		if len(main) == 0 {
			return nil, ""
		}
	case len(main) == 0:
		about = "These are the last lines of each node's log"
	}

	for _, node := range slices.Sorted(maps.Keys(in.Logs)) {
		all := linesOf(in, node)
		for i, line := range all {
			near, other := main.distance(line.ms), others.distance(line.ms)
			switch {
			case len(main) == 0 || math.IsInf(all[len(all)-1].ms, 1):
				if line.rank = float64(len(all) - i); line.rank <= tailLines {
					lines = append(lines, line)
				}
			case min(near, other) <= aroundMS:
				line.rank = min(near, 100+10*other) // the first story needs them most
				lines = append(lines, line)
			}
		}
	}
	if len(lines) == 0 {
		return nil, ""
	}
	kept := fitting(lines)
	about = logsAbout(in, about, len(lines)-len(kept))
	for _, row := range first.Rows {
		if row.Time != "" {
			kept = append(kept, logLine{At: row.Time, Text: row.Text, Class: map[bool]string{false: "told", true: "told bad"}[row.Bad], ms: row.At})
		}
	}
	slices.SortStableFunc(kept, func(a, b logLine) int { return cmp.Compare(a.ms, b.ms) })
	return kept, about
}

// firstFailover returns when the first fault began, and when the other nodes served writes again.
func firstFailover(in figure.Input) moments {
	faults := MeasuredFaults(in)
	if len(faults) == 0 {
		return nil
	}
	f := faults[0]
	if f.OthersWriteMS == nil {
		return moments{f.StartMS, max(f.StartMS, figure.HealTime(f, layout.Milliseconds(figure.LoadLength(in))))}
	}
	return moments{f.StartMS, f.StartMS + *f.OthersWriteMS}
}

func logsAbout(in figure.Input, about string, leftOut int) string {
	if leftOut > 0 {
		about += " (" + prose.Counted(leftOut, "more line") + " did not fit)"
	}
	hasArrivals := func(node string) bool { return len(in.LogArrivals[node]) > 0 }
	shiftsClocks := func(f record.FaultResult) bool { return f.Effects.ShiftsClocks }
	if slices.ContainsFunc(in.Results.Faults, shiftsClocks) && !slices.ContainsFunc(in.Info.Nodes, hasArrivals) {
		about += ". Timestamps from a node with clock skew are also skewed"
	}
	return about + ". The complete logs are under nodes/ in the run directory."
}

// byRank returns the positions of some lines, the lowest rank first.
func byRank(lines []logLine) []int {
	order := make([]int, len(lines))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(lines[a].rank, lines[b].rank) })
	return order
}

// fitting returns the lines of the lowest ranks that the page has room for, in their order, and ready to be shown.
func fitting(lines []logLine) (kept []logLine) {
	order := byRank(lines)
	n := 0
	for size := 0; n < min(len(order), maxLogLines) && size < maxLogBytes; n++ {
		line := &lines[order[n]]
		line.Node, line.Text = layout.Clean(line.Node, maxLogNodeName), layout.Clean(line.Text, layout.MaxLineLength)
		if !math.IsInf(line.ms, 1) {
			line.At = layout.TimeAt(line.ms)
		}
		size += len(html.EscapeString(line.Text))
	}
	for _, i := range slices.Sorted(slices.Values(order[:n])) {
		kept = append(kept, lines[i])
	}
	return kept
}

// failedFaults returns the beginnings and ends of the faults that failed or had no effect.
func failedFaults(r harness.Results) (list moments) {
	for _, f := range figure.InjectedFaults(r.Faults) {
		if !f.TookEffect || f.Error != "" {
			list = append(list, f.StartMS, *cmp.Or(f.EndMS, &f.StartMS))
		}
	}
	return list
}

func linesOf(in figure.Input, node string) (lines []logLine) {
	for _, line := range figure.LogLines(in, node) {
		row := logLine{Node: node, Text: strings.TrimSpace(line.Text), ms: math.Inf(1)}
		if line.HasTime {
			row.ms = layout.Milliseconds(line.At)
		}
		lines = append(lines, row)
	}
	return lines
}
