package availability

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"time"
)

// Nodes selects some nodes by their names.
type Nodes func(name string) bool

// Sides returns the nodes that a fault affected, and the others.
func Sides(affected []string) (hit, others Nodes) {
	hit = func(name string) bool { return slices.Contains(affected, name) }
	others = func(name string) bool { return !hit(name) }
	return hit, others
}

// Tally is the time that some nodes have spent in each [State].
type Tally [Slow + 1]time.Duration

// Plus returns the sum of two tallies.
func (t Tally) Plus(other Tally) Tally {
	for state := range t {
		t[state] += other[state]
	}
	return t
}

// Tried returns the time about which something is known.
func (t Tally) Tried() time.Duration { return t[Unserved] + t[Served] + t[Wrong] + t[Slow] }

// Fraction returns the fraction of the time in some states, or nil if nothing was tried.
func (t Tally) Fraction(states ...State) *float64 {
	if t.Tried() == 0 {
		return nil
	}
	var part time.Duration
	for _, state := range states {
		part += t[state]
	}
	return new(float64(part) / float64(t.Tried()))
}

// Available returns the fraction of the time with responses within [Patience], correct or not, or nil if nothing was tried.
func (t Tally) Available() *float64 { return t.Fraction(Served, Wrong) }

// Count returns how many of some nodes had clients.
func (t Timeline) Count(nodes Nodes) (count int) {
	for name := range t.nodes {
		if nodes(name) {
			count++
		}
	}
	return count
}

// Tally adds up the states of some nodes between two times.
func (t Timeline) Tally(nodes Nodes, kind Kind, from, to time.Duration) (total Tally) {
	for p := range t.periods(nodes, kind, from, to) {
		total[p.state] += p.to - p.from
	}
	return total
}

// Failing returns the time between two times in which requests failed, or got no response before the end.
func (t Timeline) Failing(nodes Nodes, kind Kind, from, to time.Duration) (total time.Duration) {
	for p := range t.periods(nodes, kind, from, to) {
		if p.lacksResponse() && !p.isSlowBefore(to) {
			total += p.to - p.from
		}
	}
	return total
}

// periods yields the parts of the periods that lie between two times.
func (t Timeline) periods(nodes Nodes, kind Kind, from, to time.Duration) iter.Seq[period] {
	return func(yield func(period) bool) {
		for name, n := range t.nodes {
			if !nodes(name) || to <= from {
				continue
			}
			all := n.tracks[kind].periods
			first := sort.Search(len(all), func(i int) bool { return all[i].to > from })
			for _, p := range all[first:] {
				if p.from >= to {
					break
				}
				if !yield(period{max(p.from, from), min(p.to, to), p.state, p.respondedAt}) {
					return
				}
			}
		}
	}
}

// Stop describes the time in which none of some nodes served writes.
type Stop struct {
	Total time.Duration
	AtEnd time.Duration // the part of Total after the last write that was served
}

// Stop adds up the time in which some of the nodes failed their clients, and none served writes, however slowly. Waits for responses that
// did come do not add up, but the longest of them counts if it exceeds that sum. It is not known if no write was tried.
func (t Timeline) Stop(nodes Nodes, from, to time.Duration) (stop Stop, isKnown bool) {
	var edges []edge
	add := func(from, to time.Duration, a activity) {
		edges = append(edges, edge{from, a, 1}, edge{to, a, -1})
	}
	for _, kind := range Kinds {
		for p := range t.periods(nodes, kind, from, to) {
			isKnown = isKnown || kind == Writes
			switch {
			case p.isSlowBefore(to):
				add(p.from, p.to, waiting)
			case p.lacksResponse():
				add(p.from, p.to, failing)
			case kind == Writes:
				add(p.from, p.to, writing)
			}
		}
	}
	for r := range t.requests(nodes, from, to) {
		if r.wrote && r.isSlow && r.end < to {
			add(max(r.call, from), r.end, writingSlowly)
		}
	}
	slices.SortFunc(edges, func(a, b edge) int { return cmp.Compare(a.at, b.at) })

	var count [activities]int
	var previous, delayed time.Duration
	for _, e := range edges {
		length := e.at - previous
		switch {
		case length == 0:
		case count[writing] > 0:
			stop.AtEnd = 0
		case count[writingSlowly] > 0:
			stop.AtEnd = 0
			delayed += length
		case count[failing] > 0:
			stop.Total += length
			stop.AtEnd += length
		case count[waiting] > 0:
			delayed += length
		}
		previous = e.at
		count[e.activity] += e.change
	}

	outages := t.Outages(nodes, from, to)
	longest := min(max(outages.Longest, outages.AtEnd), stop.Total+delayed)
	stop.Total = max(stop.Total, longest)
	return stop, isKnown
}

// activity is what a node does with the requests of its clients.
type activity int

const (
	failing activity = iota
	waiting          // a response is slow
	writing
	writingSlowly
	activities // their number
)

// edge is the beginning or the end of an activity.
type edge struct {
	at       time.Duration
	activity activity
	change   int // 1 or -1
}
