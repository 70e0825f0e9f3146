package linearizable

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/weaker"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// weakerGuarantees are the guarantees that a history has if each of its keys has them.
var weakerGuarantees = [...]consistency.Guarantee{
	consistency.DefiniteErrors, consistency.Durable, consistency.ReadYourWrites, consistency.MonotonicReads, consistency.LinearizableWrites,
}

// view is a history of one object, in numbers. Its failed writes are pending: only definite errors are about them.
type view struct {
	spec   *spec
	fast   fastDecider
	object *linear.Object
	model  linear.Model
	pair   func(i int32) *history.Pair
	lost   []int // the writes that are gone in the end, by Index; they are no evidence for another anomaly
}

// findWeaker decides which weaker guarantees the history has. A guarantee is broken if a finding breaks it. For any
// other that is broken it adds a finding.
func (r *run) findWeaker(ctx context.Context) {
	r.weaker = map[consistency.Guarantee]consistency.Validity{}
	for _, g := range weakerGuarantees {
		if slices.ContainsFunc(r.found, func(a consistency.Anomaly) bool { return a.Breaks(g) }) {
			r.weaker[g] = consistency.Invalid
			continue
		}
		if r.skips(ctx, g) {
			r.weaker[g] = consistency.Unknown
			continue
		}
		validity, key := r.haveAll(ctx, g)
		if validity == consistency.Invalid && !r.attribute(ctx, key, g) {
			validity = consistency.Unknown
		}
		r.weaker[g] = validity
	}
	r.weaker[consistency.Sequential] = r.findSequential(ctx)
	r.explainEnd()
}

// attribute finds or adds a finding for a guarantee that a key breaks, and reports whether that succeeded.
func (r *run) attribute(ctx context.Context, key int, g consistency.Guarantee) bool {
	return r.provenByLoss(ctx, key, g) || r.provenByDirtyRead(ctx, key, g) || r.provenByExample(ctx, g) || r.proveWeaker(ctx, key, g)
}

// provenByDirtyRead reports whether the writes of a key fail to be linearizable only because of dirty reads. It then notes that in
// their finding, whose example may be one that breaks less.
func (r *run) provenByDirtyRead(ctx context.Context, key int, g consistency.Guarantee) bool {
	at := slices.IndexFunc(r.found, func(a consistency.Anomaly) bool { return a.Name == DirtyRead })
	if g != consistency.LinearizableWrites || at < 0 {
		return false
	}

	v := r.view(r.workers[0], key, true)
	clean := *v.object
	clean.Ops = nil
	var positions []int32
	for i, op := range v.object.Ops {
		if _, isDirty := slices.BinarySearch(r.found[at].Wrong, v.pair(int32(i)).Index); !isDirty {
			clean.Ops = append(clean.Ops, op)
			positions = append(positions, int32(i))
		}
	}
	rest := v
	rest.object = &clean
	rest.pair = func(i int32) *history.Pair { return v.pair(positions[i]) }
	if r.decideAgain(ctx, &rest, rest.oldReads()) != linear.Legal {
		return false
	}
	r.found[at].Also = append(slices.Clone(r.found[at].Also), g)
	return true
}

// skips reports whether a weaker guarantee is left undecided, and notes that for a long history. Durability never is, because lost data
// is the finding that matters most.
func (r *run) skips(ctx context.Context, g consistency.Guarantee) bool {
	isAudited := r.spec.audits() && g != consistency.Sequential && g != consistency.LinearizableWrites
	isLong := r.keys.taken > weaker.MaxUnneededOperations
	// Writes that may be applied in any order make even a short history slow to search.
	isCheap := !isLong && !weaker.NeedsOnce(ctx)
	if isCheap || isAudited || g == consistency.Durable || consistency.IsNeeded(ctx, g, consistency.Linearizable) {
		return false
	}
	if isLong {
		r.skipped = append(r.skipped, g)
	}
	return true
}

// provenByLoss reports whether the writes of a key fail to be linearizable only because some are lost. It then notes
// that in the finding of the loss.
func (r *run) provenByLoss(ctx context.Context, key int, g consistency.Guarantee) bool {
	at := slices.IndexFunc(r.found, func(a consistency.Anomaly) bool { return a.Name == LostWrite || a.Name == LostDelete })
	if g != consistency.LinearizableWrites || at < 0 {
		return false
	}
	v := r.view(r.workers[0], key, true)
	if r.decideAgain(ctx, &v, v.oldReads()) != linear.Legal {
		return false
	}
	r.found[at].Also = append(slices.Clone(r.found[at].Also), g)
	return true
}

// provenByExample looks for a finding whose example breaks a guarantee that is known to be broken, and notes that.
func (r *run) provenByExample(ctx context.Context, g consistency.Guarantee) bool {
	if r.spec.audits() || g == consistency.DefiniteErrors {
		return false // there it is counted apart
	}
	for i := range r.found {
		a := &r.found[i]
		if g == consistency.Durable && (a.Name == StaleRead || r.spec.isQueue()) {
			continue // it is illegal without other reads, but it shows no loss
		}
		if r.shrinkerFor(g).illegal(ctx, r.relaxed(g, r.examples[a.Name], nil)) {
			if a.Guarantee == consistency.Linearizable {
				a.Guarantee = g
			} else {
				a.Also = append(slices.Clone(a.Also), g)
			}
			return true
		}
	}
	return false
}

// haveAll decides whether every key has a guarantee, and returns the first one that has not.
func (r *run) haveAll(ctx context.Context, g consistency.Guarantee) (all consistency.Validity, first int) {
	var bad []int
	all = consistency.Valid
	for i := range r.results {
		switch r.results[i].answer {
		case linear.Illegal:
			bad = append(bad, i)
		case linear.Undecided:
			all = consistency.Unknown
		}
	}
	var mutex sync.Mutex
	first = len(r.results)
	r.each(bad, func(w *worker, _, key int) {
		mutex.Lock()
		skip := first < key
		mutex.Unlock()
		if skip {
			return
		}
		validity := r.has(ctx, w, key, g)
		mutex.Lock()
		defer mutex.Unlock()
		if validity == consistency.Invalid {
			first = min(first, key)
		} else if validity == consistency.Unknown {
			all = consistency.Unknown
		}
	})
	if first < len(r.results) {
		return consistency.Invalid, first
	}
	return all, first
}

// has decides whether a key has a guarantee that none of its flaws breaks.
func (r *run) has(ctx context.Context, w *worker, key int, g consistency.Guarantee) consistency.Validity {
	v := r.view(w, key, true)
	audited := r.results[key].audited
	switch g {
	case consistency.LinearizableWrites:
		v.lost = nil
		return validity[r.decideAgain(ctx, &v, v.oldReads())]
	case consistency.Sequential:
		return validity[r.sequential(ctx, &v)]
	case consistency.Durable:
		return r.durable(ctx, key, &v)
	case consistency.DefiniteErrors:
		if audited || !v.someFailed() {
			return consistency.Valid
		}
		unsure := r.decideAgain(ctx, &v, v.oldReads())
		v = r.view(w, key, false)
		switch certain := r.decideAgain(ctx, &v, v.oldReads()); {
		case certain == linear.Legal, r.rollbacksExplain(ctx, &v):
			return consistency.Valid
		case certain == linear.Illegal && unsure == linear.Legal:
			return consistency.Invalid
		}
	default: // what a process saw
		if audited || r.sequential(ctx, &v) == linear.Legal {
			return consistency.Valid
		}
	}
	return consistency.Unknown
}

// view reads a key, with its failed writes if all is set.
func (r *run) view(w *worker, key int, all bool) view {
	w.read(r.keys, key, all)
	pair := func(i int32) *history.Pair { return &r.keys.pairs[r.keys.position(key, int(w.at[i]))] }
	return view{r.spec, w.fast, &w.object, w.model, pair, r.results[key].lost()}
}

var validity = map[linear.Answer]consistency.Validity{linear.Legal: consistency.Valid, linear.Illegal: consistency.Invalid}

// oldReads returns the history in which everything that changed nothing was called at the very beginning, so that it
// may have seen any old state. A read of nothing may have seen the beginning, so that it needs no delete: each of these
// writes a value of its own.
func (v *view) oldReads() *linear.Object {
	o, first := *v.object, make([]linear.Op, 0, len(v.object.Ops))
	var rest []linear.Op
	shift := int64(len(o.Ops))
	for i, op := range o.Ops {
		if _, lost := slices.BinarySearch(v.lost, v.pair(int32(i)).Index); lost {
			op.Return = linear.Never
		}
		if !op.Pending() {
			op.Return += shift
		}
		if op.Observes() {
			op.Call = int64(len(first))
			first = append(first, op)
			continue
		}
		op.Call += shift
		if op.Kind == linear.Write && op.Value == absent {
			op.Value = value(o.Values)
			o.Values++
		}
		rest = append(rest, op)
	}
	o.Ops = append(first, rest...)
	return &o
}

func (v *view) someFailed() bool {
	for i := range v.object.Ops {
		if v.pair(int32(i)).Outcome == history.Fail && !v.object.Ops[i].Kind.Observes() {
			return true
		}
	}
	return false
}

// decideAgain decides a changed history of an object.
func (r *run) decideAgain(ctx context.Context, v *view, o *linear.Object) linear.Answer {
	if ctx.Err() != nil {
		return linear.Undecided
	}
	model := v.model
	if v.fast != nil {
		if a := v.fast.Decide(o).Answer; a != linear.Undecided || r.spec.fast == sets {
			return a
		}
		if r.spec.fast == lists {
			model = linear.ListModel(o)
		}
	}
	limit := linear.Budget{Steps: int64(100*len(o.Ops) + 100_000), Memory: r.budget.Memory / 8}
	return search(ctx, o, model, limit).Answer
}

// proveWeaker adds a finding of operations on a key that break a weaker guarantee. It is false if there was too little
// time.
func (r *run) proveWeaker(ctx context.Context, key int, g consistency.Guarantee) bool {
	var ops []Operation
	for op := range r.keys.history(key, 0) {
		ops = append(ops, *op)
	}
	s := r.shrinkerFor(g)
	ops = r.relaxed(g, ops, r.results[key].lost())
	if g == consistency.Durable && r.spec.isQueue() {
		ops = r.spec.provenLoss(r.keys.possibleOperations(key))
	}
	if !s.illegal(ctx, ops) {
		return false
	}
	ops = s.shrink(ctx, ops)
	f := r.explain(ctx, key, ops, s)
	c := Counterexample{Ops: ops}
	switch g {
	case consistency.Durable:
		switch {
		case r.spec.isQueue() && f.name != LostWrite:
			return false
		case f.name == StaleRead && r.spec.fast == counters:
			f.name = LostIncrement
		case f.name == StaleRead:
			f.name = LostWrite
		}
	case consistency.DefiniteErrors:
		liars := r.liars(ctx, s, key, ops)
		if liars == nil {
			return false
		}
		c.Ops = append(c.Ops, liars...)
		f = flaw{name: AbortedRead, wrong: []int{liars[0].Recorded.Index}, example: example{ops: c.Ops, at: liars[0].Recorded.Index}}
		f.example.sentence = fmt.Sprintf("%s had failed, but the other operations are legal only if it took effect.", liars[0].Title())
	}
	same := func(a consistency.Anomaly) bool { return a.Name == f.name && a.Guarantee == consistency.Linearizable }
	at := slices.IndexFunc(r.found, same)
	if at < 0 {
		at = len(r.found)
		r.found = append(r.found, consistency.Anomaly{Name: f.name, AtLeast: true})
	}
	a := &r.found[at]
	a.Wrong = append(a.Wrong, f.wrong...)
	r.show(ctx, a, key, f.example)
	a.Guarantee, a.Also = g, nil
	return true
}

// liars returns failed operations, as few as it takes, with which there is an order for others if they took effect.
func (r *run) liars(ctx context.Context, s *shrinker, key int, ops []Operation) (liars []Operation) {
	ops = slices.Clone(ops)
	for op := range r.keys.history(key, 0) {
		if !op.Failed || op.op.ReadOnly {
			continue
		}
		liars = append(liars, *op)
		op.mayHaveHappened()
		at, _ := slices.BinarySearchFunc(ops, op.Call, func(o Operation, call int) int { return o.Call - call })
		if ops = slices.Insert(ops, at, *op); !s.illegal(ctx, ops) {
			return liars
		}
	}
	return nil
}

// lost returns the acknowledged writes of a key that are gone in the end, by Index.
func (res *result) lost() (all []int) {
	for _, f := range res.flaws {
		if f.name == LostWrite || f.name == LostDelete {
			all = append(all, f.wrong...)
		}
	}
	slices.Sort(all)
	return all
}

// relaxed returns the operations as a guarantee looks at them: if there is no order for them, it is broken.
func (r *run) relaxed(g consistency.Guarantee, ops []Operation, lost []int) []Operation {
	var all []Operation
	for i, op := range ops {
		if op.Failed && g != consistency.DefiniteErrors {
			op.mayHaveHappened()
		}
		if !op.matters() {
			continue
		}
		old := g == consistency.LinearizableWrites || g == consistency.DefiniteErrors
		if _, gone := slices.BinarySearch(lost, op.Recorded.Index); gone && old {
			op.mayHaveHappened()
		}
		if op.observes() && old {
			op.Call = i - len(ops) // it may have seen any old state
		}
		if op.observes() && g == consistency.Durable && !r.keys.isFinal(op.Recorded) {
			continue
		}
		all = append(all, op)
	}
	slices.SortFunc(all, func(a, b Operation) int { return a.Call - b.Call })
	return all
}

// shrinkerFor returns a shrinker of operations that break a guarantee.
func (r *run) shrinkerFor(g consistency.Guarantee) *shrinker {
	if g == consistency.Sequential {
		return r.spec.sessionShrinker(r.sequentialOps)
	}
	return newShrinker(r.spec)
}

// brokenBy returns the weakest guarantee that an example breaks, and others that do not follow from it.
func (r *run) brokenBy(ctx context.Context, name string, ops []Operation) (weakest consistency.Guarantee, also []consistency.Guarantee) {
	if known := alwaysBroken[name]; known != nil {
		ofProcess := name == MissedOwnWrite || name == NonMonotonicRead
		if g := consistency.Sequential; ofProcess && r.shrinkerFor(g).illegal(ctx, r.relaxed(g, ops, nil)) {
			return known[0], []consistency.Guarantee{g}
		}
		return known[0], known[1:]
	}
	if !r.spec.audits() {
		return consistency.Linearizable, nil // what was left out of the example may matter for others: see findWeaker
	}
	for _, g := range []consistency.Guarantee{consistency.LinearizableWrites, consistency.Durable, consistency.Sequential} {
		if g == consistency.Durable && name != LostUpdate && slices.Contains(also, consistency.LinearizableWrites) {
			continue // no state would do, not only that of the end; a lost update was acknowledged all the same
		}
		if !slices.ContainsFunc(also, g.Includes) && r.shrinkerFor(g).illegal(ctx, r.relaxed(g, ops, nil)) {
			also = append(also, g)
		}
	}
	if len(also) == 0 {
		return consistency.Linearizable, nil
	}
	return also[0], also[1:]
}

// alwaysBroken has the guarantees that findings of a name always break, the weakest first.
var alwaysBroken = map[string][]consistency.Guarantee{
	PhantomRead:      {consistency.ReadYourWrites, consistency.MonotonicReads, consistency.LinearizableWrites, consistency.Sequential},
	AbortedRead:      {consistency.DefiniteErrors},
	LostWrite:        {consistency.Durable},
	LostDelete:       {consistency.Durable},
	VanishedWrite:    {consistency.Linearizable},
	StaleRead:        {consistency.Linearizable},
	MissedOwnWrite:   {consistency.ReadYourWrites},
	NonMonotonicRead: {consistency.MonotonicReads},
	SpuriousFailure:  {consistency.Linearizable},
	FalseEmpty:       {consistency.Linearizable},
}
