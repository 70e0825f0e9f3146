package linearizable

import (
	"cmp"
	"slices"
)

// overdue returns operations that show that a queue has lost an element, or nil. Duplicates and other anomalies do not
// matter for that.
//
// An acknowledged element that no dequeue returned is due once a later dequeue has found the queue empty or, in a FIFO
// queue, has returned a later element. It is lost unless a pending dequeue can have taken it by then.
func (s *spec) overdue(ops []Operation) []Operation {
	delivered := map[any]int{} // by element: its first dequeue
	var takers []int
	for i, op := range slices.Backward(ops) {
		switch {
		case op.op.Kind == Enqueue:
		case op.Pending:
			takers = append(takers, i)
		case op.Output != nil:
			delivered[Identity(op.Output)] = i
		}
	}
	slices.Reverse(takers)

	// A sign is an operation that shows that the elements enqueued before it should have come out.
	type sign struct{ op, dequeue int }
	type missing struct {
		enqueue int
		sign
	}
	var signs []sign // the later an operation, the earlier it stands here; each returns before those in front of it
	var due []missing
	enqueues := map[any]int{}
	for i := range ops {
		if ops[i].op.Kind == Enqueue {
			enqueues[Identity(ops[i].Input)]++
		}
	}
	for i, op := range slices.Backward(ops) {
		element := Identity(op.Input)
		dequeue, wasDelivered := delivered[element]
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
		case s.fast != queues || enqueues[element] > 1:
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
		if n == len(takers) || ops[takers[n]].Call > ops[m.dequeue].Return {
			return kept(ops, gone)
		}
		gone[takers[n]] = false
	}
	return nil
}
