package linearizable

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers/convergence"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Convergence returns the checker of [harness.Converges] for the datatype. It returns nil if no operation reads an
// object and leaves it as it is: then the replicas cannot be compared.
func (c checker) Convergence() consistency.Checker {
	if !slices.ContainsFunc(c.spec.ops, func(op Op) bool { return op.ReadOnly }) {
		return nil
	}
	return convergence.Checker(c.spec.steps)
}

// acts says how each kind of function uses an object. All others change it somehow, or return something of it.
var acts = map[Kind]convergence.Act{
	Read: convergence.Read, VersionedRead: convergence.Read, Write: convergence.Write, CAS: convergence.Write,
	Delete: convergence.Write,
	Append: convergence.Add, ReadAll: convergence.List,
	Add: convergence.Add, Remove: convergence.Remove, ReadMembers: convergence.Members, Contains: convergence.Read,
	Increase: convergence.Increase, ReadSum: convergence.Sum,
}

// steps appends what an operation did.
func (s *spec) steps(all []convergence.Step, p *history.Pair) ([]convergence.Step, error) {
	n, err := s.accept(p)
	if err != nil {
		return all, err
	}
	var op Operation
	s.fill(&op, n, p)
	reads := op.op.ReadOnly
	if op.Mismatch || reads && (op.Failed || op.Pending) || !reads && op.Output == false {
		return all, nil // it changed nothing, and returned nothing
	}
	if s.part == nil && op.op.Kind == Contains {
		return all, nil // the reads of all members say as much, and more
	}
	act, known := acts[op.op.Kind]
	step := convergence.Step{Key: p.Key, Act: act, Value: op.Input}
	if reads {
		step.Value = op.Output
	}
	if reads && !known {
		step.Act = convergence.Look
	}
	switch op.op.Kind {
	case CAS:
		_, step.Value, _ = history.Two(op.Input)
	case Delete:
		step.Value = nil
	}
	if s.part != nil {
		step.Key = keyOfPart(p.Key, s.part(op))
		inPart(&step, &op)
	}
	return append(all, step), nil
}

// inPart turns what was done with an element of a set into what was done with its place, which is a part of its own.
func inPart(step *convergence.Step, op *Operation) {
	in := false
	switch op.op.Kind {
	case Add, Remove:
		step.Act, in = convergence.Write, op.op.Kind == Add
	case Contains:
		in = op.Output == true
	default:
		return
	}
	if step.Value = nil; in {
		step.Value = convergence.Present{}
	}
}
