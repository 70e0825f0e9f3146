package figure

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// ClientsPicture shows what each client had over the load: a correct, slow or incorrect response, or none. Each client is a
// line, and the clients of a node are together: from the top those of the nodes first, and then those of the others.
type ClientsPicture struct {
	Backends  bool // some nodes have no clients
	NameWidth int  // the length of the longest name of a node, if it needs more than the usual room

	Nodes  []placed // the names, placed from the top
	Height int      // in pixels, which are the units of the vertical axis
	Paths  [clientPaths]string
	Faults []Rectangle // while a node was hit
	Ticks  []placed
	Strips []Strip
	More   int // clients that are not drawn
}

// Strip is the line of a client.
type Strip struct {
	Client, Y, H int
	Node         string
	Request      string `json:",omitempty"` // in a [RequestsPicture]
}

// placed is a text at a place, in percent of the length of its axis.
type placed struct {
	At   string
	Text string
}

// Rectangle is a frame in a chart, such as that of a fault.
type Rectangle struct {
	X, Y, W, H string
	Dashed     bool // the fault cut links in one direction
}

// Sizes of the picture. The horizontal axis has cells, each with the worst that the client had in it.
const (
	maxClients  = 60
	clientCells = 1000
	nodeGap     = 6
)

// The picture has a path for each [harness.Answer], and one for the waits that ended with a response.
const (
	slowPath    = int(record.WrongAnswer) + 1
	clientPaths = slowPath + 1
)

func pathOf(s record.Span) int {
	if s.Answer == record.NoAnswer && s.Call.Answered() {
		return slowPath
	}
	return int(s.Answer)
}

// ClientsPictureOf returns the chart of responses by client, or nil if the run has none. The nodes in first are drawn at the top.
func ClientsPictureOf(in Input, first ...string) *ClientsPicture {
	if IsApplication(in.Results) {
		return nil
	}
	p := &ClientsPicture{Backends: len(in.Info.ServingNodes()) < len(in.Info.Nodes)}
	axis, nodes := AxisOf(in), map[int]string{}
	position := func(t time.Duration) time.Duration { return layout.Duration(axis.At(layout.Milliseconds(t))) }
	cells := map[int]*[clientCells][clientPaths]time.Duration{}
	for s := range in.Results.ClientTime(in.History, in.Info) {
		client := s.Call.Process % in.Info.Concurrency
		if cells[client] == nil {
			cells[client] = new([clientCells][clientPaths]time.Duration)
		}
		nodes[client] = s.Call.Node
		s.From, s.To = position(s.From), position(s.To)
		spread(cells[client], s, layout.Duration(axis.Length()))
	}
	if len(cells) == 0 {
		return nil
	}
	width := 6
	if len(cells) > 30 {
		width = 3
	}
	var paths [clientPaths]strings.Builder
	drawn := 0
	for _, node := range orderedNodes(append(first, in.Info.Nodes...), nodes) {
		top := p.Height
		for client := range in.Info.Concurrency {
			if cells[client] == nil || nodes[client] != node {
				continue
			}
			if drawn++; drawn > maxClients {
				p.More++
				continue
			}
			drawClient(&paths, cells[client], p.Height, width)
			p.Strips = append(p.Strips, Strip{Client: client, Y: p.Height, H: width, Node: layout.Clean(node, 20)})
			p.Height += width + 1
		}
		if p.Height == top {
			continue
		}
		p.Nodes = append(p.Nodes, placed{fmt.Sprint(top), layout.Clean(node, 20)})
		if length := len(layout.Clean(node, 20)); length > shortName {
			p.NameWidth = max(p.NameWidth, length)
		}
		p.frame(in, node, top, axis)
		p.Height += nodeGap
	}
	for i := range paths {
		p.Paths[i] = paths[i].String()
	}
	p.Ticks = axis.ticks()
	return p
}

// shortName is the length of the longest name that fits beside the clients by default.
const shortName = 6

// HasLatencies reports whether a history has times that say more than the order of its events. One that was not loaded
// counts as measured.
func HasLatencies(h history.History) bool {
	return len(h.Pairs) == 0 || slices.ContainsFunc(h.Pairs, history.Pair.Timed)
}

// orderedNodes returns the nodes of the clients: first those of a list, in its order.
func orderedNodes(list []string, of map[int]string) []string {
	var order []string
	for _, node := range slices.Concat(list, slices.Sorted(maps.Values(of))) {
		if !slices.Contains(order, node) {
			order = append(order, node)
		}
	}
	return order
}

// spread adds a span to the cells that it covers.
func spread(cells *[clientCells][clientPaths]time.Duration, s record.Span, end time.Duration) {
	size := float64(end) / clientCells
	for i := int(float64(s.From) / size); i < clientCells; i++ {
		from, to := time.Duration(float64(i)*size), time.Duration(float64(i+1)*size)
		if from >= s.To && !(s.From == s.To) {
			return
		}
		cells[i][pathOf(s)] += max(min(s.To, to)-max(s.From, from), 1)
		if to >= s.To {
			return
		}
	}
}

// drawClient adds the line of a client to the path of each answer. A wrong answer is always visible.
func drawClient(paths *[clientPaths]strings.Builder, cells *[clientCells][clientPaths]time.Duration, y, width int) {
	kind := func(i int) int {
		switch c := cells[i]; {
		case c[record.WrongAnswer] > 0:
			return int(record.WrongAnswer)
		case c[record.NoAnswer] > c[record.RightAnswer]+c[slowPath]:
			return int(record.NoAnswer)
		case c[slowPath] > c[record.RightAnswer]:
			return slowPath
		case c[record.RightAnswer] > 0:
			return int(record.RightAnswer)
		}
		return -1
	}
	DrawRuns(paths[:], clientCells, y, width, kind)
}

// DrawRuns draws a line of cells, in which those next to each other that belong to the same path are one rectangle. kind
// returns the path of a cell, or -1.
func DrawRuns(paths []strings.Builder, cells, y, height int, kind func(x int) int) {
	for from := 0; from < cells; {
		k, to := kind(from), from+1
		for to < cells && kind(to) == k {
			to++
		}
		if k >= 0 {
			fmt.Fprintf(&paths[k], "M%d %dh%dv%dh-%dz", from, y, to-from, height, to-from)
		}
		from = to
	}
}

// frame draws a rectangle around the clients of a node for each fault that hit it, or that hit a node without clients, on which
// any client may depend.
func (p *ClientsPicture) frame(in Input, node string, top int, axis Axis) {
	for _, f := range InjectedFaults(in.Results.Faults) {
		hit := slices.ContainsFunc(f.Nodes, func(n string) bool { return n == node || !in.Info.Roles.Serves(n) })
		from, to := clientCells*axis.Fraction(f.StartMS), clientCells*axis.Fraction(HealTime(f, axis.loadEnd))
		if from < to && hit {
			p.Faults = append(p.Faults, Rectangle{
				layout.Coordinate(from), fmt.Sprint(top - 1), layout.Coordinate(to - from),
				fmt.Sprint(p.Height - top + 1), len(f.OneWay) > 0,
			})
		}
	}
}

// HealTime returns when the heal of a fault began, or the end of the load if that was earlier.
func HealTime(f record.FaultResult, end float64) float64 {
	if f.EndMS == nil {
		return end
	}
	return min(end, *f.EndMS)
}

// MarkedOp returns the operation that has no place in any legal order of the others.
func MarkedOp(f harness.Finding) (record.OpResult, bool) {
	i := slices.IndexFunc(f.Ops, func(op record.OpResult) bool { return op.Index == f.Impossible })
	if i < 0 {
		return record.OpResult{}, false
	}
	return f.Ops[i], true
}

// Heatmap shows how long answers took over the load, on a logarithmic scale. Calls without an answer have a colour of
// their own, at the time for which their client waited.
type Heatmap struct {
	Paths     [6]string // five shades, from few calls to many, and the calls without an answer
	Labels    []placed
	Ticks     []placed
	Low, High float64 // of the scale, in milliseconds
	Note      string  // see [Axis.Note]
}

const heatColumns, heatRows = 150, 26

// HeatmapOf returns the chart of latency over time, or nil if the history has no latencies.
func HeatmapOf(in Input) *Heatmap {
	axis := AxisOf(in)
	low, high := latencyRange(in.History)
	if high == 0 || !HasLatencies(in.History) {
		return nil
	}
	var answered, silent [heatColumns][heatRows]int
	most := 0
	for i := range in.History.Pairs {
		p := &in.History.Pairs[i]
		if !p.InLoad() || layout.Milliseconds(p.Call) >= axis.loadEnd {
			continue
		}
		took := layout.Milliseconds(p.Latency())
		x := min(int(axis.Fraction(layout.Milliseconds(p.Call))*heatColumns), heatColumns-1)
		y := heatRows - 1 - min(int(logShare(took, low, high)*heatRows), heatRows-1)
		if p.Answered() {
			answered[x][y]++
			most = max(most, answered[x][y])
		} else {
			silent[x][y]++
		}
	}
	h := &Heatmap{Ticks: axis.ticks(), Note: axis.Note(), Low: low, High: high}
	var paths [6]strings.Builder
	for y := range heatRows {
		DrawRuns(paths[:], heatColumns, y, 1, func(x int) int { return shadeOf(answered[x][y], silent[x][y], most) })
	}
	for i := range paths {
		h.Paths[i] = paths[i].String()
	}
	for decade := low; decade <= high*1.01; decade *= 10 {
		h.Labels = append(h.Labels, placed{layout.Coordinate(100 * (1 - logShare(decade, low, high))), layout.Span(decade)})
	}
	return h
}

// shadeOf returns which path a cell belongs to, or -1.
func shadeOf(answered, silent, most int) int {
	switch {
	case silent > answered:
		return 5
	case answered == 0:
		return -1
	}
	return min(int(logShare(float64(answered), 1, float64(most+1))*5), 4)
}

// latencyRange returns powers of ten, in milliseconds, between which the latencies are; 0 if there are none.
func latencyRange(h history.History) (low, high float64) {
	for i := range h.Pairs {
		took := layout.Milliseconds(h.Pairs[i].Latency())
		if !h.Pairs[i].InLoad() || took <= 0 {
			continue
		}
		if low == 0 || took < low {
			low = took
		}
		high = max(high, took)
	}
	if high == 0 {
		return 0, 0
	}
	low = math.Pow(10, math.Floor(math.Log10(max(low, 0.01))))
	return low, max(math.Pow(10, math.Ceil(math.Log10(high))), 100*low)
}

// logShare returns where a value is between two others on a logarithmic scale, from 0 to 1.
func logShare(v, low, high float64) float64 {
	return min(max(math.Log(v/low)/math.Log(high/low), 0), 1)
}
