package workloads

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/gen"
)

// CounterClient adds to counters and reads them by key. A counter is 0 at first. A revision is the position in the
// system's own order at which the call was served, or 0 if the system has none.
type CounterClient interface {
	// Increment adds delta to the counter.
	Increment(ctx context.Context, key string, delta int64) (revision int64, err error)
	// Counter returns the sum of all increments.
	Counter(ctx context.Context, key string) (value int64, revision int64, err error)
}

// Counter is the workload of counters: half increments, half reads. No number is added twice in a run, so that a sum
// tells which increments it has. The history has add (the number) and read (the sum).
func Counter() harness.Workload {
	return harness.Workload{
		Name:         "counter",
		Doc:          "increment counters and read their values",
		Datatype:     "counter",
		New:          newCounter,
		Invoke:       invoker(invokeCounter),
		Accepts:      accepts[CounterClient]("counter"),
		Kinds:        []string{add, read},
		Contract:     fromZero(counterContract),
		ContractFrom: counterContract,
		Checker:      counter.Checker(harness.Budget{}),
		MaxOpsPerKey: maxCollectionLife,
	}
}

func newCounter(load harness.Load) (calls, final harness.Generator) {
	e := &elementCalls{f: add, ring: newVariableKeyring(load, 5, 100)}
	return gen.Mix(gen.Func(e.add), gen.Func(e.read)), finalReads(e.ring, load, 1, readKey)
}

func invokeCounter(ctx context.Context, client CounterClient, call harness.Call) (harness.Result, error) {
	delta, isNumber := call.Value.(int64)
	switch {
	case call.F == add && isNumber:
		return done(client.Increment(ctx, call.Key, delta))
	case call.F == read && call.Value == nil:
		return answered(client.Counter(ctx, call.Key))
	}
	return harness.Result{}, badCall("counter", call)
}

// counter is a sum of whole numbers, also of negative ones.
var counter = linearizable.Datatype[int64]{
	Name: "counter",
	Doc:  "an integer counter per key, initially 0; supports add and read",
	Ops: []linearizable.Op{
		{F: add, Kind: linearizable.Increase, IgnoresResult: true}, {F: read, ReadOnly: true, Kind: linearizable.ReadSum},
	},
	Apply: func(sum int64, op linearizable.Operation) (int64, bool) {
		if op.F == add {
			return sum + amount(&op), true
		}
		return sum, sum == amount(&op)
	},
	Accepts: func(op linearizable.Operation) error {
		_, added := op.Input.(int64)
		_, sum := op.Output.(int64)
		switch {
		case op.F == add && !added:
			return fmt.Errorf("%v is not an integer", op.Input)
		case op.F == read && !op.Failed && op.Output != nil && !sum:
			return fmt.Errorf("%v is not an integer", op.Output)
		}
		return nil
	},
	Explain: explainCounter,
}

// amount returns what an operation added or read.
func amount(op *linearizable.Operation) int64 {
	number := op.Output
	if op.F == add {
		number = op.Input
	}
	n, _ := number.(int64) // a read of nothing is 0
	return n
}

// explainCounter compares each read with what had been added before it, or since an earlier read.
func explainCounter(c linearizable.Counterexample) (anomaly, sentence string) {
	c.Ops = slices.Clone(c.Ops)
	var reads []linearizable.Operation
	before := int64(0) // what additions that are not shown had added
	for i := range c.Ops {
		if op := &c.Ops[i]; op.F == read {
			shown := amount(op)
			op.Output = op.Recorded.Output
			before = amount(op) - shown
			reads = append(reads, *op)
		}
	}
	for i := range reads {
		for n := range reads[:i] {
			if anomaly, sentence = explainGrowth(&c, &reads[n], &reads[i]); anomaly != "" {
				return anomaly, sentence
			}
		}
		if anomaly, sentence = explainGrowth(&c, nil, &reads[i]); anomaly != "" {
			return anomaly, sentence
		}
	}
	if before == 0 {
		return linearizable.NonLinearizable, ""
	}
	return linearizable.NonLinearizable, fmt.Sprintf("%s The counter was %d before these operations.", c.Summary(), before)
}

// growth is what was added between two reads, or before one.
type growth struct {
	least, most int64 // of the sum
	taken       bool  // something may have been taken off
}

func growthBetween(c *linearizable.Counterexample, a, b *linearizable.Operation) (g growth) {
	for op := range c.History {
		if op.F != add || op.Failed || b.Precedes(op) || a != nil && op.Precedes(a) {
			continue
		}
		n := amount(op)
		g.taken = g.taken || n < 0
		if op.Precedes(b) && (a == nil || a.Precedes(op)) {
			g.least, g.most = g.least+n, g.most+n
		} else {
			g.least, g.most = g.least+min(n, 0), g.most+max(n, 0)
		}
	}
	return g
}

// explainGrowth says how a read contradicts an earlier one, or the beginning if there is none. It returns nothing if it
// does not.
func explainGrowth(c *linearizable.Counterexample, a, b *linearizable.Operation) (anomaly, sentence string) {
	if a != nil && !a.Precedes(b) {
		return "", ""
	}
	g, grown, since := growthBetween(c, a, b), amount(b), "up to that read"
	if a != nil {
		grown -= amount(a)
		since = fmt.Sprintf("since %s (%s)", a.Title(), a.When())
	}
	switch {
	case g.least <= grown && grown <= g.most:
		return "", ""
	case g.taken:
		return linearizable.NonLinearizable, fmt.Sprintf("%s, but the net change %s must be between %d and %d.", b, since, g.least, g.most)
	case grown > g.most:
		return linearizable.PhantomIncrement, fmt.Sprintf("%s, but the sum of the increments %s is at most %d.", b, since, g.most)
	case grown < 0 && a != nil:
		return linearizable.CountDown, fmt.Sprintf("%s, and later %s, although the counter was not decremented.", a, b)
	}
	sentence = fmt.Sprintf("%s, but the sum of the acknowledged increments %s is %d.", b, since, g.least)
	if neverCaughtUp(c, a, b) {
		return linearizable.LostIncrement, sentence + " Every final read is too low."
	}
	return linearizable.StaleRead, sentence
}

// maxLaterReads is how many reads between a low read and the final reads are examined. Each takes a pass over the
// history.
const maxLaterReads = 16

// neverCaughtUp reports whether a read that was too low shows a loss, and not only a delay: every final read is too
// low as well, and so are the reads in between. Without final reads, it may always be a delay. base is the earlier read
// that it was compared with, or nil.
func neverCaughtUp(c *linearizable.Counterexample, base, low *linearizable.Operation) bool {
	var final, later []linearizable.Operation
	for op := range c.History {
		switch {
		case op.F != read || op.Pending || op.Failed:
		case op.Recorded.Final:
			final = append(final, *op)
		case low.Precedes(op):
			later = append(later, *op)
		}
	}

	caughtUp := func(op linearizable.Operation) bool {
		if base != nil && base.Precedes(&op) && amount(&op)-amount(base) < growthBetween(c, base, &op).least {
			return false
		}
		return amount(&op) >= growthBetween(c, nil, &op).least
	}
	return len(final) > 0 && !slices.ContainsFunc(slices.Concat(final, consistency.Spread(later, maxLaterReads)), caughtUp)
}
