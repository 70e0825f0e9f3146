package linearizable

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/sessions"
	"github.com/capsize-dev/capsize/harness/consistency"
)

// keyed is operations on several keys, prepared for package sessions.
type keyed struct {
	ops     [][]Operation // by key, and by invocation
	objects []sessions.Object
}

// keyOf returns the name of the key that an operation is checked with.
func (s *spec) keyOf(op Operation) string {
	if s.part != nil {
		return keyOfPart(op.Recorded.Key, s.part(op))
	}
	return op.Recorded.Key
}

// split groups operations by key, in the order of first use.
func (s *spec) split(ops []Operation) (byKey [][]Operation) {
	numbers := map[string]int{}
	for i := range ops {
		key := s.keyOf(ops[i])
		n, known := numbers[key]
		if !known {
			n = len(byKey)
			numbers[key] = n
			byKey = append(byKey, nil)
		}
		byKey[n] = append(byKey[n], ops[i])
	}
	return byKey
}

// merged returns the operations of several keys by invocation.
func merged(byKey [][]Operation) []Operation {
	ops := slices.Concat(byKey...)
	slices.SortFunc(ops, func(a, b Operation) int { return a.Call - b.Call })
	return ops
}

func (p *partition) keyed(byKey [][]Operation) keyed {
	s := p.spec
	k := keyed{ops: byKey}
	for _, ops := range byKey {
		e := newEncoder(s)
		e.encode(ops)

		if s.fast == registers && p.initial > 0 && len(ops) > 0 && ops[0].Recorded.Index <= p.pairs[p.initial-1].Index {
			startWithFirstWrite(e.object.Ops)
		}

		var o sessions.Object
		if s.fast == lists || s.fast == sets {
			o.Ranks = sessions.Ranks(&e.object, s.fast == lists)
		}
		if s.fast == sets { // the encoding as a list fixes the order of additions that no read tells apart
			e = s.plainly(ops)
		}
		o.Ops = e.object.Ops
		o.Model = e.model
		for i := range ops {
			o.Processes = append(o.Processes, ops[i].Process)
		}
		k.objects = append(k.objects, o)
	}
	return k
}

// startWithFirstWrite makes the value of the first operation the initial value of a register, so that no order can put
// that write later. The write becomes a read of it.
func startWithFirstWrite(ops []linear.Op) {
	first := ops[0].Value
	swap := func(v value) value {
		switch v {
		case first:
			return absent
		case absent:
			return first
		}
		return v
	}
	for i := range ops {
		ops[i].Value = swap(ops[i].Value)
		ops[i].From = swap(ops[i].From)
	}
	ops[0].Kind = linear.Read
}

func (k keyed) op(ref sessions.Ref) *Operation { return &k.ops[ref.Object][ref.Op] }

// involved returns the operations on the keys that make a history illegal.
func (k keyed) involved(illegal sessions.Result) []Operation {
	var byKey [][]Operation
	for _, key := range illegal.Objects {
		byKey = append(byKey, k.ops[key])
	}
	return merged(byKey)
}

// sequential searches for one order of all operations, for a number of steps that grows with the history.
func (k keyed) sequential(ctx context.Context) sessions.Result {
	steps := int64(500_000)
	for _, ops := range k.ops {
		steps += 500 * int64(len(ops))
	}
	return sessions.Sequential(ctx, k.objects, steps)
}

// sessionShrinker returns a shrinker for a guarantee that ignores real time. Its operations may be on several keys.
func (s *spec) sessionShrinker(decide func(context.Context, []Operation) linear.Answer) *shrinker {
	timeless := *s
	timeless.without = s.withoutRealTime
	shrinker := newShrinker(&timeless)
	shrinker.other = decide
	return shrinker
}

// withoutRealTime is [Datatype.Without] for operations on several keys whose order need not respect real time.
func (s *spec) withoutRealTime(ops []Operation, gone []bool) []Operation {
	dropped := map[int]bool{} // by Index
	for i := range ops {
		if gone[i] {
			dropped[ops[i].Recorded.Index] = true
		}
	}

	byKey := s.split(ops)
	for key, ops := range byKey {
		gone := make([]bool, len(ops))
		updates := false
		for i := range ops {
			gone[i] = dropped[ops[i].Recorded.Index]
			updates = updates || gone[i] && !ops[i].observes()
		}

		switch {
		case !updates:
			byKey[key] = kept(ops, gone)
		case s.fast == registers:
			byKey[key] = withoutValues(ops, gone)
		case s.fast == lists, s.fast == sets, s.isQueue():
			byKey[key] = s.without(ops, gone)
		default: // any operation on the key may depend on the update
			byKey[key] = nil
		}
	}
	return merged(byKey)
}

// withoutValues drops writes of a register with every operation that may have seen one of them.
func withoutValues(ops []Operation, gone []bool) []Operation {
	values := map[any]bool{}
	for changed := true; changed; {
		changed = false
		for i := range ops {
			a := ops[i].Access()
			gone[i] = gone[i] || ops[i].Mismatch || a.Sees && values[a.Saw]
			if gone[i] && a.Writes && !values[a.Wrote] {
				values[a.Wrote] = true
				changed = true
			}
		}
	}
	return kept(ops, gone)
}

// sessionAnomaly returns a finding whose counterexample may span keys. It is attributed to the last operation that
// returned something.
func (s *spec) sessionAnomaly(name string, g consistency.Guarantee, ops []Operation, explanation string) consistency.Anomaly {
	a := consistency.Anomaly{Name: name, Guarantee: g, Explanation: explanation, Impossible: -1, Count: 1, AtLeast: true}
	if len(s.split(ops)) == 1 {
		a.Key = s.keyOf(ops[0])
	}

	last := -1
	for i := range ops {
		op := &ops[i]
		a.Witness = append(a.Witness, *op.Recorded)
		if !op.Pending && op.answers(s) && op.Return > last {
			last = op.Return
			a.Impossible = op.Recorded.Index
			a.Wrong = []int{a.Impossible}
		}
	}
	return a
}
