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
type Tally [Wrong + 1]time.Duration

// Plus returns the sum of two tallies.
func (t Tally) Plus(other Tally) Tally {
	for state := range t {
		t[state] += other[state]
	}
	return t
}

// Tried returns the time about which something is known.
func (t Tally) Tried() time.Duration { return t[Unserved] + t[Served] + t[Wrong] }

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

// Available returns the fraction of the time with responses, correct or not, or nil if nothing was tried.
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
				if !yield(period{max(p.from, from), min(p.to, to), p.state}) {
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

// Stop adds up the time in which some of the nodes failed their clients, and none served writes. It is not known if no write was tried.
func (t Timeline) Stop(nodes Nodes, from, to time.Duration) (stop Stop, isKnown bool) {
	type edge struct {
		at               time.Duration
		failing, writing int // the change in the number of such periods
	}
	var edges []edge
	for _, kind := range Kinds {
		for p := range t.periods(nodes, kind, from, to) {
			isKnown = isKnown || kind == Writes
			switch {
			case p.state == Unserved:
				edges = append(edges, edge{at: p.from, failing: 1}, edge{at: p.to, failing: -1})
			case kind == Writes:
				edges = append(edges, edge{at: p.from, writing: 1}, edge{at: p.to, writing: -1})
			}
		}
	}
	slices.SortFunc(edges, func(a, b edge) int { return cmp.Compare(a.at, b.at) })

	var now edge
	for _, e := range edges {
		switch {
		case now.writing > 0:
			stop.AtEnd = 0
		case now.failing > 0:
			stop.Total += e.at - now.at
			stop.AtEnd += e.at - now.at
		}
		now = edge{e.at, now.failing + e.failing, now.writing + e.writing}
	}
	return stop, isKnown
}
