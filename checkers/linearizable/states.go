package linearizable

import (
	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/history"
)

// states numbers the states and operations of a datatype, so that Apply is asked once for each pair of them (after
// Knossos' memo).
type states[S comparable] struct {
	apply     func(S, Operation) (S, bool)
	byProcess bool
	all       []S
	numbers   map[S]int32
	ops       []Operation
	opNumbers map[effect]int32
	steps     map[step]int32
}

// effect is all that Apply may look at.
type effect struct {
	f                 string
	process           int
	input, output     any
	pending, mismatch bool
}

type step struct{ state, op int32 }

// impossible is the next state if the output of an operation is impossible.
const impossible = -1

func newStates[S comparable](d *Datatype[S]) *states[S] {
	return &states[S]{
		apply: d.Apply, byProcess: d.ByProcess, all: []S{d.Init}, numbers: map[S]int32{d.Init: 0},
		opNumbers: map[effect]int32{}, steps: map[step]int32{},
	}
}

func (s *states[S]) number(op *Operation) int32 {
	e := effect{op.F, 0, history.Identity(op.Input), history.Identity(op.Output), op.Pending, op.Mismatch}
	if s.byProcess {
		e.process = op.Process
	}
	n, known := s.opNumbers[e]
	if !known {
		n = int32(len(s.ops))
		s.opNumbers[e] = n
		s.ops = append(s.ops, *op)
	}
	return n
}

func (*states[S]) Init() int32 { return 0 }

func (s *states[S]) Step(state int32, op *linear.Op) (int32, bool) {
	at := step{state, op.Value}
	next, known := s.steps[at]
	if !known {
		next = impossible
		if after, ok := s.apply(s.all[state], s.ops[op.Value]); ok {
			next = s.numberOf(after)
		}
		s.steps[at] = next
	}
	return next, next != impossible
}

func (s *states[S]) numberOf(state S) int32 {
	n, known := s.numbers[state]
	if !known {
		n = int32(len(s.all))
		s.numbers[state] = n
		s.all = append(s.all, state)
	}
	return n
}
