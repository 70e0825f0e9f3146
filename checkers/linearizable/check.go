package linearizable

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/weaker"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// The budget of a check where none is given.
const (
	defaultTime   = 2 * time.Minute
	defaultMemory = 2 << 30
)

type checker struct {
	spec   *spec
	budget consistency.Budget
}

// Checker returns the checker of linearizability (Herlihy & Wing 1990) for the datatype: on every key, each operation
// seems to take effect at one moment between its invocation and its completion. A pending operation takes effect at any
// time after its invocation, or never. A failed one did not happen.
//
// The budget of [harness.CheckOptions] takes precedence. Keys that are not decided within it are named in the
// verdict. Once a violation is proven, the other keys get no more time than that took, unless EveryKey asks for all.
func (d Datatype[S]) Checker(budget consistency.Budget) consistency.Checker {
	return checker{d.spec(), budget}
}

func (checker) Name() string { return "linearizable" }

func (checker) Guarantee() consistency.Guarantee { return consistency.Linearizable }

// Accesses declares what the operations do: see [harness.AccessesOf].
func (c checker) Accesses() history.Accesses {
	accesses := history.Accesses{}
	for _, n := range c.spec.names {
		accesses[n.name] = c.spec.ops[n.op].access()
	}
	return accesses
}

func (c checker) Check(ctx context.Context, h history.History) (consistency.Verdict, error) {
	asked := consistency.CheckOptionsOf(ctx).Budget
	c.budget.Time = cmp.Or(asked.Time, c.budget.Time, defaultTime)
	c.budget.Memory = cmp.Or(asked.Memory, c.budget.Memory, defaultMemory)
	keys, err := byKey(c.spec, h)
	if err != nil {
		return consistency.Verdict{}, err
	}
	if reason := keys.vacuous(); reason != "" && !keys.mismatched {
		return consistency.Verdict{Keys: len(keys.keys), Ops: keys.taken, Reason: reason, Phrases: c.spec.phrases()}, nil
	}
	r := &run{checker: c, keys: keys, results: make([]result, len(keys.keys)), started: time.Now(), examples: map[string][]Operation{}}
	r.check(ctx)
	v := r.verdict(ctx)
	weaker.DecideOnce(ctx, &v)
	v.Ledger = r.ledger(h)
	return v, nil
}

// result is what is known of one key.
type result struct {
	answer     linear.Answer
	by         string  // what decided it
	order      []int32 // of a legal one
	cause      error   // if undecided
	placed, of int     // if undecided: the longest order that was found, and of how many operations
	flaws      []flaw
	audited    bool // flaws has every operation that was wrong
	unfit      bool // for the fast algorithm
}

// run is one check.
type run struct {
	checker
	keys     *partition
	results  []result
	found    []consistency.Anomaly
	examples map[string][]Operation // of the findings, by name
	weaker   map[consistency.Guarantee]consistency.Validity
	skipped  []consistency.Guarantee // the weaker guarantees that were not searched for
	// staleAtEnd is set if durability is unknown because the last read of a key is stale and not final.
	staleAtEnd atomic.Bool
	started    time.Time
	end        time.Time // of deciding; the rest of the budget is for counterexamples
	done       atomic.Int64
	workers    []*worker
}

// worker checks one key after the other, with the same memory.
type worker struct {
	*encoder
	fast fastDecider
	key  int  // in the encoder; -1 for none
	all  bool // also its failed writes are
	at   []int32
}

var (
	errTime        = errors.New("out of time")
	errInterrupted = errors.New("interrupted")
	errEnough      = errors.New("the check stopped after finding a violation on another key")
)

// check decides every key. First each gets a short slice of the time, so that a few hard keys cannot starve the others;
// then the hard ones share the rest.
func (r *run) check(ctx context.Context) {
	ctx, cancel := context.WithTimeoutCause(ctx, r.budget.Time, errTime)
	defer cancel()
	last, _ := ctx.Deadline()
	r.end = r.started.Add(last.Sub(r.started) * 4 / 5)
	all := make([]int, len(r.results))
	for i := range all {
		all[i] = i
	}
	consistency.Progress(ctx, 0, len(all))
	r.each(all, func(w *worker, _, key int) { r.decide(ctx, w, key, r.slice(len(all), 4)) })
	r.persist(ctx)
	r.audit(ctx)
	r.findings(ctx)
	consistency.Progress(ctx, len(all), len(all))
}

// persist decides the hard keys, until some time after the first violation.
func (r *run) persist(ctx context.Context) {
	within, enough := context.WithCancelCause(ctx)
	defer enough(nil)
	var once sync.Once
	note := func(i int) {
		if r.results[i].answer == linear.Illegal && !consistency.CheckOptionsOf(ctx).EveryKey {
			once.Do(func() {
				grace := max(time.Since(r.started), r.budget.Time/100)
				time.AfterFunc(grace, func() { enough(errEnough) })
			})
		}
	}
	var hard []int
	for i := range r.results {
		note(i)
		if r.results[i].answer == linear.Undecided && !errors.Is(r.results[i].cause, linear.ErrMemory) {
			hard = append(hard, i)
		}
	}
	r.each(hard, func(w *worker, nth, key int) {
		r.decide(within, w, key, r.slice(len(hard)-nth, 1))
		note(key)
	})
}

// slice is the time for one of the keys that are left, or a part of it if there is another round.
func (r *run) slice(left, part int) time.Duration {
	return max(time.Until(r.end)/time.Duration(rounds(left)*part), time.Millisecond)
}

// rounds is how many of so many keys one worker has to check.
func rounds(keys int) int {
	workers := runtime.GOMAXPROCS(0)
	return max((keys+workers-1)/workers, 1)
}

// each calls the function for every key, on all cores. A panic, maybe of a user's datatype, reaches the caller.
func (r *run) each(keys []int, do func(w *worker, nth, key int)) {
	var next atomic.Int64
	var panicked atomic.Value
	var pool sync.WaitGroup
	for n := range min(runtime.GOMAXPROCS(0), len(keys)) {
		if n == len(r.workers) {
			r.workers = append(r.workers, &worker{encoder: newEncoder(r.spec), fast: r.spec.decider(), key: -1})
		}
		w := r.workers[n]
		pool.Go(func() {
			defer func() {
				if p := recover(); p != nil {
					panicked.Store(fmt.Sprint(p))
				}
			}()
			for {
				nth := int(next.Add(1)) - 1
				if nth >= len(keys) {
					return
				}
				do(w, nth, keys[nth])
			}
		})
	}
	pool.Wait()
	if p := panicked.Load(); p != nil {
		panic(p)
	}
}

// read encodes a key, if it is not the one that was read last. With all of its operations, writes that failed are
// pending.
func (w *worker) read(keys *partition, key int, all bool) {
	if w.key == key && w.all == all {
		return
	}
	w.key, w.all = key, all
	w.begin(keys.size(key))
	w.at = slices.Grow(w.at[:0], keys.size(key))
	var op Operation
	for nth := range keys.size(key) {
		if nth%fetched == 0 {
			keys.fetch(key, nth)
		}
		keys.fill(&op, key, nth)
		if all && op.Failed {
			op.mayHaveHappened()
		}
		if op.matters() {
			w.add(&op)
			w.at = append(w.at, int32(nth))
		}
	}
	w.end()
}

// decide settles one key within a slice of time, if it can.
func (r *run) decide(ctx context.Context, w *worker, key int, slice time.Duration) {
	res := &r.results[key]
	if ctx.Err() != nil {
		res.cause = reason(ctx, context.Cause(ctx))
		return
	}
	by := time.Now().Add(slice)
	w.read(r.keys, key, false)
	only := onlyPorcupine(ctx)
	if w.fast != nil && !res.unfit && !only {
		res.unfit = !r.decideFast(ctx, w, res, by)
	}
	if w.fast == nil || res.unfit || only {
		within, cancel := context.WithDeadlineCause(ctx, by, errTime)
		defer cancel()
		r.search(ctx, within, w, res, only)
	}
	if res.answer == linear.Illegal {
		consistency.TellFound(ctx)
	}
	if res.answer != linear.Undecided {
		consistency.Progress(ctx, int(r.done.Add(1)), len(r.results))
	}
}

// decideFast asks the fast algorithm, and reports whether the key is settled. No answer is believed without its proof:
// a legal order is replayed, and the few operations of an illegal answer must be illegal on their own.
func (r *run) decideFast(ctx context.Context, w *worker, res *result, by time.Time) bool {
	found := w.fast.Decide(&w.object)
	res.by = "fast algorithm"
	switch found.Answer {
	case linear.Legal:
		if err := w.replay(r, &found); err != nil {
			res.cause = errors.Join(errProof, err)
			return true
		}
		res.answer, res.order = linear.Legal, slices.Clone(found.Order)
		return true
	case linear.Illegal:
		within, cancel := context.WithDeadlineCause(ctx, by, errTime)
		defer cancel()
		read := func(i int32) (op Operation) {
			r.keys.fill(&op, w.key, int(w.at[i]))
			return op
		}
		return r.proveFast(within, w.key, w.encoder, read, &found, res)
	}
	return false
}

// mostReplayed is the size of the keys whose legal orders are also replayed through Apply, which notices kinds that are
// wrong. Larger keys would take too long: the states of a list grow with it.
const mostReplayed = 200

// replay checks the order of a legal answer.
func (w *worker) replay(r *run, found *linear.Result) error {
	if err := linear.Replay(&w.object, w.fast.Model(), found.Order); err != nil {
		return err
	}
	if len(w.at) > mostReplayed {
		return nil
	}
	possible := r.spec.replay(func(yield func(*Operation) bool) {
		var op Operation
		for _, i := range found.Order {
			if r.keys.fill(&op, w.key, int(w.at[i])); !yield(&op) {
				return
			}
		}
	})
	if !possible {
		return errors.New("the datatype's Apply function rejects the linearization: check that the Kind field of each Op is correct")
	}
	return nil
}

// search settles one key by a search, within a time. Its violation may take longer to shrink.
func (r *run) search(ctx, within context.Context, w *worker, res *result, only bool) {
	decide := search
	if res.by = "search"; only {
		decide, res.by = porcupineSearch, "porcupine"
	}
	e := w.encoder
	if r.spec.fast == sets { // an element that was added twice is in it once
		e = r.spec.plainly(r.keys.operations(w.key))
	}
	memory := r.budget.Memory / int64(runtime.GOMAXPROCS(0))
	a := decide(within, &e.object, e.model, linear.Budget{Memory: memory})
	res.answer, res.cause, res.placed, res.of = a.Answer, reason(ctx, a.Cause), int(a.LongestPrefix), len(w.object.Ops)
	if res.order = a.Order; a.Answer == linear.Legal {
		return
	}
	if !only && w.fast != nil && r.searchUnique(ctx, w.key, res) || a.Answer != linear.Illegal {
		return
	}
	f, ok := r.prove(ctx, w.key, a.shownBy(r.keys.operations(w.key)), false)
	if !ok {
		res.answer, res.cause = linear.Undecided, errProof
		return
	}
	res.flaws = append(res.flaws, f)
}

// reason brings the end of a search down to the words that a verdict uses.
func reason(ctx context.Context, cause error) error {
	switch {
	case cause == nil, errors.Is(cause, linear.ErrMemory), errors.Is(cause, errTime), errors.Is(cause, errProof),
		errors.Is(cause, errEnough):
		return cause
	case errors.Is(cause, context.DeadlineExceeded):
		return errTime
	}
	return errInterrupted
}
