package linearizable

import (
	"cmp"
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// findSequential decides whether one order of the operations on all keys keeps the order of each process (Lamport
// 1979). If there is none, a finding proves that.
func (r *run) findSequential(ctx context.Context) consistency.Validity {
	if slices.ContainsFunc(r.found, func(a consistency.Anomaly) bool { return a.Name == PhantomRead && a.Breaks(consistency.Sequential) }) {
		return consistency.Invalid
	}
	answer, illegal := r.sequentialHistory(ctx)

	// The examples of findings were chosen by real time. They may lack a write that explains them in another order.
	for i := range r.found {
		a := &r.found[i]
		if answer != consistency.Invalid || !r.results[slices.Index(r.keys.keys, a.Key)].audited {
			withdraw(a, consistency.Sequential)
		}
	}
	breaks := func(a consistency.Anomaly) bool { return a.Breaks(consistency.Sequential) }
	if answer != consistency.Invalid || slices.ContainsFunc(r.found, breaks) {
		return answer
	}
	if len(r.spec.split(illegal)) == 1 && r.provenByExample(ctx, consistency.Sequential) {
		return answer
	}

	ops := r.shrinkerFor(consistency.Sequential).shrink(ctx, illegal)
	few := r.keys.keyed(r.spec.split(ops))
	explanation := few.explainSequential(few.sequential(ctx).Steps)
	r.found = append(r.found, r.spec.sessionAnomaly(NonSequential, consistency.Sequential, ops, explanation))
	return consistency.Invalid
}

// withdraw takes a guarantee from those that a finding breaks.
func withdraw(a *consistency.Anomaly, g consistency.Guarantee) {
	rest := slices.DeleteFunc(append([]consistency.Guarantee{a.Guarantee}, a.Also...), func(h consistency.Guarantee) bool { return h == g })
	if len(rest) == 0 {
		rest = []consistency.Guarantee{consistency.Linearizable}
	}
	a.Guarantee = rest[0]
	a.Also = rest[1:]
}

// sequentialHistory decides whether the history is sequentially consistent. If it is not, it returns the operations on
// the keys that show it.
func (r *run) sequentialHistory(ctx context.Context) (consistency.Validity, []Operation) {
	if r.skips(ctx, consistency.Sequential) {
		return consistency.Unknown, nil
	}
	each, key := r.haveAll(ctx, consistency.Sequential)
	switch {
	case each == consistency.Invalid:
		return each, r.keys.possibleOperations(key)
	case each == consistency.Valid && len(r.results) == 1 && r.keys.initial == 0 && r.spec.fast != lists && r.spec.fast != sets:
		// The order of the only key was replayed, and no initial write has to come first in it.
		return each, nil
	}

	byKey := make([][]Operation, len(r.results))
	for key := range byKey {
		byKey[key] = r.keys.possibleOperations(key)
	}
	all := r.keys.keyed(byKey)
	result := all.sequential(ctx)
	return validity[result.Answer], all.involved(result)
}

// sequentialOps decides whether some operations are sequentially consistent.
func (r *run) sequentialOps(ctx context.Context, ops []Operation) linear.Answer {
	byKey := r.spec.split(ops)
	if len(byKey) == 1 {
		e := newEncoder(r.spec)
		e.encode(ops)
		pair := func(i int32) *history.Pair { return ops[i].Recorded }
		v := view{spec: r.spec, fast: r.spec.decider(), object: &e.object, model: e.model, pair: pair}
		if answer := r.sequential(ctx, &v); answer == linear.Illegal || answer == linear.Legal && r.keys.initial == 0 {
			return answer
		}
	}
	return r.keys.keyed(byKey).sequential(ctx).Answer
}

// sequential decides whether a key is sequentially consistent (Lamport 1979): whether an order of all operations fits
// that respects the order of each process. It is undecided if that takes long.
func (r *run) sequential(ctx context.Context, v *view) linear.Answer {
	processes, alone := v.processes()
	if !alone {
		return linear.Undecided
	}
	if l, ordered := v.fast.(*linear.Lists); ordered {
		if a := l.Sequential(v.object, processes); a != linear.Undecided || r.spec.fast == sets {
			return a
		}
	}
	if v.fast != nil && v.fitsEarlier(processes) {
		return linear.Legal
	}
	budget := linear.Budget{Steps: int64(2*len(v.object.Ops) + 200_000), Memory: r.budget.Memory / 8}
	return new(linear.Search).Sequential(ctx, v.object, processes, v.model, budget).Answer
}

// processes returns the process of each operation, numbered from 0. It is false if one did two things at once.
func (v *view) processes() (all []int32, alone bool) {
	ops := v.object.Ops
	all = make([]int32, len(ops))
	numbers, free := map[int]int32{}, []int64(nil)
	for i := range ops {
		process := v.pair(int32(i)).Process
		n, known := numbers[process]
		if !known {
			n = int32(len(free))
			numbers[process], free = n, append(free, 0)
		}
		if all[i] = n; free[n] > ops[i].Call {
			return nil, false
		}
		if !ops[i].Pending() {
			free[n] = ops[i].Return
		}
	}
	return all, true
}

// fitsEarlier reports whether there is an order in which operations may stand before their call, but not before the one
// that their process had made last. It finds the place of most stale reads, and is far quicker than a search for any
// order.
func (v *view) fitsEarlier(processes []int32) bool {
	earlier, original := *v.object, make([]int32, len(processes))
	earlier.Ops = slices.Clone(v.object.Ops)
	begin := int64(len(processes)) // the first calls of all processes come before everything else
	free := make([]int64, begin)
	for process := range free {
		free[process] = int64(process)
	}
	for i := range earlier.Ops {
		op, process := &earlier.Ops[i], processes[i]
		original[i] = int32(i)
		if op.Pending() {
			op.Call = begin + 2*op.Call
			continue
		}
		op.Call, op.Return = free[process], begin+2*op.Return
		free[process] = op.Return + 1
	}
	slices.SortFunc(original, func(a, b int32) int { return cmp.Compare(earlier.Ops[a].Call, earlier.Ops[b].Call) })
	sorted := make([]linear.Op, len(original))
	for at, i := range original {
		sorted[at] = earlier.Ops[i]
	}
	earlier.Ops = sorted
	found := v.fast.Decide(&earlier)
	if found.Answer != linear.Legal {
		return false
	}
	order := make([]int32, len(found.Order))
	for nth, at := range found.Order {
		order[nth] = original[at]
	}
	return linear.ReplaySequential(v.object, processes, v.fast.Model(), order) == nil
}
