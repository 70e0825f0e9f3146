package linearizable

import (
	"context"
	"slices"
	"sort"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// shrinker leaves operations out of an illegal history as long as it stays illegal. It leaves out only what can never
// make a legal history illegal: reads, what [Datatype.Without] leaves out, and everything after some moment. So what is
// left proves that the whole history is illegal.
type shrinker struct {
	encoder *encoder
	fast    fastDecider
	left    int64 // steps of all searches together, so that the result does not depend on the clock
	ended   bool  // the steps or the time ran out
	// other, where set, decides instead of linearizability.
	other func(ctx context.Context, ops []Operation) linear.Answer
}

// Bounds for one counterexample, in steps of a search.
const (
	shrinkSteps = 20_000_000
	trialSteps  = 500_000
)

func newShrinker(s *spec) *shrinker {
	return &shrinker{encoder: newEncoder(s), fast: s.decider(), left: shrinkSteps}
}

// illegal reports whether no order fits the operations. It is false if that is not known.
func (s *shrinker) illegal(ctx context.Context, ops []Operation) bool {
	if s.left <= 0 || ctx.Err() != nil {
		s.ended = true
		return false
	}
	s.left -= int64(len(ops)) + 1
	if s.other != nil {
		return s.other(ctx, ops) == linear.Illegal
	}
	s.encoder.encode(ops)
	if s.fast != nil {
		if a := s.fast.Decide(&s.encoder.object).Answer; a != linear.Undecided {
			return a == linear.Illegal
		}
	}
	e := s.encoder
	if e.spec.fast == sets {
		e = e.spec.plainly(ops)
	}
	a := search(ctx, &e.object, e.model, linear.Budget{Steps: min(trialSteps, s.left), Memory: defaultMemory / 4})
	s.left -= a.steps
	s.ended = s.ended || a.Answer == linear.Undecided
	return a.Answer == linear.Illegal
}

// shrink returns the smallest part that it can reach of illegal operations.
func (s *shrinker) shrink(ctx context.Context, ops []Operation) []Operation {
	ops = s.latest(ctx, ops)
	for before := len(ops) + 1; len(ops) < before && len(ops) > 1; {
		before = len(ops)
		s.ended = false // what a trial of a larger part could not tell does not matter
		ops = s.drop(ctx, ops, func(op *Operation) bool { return op.observes() })
		if s.encoder.spec.without != nil {
			ops = s.drop(ctx, ops, func(op *Operation) bool { return !op.observes() })
		}
	}
	return ops
}

// latest leaves out all reads but the last few, and twice as many each time until the rest is illegal: most violations
// show shortly before the moment at which the history became illegal.
func (s *shrinker) latest(ctx context.Context, ops []Operation) []Operation {
	var reads []int
	for i := range ops {
		if ops[i].observes() {
			reads = append(reads, i)
		}
	}
	for few := 16; few < len(reads) && ctx.Err() == nil; few *= 2 {
		if rest := s.without(ops, reads[:len(reads)-few]); s.illegal(ctx, rest) {
			return rest
		}
	}
	return ops
}

// without leaves out the operations at some positions, and what depends on them.
func (s *shrinker) without(ops []Operation, positions []int) []Operation {
	gone, only := make([]bool, len(ops)), true
	for _, i := range positions {
		gone[i] = true
		only = only && ops[i].observes()
	}
	if !only {
		return s.encoder.spec.without(ops, gone)
	}
	rest := make([]Operation, 0, len(ops)-len(positions))
	for i := range ops {
		if !gone[i] {
			rest = append(rest, ops[i])
		}
	}
	return rest
}

// drop leaves out as many of the wanted operations as it can, in ever smaller chunks (after Zeller's ddmin, 2002).
func (s *shrinker) drop(ctx context.Context, ops []Operation, want func(*Operation) bool) []Operation {
	size := len(ops)
	for size > 0 {
		removed := false
		for end := len(ops); end > 0 && ctx.Err() == nil && s.left > 0; {
			var chunk []int
			for end > 0 && len(chunk) < size {
				if end--; want(&ops[end]) {
					chunk = append(chunk, end)
				}
			}
			if len(chunk) == 0 {
				break
			}
			if rest := s.without(ops, chunk); len(rest) < len(ops) && s.illegal(ctx, rest) {
				ops, removed = rest, true
				end = min(end, len(ops))
			}
		}
		if size == 1 && !removed || ctx.Err() != nil || s.left <= 0 {
			break
		}
		if size > 1 {
			size = (size + 1) / 2
		}
	}
	return ops
}

// withoutAftermath leaves out what was invoked after no order was left, and shrinks the rest again. Shrinking alone
// keeps every later write that an indeterminate compare-and-set may have seen.
func (s *shrinker) withoutAftermath(ctx context.Context, ops []Operation) []Operation {
	wrong := s.impossible(ctx, ops)
	at := slices.IndexFunc(ops, func(op Operation) bool { return op.Recorded.Index == wrong })
	if at < 0 || ops[len(ops)-1].Call < ops[at].Return {
		return ops
	}
	return s.shrink(ctx, until(ops, ops[at].Return))
}

// until returns the history as it was at a completion: what had not completed by then is pending.
func until(ops []Operation, end int) []Operation {
	var out []Operation
	for _, op := range ops {
		if op.Call > end {
			break
		}
		if op.Return > end {
			if op.observes() {
				continue
			}
			op.Pending, op.Output, op.Return = true, nil, Never
		}
		out = append(out, op)
	}
	return out
}

// impossible returns the Index of the operation at whose completion no order is left; -1 if it is not known.
func (s *shrinker) impossible(ctx context.Context, ops []Operation) int {
	var returns []int
	for i := range ops {
		if !ops[i].Pending {
			returns = append(returns, ops[i].Return)
		}
	}
	slices.Sort(returns)
	n := sort.Search(len(returns), func(n int) bool { return s.illegal(ctx, until(ops, returns[n])) })
	if n == len(returns) {
		return -1
	}
	return ops[slices.IndexFunc(ops, func(op Operation) bool { return op.Return == returns[n] })].Recorded.Index
}
