package linearizable

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// recountOps is how many operations are decided again for one key, in all rounds of a recount.
const recountOps = 5_000_000

// recount finds more wrong operations on a key of a datatype that has no audit. It leaves out what is known to be wrong, and decides
// the rest again until that is legal. Leaving out never makes a legal history illegal, so each flaw has a proof of its own.
func (r *run) recount(ctx context.Context, w *worker, key int) {
	res, ops := &r.results[key], r.keys.operations(key)
	dirty := r.rolledBackCounts(ctx, w, key, ops)
	w.key = -1 // its encoder gets other operations
	res.flaws = append(slices.DeleteFunc(res.flaws, func(f flaw) bool { return f.isSymptomOf(dirty) }), dirty...)
	for fresh, left := res.flaws, recountOps; len(fresh) > 0 && left > 0; left -= len(ops) {
		before := len(ops)
		for _, f := range fresh {
			ops = r.withoutFlaw(ops, f)
		}
		if len(ops) == before {
			return
		}
		fresh = r.flawsOf(ctx, w, key, ops)
		if ctx.Err() != nil {
			return // their examples may be far from small
		}
		res.flaws = append(res.flaws, fresh...)
	}
}

// withoutFlaw leaves out the wrong operation, with what depends on it. In a queue that is its element. Where operations depend on
// each other more, all of the example goes: or else a lock that was forgotten once would count again with each later holder.
func (r *run) withoutFlaw(ops []Operation, f flaw) []Operation {
	at := slices.IndexFunc(ops, func(op Operation) bool { return op.Recorded.Index == f.example.at })
	if at < 0 {
		return ops
	}
	if ops[at].observes() {
		return slices.Concat(ops[:at], ops[at+1:])
	}
	if r.spec.without == nil {
		return ops
	}
	gone := make([]bool, len(ops))
	for i := range ops {
		shown := func(op Operation) bool { return op.Recorded == ops[i].Recorded }
		gone[i] = i == at || !r.spec.isQueue() && slices.ContainsFunc(f.example.ops, shown)
	}
	return r.spec.without(ops, gone)
}

// flawsOf returns what is easily proven of some operations of a key.
func (r *run) flawsOf(ctx context.Context, w *worker, key int, ops []Operation) []flaw {
	w.encode(ops)
	if w.fast != nil {
		if found := w.fast.Decide(&w.object); found.Answer != linear.Undecided {
			var res result
			if found.Answer == linear.Illegal {
				r.proveFast(ctx, key, w.encoder, func(i int32) Operation { return ops[i] }, &found, &res)
			}
			return res.flaws
		}
	}
	a := search(ctx, &w.object, w.model, linear.Budget{Steps: trialSteps, Memory: r.budget.Memory / 8})
	if a.Answer != linear.Illegal {
		return nil
	}
	if f, proven := r.prove(ctx, key, a.shownBy(ops), false); proven {
		return []flaw{f}
	}
	return nil
}

func (s *spec) isQueue() bool { return s.fast == queues || s.fast == unorderedQueues }

// lostElement returns the Index of the first acknowledged enqueue whose element none of the operations dequeued, or -1.
func lostElement(ops []Operation) int {
	for i := range ops {
		took := func(op Operation) bool { return op.op.Kind != Enqueue && Same(op.Output, ops[i].Input) }
		if ops[i].op.Kind == Enqueue && !ops[i].Pending && !slices.ContainsFunc(ops, took) {
			return ops[i].Recorded.Index
		}
	}
	return -1
}
