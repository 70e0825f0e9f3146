package linear

import (
	"fmt"
	"math"
)

// Replay checks the proof of a legal answer, an order of its operations: every operation that returned occurs once and
// every pending one at most once, the order respects real time, and every operation fits the model in its place. The
// error says what is wrong.
//
// Cost: O(n).
func Replay(o *Object, m Model, order []int32) error {
	latest := int64(math.MinInt64)
	return replay(o, m, order, func(op *Op, _ int32) string {
		if op.Return < latest {
			return "violates real-time order"
		}
		latest = max(latest, op.Call)
		return ""
	})
}

// ReplaySequential is [Replay] for an order that need not respect real time, only the order of every process. processes
// are by operation, numbered from 0.
func ReplaySequential(o *Object, processes []int32, m Model, order []int32) error {
	latest := make([]int64, len(o.Ops)) // by process, of which there are no more than operations
	return replay(o, m, order, func(op *Op, i int32) string {
		last := &latest[processes[i]]
		if op.Return < *last {
			return "violates program order"
		}
		*last = max(*last, op.Call)
		return ""
	})
}

// replay checks an order. against says why an operation must not stand after those before it, or returns "".
func replay(o *Object, m Model, order []int32, against func(op *Op, i int32) string) error {
	placed := make([]uint64, (len(o.Ops)+63)/64)
	state := m.Init()
	for nth, i := range order {
		if i < 0 || int(i) >= len(o.Ops) {
			return fmt.Errorf("position %d of the linearization refers to operation %d, but there are only %d operations", nth, i, len(o.Ops))
		}
		if placed[i/64]&(1<<(i%64)) != 0 {
			return fmt.Errorf("position %d of the linearization repeats operation %d", nth, i)
		}
		placed[i/64] |= 1 << (i % 64)
		op := &o.Ops[i]
		if why := against(op, i); why != "" {
			return fmt.Errorf("operation %d at position %d of the linearization %s", i, nth, why)
		}
		next, fits := m.Step(state, op)
		if !fits {
			return fmt.Errorf("the result of operation %d is not legal at position %d of the linearization", i, nth)
		}
		state = next
	}
	for i := range o.Ops {
		if !o.Ops[i].Pending() && placed[i/64]&(1<<(i%64)) == 0 {
			return fmt.Errorf("operation %d completed but is missing from the linearization", i)
		}
	}
	return nil
}
