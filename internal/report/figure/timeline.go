package figure

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// TimelineRow is a step of a counterexample: when, what, and for how long. The terminal and the page show the same rows.
type TimelineRow struct {
	Time        string // "" for a gap, and in a history without times
	Text        string
	Error       string `json:",omitempty"` // of a failed or indeterminate operation
	Kind        rowKind
	Bad         bool
	Left, Width float64 // of the bar, in percent

	// The times of the row and of its bar, in milliseconds. The page's script does not need them.
	At   float64 `json:"-"`
	From float64 `json:"-"`
	to   float64
}

// rowKind says how the bar of a row is drawn. It is a class of the page.
type rowKind string

// The kinds of rows.
const (
	AnsweredRow rowKind = "op"
	OpenRow     rowKind = "open" // whether it took effect, and when, is not known
	struckRow   rowKind = "fault"
	oneWayRow   rowKind = "fault way"
	eventRow    rowKind = "event"
	LeaderRow   rowKind = "leader"
	gapRow      rowKind = "gap"
)

// MaxDrawnOps is how many operations of a counterexample are drawn. Most counterexamples are far smaller.
const MaxDrawnOps = 24

// TimelineOf tells the example of a finding in the order of time, with at most so many operations. An operation stands at its answer,
// but after a gap at its call, so that the difference of the two rows is the gap. leaders is the result of [LeaderRows].
func TimelineOf(f harness.Finding, r harness.Results, leaders []TimelineRow, most int) (rows []TimelineRow, omitted int) {
	if len(f.Ops) == 0 {
		return nil, 0
	}
	timed, focus := HasTimes(f), layout.FocusOf(f)
	if !timed {
		f.Ops = byEvent(f.Ops)
	}
	f.Ops, omitted = drawnOps(f, most)
	marked, _ := MarkedOp(f)
	before := answerBefore(f, marked)
	rows = slices.Concat(leaders, background(f, r.Faults))
	for _, op := range f.Ops {
		row := TimelineRow{Text: opSentence(op, f, r.Phrases, focus), Kind: OpenRow, Bad: op.Index == f.Impossible,
			At: op.CallMS, From: op.CallMS, to: math.Inf(1)}
		if op.Outcome != history.OK {
			row.Error = ErrorText(op.Error)
		}
		if op.ReturnMS != nil && op.Outcome != history.Info {
			row.Kind, row.to = AnsweredRow, *op.ReturnMS
			if !row.Bad || before == nil {
				row.At = row.to
			}
		}
		rows = append(rows, row)
	}
	slices.SortStableFunc(rows, func(a, b TimelineRow) int { return cmp.Compare(a.At, b.At) })
	if i := slices.IndexFunc(rows, func(r TimelineRow) bool { return r.Bad }); timed && before != nil && i > 0 && rows[i-1].At < marked.CallMS {
		since := rows[i-1].At
		rows = slices.Insert(rows, i, TimelineRow{Text: layout.Span(marked.CallMS-since) + " later", Kind: gapRow, From: since, to: marked.CallMS})
	}
	from, to := Extent(f)
	margin := max((to-from)*0.03, 1e-3)
	place := func(t float64) float64 { return min(max((t-from+margin)/(to-from+2*margin), 0), 1) }
	for i := range rows {
		r := &rows[i]
		r.Left, r.Width = math.Round(1000*place(r.From))/10, math.Round(1000*(place(r.to)-place(r.From)))/10
		if timed && r.Kind != gapRow {
			r.Time = layout.TimeAt(r.At)
		}
	}
	return rows, omitted
}

// background returns what happened to the nodes during an example.
func background(f harness.Finding, faults []record.FaultResult) (rows []TimelineRow) {
	for _, fault := range faultsOf(f, faults) {
		row := TimelineRow{Text: FaultSentence(fault), Kind: struckRow, At: fault.StartMS, From: fault.StartMS, to: HealTime(fault, math.Inf(1))}
		if len(fault.OneWay) > 0 {
			row.Kind = oneWayRow
		}
		if began, _ := Extent(f); row.to < began && !fault.Effects.LosesUnsynced { // its bar is not visible
			row.Text += " until " + layout.TimeAt(row.to)
		}
		rows = append(rows, row)
	}
	for _, e := range ShownEvents(f) {
		at := layout.Milliseconds(e.At)
		rows = append(rows, TimelineRow{Text: eventText(e), Kind: eventRow, At: at, From: at, to: at})
	}
	return rows
}

// opSentence describes one operation of a counterexample. If the counterexample has several keys, it names the key.
func opSentence(op record.OpResult, f harness.Finding, phrases Phrasebook, focus layout.Focus) string {
	if f.Check == impact.Check || IsOutageFinding(f) && op.Outcome != history.OK {
		return unservedSentence(op)
	}
	var text string
	all, namesKey := f.Ops, false
	switch did := layout.Clean(f.Focus.Did[op.Index], maxPhraseLength); {
	case did != "" && op.Node != "":
		text = labelOf(op, all).Did(did)
	case did != "":
		text = labelOf(op, all).String() + ": " + did
	case op.Node != "" && op.Outcome == history.OK:
		text = labelOf(op, all).Did(phrases.Describe(op, focus))
		namesKey = strings.Contains(phrases.template(op), "{key}")
	default:
		text = labelOf(op, all).String() + ": " + layout.OpText(op, focus) + layout.OutcomeNote(op)
	}

	if op.Key != "" && !namesKey && slices.ContainsFunc(all, func(o record.OpResult) bool { return o.Key != op.Key }) {
		text += " on key " + layout.Clean(op.Key, 40)
	}
	return text
}

// HasTimes reports whether the history says when the operations ran. One from elsewhere may only have an order.
func HasTimes(f harness.Finding) bool {
	return len(f.Ops) == 0 || slices.ContainsFunc(f.Ops, isTimed)
}

// isTimed is [history.Pair.Timed] for an operation of a finding.
func isTimed(op record.OpResult) bool {
	p := history.Pair{Index: op.Index, Outcome: history.Info, Call: layout.Duration(op.CallMS)}
	if op.ReturnMS != nil {
		p.Outcome = history.OK
		p.End = op.End
		p.Return = layout.Duration(*op.ReturnMS)
	}
	return p.Timed()
}

// byEvent returns operations with their positions in the history for times.
func byEvent(ops []record.OpResult) []record.OpResult {
	ops = slices.Clone(ops)
	for i := range ops {
		if ops[i].CallMS = float64(ops[i].Index); ops[i].ReturnMS != nil {
			ops[i].ReturnMS = new(float64(ops[i].End))
		}
	}
	return ops
}

// ShownEvents returns the last events before the end of the example that have a text, without the start of the cluster.
func ShownEvents(f harness.Finding) []harness.Event {
	const most = 3
	events := slices.DeleteFunc(slices.Clone(f.Events), func(e harness.Event) bool { return eventText(e) == "" || e.At < 0 && e.Kind == harness.NodeStarted })
	return events[max(0, len(events)-most):]
}

// eventText says in a few words what happened to a node, or returns "".
func eventText(e harness.Event) string {
	node := layout.Clean(e.Node, 20)
	switch e.Kind {
	case harness.NodeLeads:
		return electionText(e.Node, e.Term)
	case harness.NodeStarted:
		return node + " started"
	case harness.NodeUpgraded:
		return node + " upgraded to " + layout.Clean(e.Text, 30)
	case harness.NodeCrashed, harness.NodeKilled:
		return node + " crashed"
	case harness.ChildCrashed:
		return "a child process on " + node + " crashed"
	case harness.Stalled:
		return "capsize itself stalled"
	}
	return ""
}

// drawnOps returns at most so many operations, in their order. It prefers those that an explanation names: the wrong
// one and the one that it missed, then the reads. Of the others it takes those nearest to the wrong one.
func drawnOps(f harness.Finding, most int) (ops []record.OpResult, omitted int) {
	if len(f.Ops) <= most {
		return f.Ops, 0
	}
	wrong, marked := MarkedOp(f)
	if !marked {
		wrong = f.Ops[len(f.Ops)-1]
	}
	rank := func(op record.OpResult) int {
		switch {
		case op.Index == wrong.Index || IsMissed(f, op):
			return 0
		case layout.IsFetch(op) && op.Outcome == history.OK:
			return 1
		}
		return 2
	}
	distance := func(op record.OpResult) int { return max(op.Index-wrong.Index, wrong.Index-op.Index) }

	ops = slices.Clone(f.Ops)
	slices.SortStableFunc(ops, func(a, b record.OpResult) int { return cmp.Or(rank(a)-rank(b), distance(a)-distance(b)) })
	ops = ops[:most]
	slices.SortFunc(ops, func(a, b record.OpResult) int { return a.Index - b.Index })
	return ops, len(f.Ops) - most
}

// OmittedText says how many operations of a counterexample are not drawn.
func OmittedText(omitted int) string {
	return "The counterexample has " + prose.Counted(omitted, "more operation")
}

// EndpointOf returns the endpoint of an operation, with a name that is safe to print and at most limit characters long.
func EndpointOf(op record.OpResult, limit int) history.Endpoint {
	endpoint := op.Endpoint()
	endpoint.Node = layout.Clean(endpoint.Node, limit)
	return endpoint
}

// labelOf returns the endpoint of an operation. Its name includes the process if the node has several.
func labelOf(op record.OpResult, all []record.OpResult) history.Endpoint {
	if op.Node == "" {
		return history.Endpoint{Node: fmt.Sprintf("p%d", op.Process)}
	}
	label := EndpointOf(op, 14)
	if slices.ContainsFunc(all, func(o record.OpResult) bool { return o.Node == op.Node && o.Process != op.Process }) {
		label.Node += fmt.Sprintf(" (process %d)", op.Process)
	}
	return label
}

// answerBefore returns the last operation that had an answer before the marked one was called, or nil. If replicas did not come to
// agree, it is the last write: the others were read at about the same time.
func answerBefore(f harness.Finding, marked record.OpResult) *record.OpResult {
	var last *record.OpResult
	for i := range f.Ops {
		op := &f.Ops[i]
		if marked.F != "" && op.Outcome == history.OK && op.ReturnMS != nil && *op.ReturnMS <= marked.CallMS &&
			op.Index != marked.Index && !(f.Guarantee == harness.Converges && op.Input == nil) && (last == nil || *op.ReturnMS > *last.ReturnMS) {
			last = op
		}
	}
	return last
}

// FaultSentence says what a fault did to which nodes.
func FaultSentence(f record.FaultResult) string {
	subject := nodesWere(f.Nodes)
	if f.Effects.Process != "" {
		subject = layout.Clean(f.Effects.Process, 20) + " on " + NodeList(f.Nodes) + " was"
	}

	switch e := f.Effects; {
	case e.ShiftsClocks:
		return "clock skew: " + layout.Clean(f.Detail, 60)
	case e.Partitions && oneWaySentence(f.OneWay) != "":
		return oneWaySentence(f.OneWay)
	case e.Partitions && len(f.Sides) == 2:
		return nodesWere(f.Sides[0]) + " partitioned from " + NodeList(f.Sides[1])
	case len(f.Nodes) == 0: // a history from elsewhere may not say which nodes were affected
	case e.ErasesDisks, e.Damages, e.Administers: // only the detail says what happened besides the restart
	case e.Upgrades, e.FailsDisks:
		return layout.Clean(f.Detail, 90)
	case e.LosesUnsynced:
		return NodeList(f.Nodes) + " lost power" + siteSuffix(f)
	case e.Stalls:
		return NodeList(f.Nodes) + " stalled" + siteSuffix(f)
	case e.Pauses:
		return subject + " paused" + siteSuffix(f)
	case e.Restarts && len(f.Sites) > 0:
		return subject + " killed" + siteSuffix(f)
	case e.Restarts:
		return subject + " down"
	}
	return FaultText(f)
}

// NodeList returns the names of nodes, cleaned and comma-separated.
func NodeList(nodes []string) string { return layout.Clean(strings.Join(nodes, ", "), 80) }

// nodesWere returns "n1 was" or "n1, n2 were".
func nodesWere(nodes []string) string {
	if len(nodes) == 1 {
		return NodeList(nodes) + " was"
	}
	return NodeList(nodes) + " were"
}

// oneWaySentence says who cannot send to whom, or returns "" if that takes more than two lists.
func oneWaySentence(links [][2]string) string {
	var ends [2][]string
	for _, link := range links {
		for i, node := range link {
			if !slices.Contains(ends[i], node) {
				ends[i] = append(ends[i], node)
			}
		}
	}
	if len(links) == 0 || len(links) != len(ends[0])*len(ends[1]) {
		return ""
	}
	return "messages from " + NodeList(ends[0]) + " to " + NodeList(ends[1]) + " were blocked"
}

// IsOutageFinding reports whether a finding is about requests that were not served, rather than about wrong data.
func IsOutageFinding(f harness.Finding) bool {
	return f.Guarantee == harness.Recovers || f.Check == impact.Check
}

// unservedSentence describes a request in the example of an outage. Whether it took effect, and who sent it, does not matter there.
func unservedSentence(op record.OpResult) string {
	subject := layout.Clean(op.F, MaxGridNameLength) + " " + EndpointOf(op, 20).On()
	switch {
	case op.ReturnMS == nil:
		return subject + " was sent, but not served"
	case op.Outcome == history.OK:
		return subject + " was held up for " + layout.Span(*op.ReturnMS-op.CallMS)
	}
	return subject + " failed after " + layout.Span(*op.ReturnMS-op.CallMS)
}

// IsMissed reports whether the wrong operation of a finding missed the effect of op.
func IsMissed(f harness.Finding, op record.OpResult) bool {
	return f.Focus.Missed != nil && *f.Focus.Missed == op.Index
}

// maxErrorLength is how many characters of an operation's error are shown.
const maxErrorLength = 200

// ErrorText returns an operation's error for display, without the prefix that only repeats its outcome.
func ErrorText(err string) string { return layout.Clean(harness.ErrorCause(err), maxErrorLength) }

// Extent returns the times of the first invocation and the last completion of a witness.
func Extent(a harness.Finding) (from, to float64) {
	for i, op := range a.Ops {
		end := op.CallMS
		if op.ReturnMS != nil && op.Outcome != 0 {
			end = max(end, *op.ReturnMS)
		}
		if i == 0 {
			from, to = op.CallMS, end
		}
		from, to = min(from, op.CallMS), max(to, end)
	}
	return from, to
}

// siteSuffix returns " at FILE:LINE" for a fault that acted at one call site, the number of sites if there were more, and otherwise "".
func siteSuffix(f record.FaultResult) string {
	if len(f.Sites) > 1 {
		return " at " + prose.Counted(len(f.Sites), "call site")
	}
	for site := range f.Sites {
		return " at " + layout.Clean(site, 60)
	}
	return ""
}
