package linearizable

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/weaker"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// audit finds out which operations were wrong on the keys that are not linearizable.
func (r *run) audit(ctx context.Context) {
	var bad []int
	for i := range r.results {
		if r.results[i].answer == linear.Illegal {
			bad = append(bad, i)
		}
	}
	if r.spec.audits() {
		r.each(bad, func(w *worker, _, key int) {
			r.results[key].merge(r.auditKey(w, key, len(bad) >= consistency.MaxProofs))
		})
	} else if !consistency.CheckOptionsOf(ctx).VerdictOnly {
		// The verdict is known, so counting the anomalies of a long history gets only as much time as finding the first.
		limit := min(r.budget.Time/20, time.Until(r.end))
		if r.keys.taken > weaker.MaxUnneededOperations {
			limit = min(limit, time.Since(r.started))
		}
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		r.each(bad, func(w *worker, _, key int) { r.recount(ctx, w, key) })
	}
}

func (r *run) auditKey(w *worker, key int, brief bool) (found []flaw, whole bool) {
	w.read(r.keys, key, true)
	a := audit{keys: r.keys, key: key, object: &w.object, at: w.at, texts: w.values.words, brief: brief}
	if a.findLast(); r.spec.fast == registers {
		whole = a.auditRegister()
	} else {
		whole = a.auditElements()
	}
	return a.flaws, whole
}

// merge takes what an audit found. What the check had proven before is an example of the same, or something else.
func (res *result) merge(found []flaw, whole bool) {
	res.audited = whole
	audited := found
	for _, f := range res.flaws {
		if a := same(f, audited); a != nil {
			f = flaw{name: a.name, example: f.example}
			f.example.spare = true
		}
		found = append(found, f)
	}
	res.flaws = found
}

// same returns which of the audited flaws a proven one is an example of, or nil: one whose wrong operations are in it,
// or that has the same name, or any if it has no name that says more.
func same(f flaw, audited []flaw) (best *flaw) {
	for i := range audited {
		a := &audited[i]
		shown := slices.ContainsFunc(f.example.ops, func(op Operation) bool { return slices.Contains(a.wrong, op.Recorded.Index) })
		switch {
		case shown && a.name == StaleRead:
			return a
		case shown, a.name == f.name && f.name != StaleRead, best == nil && f.name == NonLinearizable:
			best = a
		}
	}
	return best
}

// candidate is an example on a key.
type candidate struct {
	key int
	example
}

// findings turns the flaws of all keys into findings, one of each name, and decides the weaker guarantees.
func (r *run) findings(ctx context.Context) {
	found, examples, more := map[string]*consistency.Anomaly{}, map[string][]candidate{}, map[string][]candidate{}
	stalest := map[string]candidate{}
	for key := range r.results {
		for _, f := range r.results[key].flaws {
			a := found[f.name]
			if a == nil {
				a = &consistency.Anomaly{Name: f.name}
				found[f.name] = a
			}
			a.Wrong = append(a.Wrong, f.wrong...)
			if f.staleness > a.Staleness {
				stalest[f.name] = candidate{key, f.stalest}
			}
			a.AtLeast, a.Staleness = a.AtLeast || f.atLeast, max(a.Staleness, f.staleness)
			for _, e := range f.more {
				more[f.name] = append(more[f.name], candidate{key, e})
			}
			if f.example.ops != nil {
				examples[f.name] = append(examples[f.name], candidate{key, f.example})
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		a, all := found[name], examples[name]
		slices.SortStableFunc(all, func(a, b candidate) int {
			if a.spare != b.spare {
				return map[bool]int{true: 1, false: -1}[a.spare]
			}
			return cmp.Compare(len(a.ops), len(b.ops))
		})
		for _, c := range all {
			if c.proven || !refuted(r.spec, c.ops) {
				r.show(ctx, a, c.key, c.example)
				if !consistency.CheckOptionsOf(ctx).VerdictOnly {
					r.addProofs(a, slices.Concat(all, more[name]), stalest[name])
				}
				r.found = append(r.found, *a)
				break
			}
		}
	}
	if !consistency.CheckOptionsOf(ctx).VerdictOnly && len(r.found) > 0 {
		if weaker.NeedsOnce(ctx) {
			r.findRepeats(ctx)
		}
		r.findWeaker(ctx)
	}
	r.summarize()
	slices.SortStableFunc(r.found, func(a, b consistency.Anomaly) int { return cmp.Compare(clarity(a.Name), clarity(b.Name)) })
}

// addProofs adds the proofs of the wrong operations. Like the example, each must stand a second opinion.
func (r *run) addProofs(a *consistency.Anomaly, all []candidate, worst candidate) {
	isWorst := func(c candidate) bool { return worst.ops != nil && c.at == worst.at }
	all = slices.DeleteFunc(all, func(c candidate) bool {
		_, wrong := slices.BinarySearch(a.Wrong, c.at)
		return !wrong || c.spare || isWorst(c)
	})
	byOperation := func(a, b candidate) int { return a.at - b.at }
	slices.SortStableFunc(all, byOperation)
	if worst.ops == nil {
		all = consistency.Spread(all, consistency.MaxProofs)
	} else {
		all = append(consistency.Spread(all, consistency.MaxProofs-1), worst)
		slices.SortStableFunc(all, byOperation)
	}
	for _, c := range all {
		if !c.proven && refuted(r.spec, c.ops) {
			continue
		}
		if r.spec.fast == counters {
			c.ops = r.withRealSums(c.key, c.ops)
		}
		p := consistency.Proof{Wrong: c.at, Key: r.keys.keys[c.key], Explanation: c.explanation(), Focus: c.focus()}
		p.IsWorst = isWorst(c)
		for _, op := range c.ops {
			p.Ops = append(p.Ops, op.Recorded.Index)
		}
		a.Proofs = append(a.Proofs, p)
	}
}

// show completes a finding with an example.
func (r *run) show(ctx context.Context, a *consistency.Anomaly, key int, e example) {
	a.Key, a.Explanation, a.Impossible = r.keys.keys[key], e.explanation(), e.at
	a.Focus = e.focus()
	a.Witness, r.examples[a.Name] = nil, e.ops
	shown := e.ops
	if r.spec.fast == counters {
		shown = r.withRealSums(key, e.ops)
	}
	for i := range shown {
		a.Witness = append(a.Witness, r.recorded(&shown[i]))
	}
	slices.SortFunc(a.Witness, func(a, b history.Pair) int { return a.Index - b.Index })
	if !slices.ContainsFunc(a.Witness, history.Pair.Timed) {
		a.Staleness = 0
	}
	slices.Sort(a.Wrong)
	a.Wrong = slices.Compact(a.Wrong)
	if a.Count = len(a.Wrong); a.Count == 0 {
		a.Count, a.AtLeast = 1, true
	}
	a.Guarantee, a.Also = r.brokenBy(ctx, a.Name, e.ops)
}

// withRealSums returns an example of a counter as it is shown: with the sums that were read. If they fit its additions
// by chance, those that had been left out are shown too.
func (r *run) withRealSums(key int, ops []Operation) []Operation {
	shown, last := slices.Clone(ops), 0
	for i := range shown {
		if op := &shown[i]; op.op.ReadOnly {
			op.Output, last = op.Recorded.Output, max(last, op.Return)
		}
	}
	s := newShrinker(r.spec)
	if s.illegal(context.Background(), slices.DeleteFunc(slices.Clone(shown), func(op Operation) bool { return op.Failed })) {
		return shown
	}
	for op := range r.keys.history(key, 0) {
		known := func(other Operation) bool { return other.Recorded == op.Recorded }
		if op.matters() && !op.op.ReadOnly && op.Call < last && !slices.ContainsFunc(shown, known) {
			shown = append(shown, *op)
		}
	}
	return shown
}

// recorded returns an operation of an example as it was recorded. Only that of a datatype without a fast algorithm is
// shown with the output that its Without left, since nobody could see from the real one what is wrong.
func (r *run) recorded(op *Operation) history.Pair {
	p := *op.Recorded
	if op.op.Kind == Other && !op.Pending && !op.Mismatch {
		p.Output = op.Output
	}
	return p
}

// audits reports whether every operation that was wrong can be found.
func (s *spec) audits() bool { return s.fast == registers || s.fast == lists || s.fast == sets }
