package linear

import (
	"cmp"
	"math"
	"slices"
)

// The rules that a list can violate, besides Unwritten and Future.
const (
	Repeated = "an element more often than it was appended"
	Forked   = "reads neither of which begins with the other"
	Shorter  = "a shorter list after a longer one"
	Missing  = "a list without what was in it before"
	Swapped  = "elements against the order of their appends"
)

// Lists decides lists to whose end elements are appended and which are read as a whole, if no element that a read
// returned was appended twice. It is exact for them, also if operations are pending.
//
// The longest read gives the order: the other reads are prefixes of it, and an append comes before the first read that
// returned its element. An append that no read saw comes last, or never happened if it is pending.
//
// Cost: O(n log n) plus the total length of the reads. A Lists keeps its memory for the next object. It is not safe for
// concurrent use.
type Lists struct {
	object  *Object
	longest int32   // the longest read, -1 if there is none
	appends []int32 // by element: its append, or none, or several
	place   []int32 // by element: its place in the longest read, from 1 on; 0 if it is not there
	ranks   []int32 // by operation: see rank
	order   []int32
	found   []Result
}

// several stands for more than one append of an element.
const several = -2

// Model returns what the last order is replayed on.
func (l *Lists) Model() Model { return ListModel(l.object) }

// Decide decides an object. The cause is [ErrUnfit] if a read returned an element that was appended twice, or if the
// object is no list. The order of a legal answer is overwritten by the next call.
func (l *Lists) Decide(o *Object) Result {
	l.object, l.longest, l.found = o, -1, nil
	if !l.index() || !l.compare() {
		return Result{Cause: ErrUnfit}
	}
	if len(l.found) == 0 {
		l.sort()
	}
	if len(l.found) > 0 {
		return illegal(l.found)
	}
	return Result{Answer: Legal, Order: l.order}
}

// index finds the longest read and the appends. It is false if the object is no list.
func (l *Lists) index() bool {
	o := l.object
	l.appends, l.place = resized(l.appends, o.Values, -1), resized(l.place, o.Values, 0)
	for i := range o.Ops {
		switch op := &o.Ops[i]; op.Kind {
		case Read:
			if l.longest < 0 || op.Value > o.Ops[l.longest].Value {
				l.longest = int32(i)
			}
		case Append:
			if l.appends[op.Value] != -1 {
				l.appends[op.Value] = several
			} else {
				l.appends[op.Value] = int32(i)
			}
		default:
			return false
		}
	}
	return true
}

// longestRead returns the elements of the longest read.
func (l *Lists) longestRead() []int32 {
	if l.longest < 0 {
		return nil
	}
	return l.object.Seen(int(l.longest))
}

// compare looks for elements that were not appended, or returned twice, and for reads that are no prefix of the
// longest. It is false if a read returned an element that was appended twice.
func (l *Lists) compare() bool {
	all := l.longestRead()
	if slices.ContainsFunc(all, func(e int32) bool { return l.appends[e] == several }) {
		return false
	}
	for p, e := range all {
		switch {
		case l.appends[e] == -1:
			l.note(Unwritten, []int32{e}, l.firstWith(p))
		case l.place[e] > 0:
			l.note(Repeated, []int32{e}, l.longest, l.appends[e])
		default:
			l.place[e] = int32(p) + 1
		}
	}
	for i := range l.object.Ops {
		if l.object.Ops[i].Kind == Read && !l.comparePrefix(int32(i), all) {
			return false
		}
	}
	return true
}

// firstWith returns the first read that returned the same element at a place as the longest one.
func (l *Lists) firstWith(place int) int32 {
	first, o := l.longest, l.object
	e := l.longestRead()[place]
	for i := range o.Ops {
		op := &o.Ops[i]
		if op.Kind == Read && int(op.Value) > place && op.Return < o.Ops[first].Return && o.Seen(i)[place] == e {
			first = int32(i)
		}
	}
	return first
}

// comparePrefix compares a read with the longest one, and notes what is wrong at the first difference.
func (l *Lists) comparePrefix(i int32, all []int32) bool {
	seen := l.object.Seen(int(i))
	if slices.Equal(seen, all[:len(seen)]) {
		return true
	}
	if slices.ContainsFunc(seen, func(e int32) bool { return l.appends[e] == several }) {
		return false
	}
	p := 0
	for seen[p] == all[p] {
		p++
	}
	switch e, x := seen[p], all[p]; {
	case l.appends[e] == -1:
		l.note(Unwritten, []int32{e}, i)
	case slices.Contains(seen[:p], e):
		l.note(Repeated, []int32{e}, i, l.appends[e])
	case l.appends[x] >= 0 && l.place[x] == int32(p)+1: // otherwise the longest read is wrong
		l.note(Forked, []int32{e, x}, i, l.longest, l.appends[e], l.appends[x])
	}
	return true
}

// sort sorts the operations by rank, and those of one rank by call. It notes operations that stand against real time:
// one returned before another one was called that comes first.
func (l *Lists) sort() {
	ops := l.object.Ops
	l.ranks, l.order = resized(l.ranks, len(ops), 0), l.order[:0]
	for i := range ops {
		if l.ranks[i] = l.rank(&ops[i]); l.ranks[i] >= 0 {
			l.order = append(l.order, int32(i))
		}
	}
	slices.SortFunc(l.order, func(a, b int32) int { return cmp.Or(cmp.Compare(l.ranks[a], l.ranks[b]), cmp.Compare(a, b)) })
	last := int32(-1) // the one called last
	for _, i := range l.order {
		if last >= 0 && ops[i].Precedes(&ops[last]) {
			l.disordered(last, i)
		}
		if last < 0 || i > last {
			last = i
		}
	}
}

// Sequential decides whether a list is sequentially consistent (Lamport 1979): whether each process ran its operations
// by rank. processes are by operation. It is undecided where [Lists.Decide] is.
func (l *Lists) Sequential(o *Object, processes []int32) Answer {
	l.object, l.longest, l.found = o, -1, nil
	if !l.index() || !l.compare() {
		return Undecided
	}
	last := resized(nil, len(processes), -1) // by process, of which there are no more than operations
	for i := range o.Ops {
		switch rank := l.rank(&o.Ops[i]); {
		case rank < 0:
		case len(l.found) > 0 || rank < last[processes[i]]:
			return Illegal
		default:
			last[processes[i]] = rank
		}
	}
	return Legal
}

// rank is twice the length of the list after an operation, and one less for an append. It is -1 for one that did not
// happen.
func (l *Lists) rank(o *Op) int32 {
	switch {
	case o.Kind == Read:
		return 2 * o.Value
	case l.place[o.Value] > 0:
		return 2*l.place[o.Value] - 1
	case o.Pending():
		return -1
	}
	return math.MaxInt32
}

// disordered notes an operation that was called after another one had returned, and comes first by rank.
func (l *Lists) disordered(late, early int32) {
	a, b := &l.object.Ops[late], &l.object.Ops[early]
	switch {
	case a.Kind == Append && b.Kind == Read:
		l.note(Future, []int32{a.Value}, late, early)
	case a.Kind == Append:
		l.note(Swapped, []int32{a.Value, b.Value}, late, early, l.longest)
	case b.Kind == Append:
		l.note(Missing, []int32{b.Value}, late, early)
	default:
		last := l.longestRead()[b.Value-1]
		l.note(Shorter, []int32{last}, late, early, l.appends[last])
	}
}

func (l *Lists) note(rule string, elements []int32, witness ...int32) {
	l.found = noted(l.found, Result{Rule: rule, Elements: elements, Witness: witness})
}

// ListModel is a list to which elements are appended and which is read as a whole, given the reads. Its states are how
// much of the longest read is there, and one state for everything longer.
//
// That is exact: as long as the list is shorter than the longest read, that read is still to come, and since a list
// only grows, every element must be the one that it shows. Once the list is longer no read is to come, and it does not
// matter by what.
func ListModel(o *Object) Model {
	m := &listModel{object: o}
	for i := range o.Ops {
		if op := &o.Ops[i]; op.Kind == Read && int(op.Value) > len(m.longest) {
			m.longest = o.Seen(i)
		}
	}
	return m
}

type listModel struct {
	object  *Object
	longest []int32
}

func (*listModel) Init() int32 { return 0 }

func (m *listModel) Step(state int32, o *Op) (int32, bool) {
	switch n := int(state); {
	case o.Kind == Read:
		return state, state == o.Value && slices.Equal(m.object.Elements[o.From:][:n], m.longest[:n])
	case n < len(m.longest):
		return state + 1, m.longest[n] == o.Value
	}
	return int32(len(m.longest)) + 1, true
}
