package linearizable

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// written is a value of a register.
type written struct {
	writer int32 // the operation that wrote it, or -1
	called int64 // when that was called
	placer int32 // the first operation to return that had written or returned it, or -1
	placed int64 // when that returned
	twice  bool  // it was written several times, so that nobody knows which write a read saw
	gone   bool  // the last reads cannot include it
	beaten value // the newer value that a compare-and-set to this one overlooked, or absent

	revision int64
	// A value that a compare-and-set made of another one follows it directly in every order. They are in one chain.
	head  value // of the chain
	depth int32 // in the chain
	since int64 // when the first value of the chain up to this one was in place
}

// index finds who wrote each value, and when it was in place.
func (r *registerAudit) index() {
	for v := range r.values {
		r.values[v] = written{writer: -1, placer: -1, placed: linear.Never, head: value(v)}
	}
	r.values[absent].called, r.values[absent].placed = -1, -1 // it is there from the beginning
	for n := range r.object.Ops {
		i, o := int32(n), &r.object.Ops[n]
		if o.Kind.Observes() {
			continue
		}
		switch v := &r.values[o.Value]; {
		case v.writer < 0 && o.Value != absent || v.writer >= 0 && r.failed(v.writer):
			v.writer, v.called, v.revision = i, o.Call, r.pair(i).Revision
		case !r.failed(i):
			v.twice = true
		}
	}
	for i := range r.object.Ops {
		if o := &r.object.Ops[i]; o.Kind != linear.CASMismatch && !o.Pending() {
			r.place(o.Value, int32(i))
			if o.Kind == linear.CAS {
				r.place(o.From, int32(i))
			}
		}
	}
}

// place notes that an operation wrote or returned a value. One that returned before the write was called proves
// nothing.
func (r *registerAudit) place(value value, by int32) {
	if v, at := &r.values[value], r.object.Ops[by].Return; v.called < at && at < v.placed {
		v.placed, v.placer = at, by
	}
}

// findGone finds the values that are gone in the end: the last reads show values that had been in place before.
func (r *registerAudit) findGone() {
	newest, shown := int64(-1), map[value]bool{} // of the last reads
	for _, i := range r.last {
		o := &r.object.Ops[i]
		u := &r.values[o.Value]
		if u.twice || u.writer < 0 && o.Value != absent {
			return
		}
		newest = max(newest, u.placed)
		shown[o.Value] = true
	}
	for n := range r.values {
		v := &r.values[n]
		if v.writer < 0 || v.twice || shown[value(n)] || newest >= v.called {
			continue
		}
		since := v.placed
		if w := &r.object.Ops[v.writer]; !w.Pending() {
			since = w.Return
		}
		v.gone = since < r.cutoff() && !r.behind(v.writer)
	}
	for v := range maps.Clone(shown) { // what compare-and-sets replaced by it was there
		for from, replaced := r.from(v); replaced && !shown[from]; from, replaced = r.from(from) {
			shown[from] = true
		}
	}
	for n := range r.values {
		v := &r.values[n]
		r.hides = r.hides || v.writer >= 0 && !v.gone && !shown[value(n)] && !r.failed(v.writer) && !r.object.Ops[v.writer].Pending()
	}
}

func (r *registerAudit) sortPlaced() {
	for n := range r.values {
		if v := &r.values[n]; v.writer >= 0 && v.placed < linear.Never && !v.twice && !v.gone && !r.refused(value(n)) {
			r.placed = append(r.placed, value(n))
		}
	}
	slices.SortFunc(r.placed, func(a, b value) int { return cmp.Compare(r.values[a].placed, r.values[b].placed) })
	var byCall []value
	for _, v := range r.placed {
		if r.values[v].revision > 0 {
			byCall = append(byCall, v)
		}
	}
	before := slices.Clone(byCall)
	slices.SortFunc(byCall, func(a, b value) int { return cmp.Compare(r.values[a].called, r.values[b].called) })
	highest := int64(0) // of the values that were in place
	r.ranked = true
	for _, v := range byCall {
		for len(before) > 0 && r.values[before[0]].placed < r.values[v].called {
			highest, before = max(highest, r.values[before[0]].revision), before[1:]
		}
		r.ranked = r.ranked && highest < r.values[v].revision
	}
}

// heirs returns what a compare-and-set made of each value. If several replaced a value, the first one was right.
func (r *registerAudit) heirs() map[value]value {
	heirs := map[value]value{}
	for _, v := range r.placed {
		if from, replaced := r.from(v); replaced && !r.isRolledBack(v) {
			if first, several := heirs[from]; !several || r.ranked && r.values[v].revision < r.values[first].revision {
				heirs[from] = v
			}
		}
	}
	return heirs
}

// link finds the chains of values that compare-and-sets made of each other.
func (r *registerAudit) link() {
	heirs, linked := r.heirs(), make([]bool, len(r.values))
	for n := range r.values {
		var path []value
		for v, more := value(n), true; more && !linked[v]; v, more = r.from(v) {
			linked[v] = true
			path = append(path, v)
		}
		for _, v := range slices.Backward(path) {
			c := &r.values[v]
			c.since = c.placed
			from, replaced := r.from(v)
			if !replaced || c.placed == linear.Never || c.gone || c.twice || r.values[from].twice {
				continue
			}
			if c.beaten = r.newer(from, c.called); heirs[from] != v {
				c.beaten = heirs[from]
			}
			if c.beaten == absent {
				c.head, c.depth, c.since = r.values[from].head, r.values[from].depth+1, min(c.placed, r.values[from].since)
			}
		}
	}
}

// from returns the value that a compare-and-set made this one of.
func (r *registerAudit) from(v value) (from value, replaced bool) {
	w := r.values[v].writer
	if w < 0 || r.object.Ops[w].Kind != linear.CAS {
		return absent, false
	}
	return r.object.Ops[w].From, true
}

// unwritten reports whether nothing can have written a value: also a compare-and-set without an answer cannot have
// replaced a value that was never there.
func (r *registerAudit) unwritten(v value) bool {
	for range r.values {
		w := r.values[v].writer
		if v == absent || w < 0 {
			return v != absent
		}
		from, replaced := r.from(v)
		if !replaced || !r.object.Ops[w].Pending() {
			return false
		}
		v = from
	}
	return false
}

// isNewer reports whether a value certainly came after another one.
func (r *registerAudit) isNewer(newer, older value) bool {
	a, b := &r.values[newer], &r.values[older]
	switch {
	case a.head == b.head:
		return a.depth > b.depth
	case r.ranked && a.revision > 0 && b.revision > 0:
		return a.revision > b.revision
	}
	return b.since < a.called
}

// newer returns the first value to be in place before a time that is newer than another one; absent if there is none.
// A value that was rolled back does not count.
func (r *registerAudit) newer(than value, at int64) value {
	called := r.values[than].called
	first := sort.Search(len(r.placed), func(n int) bool { return r.values[r.placed[n]].placed > called })
	for _, v := range r.placed[first:] {
		if r.values[v].placed >= at {
			break
		}
		if v != than && r.isNewer(v, than) && !r.isRolledBack(v) {
			return v
		}
	}
	return absent
}

// settled returns when a value was in place at the latest; [linear.Never] if it may have come to be at any time.
func (r *registerAudit) settled(v value) int64 {
	if r.values[v].twice {
		return linear.Never
	}
	return r.values[v].placed
}
