package linearizable

import (
	"cmp"
	"slices"
)

// queueIndex locates the operations on each element of a queue.
type queueIndex struct {
	enqueues  map[any]int // by element: how often it was enqueued
	delivered map[any]int // by element: the position of its first dequeue
	takers    []int       // the positions of the pending dequeues, in order
}

func indexQueue(ops []Operation) queueIndex {
	index := queueIndex{enqueues: map[any]int{}, delivered: map[any]int{}}
	for i, op := range slices.Backward(ops) {
		switch {
		case op.op.Kind == Enqueue:
			index.enqueues[Identity(op.Input)]++
		case op.Pending:
			index.takers = append(index.takers, i)
		case op.Output != nil:
			index.delivered[Identity(op.Output)] = i
		}
	}
	slices.Reverse(index.takers)
	return index
}

// provenLoss is like overdue, but ignores the dequeues that are known to have wrongly found the queue empty. A queue that withheld one
// element may have withheld another.
func (s *spec) provenLoss(ops []Operation) []Operation {
	index := indexQueue(ops)

	// A stay is a time during which the queue certainly held an element. One that was enqueued twice may have been absent in between.
	type stay struct{ from, until int }
	var stays []stay
	for _, op := range ops {
		element := Identity(op.Input)
		dequeue, wasDelivered := index.delivered[element]
		if wasDelivered && op.op.Kind == Enqueue && !op.Pending && index.enqueues[element] == 1 {
			stays = append(stays, stay{op.Return, ops[dequeue].Call})
		}
	}
	slices.SortFunc(stays, func(a, b stay) int { return cmp.Compare(a.from, b.from) })

	var credible []Operation
	heldUntil := -1 // the latest end of the stays that began before the operation
	for _, op := range ops {
		for ; len(stays) > 0 && stays[0].from < op.Call; stays = stays[1:] {
			heldUntil = max(heldUntil, stays[0].until)
		}
		if isEmpty := op.op.Kind != Enqueue && op.observes(); !isEmpty || heldUntil < op.Return {
			credible = append(credible, op)
		}
	}
	return s.overdue(credible)
}

// overdue returns operations that show that an element is missing from a queue, or nil. Duplicates and other anomalies do not
// matter for that.
//
// An acknowledged element that no dequeue returned is due once a later dequeue has found the queue empty or, in a FIFO
// queue, has returned a later element. It is missing unless a pending dequeue can have taken it by then.
func (s *spec) overdue(ops []Operation) []Operation {
	index := indexQueue(ops)

	// A sign is an operation that shows that the elements enqueued before it should have come out.
	type sign struct{ op, dequeue int }
	type missing struct {
		enqueue int
		sign
	}
	var signs []sign // the later an operation, the earlier it stands here; each returns before those in front of it
	var due []missing
	for i, op := range slices.Backward(ops) {
		element := Identity(op.Input)
		dequeue, wasDelivered := index.delivered[element]
		switch {
		case op.op.Kind != Enqueue && op.observes():
			dequeue = i
		case op.op.Kind != Enqueue:
			continue
		case !wasDelivered:
			later, _ := slices.BinarySearchFunc(signs, op.Return, func(s sign, at int) int { return cmp.Compare(at, ops[s.op].Call) })
			if later > 0 {
				due = append(due, missing{i, signs[later-1]})
			}
			continue
		case s.fast != queues || index.enqueues[element] > 1:
			continue
		}
		if len(signs) == 0 || ops[dequeue].Return < ops[signs[len(signs)-1].dequeue].Return {
			signs = append(signs, sign{i, dequeue})
		}
	}

	slices.SortFunc(due, func(a, b missing) int { return cmp.Compare(ops[a.dequeue].Return, ops[b.dequeue].Return) })
	gone := slices.Repeat([]bool{true}, len(ops))
	for n, m := range due {
		gone[m.enqueue] = false
		gone[m.op] = false
		gone[m.dequeue] = false
		if n == len(index.takers) || ops[index.takers[n]].Call > ops[m.dequeue].Return {
			return kept(ops, gone)
		}
		gone[index.takers[n]] = false
	}
	return nil
}
