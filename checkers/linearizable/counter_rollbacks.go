package linearizable

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// rolledBackCounts returns a flaw for each read of a counter that included an indeterminate increment which was later rolled back.
// Such a read makes the correct reads after it look too low, as if an acknowledged increment had been lost.
func (r *run) rolledBackCounts(ctx context.Context, w *worker, key int, ops []Operation) (flaws []flaw) {
	if r.spec.fast != counters {
		return nil
	}
	dirty, final := r.findDirtyCounts(ctx, r.view(w, key, false))
	w.key = -1 // its encoder gets other operations

	find := func(index int) *Operation {
		return &ops[slices.IndexFunc(ops, func(op Operation) bool { return op.Recorded.Index == index })]
	}
	for _, read := range dirty {
		isOtherRead := func(op Operation) bool {
			return op.op.ReadOnly && op.Recorded.Index != read && op.Recorded.Index != final
		}
		proven := r.flawsOf(ctx, w, key, slices.DeleteFunc(slices.Clone(ops), isOtherRead))
		if ctx.Err() != nil {
			break
		}
		if len(proven) == 0 {
			continue
		}

		sentence := fmt.Sprintf("%s, which includes an indeterminate increment. That increment was rolled back: in the end, %s, "+
			"which includes every acknowledged increment.", find(read), find(final))
		e := example{ops: proven[0].example.ops, at: read, sentence: sentence, proven: true}
		flaws = append(flaws, flaw{name: DirtyRead, wrong: []int{read}, atLeast: true, example: e})
	}
	return flaws
}

// findDirtyCounts returns the Index of each read that has more of the indeterminate increments than any final read, and of the highest
// final read. That read must have every acknowledged increment, and each of the others must be legal on its own.
func (r *run) findDirtyCounts(ctx context.Context, v view) (dirty []int, final int) {
	surplus := v.surpluses()
	highest := int32(-1)
	for i := range int32(len(surplus)) {
		if v.object.Ops[i].Observes() && r.keys.isFinal(v.pair(i)) && (highest < 0 || surplus[i] > surplus[highest]) {
			highest = i
		}
	}
	isLegalAlone := func(read int32) bool {
		return ctx.Err() == nil && r.decideAgain(ctx, &v, v.only(read, v.object.Ops[read].Call)) == linear.Legal
	}
	if highest < 0 || !isLegalAlone(highest) {
		return nil, -1
	}

	for i := range int32(len(surplus)) {
		if surplus[i] > max(surplus[highest], 0) && isLegalAlone(i) {
			dirty = append(dirty, v.pair(i).Index)
		}
	}
	return dirty, v.pair(highest).Index
}

// surpluses returns, by operation, how far each read of a counter exceeds all acknowledged increments that it could have seen in any
// order. It returns nil unless the counter only grows, and has an indeterminate increment. The amounts must also differ, because the
// rollback of an indeterminate increment looks the same as the loss of an equal one that was acknowledged.
func (v *view) surpluses() []int64 {
	var calls []int64
	sums := []int64{0} // of the acknowledged increments before each of the calls
	hasIndeterminate := false
	added := map[int64]bool{}
	for _, op := range v.object.Ops {
		if op.Kind != linear.Increase {
			continue
		}
		amount := v.object.Amounts[op.Value]
		if amount < 0 || added[amount] {
			return nil
		}
		added[amount] = true

		if op.Pending() {
			hasIndeterminate = true
			continue
		}
		calls = append(calls, op.Call)
		sums = append(sums, sums[len(sums)-1]+amount)
	}
	if !hasIndeterminate {
		return nil
	}

	surplus := make([]int64, len(v.object.Ops))
	for i, op := range v.object.Ops {
		if op.Observes() {
			invoked, _ := slices.BinarySearch(calls, op.Return)
			surplus[i] = v.object.Amounts[op.Value] - sums[invoked]
		}
	}
	return surplus
}

// isSymptomOf reports whether the example of a flaw relies on an operation that one of some other flaws has shown to be wrong.
func (f flaw) isSymptomOf(causes []flaw) bool {
	isWrong := func(op Operation) bool {
		return slices.ContainsFunc(causes, func(cause flaw) bool { return slices.Contains(cause.wrong, op.Recorded.Index) })
	}
	return slices.ContainsFunc(f.example.ops, isWrong)
}

// rollbacksExplain reports whether each final read of a counter is legal on its own, and each other read is an old state with some
// indeterminate increments. Reads that contradict each other are then no evidence against a failed increment: the indeterminate ones may
// have come and gone, and a failed one may fit by chance.
func (r *run) rollbacksExplain(ctx context.Context, v *view) bool {
	if r.spec.fast != counters || !slices.ContainsFunc(v.object.Ops, func(op linear.Op) bool { return op.Pending() }) {
		return false
	}
	for i, op := range v.object.Ops {
		if !op.Observes() {
			continue
		}
		alone := v.onDeposedPrimary(int32(i))
		if r.keys.isFinal(v.pair(int32(i))) { // many sums fit some old state, so the evidence is mostly in these reads
			alone = v.only(int32(i), op.Call)
		}
		if r.decideAgain(ctx, v, alone) != linear.Legal {
			return false
		}
	}
	return true
}

// onDeposedPrimary returns the history with one read, which may have seen any old state. The indeterminate writes before it may have been
// applied to that state, without the writes that were acknowledged meanwhile.
func (v *view) onDeposedPrimary(read int32) *linear.Object {
	o := v.only(read, -1)
	end := o.Ops[0].Return // of the read, which is invoked first
	var early, rest []linear.Op
	for _, op := range o.Ops {
		if op.Pending() && op.Call < end {
			early = append(early, op)
		} else {
			rest = append(rest, op)
		}
	}

	shift := int64(len(early))
	for i := range early {
		early[i].Call = int64(i)
	}
	for i := range rest {
		rest[i].Call += shift
		if !rest[i].Pending() {
			rest[i].Return += shift
		}
	}
	o.Ops = append(early, rest...)
	return o
}
