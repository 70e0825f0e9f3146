package linear

import (
	"cmp"
	"slices"
)

// occupancy is an event at which it changes what is certainly in a queue.
type occupancy struct {
	at     int64
	inside int   // values that are dequeued later
	left   int   // values that only pending dequeues can have taken, less the number of those
	asks   int32 // the dequeue that found nothing and is called here, or -1
	ends   int32 // the one that returns here, or -1
}

// findPauses finds for each dequeue that found nothing the first moment at which the queue can have been empty: no
// value is in it that was dequeued later, and pending dequeues can have taken the others.
func (q *Queues) findPauses() {
	q.pauses = q.pauses[:0]
	inside, left, open := 0, 0, []int32(nil)
	last := int64(-1) // when no value was inside
	for _, c := range q.occupancies() {
		if inside == 0 {
			last = c.at
		}
		inside += c.inside
		left += c.left
		if c.asks >= 0 {
			open = append(open, c.asks)
		}
		if slices.Contains(open, c.ends) {
			q.notEmpty(c.ends, last > q.object.Ops[c.ends].Call)
			return
		}
		if inside == 0 && left <= 0 {
			for _, i := range open {
				q.pauses = append(q.pauses, pause{i, c.at})
			}
			open = open[:0]
		}
	}
}

func (q *Queues) occupancies() []occupancy {
	if len(q.empties) == 0 {
		return nil
	}
	var all []occupancy
	ops := q.object.Ops
	for _, value := range q.values {
		switch v := &q.items[value]; {
		case v.dequeue < 0:
			all = append(all, occupancy{v.inReturn, 0, 1, -1, -1})
		case v.inReturn < v.outCall:
			all = append(all, occupancy{v.inReturn, 1, 0, -1, -1}, occupancy{v.outCall, -1, 0, -1, -1})
		}
	}
	for _, i := range q.pending {
		all = append(all, occupancy{ops[i].Call, 0, -1, -1, -1})
	}
	for _, i := range q.empties {
		all = append(all, occupancy{ops[i].Call, 0, 0, i, -1}, occupancy{ops[i].Return, 0, 0, -1, i})
	}
	slices.SortFunc(all, func(a, b occupancy) int { return cmp.Compare(a.at, b.at) })
	return all
}

// notEmpty notes a dequeue that found nothing although the queue was never empty while it ran. The witness is every
// value that was in it by then and dequeued later. If those do not prove it, there are also values that were never
// dequeued: one more than pending dequeues can have taken.
func (q *Queues) notEmpty(i int32, alsoLeft bool) {
	ops, witness := q.object.Ops, []int32{i}
	end := ops[i].Return
	for _, value := range q.values {
		if v := &q.items[value]; v.dequeue >= 0 && v.inReturn < end && v.outCall > ops[i].Call {
			witness = append(witness, v.enqueue, v.dequeue)
		}
	}
	if alsoLeft {
		pending := 0
		for ; pending < len(q.pending) && ops[q.pending[pending]].Call < end; pending++ {
			witness = append(witness, q.pending[pending])
		}
		for _, value := range q.left[:min(len(q.left), pending+1)] {
			witness = append(witness, q.items[value].enqueue)
		}
	}
	q.note(NotEmpty, witness...)
}
