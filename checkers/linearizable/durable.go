package linearizable

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/weaker"
	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// durable decides whether a key that is not linearizable has kept its acknowledged writes. It has if a read at the end
// shows them, and has not if all final reads miss one. A last read that is stale but not final could mean either.
func (r *run) durable(ctx context.Context, key int, v *view) consistency.Validity {
	if r.spec.isQueue() {
		switch ops := r.keys.possibleOperations(key); {
		case r.spec.overdue(ops) == nil:
			return consistency.Valid
		case r.spec.provenLoss(ops) == nil:
			return consistency.Unknown // the queue was not drained
		}
		return consistency.Invalid
	}

	questions := v.readsByQuestion()
	if len(questions) == 0 && !r.results[key].audited && r.decideAgain(ctx, v, v.only(-1, 0)) != linear.Legal {
		return consistency.Unknown
	}
	all := consistency.Valid
	for _, reads := range questions {
		final := slices.DeleteFunc(slices.Clone(reads), func(i int32) bool { return !r.keys.isFinal(v.pair(i)) })
		last := reads[len(reads)-1:]
		marked := len(final) > 0 && r.keys.end().marked
		if marked {
			last = final
		}

		switch {
		case slices.ContainsFunc(last, func(i int32) bool { return r.isCurrent(ctx, key, v, i, marked) }):
		case len(final) > 0 && !r.results[key].audited && r.allMiss(ctx, v, final):
			return consistency.Invalid
		default:
			all = consistency.Unknown
			if !marked {
				r.staleAtEnd.Store(true)
			}
		}
	}
	return all
}

// readsByQuestion groups the reads by function and argument: a lookup of one element says nothing about another.
func (v *view) readsByQuestion() (groups [][]int32) {
	type question struct {
		function uint8
		input    any
	}
	numbers := map[question]int{}
	for i := range int32(len(v.object.Ops)) {
		pair := v.pair(i)
		function, _ := v.spec.find(pair.F)
		if !v.spec.ops[function].ReadOnly {
			continue
		}

		q := question{function: function}
		if v.spec.fast == general {
			q.input = history.Identity(pair.Input)
		}
		n, known := numbers[q]
		if !known {
			n = len(groups)
			numbers[q] = n
			groups = append(groups, nil)
		}
		groups[n] = append(groups[n], i)
	}
	return groups
}

// isCurrent reports whether a read at the end of the history shows that no write is lost.
func (r *run) isCurrent(ctx context.Context, key int, v *view, read int32, final bool) bool {
	// An audit has reported what final reads show to be lost. It cannot compare the value of a register that was never
	// written with the writes.
	doubts := func(f flaw) bool {
		doubtful := f.name == StaleRead && !final || f.name == PhantomRead && r.spec.fast == registers
		return doubtful && slices.Contains(f.wrong, v.pair(read).Index)
	}
	if res := &r.results[key]; res.audited && !slices.ContainsFunc(res.flaws, doubts) {
		return true
	}
	return r.decideAgain(ctx, v, v.only(read, v.object.Ops[read].Call)) == linear.Legal
}

// allMiss reports whether each of the final reads lacks a write that had been acknowledged before them.
func (r *run) allMiss(ctx context.Context, v *view, final []int32) bool {
	for _, read := range final {
		since := v.object.Ops[read].Call
		if !r.keys.end().marked {
			since = v.object.Ops[final[0]].Call // a later write may still be on its way
		}
		if v.lacksIncrement(read, since) {
			continue
		}

		// An old state must fit. Otherwise the read is wrong for another reason.
		isIllegal := r.decideAgain(ctx, v, v.only(read, since)) == linear.Illegal
		if !isIllegal || r.decideAgain(ctx, v, v.only(read, -1)) != linear.Legal {
			return false
		}
	}
	return true
}

// lacksIncrement reports whether a read of a counter that only grows is below what had been acknowledged by an event.
func (v *view) lacksIncrement(read int32, since int64) bool {
	if v.spec.fast != counters {
		return false
	}
	var acknowledged int64
	for _, op := range v.object.Ops {
		amount := v.object.Amounts[op.Value]
		switch {
		case op.Kind != linear.Increase:
		case amount < 0:
			return false
		case op.Return < since:
			acknowledged += amount
		}
	}
	return v.object.Amounts[v.object.Ops[read].Value] < acknowledged
}

// only returns the history with one read, or none if that is -1. The read is invoked just before an event.
func (v *view) only(read int32, event int64) *linear.Object {
	o := *v.object
	o.Ops = nil
	for i, op := range v.object.Ops {
		if int32(i) != read && op.Observes() {
			continue
		}

		// Doubling the positions makes room between the events.
		op.Call = 2*op.Call + 4
		if !op.Pending() {
			op.Return = 2*op.Return + 4
		}
		if int32(i) == read {
			op.Call = 2*event + 3
		}
		o.Ops = append(o.Ops, op)
	}
	slices.SortFunc(o.Ops, func(a, b linear.Op) int { return int(a.Call - b.Call) })
	return &o
}

// explainEnd adds to the findings of lost writes why unmarked reads prove them.
func (r *run) explainEnd() {
	for i := range r.found {
		if a := &r.found[i]; a.Guarantee == consistency.Durable && a.Name != LostUpdate {
			a.Explanation += r.keys.whyFinal(slices.Index(r.keys.keys, a.Key))
		}
	}
}

// whyUnknown says what would help to decide the weaker guarantees that are unknown.
func (r *run) whyUnknown() map[consistency.Guarantee]string {
	why := map[consistency.Guarantee]string{}
	for _, g := range r.skipped {
		why[g] = weaker.UnneededReason(g)
	}
	if r.weaker[consistency.Durable] == consistency.Unknown && r.staleAtEnd.Load() {
		why[consistency.Durable] = words.LostOrLate
	}
	if len(why) == 0 {
		return nil
	}
	return why
}
