package linearizable

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// fastDecider is an exact algorithm for one family, or answers [linear.ErrUnfit]. An illegal answer names a few
// operations that are illegal on their own.
type fastDecider interface {
	Decide(o *linear.Object) linear.Result
	// Model is what the order of a legal answer is replayed on.
	Model() linear.Model
}

func (s *spec) decider() fastDecider {
	switch s.fast {
	case registers:
		return new(linear.Zones)
	case lists, sets:
		return new(linear.Lists)
	case counters:
		return new(linear.Counters)
	case queues, unorderedQueues:
		return linear.NewQueues(s.fast == queues)
	}
	return nil
}

// answer is what is known of some operations.
type answer struct {
	linear.Result       // without an order
	end           int64 // the return at which no order was left; 0 if it is not known
	steps         int64 // that it took
}

// shownBy cuts the operations of an illegal answer at the moment at which no order was left, if that is known.
func (a answer) shownBy(ops []Operation) []Operation {
	if a.end > 0 {
		return until(ops, int(a.end))
	}
	return ops
}

// errProof says that a decider's proof does not hold. The key stays undecided.
var errProof = errors.New("the checker's result failed verification; this is a bug in capsize, please report it")

// search decides an object by two methods in turns, each turn eight times as long as the one before, since what is hard
// for one is often easy for the other: depth first for one order that fits, and breadth first through all orders at
// once for the first return at which none is left. Every order is replayed.
func search(ctx context.Context, o *linear.Object, m linear.Model, limit linear.Budget) (a answer) {
	_, both := m.(linear.Valued)
	var s linear.Search
	for turn := int64(8*len(o.Ops) + 20_000); ; turn *= 8 {
		budget := linear.Budget{Steps: turn, Memory: limit.Memory}
		if !both {
			budget.Steps = limit.Steps
		}
		if left := limit.Steps - a.steps; limit.Steps > 0 {
			budget.Steps = min(budget.Steps, left)
		}
		budget.Watch = watch(&a.steps)
		a.Result = s.Decide(ctx, o, m, budget)
		if a.Answer == linear.Legal {
			if err := linear.Replay(o, m, a.Order); err != nil {
				a.Result = linear.Result{Cause: errors.Join(errProof, err)}
			}
		}
		if !both || !errors.Is(a.Cause, linear.ErrSteps) || limit.Steps > 0 && a.steps >= limit.Steps {
			return a
		}
		budget.Watch = watch(&a.steps)
		at, cause := linear.Refute(ctx, o, budget)
		switch {
		case at >= 0:
			a.Result, a.end = linear.Result{Answer: linear.Illegal}, o.Ops[at].Return
			return a
		case ctx.Err() != nil: // whatever Refute was short of
			a.Cause = context.Cause(ctx)
			return a
		case limit.Steps > 0 && a.steps >= limit.Steps:
			a.Cause = cause
			return a
		}
		both = errors.Is(cause, linear.ErrSteps)
	}
}

// watch adds up the steps of one search after the other.
func watch(total *int64) func(steps, bytes int64) {
	before := *total
	return func(steps, _ int64) { *total = before + steps }
}
