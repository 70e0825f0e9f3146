package figure

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// LeaderBand shows who was leader during the load. It has one lane for each node that led, on the time axis of the clients' picture.
type LeaderBand struct {
	End   string // of the time axis, in milliseconds
	Lanes []leaderLane
	Notes []string // what the bars cannot show
}

type leaderLane struct {
	Node string
	Bars []leaderBar
}

// leaderBar is one leadership, or a period of which the node may have led only a part.
type leaderBar struct {
	From, To string // in milliseconds
	Term     uint64 // 0 if there is no single known term
	Partial  bool
	Title    string
}

// The size limits of the band.
const (
	maxLeaderLanes = 16
	maxLeaderBars  = 320
)

// period is a part of a lane.
type period struct {
	Leadership
	count   int  // of the recorded leaderships in it
	partial bool // the node is not known to have led throughout
}

// LeaderBandOf returns nil if no leader was recorded during the load.
func LeaderBandOf(in Input) *LeaderBand {
	end := layout.Milliseconds(LoadLength(in))
	periods := periodsOf(in, end)
	nodes := slices.DeleteFunc(slices.Clone(in.Info.Nodes), func(node string) bool { return periods[node] == nil })
	nodes = append(nodes, unlistedNodes(periods, nodes)...)
	if len(nodes) == 0 {
		return nil
	}
	shown := nodes[:min(len(nodes), maxLeaderLanes)]
	total := 0
	for _, node := range shown {
		total += len(periods[node])
	}

	axis := AxisOf(in)
	band := &LeaderBand{End: layout.Coordinate(axis.Length())}
	var drawn []period
	for _, node := range shown {
		own := periods[node]
		if total > maxLeaderBars {
			// A cell holds the start of at most two bars: the combined short periods, and a long one.
			own = combineShort(own, end/float64(maxLeaderBars/len(shown)/2))
		}
		lane := leaderLane{Node: layout.Clean(node, 20)}
		for _, p := range own {
			lane.Bars = append(lane.Bars, p.bar(axis))
		}
		band.Lanes = append(band.Lanes, lane)
		drawn = append(drawn, own...)
	}
	band.Notes = bandNotes(in, drawn, len(nodes)-len(shown))
	return band
}

// periodsOf returns the periods of each node that overlap the load, in the order of time.
func periodsOf(in Input, end float64) map[string][]period {
	periods := map[string][]period{}
	add := func(p period) {
		if p.To >= 0 && p.From < end {
			periods[p.Node] = append(periods[p.Node], p)
		}
	}
	for _, l := range LeadershipsOf(in.Events, in.Info.Roles) {
		add(period{Leadership: l, count: 1})
		for _, possible := range afterRestarts(l, in.Events, in.Info.Roles) {
			add(period{Leadership: possible, partial: true})
		}
	}
	return periods
}

// unlistedNodes returns the leaders that run.json does not name, sorted.
func unlistedNodes(periods map[string][]period, listed []string) []string {
	var nodes []string
	for node := range periods {
		if !slices.Contains(listed, node) {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}

// afterRestarts returns the periods in which a polled leader that exited may have led again. Polling records only changes, so there is
// no event if every poll names the same node. There is also none if no node becomes leader, and the two cases look the same.
func afterRestarts(l Leadership, events []harness.Event, roles harness.Roles) []Leadership {
	if l.Term > 0 {
		return nil
	}
	first, _ := slices.BinarySearchFunc(events, l.To, func(e harness.Event, at float64) int {
		return cmp.Compare(layout.Milliseconds(e.At), at)
	})

	var periods []Leadership
	running := false
	for _, e := range events[first:] {
		at := layout.Milliseconds(e.At)
		own := e.Node == l.Node
		elects := e.Kind == harness.NodeLeads && roles.Of(e.Node).Name == l.Role
		switch {
		case own && e.Kind == harness.NodeStarted && !running:
			periods = append(periods, Leadership{Node: l.Node, Role: l.Role, From: at, To: math.Inf(1)})
			running = true
		case own && isExit(e) && running:
			periods[len(periods)-1].To = at
			running = false
		case own && elects && at > l.From:
			if running { // the previous poll did not name the node
				return periods[:len(periods)-1]
			}
			return periods
		case !own && elects && replaces(e, l):
			if running {
				periods[len(periods)-1].To = at
			}
			return periods
		}
	}
	return periods
}

// combineShort combines the consecutive periods that are shorter than a cell and begin in the same cell.
func combineShort(periods []period, cellMS float64) []period {
	var combined []period
	lastCell := math.NaN() // of the last period, if it is short
	for _, p := range periods {
		cell := math.Floor(max(p.From, 0) / cellMS)
		if p.To-p.From >= cellMS {
			cell = math.NaN()
		}
		if cell == lastCell {
			last := &combined[len(combined)-1]
			last.To = p.To
			last.count += p.count
			last.partial = true
		} else {
			combined = append(combined, p)
		}
		lastCell = cell
	}
	return combined
}

func (p period) bar(axis Axis) leaderBar {
	from, to := axis.At(max(p.From, 0)), axis.At(min(p.To, axis.loadEnd))
	bar := leaderBar{From: layout.Coordinate(from), To: layout.Coordinate(to), Partial: p.partial}
	node := layout.Clean(p.Node, 20)
	when := " from " + layout.TimeAt(p.From)
	if !math.IsInf(p.To, 1) {
		when += " to " + layout.TimeAt(p.To)
	}

	switch {
	case p.count == 0:
		bar.Title = node + " may have been leader" + when
	case p.partial:
		bar.Title = node + " was leader " + prose.Counted(p.count, "time") + when
	default:
		bar.Term = p.Term
		bar.Title = node + " was leader" + termSuffix(p.Term) + when
	}
	return bar
}

func bandNotes(in Input, drawn []period, moreNodes int) []string {
	var notes []string
	if slices.ContainsFunc(drawn, func(p period) bool { return p.Term == 0 }) {
		notes = append(notes, fmt.Sprintf("Leader changes without a term are accurate to about %d ms.", pollMS))
	}
	if slices.ContainsFunc(drawn, func(p period) bool { return p.count == 0 }) {
		notes = append(notes, "A hatched bar after a restart means that the node may have been leader again.")
	}
	if slices.ContainsFunc(drawn, func(p period) bool { return p.partial && p.count > 0 }) {
		notes = append(notes, "Short leaderships are combined into hatched bars; events.jsonl lists every election.")
	}
	if len(untrackedRoles(in.Events, in.Info.Roles)) > 0 {
		notes = append(notes, "This run had several leaders at once and did not record which one an election replaced, so a bar may be too long.")
	}
	if moreNodes > 0 {
		notes = append(notes, "The chart omits "+prose.Counted(moreNodes, "more leader")+".")
	}
	return notes
}

// NameWidth returns the room, in characters, that the names beside the time chart need, or 0 if the default is enough.
func NameWidth(clients *ClientsPicture, band *LeaderBand) int {
	width := 0
	if clients != nil {
		width = clients.NameWidth
	}
	if band != nil {
		for _, lane := range band.Lanes {
			if len(lane.Node) > shortName {
				width = max(width, len(lane.Node))
			}
		}
	}
	return width
}
