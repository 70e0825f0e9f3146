package linearizable

import (
	"cmp"
	"slices"
	"sort"

	"github.com/capsize-dev/capsize/harness/history"
)

// withoutOf returns [Datatype.Without], which the engine knows for the families with a fast algorithm.
func withoutOf(s *spec, own func([]Operation, []bool) []Operation) func([]Operation, []bool) []Operation {
	switch s.fast {
	case registers:
		return withoutWrites((*Operation).Access, func(op Operation) Operation { return op.asWrite(s) })
	case lists, sets:
		return withoutAppends
	case counters:
		return withoutAdditions
	case queues, unorderedQueues:
		return WithoutElements(queueElement)
	}
	return own
}

// kept returns the operations that are not marked.
func kept(ops []Operation, gone []bool) []Operation {
	rest := make([]Operation, 0, len(ops))
	for i := range ops {
		if !gone[i] {
			rest = append(rest, ops[i])
		}
	}
	return rest
}

// Access is what an operation on an object with one value at a time does: which value it found, and which it left.
type Access struct {
	Sees, Writes bool
	Saw, Wrote   any // comparable: see [Identity]. The object's first value is nil.
}

// Access returns what an operation on a register, list or queue does, according to its [Kind].
func (op *Operation) Access() Access {
	switch op.op.Kind {
	case Read, VersionedRead:
		return Access{Sees: true, Saw: Identity(op.Output)}
	case Write, Append, Add, Enqueue:
		return Access{Writes: true, Wrote: Identity(op.Input)}
	case Delete:
		return Access{Writes: true}
	case CAS:
		old, new, _ := history.Two(op.Input)
		return Access{Sees: !op.Mismatch, Writes: !op.Mismatch, Saw: Identity(old), Wrote: Identity(new)}
	}
	return Access{}
}

// WithoutWrites returns a [Datatype.Without] for an object that holds one value at a time. It leaves out every
// operation that may have seen a write among those that are left out. In a legal order every read that is left follows
// a write that is left, with no other in between, and still does.
//
// A read also goes with the latest writes of its value, even if they had been overwritten. So a counterexample shows
// where each value came from, and no write that was left out could explain it. An operation that both reads and writes
// stays without its output if access then calls it a plain write.
func WithoutWrites(access func(*Operation) Access) func(ops []Operation, gone []bool) []Operation {
	return withoutWrites(access, func(op Operation) Operation {
		op.Output = nil
		return op
	})
}

// withoutWrites is [WithoutWrites]. asWrite tries to turn an operation into a write that does not depend on the old
// value. Without that, a counterexample would include every compare-and-set that led to its first value.
func withoutWrites(access func(*Operation) Access, asWrite func(Operation) Operation) func([]Operation, []bool) []Operation {
	return func(ops []Operation, gone []bool) []Operation {
		ops = slices.Clone(ops)
		gone = slices.Clone(gone)
		all, byValue := indexWrites(ops, access)

		for changed := true; changed; {
			changed = false
			for i := range ops {
				a := access(&ops[i])
				if gone[i] || !a.Sees || !byValue[a.Saw].anyGone(ops, gone, &ops[i]) {
					continue
				}
				if write := asWrite(ops[i]); a.Writes && !access(&write).Sees && access(&write).Writes {
					ops[i] = write
					continue
				}
				gone[i] = true
				changed = true
			}
		}

		// A mismatch may have seen a write of any value.
		for i := range ops {
			if ops[i].Mismatch && !gone[i] {
				gone[i] = all.anyGone(ops, gone, &ops[i])
			}
		}
		return kept(ops, gone)
	}
}

// writeSet is some of the writes of a history. It tells which of them had been overwritten by another one of them.
type writeSet struct {
	positions []int // in the history
	returns   []int // ascending
	calls     []int // the last invocation of the writes that had completed by then
}

// indexWrites returns all writes, and the writes of each value.
func indexWrites(ops []Operation, access func(*Operation) Access) (all *writeSet, byValue map[any]*writeSet) {
	var positions []int
	for i := range ops {
		if access(&ops[i]).Writes {
			positions = append(positions, i)
		}
	}
	slices.SortFunc(positions, func(a, b int) int { return cmp.Compare(ops[a].Return, ops[b].Return) })

	all = &writeSet{}
	byValue = map[any]*writeSet{}
	for _, i := range positions {
		value := access(&ops[i]).Wrote
		if byValue[value] == nil {
			byValue[value] = &writeSet{}
		}
		byValue[value].add(i, &ops[i])
		all.add(i, &ops[i])
	}
	return all, byValue
}

// add takes the next write, by completion.
func (s *writeSet) add(position int, write *Operation) {
	last := write.Call
	if n := len(s.calls); n > 0 {
		last = max(last, s.calls[n-1])
	}
	s.positions = append(s.positions, position)
	s.returns = append(s.returns, write.Return)
	s.calls = append(s.calls, last)
}

// anyGone reports whether a write is gone that can be the last of the set before a read. The set may be nil.
func (s *writeSet) anyGone(ops []Operation, gone []bool, read *Operation) bool {
	if s == nil {
		return false
	}
	latest := s.positions[sort.SearchInts(s.returns, s.before(read)):]
	return slices.ContainsFunc(latest, func(w int) bool { return gone[w] && ops[w].Call < read.Return })
}

// before returns a time: a write that had completed by then was overwritten when the operation was invoked.
func (s *writeSet) before(op *Operation) int {
	if n := sort.SearchInts(s.returns, op.Call); n > 0 {
		return s.calls[n-1]
	}
	return -1
}

// WithoutElements returns a [Datatype.Without] for an object that elements are put into and taken out of, as a queue.
// element returns which one an operation is about, or nil. All operations on an element are left out together.
func WithoutElements(element func(*Operation) any) func(ops []Operation, gone []bool) []Operation {
	return func(ops []Operation, gone []bool) []Operation {
		left := map[any]bool{}
		for i := range ops {
			if gone[i] {
				left[Identity(element(&ops[i]))] = true
			}
		}
		delete(left, nil)
		rest := make([]Operation, 0, len(ops))
		for i := range ops {
			foundNothing := element(&ops[i]) == nil && !ops[i].Pending
			if !left[Identity(element(&ops[i]))] && !(gone[i] && foundNothing) {
				rest = append(rest, ops[i])
			}
		}
		return rest
	}
}

// queueElement returns what was enqueued or dequeued.
func queueElement(op *Operation) any {
	if op.op.Kind == Enqueue {
		return op.Input
	}
	return op.Output
}

// withoutAppends leaves out reads of a list or set, and elements with what added them, also from what other reads
// returned. A list without some elements is a list.
func withoutAppends(ops []Operation, gone []bool) []Operation {
	left := map[any]bool{}
	for i := range ops {
		if gone[i] && !ops[i].op.ReadOnly {
			left[Identity(ops[i].Input)] = true
		}
	}
	rest := make([]Operation, 0, len(ops))
	for i, op := range ops {
		switch {
		case !op.op.ReadOnly && left[Identity(op.Input)], op.op.ReadOnly && gone[i]:
			continue
		case op.op.ReadOnly && len(left) > 0:
			shown := Elements(op.Output)
			shown = slices.DeleteFunc(slices.Clone(shown), func(e any) bool { return left[Identity(e)] })
			op.Output, _ = history.Normalize(shown)
		}
		rest = append(rest, op)
	}
	return rest
}

// withoutAdditions leaves out reads of a counter, and additions that no read tells anything about: those that came
// after every read that is left, and those that came before all of them. These are subtracted from the reads.
func withoutAdditions(ops []Operation, gone []bool) []Operation {
	first, last := Never, -1 // call and last return of the reads that are left
	for i := range ops {
		if ops[i].op.ReadOnly && !gone[i] {
			first, last = min(first, ops[i].Call), max(last, ops[i].Return)
		}
	}
	subtracted, rest := int64(0), make([]Operation, 0, len(ops))
	for i, op := range ops {
		switch {
		case gone[i] && (op.op.ReadOnly || op.Call > last):
		case gone[i] && op.Return < first:
			subtracted += number(op.Input)
		default:
			rest = append(rest, op)
		}
	}
	for i := range rest {
		if subtracted != 0 && rest[i].op.ReadOnly {
			rest[i].Output = number(rest[i].Output) - subtracted
		}
	}
	return rest
}

// number returns what was added to a counter or read. Nothing is 0.
func number(v any) int64 {
	n, _ := v.(int64)
	return n
}
