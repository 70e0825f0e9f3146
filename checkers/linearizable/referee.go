package linearizable

import (
	"context"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// refuteTime bounds the referee. Counterexamples are small, so it hardly ever needs more than a millisecond.
const refuteTime = 10 * time.Second

// refuted reports whether porcupine finds an order for operations that are to be shown as a violation. It uses Apply
// alone, and nothing of what found the violation. Operations that failed did not happen.
func refuted(s *spec, ops []Operation) bool {
	ops = slices.DeleteFunc(slices.Clone(ops), func(op Operation) bool { return op.Failed })
	e := s.plainly(ops)
	ctx, cancel := context.WithTimeout(context.Background(), refuteTime)
	defer cancel()
	return porcupineSearch(ctx, &e.object, e.model, linear.Budget{}).Answer == linear.Legal
}

// plainly encodes operations so that their model is Apply, and nothing else of the datatype matters.
func (s *spec) plainly(ops []Operation) *encoder {
	plain := *s
	plain.fast = general
	e := newEncoder(&plain)
	e.encode(ops)
	return e
}

// porcupineSearch decides an object with porcupine. It gives a pending operation a return after everything else. That
// is enough: at the very end nothing observes its effect.
func porcupineSearch(ctx context.Context, o *linear.Object, m linear.Model, _ linear.Budget) answer {
	ops := make([]porcupine.Operation, len(o.Ops))
	for i := range o.Ops {
		ops[i] = porcupine.Operation{Input: &o.Ops[i], Call: o.Ops[i].Call, Return: o.Ops[i].Return}
	}
	steps, ended := 0, false
	ok := porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return m.Init() },
		Step: func(state, input, _ any) (bool, any) {
			if steps++; steps%1024 == 0 && ctx.Err() != nil {
				ended = true // nothing fits any more, so that porcupine backs out at once
			}
			if ended {
				return false, state
			}
			next, fits := m.Step(state.(int32), input.(*linear.Op))
			return fits, next
		},
		Equal: func(a, b any) bool { return a.(int32) == b.(int32) },
		Hash:  func(state any) uint64 { return uint64(uint32(state.(int32))) * 0x9e3779b97f4a7c15 },
	}, ops)
	switch {
	case ended:
		return answer{Result: linear.Result{Cause: context.Cause(ctx)}}
	case ok:
		return answer{Result: linear.Result{Answer: linear.Legal}}
	}
	return answer{Result: linear.Result{Answer: linear.Illegal}}
}
