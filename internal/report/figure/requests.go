package figure

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// RequestsPicture replaces the [ClientsPicture] for an application, most of whose workers are idle. It has a line for each request on each
// node, below a lane with the faults of each service.
type RequestsPicture struct {
	End      string // of the time axis, in milliseconds
	Services []faultLane
	Names    []placed // of the requests
	Height   int
	Paths    []outcomePath
	Strips   []Strip
	Nodes    string // those of the lines of one request, if there are several

	lines    map[requestLine]int // positions in Strips
	timeout  time.Duration
	patience map[string]time.Duration
	wrong    map[int]bool
	strikes  []history.Strike
}

type requestLine struct{ request, node string }

type faultLane struct {
	Name string
	Bars []faultBar
}

type faultBar struct{ From, To, Kind, Title string }

type outcomePath struct {
	Outcome    impact.Outcome // a class of the page
	Word, Path string
}

// Only single operations have these outcomes.
const (
	wrongResponse impact.Outcome = "wrong" // a finding proves it wrong
	heldResponse  impact.Outcome = "held"  // it succeeded late, after a heal; the grid does not count that as served
)

// drawnOutcomes are those of single operations. A later one hides an earlier one in the same cell.
var drawnOutcomes = []impact.Outcome{
	impact.Limited, impact.Served, impact.Slow, heldResponse, impact.Pending, impact.Failed, impact.Hung, wrongResponse,
}

// RequestsPictureOf returns nil unless the run is that of an application.
func RequestsPictureOf(in Input) *RequestsPicture {
	nodes := in.Info.ServingNodes()
	if !IsApplication(in.Results) || len(nodes) == 0 {
		return nil
	}
	axis := AxisOf(in)
	p := &RequestsPicture{
		End: layout.Coordinate(axis.Length()), Services: faultLanes(in, axis), strikes: in.History.Strikes,
		lines: map[requestLine]int{}, timeout: in.Info.OpTimeout, patience: impact.Patience(in.History), wrong: in.Results.WrongOps(),
	}
	nodes = nodes[:min(len(nodes), maxLeaderLanes)]
	if len(nodes) > 1 {
		p.Nodes = NodeList(nodes)
	}

	height := max(18/len(nodes), 3)
	requests := in.Results.Spread.Requests
	for _, request := range requests[:min(len(requests), MaxGridRequests)] {
		name := layout.Clean(request.Name, MaxGridNameLength)
		p.Names = append(p.Names, placed{fmt.Sprint(p.Height + 2), name})
		for _, node := range nodes {
			p.lines[requestLine{request.Name, node}] = len(p.Strips)
			p.Strips = append(p.Strips, Strip{Client: len(p.Strips), Y: p.Height, H: height, Node: layout.Clean(node, 20), Request: name})
			p.Height += height + 1
		}
		p.Height += nodeGap
	}
	p.draw(in.History, axis)
	return p
}

// LineOf returns the position of an operation's line, or -1.
func (p *RequestsPicture) LineOf(op *history.Pair) int {
	if line, isDrawn := p.lines[requestLine{op.F, op.Node}]; isDrawn {
		return line
	}
	return -1
}

// OutcomeOf returns the outcome with which an operation is drawn.
func (p *RequestsPicture) OutcomeOf(op *history.Pair) impact.Outcome {
	switch {
	case p.wrong[op.Index]:
		return wrongResponse
	case !op.Answered() || op.Return-op.Call <= p.patience[op.F]:
		return impact.OutcomeOf(op, p.timeout)
	case slices.ContainsFunc(p.strikes, func(s history.Strike) bool { return op.Call < s.Heal && s.Heal <= op.Return }):
		return heldResponse
	}
	return impact.Slow
}

// draw sets the Paths. An operation colours its line from its invocation to that of the next one, or to a lull.
func (p *RequestsPicture) draw(h history.History, axis Axis) {
	cellAt := func(ms float64) int { return int(axis.Fraction(ms) * clientCells) }
	ranks := make([][clientCells]int, len(p.Strips)) // positions in drawnOutcomes, counted from 1
	next := slices.Repeat([]int{clientCells}, len(p.Strips))
	seen := make([]bool, len(drawnOutcomes))
	for i := range slices.Backward(h.Pairs) {
		op := &h.Pairs[i]
		line := p.LineOf(op)
		call := layout.Milliseconds(op.Call)
		if line < 0 || op.Final || call < 0 || call >= axis.loadEnd {
			continue
		}
		rank := slices.Index(drawnOutcomes, p.OutcomeOf(op))
		seen[rank] = true
		first := min(cellAt(call), clientCells-1)
		for _, lull := range axis.Lulls {
			if lull[0] >= call {
				next[line] = min(next[line], cellAt(lull[0]))
			}
		}
		for x := first; x < max(next[line], first+1); x++ {
			ranks[line][x] = max(ranks[line][x], rank+1)
		}
		next[line] = first
	}

	paths := make([]strings.Builder, len(drawnOutcomes))
	for line, s := range p.Strips {
		DrawRuns(paths, clientCells, s.Y, s.H, func(x int) int { return ranks[line][x] - 1 })
	}
	for rank, outcome := range drawnOutcomes {
		word := OutcomeLooks[outcome].Word
		switch outcome {
		case wrongResponse:
			word = "wrong data or lost write"
		case heldResponse:
			word = "waited for the fault to end"
		}
		if seen[rank] {
			p.Paths = append(p.Paths, outcomePath{outcome, word, paths[rank].String()})
		}
	}
}

// faultLanes returns a lane for each service of the grid. A fault that never occurred alone is in the lanes of the nodes that it hit.
func faultLanes(in Input, axis Axis) (lanes []faultLane) {
	rows := in.Results.Spread.Rows
	var services []string
	owners := map[int]string{} // by the ID of the fault
	for _, row := range rows {
		for _, service := range row.Services {
			if !slices.Contains(services, service) {
				services = append(services, service)
			}
		}
		for _, id := range row.Faults {
			if len(row.Services) == 1 {
				owners[id] = row.Services[0]
			}
		}
	}

	faults := InjectedFaults(in.Results.Faults)
	end := axis.loadEnd
	for _, service := range services[:min(len(services), maxLeaderLanes)] {
		lane := faultLane{Name: layout.Clean(service, MaxGridNameLength)}
		isMember := func(node string) bool { return in.Info.Roles.Of(node).Name == service }
		for _, f := range faults[:min(len(faults), MaxFaultRows)] {
			if owners[f.ID] == service || owners[f.ID] == "" && slices.ContainsFunc(f.Nodes, isMember) {
				title := fmt.Sprintf("%s from %s to %s", FaultSentence(f), layout.TimeAt(f.StartMS), layout.TimeAt(HealTime(f, end)))
				kind := layout.Clean(faultname.Kind(f.Fault), 20)
				from, to := layout.Coordinate(axis.At(f.StartMS)), layout.Coordinate(axis.At(HealTime(f, end)))
				lane.Bars = append(lane.Bars, faultBar{from, to, kind, title})
			}
		}
		lanes = append(lanes, lane)
	}
	return lanes
}

// NameWidth returns the room, in characters, for the names beside the picture. Longer names are cut.
func (p *RequestsPicture) NameWidth() int {
	width := shortName
	for _, name := range p.Names {
		width = max(width, layout.Width(name.Text))
	}
	for _, lane := range p.Services {
		width = max(width, layout.Width(lane.Name))
	}
	return min(width, 22)
}

// This file has the words of the grid of an application, which the terminal, Markdown and the page share.

// outcomeLook is how an outcome is shown. Its glyph alone tells it apart, for narrow columns without colour.
type outcomeLook struct {
	Glyph, Word string
	Meaning     string // "" if the word says it all
	Colour      string // an ANSI code
}

// OutcomeLooks says how each outcome of a request is shown, in the chart and in the grid.
var OutcomeLooks = map[impact.Outcome]outcomeLook{
	impact.Served:   {"✓", "served", "", "32"},
	impact.Slow:     {"~", "slow", "served, but late", "36"},
	impact.Deferred: {"»", "deferred", "accepted, but not applied", "36"},
	impact.Pending:  {"○", "pending", "work not finished", "35"},
	impact.Failed:   {"×", "failed", "error before the timeout", "33"},
	impact.Hung:     {"■", "hung", "no response", "1;38;5;208"},
	impact.Limited:  {"÷", "limited", "rate limit (429)", "2"},
	impact.Masked:   {"?", "masked", "still down from an earlier fault", "2"},
	impact.TooFew:   {"·", "too few", "not enough requests", "2"},
}

// The limits of the kinds of requests that an application's reports show. results.json has the rest.
const (
	MaxGridRequests   = 100
	MaxGridNameLength = 48
)
