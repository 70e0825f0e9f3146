package linearizable

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/consistency"
)

// findRepeats adds a finding that breaks [harness.ExactlyOnce] if a queue or a counter has applied a write twice. Their other findings may
// hide that, whereas the audit of a list or a set finds every duplicate. In any other datatype, a repeated write either has no effect or
// leaves a final state that is not durable.
func (r *run) findRepeats(ctx context.Context) {
	find, name := redelivered, DuplicateDelivery
	if r.spec.fast == counters {
		find, name = overcounted, PhantomIncrement
	} else if !r.spec.isQueue() {
		return
	}

	for key := range r.results {
		if r.results[key].answer != linear.Illegal {
			continue
		}
		ops := find(r.keys.possibleOperations(key))
		if ops == nil {
			continue
		}
		f, isProven := r.prove(ctx, key, ops, false)
		if !isProven {
			continue
		}

		at := slices.IndexFunc(r.found, func(a consistency.Anomaly) bool { return a.Name == name })
		if at < 0 {
			at = len(r.found)
			r.found = append(r.found, consistency.Anomaly{Name: name, AtLeast: true})
		}
		a := &r.found[at]
		a.Wrong = append(a.Wrong, f.wrong...)
		r.show(ctx, a, key, f.example)
		a.Guarantee = consistency.ExactlyOnce
		return
	}
}

// redelivered returns the operations on an element that was dequeued more often than it was enqueued, or nil.
func redelivered(ops []Operation) []Operation {
	elementOf := func(op Operation) any {
		if op.op.Kind == Enqueue {
			return Identity(op.Input)
		}
		return Identity(op.Output)
	}
	left := indexQueue(ops).enqueues
	for _, op := range ops {
		element := elementOf(op)
		count, wasEnqueued := left[element]
		if op.op.Kind == Enqueue || op.Pending || !wasEnqueued {
			continue
		}
		if count == 0 {
			return slices.DeleteFunc(ops, func(other Operation) bool { return elementOf(other) != element })
		}
		left[element]--
	}
	return nil
}

// overcounted returns a read of more than the sum of all increments, with those increments, or nil.
func overcounted(ops []Operation) []Operation {
	var total int64
	for _, op := range ops {
		if amount, _ := op.Input.(int64); op.op.Kind == Increase {
			total += max(amount, 0)
		}
	}
	for _, read := range ops {
		if sum, _ := read.Output.(int64); read.op.Kind == ReadSum && sum > total {
			return slices.DeleteFunc(ops, func(op Operation) bool { return op.op.Kind == ReadSum && op.Recorded != read.Recorded })
		}
	}
	return nil
}
