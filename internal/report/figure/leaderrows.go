package figure

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// MaxExampleLeaders is for how many leaders that served its operations a timeline has rows.
const MaxExampleLeaders = 3

// LeaderRows returns the timeline rows that say when the nodes that served an example were leader, and who followed them. It describes
// at most limit such leaderships, that of the anomalous operation first. Elections that [ShownEvents] returns get no second row.
func LeaderRows(f harness.Finding, faults []record.FaultResult, all []Leadership, limit int) []TimelineRow {
	if len(f.Ops) == 0 || !HasTimes(f) {
		return nil
	}
	start, end := Extent(f)
	for _, fault := range faultsOf(f, faults) {
		start = min(start, fault.StartMS)
	}
	ops := f.Ops
	if marked, ok := MarkedOp(f); ok {
		ops = append([]record.OpResult{marked}, ops...)
	}

	var served, successors []int // indexes into all
	for _, op := range ops {
		i := lastLeadership(all, op)
		// A leadership that ended before the example and its faults can explain only the anomalous operation.
		if i < 0 || len(served) == limit || slices.Contains(served, i) || all[i].To < start && op.Index != f.Impossible {
			continue
		}
		served = append(served, i)
		if next := successorOf(all, i, completion(op), end); next >= 0 {
			successors = append(successors, next)
		}
	}

	var rows []TimelineRow
	shown := ShownEvents(f)
	for _, i := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(served, successors)))) {
		if !slices.ContainsFunc(shown, all[i].beganWith) {
			rows = append(rows, all[i].row(end, slices.Contains(successors, i)))
		}
	}
	return rows
}

// completion returns when an operation completed, or its invocation if it never did.
func completion(op record.OpResult) float64 {
	if op.ReturnMS == nil {
		return op.CallMS
	}
	return *op.ReturnMS
}

// lastLeadership returns the index of the last leadership that began before an operation completed, on a node that the operation
// may have reached, or -1.
func lastLeadership(all []Leadership, op record.OpResult) int {
	for i, l := range slices.Backward(all) {
		if op.Node != "" && op.Endpoint().MayReach(l.Node) && l.From <= completion(op) {
			return i
		}
	}
	return -1
}

// successorOf returns the index of the last leadership that followed all[i] until the given time, or else of the first one until the end
// of the example, or -1. A second leader of the same term counts as a successor.
func successorOf(all []Leadership, i int, at, end float64) int {
	former, found := all[i], -1
	for j := i + 1; j < len(all); j++ {
		l := all[j]
		rival := l.Term > 0 && l.Term == former.Term
		if l.Role != former.Role || l.From < former.To && !rival {
			continue
		}
		if l.From > at && found >= 0 || !l.mayPrecede(l.From, end) {
			break
		}
		found = j
	}
	return found
}

// mayPrecede reports whether a time of this leadership may be earlier than end, given that a poll notices a change late.
func (l Leadership) mayPrecede(at, end float64) bool {
	if l.Term == 0 {
		return at <= end+pollMS
	}
	return at <= end
}

func (l Leadership) beganWith(e harness.Event) bool {
	return e.Kind == harness.NodeLeads && e.Node == l.Node && layout.Milliseconds(e.At) == l.From
}

// row describes the leadership in the timeline of an example that lasts until end.
func (l Leadership) row(end float64, successor bool) TimelineRow {
	node := layout.Clean(l.Node, 20)
	row := TimelineRow{Text: node + " was leader" + termSuffix(l.Term), Kind: LeaderRow, At: l.From, From: l.From, to: l.To}
	switch {
	case l.From > end:
		row.Text = electionText(l.Node, l.Term)
	case l.To <= end && l.Term > 0:
		row.Text += " until " + layout.TimeAt(l.To)
	case l.mayPrecede(l.To, end):
		row.Text += fmt.Sprintf(" until about %.1f s", l.To/1000)
	case successor:
		row.Text = electionText(l.Node, l.Term)
	}
	return row
}

// electionText describes the beginning of a leadership. One without a term comes from a poll, so the election itself was earlier.
func electionText(node string, term uint64) string {
	if term == 0 {
		return layout.Clean(node, 20) + " was first seen as leader"
	}
	return layout.Clean(node, 20) + " became leader" + termSuffix(term)
}

// termSuffix returns " (term 3)", or "" for an unknown term.
func termSuffix(term uint64) string {
	if term == 0 {
		return ""
	}
	return fmt.Sprintf(" (term %d)", term)
}
