package linear

import (
	"cmp"
	"slices"
)

// The rules that a queue can violate, besides Unwritten and Future.
const (
	Redelivered = "a value that was dequeued twice"
	Overtaken   = "values that were dequeued against the order of their enqueues"
	Passed      = "a value that was never dequeued although a later one was"
	NotEmpty    = "an empty queue with values in it"
)

// Queues decides queues, first in first out or in any order, if every value was enqueued once (Henzinger, Sezgin &
// Vafeiadis, Aspect-oriented linearizability proofs, 2013). It is exact for them, except that it may leave a queue that
// is first in first out with [ErrUnfit] if dequeues are pending, values were never dequeued, and dequeues found
// nothing.
//
// A value is certainly in the queue from the return of its enqueue to the call of its dequeue: no dequeue can find
// nothing only during that time. And if one value was enqueued before another one, the other must not be dequeued
// first.
//
// Cost: O(n log n). A Queues keeps its memory for the next object. It is not safe for concurrent use.
type Queues struct {
	fifo   bool
	object *Object
	items  []item // by value
	// Values: those that take part, by the calls of their enqueues, and those of them that no dequeue returned, by the
	// returns of their enqueues.
	values, left []int32
	// Dequeues that are pending, and those that found nothing, by call.
	pending, empties []int32
	pauses           []pause
	order            []int32
	found            []Result
}

// item is what was done with a value. Its operations are -1 if there is none. If a dequeue overlaps with the enqueue,
// the times are narrowed to those that are possible.
type item struct {
	enqueue, dequeue   int32
	inCall, inReturn   int64 // of the enqueue
	outCall, outReturn int64 // of the dequeue; if it is pending, by when it must have taken the value
	overtaker          int32 // see checkPassed
	part               int32 // between which pauses it was in the queue
	done               bool  // see line
}

// pause is a moment at which the queue was empty: right after an event, when a dequeue found nothing.
type pause struct {
	dequeue int32
	at      int64
}

// NewQueues returns a decider of queues that are first in first out, or of those in any order.
func NewQueues(fifo bool) *Queues { return &Queues{fifo: fifo} }

// Model returns what the last order is replayed on. It serves one pass.
func (q *Queues) Model() Model { return &queueReplay{fifo: q.fifo, in: make([]bool, q.object.Values)} }

// Decide decides an object. The cause is [ErrUnfit] if a value was enqueued twice, if the object is no queue, or in the
// case that Queues describes. The order of a legal answer is overwritten by the next call.
func (q *Queues) Decide(o *Object) Result {
	q.object, q.found = o, nil
	if !q.index() {
		return Result{Cause: ErrUnfit}
	}
	q.times()
	if q.fifo && len(q.found) == 0 {
		q.checkOvertaken()
		q.checkPassed()
	}
	if len(q.found) == 0 {
		q.findPauses()
	}
	switch {
	case len(q.found) > 0:
		return illegal(q.found)
	case !q.assignPending():
		return Result{Cause: ErrUnfit}
	}
	q.write()
	return Result{Answer: Legal, Order: q.order}
}

func (q *Queues) note(rule string, witness ...int32) {
	q.found = noted(q.found, Result{Rule: rule, Witness: witness})
}

// index finds the operations of each value. It is false if a value was enqueued twice, or if the object is no queue.
func (q *Queues) index() bool {
	q.items = slices.Grow(q.items[:0], q.object.Values)[:q.object.Values]
	for v := range q.items {
		q.items[v] = item{enqueue: -1, dequeue: -1}
	}
	q.pending, q.empties = q.pending[:0], q.empties[:0]
	var again []int32
	for i := range q.object.Ops {
		o := &q.object.Ops[i]
		v := &q.items[o.Value]
		switch {
		case o.Kind == Enqueue && v.enqueue < 0:
			v.enqueue = int32(i)
		case o.Kind != Dequeue:
			return false
		case o.Pending():
			q.pending = append(q.pending, int32(i))
		case o.empty():
			q.empties = append(q.empties, int32(i))
		case v.dequeue < 0:
			v.dequeue = int32(i)
		default:
			again = append(again, int32(i))
		}
	}
	for _, i := range again {
		if v := &q.items[q.object.Ops[i].Value]; v.enqueue >= 0 {
			q.note(Redelivered, v.enqueue, v.dequeue, i)
		}
	}
	return true
}

// times finds out when each value can have been enqueued and dequeued. A pending enqueue is left out if its value was
// not dequeued: it can be added at the end of any order.
func (q *Queues) times() {
	ops := q.object.Ops
	q.values, q.left = q.values[:0], q.left[:0]
	for value := range q.items {
		v := &q.items[value]
		switch {
		case v.enqueue < 0 && v.dequeue >= 0:
			q.note(Unwritten, v.dequeue)
			continue
		case v.enqueue < 0, v.dequeue < 0 && ops[v.enqueue].Pending():
			continue
		}
		q.values = append(q.values, int32(value))
		v.inCall, v.inReturn, v.outCall, v.outReturn = ops[v.enqueue].Call, ops[v.enqueue].Return, Never, Never
		if v.dequeue < 0 {
			q.left = append(q.left, int32(value))
			continue
		}
		v.outCall, v.outReturn = max(ops[v.dequeue].Call, v.inCall), ops[v.dequeue].Return
		v.inReturn = min(v.inReturn, v.outReturn)
		if v.outReturn < v.inCall {
			q.note(Future, v.enqueue, v.dequeue)
		}
	}
	slices.SortFunc(q.values, func(a, b int32) int { return cmp.Compare(q.items[a].inCall, q.items[b].inCall) })
	q.byInReturn(q.left)
}

func (q *Queues) byInReturn(values []int32) {
	slices.SortFunc(values, func(a, b int32) int { return cmp.Compare(q.items[a].inReturn, q.items[b].inReturn) })
}

func (q *Queues) byOutReturn(values []int32) {
	slices.SortFunc(values, func(a, b int32) int {
		x, y := &q.items[a], &q.items[b]
		return cmp.Or(cmp.Compare(x.outReturn, y.outReturn), cmp.Compare(x.inReturn, y.inReturn))
	})
}

// checkOvertaken looks for two values of which one was enqueued before the other and dequeued after it.
func (q *Queues) checkOvertaken() {
	before := slices.Clone(q.values)
	q.byInReturn(before)
	last := int32(-1) // of the values that were enqueued before: the one whose dequeue was called last
	for _, b := range q.values {
		for ; len(before) > 0 && q.items[before[0]].inReturn < q.items[b].inCall; before = before[1:] {
			a := before[0]
			if q.items[a].dequeue >= 0 && (last < 0 || q.items[a].outCall > q.items[last].outCall) {
				last = a
			}
		}
		if v := &q.items[b]; v.dequeue >= 0 && last >= 0 && v.outReturn < q.items[last].outCall {
			a := &q.items[last]
			q.note(Overtaken, a.enqueue, a.dequeue, v.enqueue, v.dequeue)
			return
		}
	}
}

// checkPassed looks for values that no dequeue returned, although a value was dequeued that was enqueued later. Pending
// dequeues must have taken them by then, so that enough of those must have been called.
func (q *Queues) checkPassed() {
	first := int32(-1) // of the values that were enqueued later: the one that was dequeued first
	later, due := q.values, []int32(nil)
	for _, a := range slices.Backward(q.left) {
		for ; len(later) > 0 && q.items[later[len(later)-1]].inCall > q.items[a].inReturn; later = later[:len(later)-1] {
			b := later[len(later)-1]
			if q.items[b].dequeue >= 0 && (first < 0 || q.items[b].outReturn < q.items[first].outReturn) {
				first = b
			}
		}
		if first >= 0 {
			q.items[a].overtaker, q.items[a].outReturn = first, q.items[first].outReturn
			due = append(due, a)
		}
	}
	q.byOutReturn(due)
	for n, a := range due {
		if q.inTime(n, a) {
			continue
		}
		witness := slices.Clone(q.pending[:min(n, len(q.pending))])
		for _, a := range due[:n+1] {
			b := &q.items[q.items[a].overtaker]
			witness = append(witness, q.items[a].enqueue, b.enqueue, b.dequeue)
		}
		q.note(Passed, witness...)
		return
	}
}

// inTime reports whether the nth pending dequeue was called early enough to take a value when it must have been taken.
func (q *Queues) inTime(n int, value int32) bool {
	return n < len(q.pending) && q.object.Ops[q.pending[n]].Call <= q.items[value].outReturn
}

// assignPending gives the values that must have been dequeued, before a later one or before a pause, to pending
// dequeues: the first such value to the one that was called first. It is false if those are too few. Then other pauses
// might do, if the queue is first in first out.
func (q *Queues) assignPending() bool {
	var due []int32
	for _, value := range q.left {
		v := &q.items[value]
		if n := q.nextPause(v.inReturn); n < len(q.pauses) {
			v.outReturn = min(v.outReturn, q.pauses[n].at)
		}
		if v.outReturn != Never {
			due = append(due, value)
		}
	}
	q.byOutReturn(due)
	for n, value := range due {
		if !q.inTime(n, value) {
			return false
		}
		v := &q.items[value]
		v.dequeue = q.pending[n]
		v.outCall = max(q.object.Ops[v.dequeue].Call, v.inCall)
	}
	return true
}

// nextPause returns the first pause that is not before an event.
func (q *Queues) nextPause(event int64) int {
	n, _ := slices.BinarySearchFunc(q.pauses, event, func(p pause, at int64) int { return cmp.Compare(p.at, at) })
	return n
}
