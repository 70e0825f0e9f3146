package checking

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// CompletionOf returns when some operations had shown all that they show. An indeterminate operation counts from its invocation.
func CompletionOf(ops []history.Pair) (at time.Duration) {
	for _, op := range ops {
		at = max(at, op.Call)
		if op.Returned() && op.Outcome != history.Info {
			at = max(at, op.Return)
		}
	}
	return at
}

// OperationsOf returns the operations with some indices, in the order of their invocations.
func OperationsOf(indices []int, h history.History) []history.Pair {
	var ops []history.Pair
	for _, index := range slices.Sorted(slices.Values(indices)) {
		if op := h.Find(index); op != nil {
			ops = append(ops, *op)
		}
	}
	return ops
}

// FaultsDuring returns the IDs of the faults that were active at some moment of [from, to]. It never returns nil.
func FaultsDuring(strikes []history.Strike, from, to time.Duration) []int {
	ids := []int{}
	for _, s := range strikes {
		if s.Overlaps(from, to) {
			ids = append(ids, s.ID)
		}
	}
	return ids
}
