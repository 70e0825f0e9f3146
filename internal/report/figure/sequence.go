package figure

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Sequence is a sequence diagram. Each node is a vertical lane, and time runs downwards in rows. The rows are not to scale, since steps are
// microseconds to seconds apart. The text of a row is complete without the drawing, so the lanes can be as narrow as on a phone.
type Sequence struct {
	Lanes   []placed // the names of the nodes, in percent of the width
	Crowded bool     // the names do not fit side by side on a phone
	Rows    []*sequenceRow
	Spans   []sequenceSpan
	Has     map[string]bool // the classes of the spans and rows, for the key
	HasOld  bool            // some arrow is old
	Caption string
}

// sequenceRow is one step.
type sequenceRow struct {
	Line  int // of the grid
	Time  string
	Class string
	Text  string
	Note  string
	Log   string // a line of the node's log
	Need  why.Need
	Arrow *arrow
	Marks []placed // on the lanes; one with a text is drawn as a label

	at    time.Duration
	stage stage
	nodes []string // that get a mark
	label string   // of the marks
	// The ends of an arrow. A message that is held stops short of the receiver, and may later continue from there.
	from, to       string
	stops, resumes bool
}

// stage orders the rows of one instant from cause to effect.
type stage int

const (
	stageFault stage = iota
	stageMoment
	stageMessage
	stageLog
	stageEffect
)

type arrow struct {
	Left, Width, Class, Label string
	Room                      string // for the label, up to the edge of the lanes, in percent of Width
	Old                       bool   // a later term already had a leader when the message was delivered
}

// sequenceSpan is a state of a node, or the wait of a message, that lasts over several rows.
type sequenceSpan struct {
	Class, Left string
	From, To    int // lines of the grid
	// OpenTop and OpenBottom mean that the span began before the first row, or does not end at a row.
	OpenTop, OpenBottom bool
}

// lanePeriod is a [sequenceSpan] before the rows are in order.
type lanePeriod struct {
	class    string
	node     string
	sender   string // of a message that waits; otherwise ""
	from, to time.Duration
}

// The limits of a diagram, whatever why.json contains.
const (
	maxLanes            = 12
	maxSequenceMessages = 20
	maxSequenceFaults   = 5
	maxSequenceOps      = 4
	maxSequenceTerms    = 4
)

// sequenceBuilder collects the rows and periods of a diagram.
type sequenceBuilder struct {
	in      Input
	e       *why.Explanation
	rows    []*sequenceRow
	periods []lanePeriod
	terms   []why.Term // those that are drawn
}

// SequenceOf returns the sequence diagram of a run. The input must have an explanation.
func SequenceOf(in Input) Sequence {
	b := &sequenceBuilder{in: in, e: in.Why}
	b.addLeaders()
	b.addFaults()
	b.addMoment()
	b.addMessages()
	b.addViolation()

	lanes := b.lanes()
	b.addLogs(lanes)
	return b.layOut(lanes)
}

func (b *sequenceBuilder) add(row sequenceRow) { b.rows = append(b.rows, &row) }

// lanes returns the nodes that get a lane, in the order of the cluster. In a large cluster, those are the nodes that take part in a message,
// an operation or an election.
func (b *sequenceBuilder) lanes() []string {
	const allUpTo = 5
	var involved []string
	for _, row := range b.rows {
		if row.stage != stageFault || len(row.nodes) == 1 {
			involved = append(append(involved, row.from, row.to), row.nodes...)
		}
	}

	lanes := slices.DeleteFunc(slices.Clone(b.in.Info.Nodes), func(node string) bool {
		return len(b.in.Info.Nodes) > allUpTo && !slices.Contains(involved, node)
	})
	if i := slices.Index(lanes, b.e.Violation.Node); i >= maxLanes {
		lanes[maxLanes-1] = lanes[i]
	}
	return lanes[:min(len(lanes), maxLanes)]
}

func (b *sequenceBuilder) layOut(lanes []string) Sequence {
	g := laneGeometry(lanes)
	s := Sequence{Rows: b.rows, Has: map[string]bool{}, Caption: b.caption(len(lanes))}
	for _, node := range lanes {
		name := layout.Clean(node, 20)
		s.Lanes = append(s.Lanes, placed{layout.Coordinate(g.position(node)), name})
		s.Crowded = s.Crowded || len(lanes)*(layout.Width(name)+1) > 18
	}

	slices.SortStableFunc(s.Rows, func(p, q *sequenceRow) int { return cmp.Or(cmp.Compare(p.at, q.at), cmp.Compare(p.stage, q.stage)) })
	for i, row := range s.Rows {
		row.Line = firstRowLine + i
		row.Time = prose.At(row.at)
		row.Need = why.Need(layout.Clean(string(row.Need), 20))
		kind, _, _ := strings.Cut(row.Class, " ")
		s.Has[kind] = true
		s.HasOld = s.HasOld || row.Arrow != nil && row.Arrow.Old

		for _, node := range row.nodes {
			if g.has(node) {
				row.Marks = append(row.Marks, placed{layout.Coordinate(g.position(node)), row.label})
			}
		}
		if row.Arrow != nil {
			g.place(row)
		}
	}

	for _, p := range b.periods {
		if span, ok := g.span(p, s.Rows); ok {
			s.Spans = append(s.Spans, span)
			s.Has[span.Class] = true
		}
	}
	return s
}

// firstRowLine is the line of the grid below the names of the lanes.
const firstRowLine = 2

func (b *sequenceBuilder) caption(lanes int) string {
	d := b.e.Diagram
	caption := prose.Number(min(len(d.Messages), maxSequenceMessages)) + " of " + prose.Counted(d.Recorded, "message") + " between nodes"
	if lanes < len(b.in.Info.Nodes) {
		caption += ", and " + prose.Number(lanes) + " of " + prose.Counted(len(b.in.Info.Nodes), "node")
	}
	return caption + ". Rows are not to scale, and times count from the start of the load."
}

// laneGeometry places the lanes, which are the nodes in it, evenly across the width.
type laneGeometry []string

func (g laneGeometry) has(node string) bool { return slices.Contains(g, node) }

// position returns the middle of a lane, in percent.
func (g laneGeometry) position(node string) float64 {
	return 100 * (float64(slices.Index(g, node)) + 0.5) / float64(len(g))
}

// waitingPosition returns where a message waits: before the lane of its receiver.
func (g laneGeometry) waitingPosition(from, to string) float64 {
	gap := 40 / float64(len(g))
	if g.position(from) > g.position(to) {
		gap = -gap
	}
	return g.position(to) - gap
}

// place sets the ends of a row's arrow, or removes the arrow if one of its nodes has no lane.
func (g laneGeometry) place(row *sequenceRow) {
	if !g.has(row.from) || !g.has(row.to) {
		row.Arrow = nil
		return
	}

	start := g.position(row.from)
	end := g.position(row.to)
	room := 100 - start
	if start > end {
		room = start
		row.Arrow.Class += " leftward"
	}
	if row.stops {
		end = g.waitingPosition(row.from, row.to)
	}
	if row.resumes {
		start = g.waitingPosition(row.from, row.to)
	}

	width := max(start, end) - min(start, end)
	row.Arrow.Left = layout.Coordinate(min(start, end))
	row.Arrow.Width = layout.Coordinate(width)
	row.Arrow.Room = layout.Coordinate(100 * room / max(width, 1))
}

// span returns the rows that a period covers. The rows are in order. ok is false if it covers none.
func (g laneGeometry) span(p lanePeriod, rows []*sequenceRow) (s sequenceSpan, ok bool) {
	if !g.has(p.node) || p.sender != "" && !g.has(p.sender) || len(rows) == 0 {
		return s, false
	}
	s = sequenceSpan{Class: p.class, Left: layout.Coordinate(g.position(p.node))}
	if p.sender != "" {
		s.Left = layout.Coordinate(g.waitingPosition(p.sender, p.node))
	}

	first := p.rowAt(p.from, rows)
	last := p.rowAt(p.to, rows)
	s.OpenTop = p.from < rows[0].at
	s.OpenBottom = last == len(rows) || rows[last].at > p.to
	s.From = firstRowLine + first
	s.To = firstRowLine + last
	return s, first < last
}

// rowAt returns the index of the row at which a period begins or ends. That is the row that says so, if there is one, and otherwise the
// first row from that time on.
func (p lanePeriod) rowAt(at time.Duration, rows []*sequenceRow) int {
	own := slices.IndexFunc(rows, func(r *sequenceRow) bool {
		switch p.class {
		case waitSpan:
			return r.at == at && r.from == p.sender && r.to == p.node
		case faultSpan:
			return r.at == at && r.stage == stageFault
		}
		return r.at == at && r.label != ""
	})
	if own >= 0 {
		return own
	}
	next, _ := slices.BinarySearchFunc(rows, at, func(r *sequenceRow, at time.Duration) int { return cmp.Compare(r.at, at) })
	return next
}

// The classes of spans.
const (
	leaderSpan  = "led"
	deposedSpan = "deposed"
	faultSpan   = "struck"
	waitSpan    = "wait"
)
