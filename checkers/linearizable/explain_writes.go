package linearizable

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// ExplainWrites returns a [Datatype.Explain] for an object that holds one value at a time, nil at first. It looks for
// values that cannot have been written, then for one that was replaced too often, then for an old value.
func ExplainWrites(access func(*Operation) Access) func(c Counterexample) (anomaly, sentence string) {
	return func(c Counterexample) (anomaly, sentence string) {
		var ops accesses
		for i := range c.Ops {
			ops = append(ops, certain(access, &c.Ops[i]))
		}
		for _, a := range ops.wrongFirst(c.wrong) {
			if !a.Sees || a.Saw == nil {
				continue
			}
			anomaly, sentence = c.Unwritten(a.Operation, func(op *Operation) bool {
				w := access(op)
				cannotBeFirst := w.Sees && (w.Saw == w.Wrote || op.Pending && ops.written(w.Saw) == 0)
				return w.Writes && w.Wrote == a.Saw && !cannotBeFirst
			})
			if anomaly != "" {
				return anomaly, sentence
			}
		}
		if sentence = c.replacedTooOften(ops); sentence != "" {
			return LostUpdate, sentence
		}
		if stale, newer := ops.lastStale(c.wrong); stale != nil && c.Minimal {
			c.miss(newer.Operation)
			sentence = fmt.Sprintf("%s, %s.", stale, stale.After(newer.Operation))
			switch {
			case stale.Writes:
				return LostUpdate, sentence
			case c.lost(access, stale, newer) && newer.Wrote == nil:
				return LostDelete, sentence + " Every later operation also observed the deleted value."
			case c.lost(access, stale, newer):
				return LostWrite, sentence + " No later operation observed the newer value."
			}
			return StaleRead, sentence
		}
		for i := range c.Ops {
			if op := &c.Ops[i]; op.Mismatch && (c.wrong == nil || op.Recorded == c.wrong) {
				return SpuriousFailure, fmt.Sprintf("%s, although the register held that value in every possible order of the operations.", op)
			}
		}
		return NonLinearizable, ""
	}
}

// replacedTooOften explains a value that was replaced more often than it was written, or returns "".
func (c *Counterexample) replacedTooOften(ops accesses) string {
	for _, a := range ops {
		if !a.Sees || !a.changes() {
			continue
		}
		replacers, written := ops.replacing(a.Saw), ops.written(a.Saw)
		if len(replacers) <= written || written == 0 {
			continue
		}
		if len(replacers) > 2 {
			return fmt.Sprintf("%d operations each replaced the same value, which was present only %s. %s.",
				len(replacers), Times(written), listed(replacers))
		}

		first, second := &replacers[0], &replacers[1]
		if first.Recorded == c.wrong {
			first, second = second, first
		}
		c.miss(first)
		var source *Operation
		if at := slices.IndexFunc(ops, func(w accessing) bool { return w.changes() && w.Wrote == a.Saw }); at >= 0 {
			source = ops[at].Operation
		}
		return bothReplaced(first, second, source)
	}
	return ""
}

// accessing is an operation with what it does. It only Sees what it certainly found.
type accessing struct {
	*Operation
	Access
}

func certain(access func(*Operation) Access, op *Operation) accessing {
	a := accessing{op, access(op)}
	a.Sees = a.Sees && !op.Pending && !op.Failed
	return a
}

// changes reports whether the operation writes, unless it is known to have found the same value.
func (a *accessing) changes() bool { return a.Writes && !(a.Sees && a.Saw == a.Wrote) }

// leaves returns the value after the operation.
func (a *accessing) leaves() any {
	if a.Writes {
		return a.Wrote
	}
	return a.Saw
}

// accesses are the operations of a counterexample, by invocation.
type accesses []accessing

// wrongFirst returns the operations with one of them, if it is there, in front.
func (ops accesses) wrongFirst(wrong *history.Pair) accesses {
	at := slices.IndexFunc(ops, func(a accessing) bool { return a.Recorded == wrong })
	if at < 0 {
		return ops
	}
	return slices.Concat(ops[at:at+1], ops[:at], ops[at+1:])
}

// written returns how often a value came to be the object's.
func (ops accesses) written(value any) (times int) {
	if value == nil {
		times++
	}
	for _, a := range ops {
		if a.changes() && a.Wrote == value {
			times++
		}
	}
	return times
}

// replacing returns the operations that found a value and replaced it by another one.
func (ops accesses) replacing(value any) (all []Operation) {
	for _, a := range ops {
		if a.Sees && a.changes() && a.Saw == value {
			all = append(all, *a.Operation)
		}
	}
	return all
}

// lastStale returns the last operation that saw an old value, and an operation on a newer value that had completed
// before: the last write, or else the last read. If the wrong operation is known, it considers no other one.
func (ops accesses) lastStale(wrong *history.Pair) (stale, newer *accessing) {
	for i := range slices.Backward(ops) {
		if wrong != nil && ops[i].Recorded != wrong {
			continue
		}
		for j := range ops {
			a, b := &ops[i], &ops[j]
			if !a.Sees || b.Mismatch || !b.Precedes(a.Operation) || !ops.overwritten(a, b) {
				continue
			}
			if newer == nil || b.Writes && !newer.Writes || b.Writes == newer.Writes && b.Return > newer.Return {
				stale, newer = a, b
			}
		}
		if stale != nil {
			return stale, newer
		}
	}
	return nil, nil
}

// overwritten reports whether a read is stale because another operation left another value before: no write can have
// brought the old value back between them, or its only write had been seen before.
func (ops accesses) overwritten(read, by *accessing) bool {
	seen, broughtBack := by.Sees && by.Saw == read.Saw, false
	for _, a := range ops {
		before := a.Precedes(by.Operation)
		seen = seen || before && a.leaves() == read.Saw
		broughtBack = broughtBack ||
			a.changes() && a.Wrote == read.Saw && !before && a.Operation != read.Operation && !read.Precedes(a.Operation)
	}
	return by.leaves() != read.Saw && (!broughtBack || seen && ops.written(read.Saw) == 1)
}

// lost reports whether the newer value was lost, and not only missed by one read: a final read shows the old one, and
// neither another final read nor a later operation saw the newer one.
func (c *Counterexample) lost(access func(*Operation) Access, stale, newer *accessing) bool {
	if !stale.Recorded.Final || !newer.Writes || newer.Pending {
		return false
	}
	for op := range c.since(newer.Call) {
		if a := certain(access, op); a.Sees && a.Saw == newer.Wrote && (op.Return > stale.Call || op.Recorded.Final) {
			return false
		}
	}
	return true
}
