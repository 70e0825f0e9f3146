package linearizable

import (
	"context"
	"iter"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/history"
)

// operations returns what can decide anything about a key, by invocation.
func (p *partition) operations(key int) []Operation {
	ops := make([]Operation, 0, p.size(key))
	for op := range p.history(key, 0) {
		if op.matters() {
			ops = append(ops, *op)
		}
	}
	return ops
}

// witness returns the operations that a fast algorithm's illegal answer rests on. read returns those that were encoded.
func (e *encoder) witness(read func(i int32) Operation, found *linear.Result) []Operation {
	var rest []Operation
	sums := found.Sums
	for _, i := range found.Witness {
		op := read(i)
		if len(sums) > 0 && op.op.ReadOnly {
			op.Output, sums = sums[0], sums[1:]
		}
		if r := e.spec.fast; op.op.ReadOnly && (r == lists || r == sets) {
			shown := []any{}
			for _, v := range e.object.Seen(int(i)) {
				if slices.Contains(found.Elements, v) {
					shown = append(shown, e.values.words[v])
				}
			}
			op.Output, _ = history.Normalize(shown)
		}
		if _, blind := slices.BinarySearch(found.AsWrites, i); blind {
			op = op.asWrite(e.spec)
		}
		rest = append(rest, op)
	}
	return rest
}

// asWrite returns a write of the value that a compare-and-set stored. It fits wherever the compare-and-set does, so
// that a counterexample need not say where the old value came from.
func (op Operation) asWrite(s *spec) Operation {
	at := slices.IndexFunc(s.ops, func(o Op) bool { return o.Kind == Write })
	if at < 0 {
		return op
	}
	_, written, _ := history.Two(op.Input)
	op.op, op.F, op.Input = &s.ops[at], s.ops[at].F, written
	op.wasCAS = true
	return op
}

// searchUnique looks for violations among the values that were written once, which needs no search: if other values
// keep a key from the fast algorithm, most violations are found so all the same.
func (r *run) searchUnique(ctx context.Context, key int, res *result) (found bool) {
	if r.spec.without == nil {
		return false
	}
	ops := r.keys.operations(key)
	writes, gone, some := map[any]int{nil: 1}, make([]bool, len(ops)), false
	for i := range ops {
		if a := ops[i].Access(); a.Writes {
			writes[a.Wrote]++
		}
	}
	for i := range ops {
		a := ops[i].Access()
		gone[i] = a.Writes && writes[a.Wrote] > 1 || a.Sees && writes[a.Saw] > 1
		some = some || gone[i]
		gone[i] = gone[i] || ops[i].Mismatch // only a search can place it among repeated values
	}
	if !some {
		return false
	}
	rest := r.spec.without(ops, gone)
	e := newEncoder(r.spec)
	e.encode(rest)
	answer := r.spec.decider().Decide(&e.object)
	if answer.Answer != linear.Illegal {
		return false
	}
	return r.proveFast(ctx, key, e, func(i int32) Operation { return rest[i] }, &answer, res)
}

// proveFast adds what a fast algorithm found illegal to the result of a key, and reports whether anything was proven.
// read returns the operations that were encoded.
func (r *run) proveFast(
	ctx context.Context, key int, e *encoder, read func(i int32) Operation, found *linear.Result, res *result,
) bool {
	for _, proof := range append([]linear.Result{*found}, found.More...) {
		if f, ok := r.prove(ctx, key, e.witness(read, &proof), proof.Whole); ok {
			res.answer, res.cause = linear.Illegal, nil
			if !slices.ContainsFunc(res.flaws, func(known flaw) bool { return known.name == f.name }) {
				res.flaws = append(res.flaws, f)
			}
		}
	}
	return res.answer == linear.Illegal
}

// prove shrinks illegal operations to a counterexample, unless it is minimal already, and names it. It is false if
// porcupine finds an order for what is left.
func (r *run) prove(ctx context.Context, key int, ops []Operation, minimal bool) (flaw, bool) {
	s := newShrinker(r.spec)
	if !minimal {
		ops = s.shrink(ctx, ops)
		if !r.spec.isQueue() { // a later dequeue shows that an element was not lost
			ops = s.withoutAftermath(ctx, ops)
		}
	}
	if refuted(r.spec, ops) {
		return flaw{}, false
	}
	f := r.explain(ctx, key, ops, s)
	if lost := lostElement(ops); f.name == LostWrite && lost >= 0 { // as in other datatypes the write counts, not who missed it
		f.example.at, f.wrong = lost, []int{lost}
	}
	return f, true
}

// explain names a counterexample.
func (r *run) explain(ctx context.Context, key int, ops []Operation, s *shrinker) flaw {
	f := flaw{name: NonLinearizable, atLeast: true, example: example{ops: ops, at: s.impossible(ctx, ops), proven: true}}
	var named citations
	c := Counterexample{
		Ops: ops, Minimal: !s.ended, History: r.keys.history(key, 0), noun: r.spec.noun, named: &named,
		since: func(event int) iter.Seq[*Operation] { return r.keys.history(key, event) },
	}
	if at := slices.IndexFunc(ops, func(op Operation) bool { return op.Recorded.Index == f.example.at }); at >= 0 {
		c.wrong = ops[at].Recorded
	}
	if r.spec.explain != nil {
		f.name, f.example.sentence = r.spec.explain(c)
	}
	if f.example.sentence == "" {
		f.example.sentence = c.Summary()
	}
	f.example.missed = named.missed
	if named.outside != nil {
		f.example.ops = slices.Concat(ops, named.outside)
		slices.SortFunc(f.example.ops, func(a, b Operation) int { return a.Call - b.Call })
	}
	if s.ended {
		f.example.sentence += " Shrinking ran out of time, so this counterexample may not be minimal."
	}
	if f.example.at >= 0 {
		f.wrong = []int{f.example.at}
	}
	return f
}
