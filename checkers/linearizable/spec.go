package linearizable

import (
	"fmt"
	"iter"
	"strings"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// spec is a [Datatype] without its type parameter.
type spec struct {
	name, noun string
	ops        []Op
	names      []opName
	byProcess  bool
	part       func(Operation) string
	accepts    func(Operation) error
	without    func([]Operation, []bool) []Operation
	explain    func(Counterexample) (anomaly, sentence string)
	fast       family
	// states returns a fresh numbering of the datatype's states and operations.
	states func() numbering
	// replay applies operations in their order, and reports whether every output is possible.
	replay func(ops iter.Seq[*Operation]) bool
}

type opName struct {
	name string
	op   uint8
}

// numbering is the sequential specification in numbers, as package linear needs it.
type numbering interface {
	linear.Model
	// number returns the same number for operations that do the same.
	number(op *Operation) int32
}

// family is a group of kinds with a fast algorithm.
type family uint8

const (
	general family = iota
	registers
	lists
	sets
	counters
	queues
	unorderedQueues
)

// kinds says which family knows a kind.
func kinds(k Kind) []family {
	switch k {
	case Read, VersionedRead, Write, CAS, Delete:
		return []family{registers}
	case Append, ReadAll:
		return []family{lists}
	case Add, ReadMembers:
		return []family{sets}
	case Increase, ReadSum:
		return []family{counters}
	case Enqueue:
		return []family{queues, unorderedQueues}
	case Dequeue:
		return []family{queues}
	case DequeueAny:
		return []family{unorderedQueues}
	}
	return nil
}

func (d *Datatype[S]) spec() *spec {
	s := &spec{
		name: d.Name, noun: d.Noun, ops: d.Ops, byProcess: d.ByProcess, part: d.Part, accepts: d.Accepts,
		explain: d.Explain,
		states:  func() numbering { return newStates(d) },
		replay: func(ops iter.Seq[*Operation]) bool {
			state, ok := d.Init, true
			for op := range ops {
				if state, ok = d.Apply(state, *op); !ok {
					return false
				}
			}
			return true
		},
	}
	if s.noun == "" {
		s.noun = d.Name
	}
	votes := map[family]int{}
	for i, op := range d.Ops {
		for _, name := range append([]string{op.F}, op.Aliases...) {
			s.names = append(s.names, opName{name, uint8(i)})
		}
		for _, f := range kinds(op.Kind) {
			votes[f]++
		}
	}
	for f := unorderedQueues; f > general; f-- {
		if votes[f] == len(d.Ops) {
			s.fast = f
		}
	}
	s.without = withoutOf(s, d.Without)
	return s
}

// find returns the number of the operation that a history calls f, also if only others call it so.
func (s *spec) find(f string) (op uint8, known bool) {
	for i := range s.names {
		if s.names[i].name == f {
			return s.names[i].op, true
		}
	}
	if common := history.Function(f); common != f {
		return s.find(common)
	}
	return 0, false
}

// phrases returns how reports describe each function, under its name and its aliases.
func (s *spec) phrases() map[string]consistency.Phrase {
	phrases := map[string]consistency.Phrase{}
	for _, n := range s.names {
		if phrase := s.ops[n.op].Phrase; phrase.Text != "" {
			phrases[n.name] = phrase
		}
	}
	return phrases
}

// accept returns the number of the function that a recorded operation calls, or an error if the datatype has no such
// operation.
func (s *spec) accept(p *history.Pair) (op uint8, err error) {
	_, _, calledWithTwo := history.Two(p.Input)
	_, _, returnedTwo := history.Two(p.Output)
	n, known := s.find(p.F)
	if !known {
		var functions []string
		for _, op := range s.ops {
			functions = append(functions, op.F)
		}
		return 0, fmt.Errorf("operation %d: model %s does not support %q (supported: %s)", p.Index, s.name, p.F,
			strings.Join(functions, ", "))
	}
	switch kind := s.ops[n].Kind; {
	case kind == CAS && !calledWithTwo:
		err = fmt.Errorf("expected [old new] as the input, got %v", p.Input)
	case kind == VersionedRead && p.Outcome == history.OK && p.Output != nil && !returnedTwo:
		err = fmt.Errorf("expected [value revision] as the result, got %v", p.Output)
	case (kind == ReadAll || kind == ReadMembers) && p.Outcome == history.OK && p.Output != nil && !history.IsList(p.Output):
		err = fmt.Errorf("expected a list as the result, got %v", p.Output)
	case kind == Enqueue && p.Input == nil:
		err = fmt.Errorf("the element is missing")
	case s.accepts != nil:
		var op Operation
		s.fill(&op, n, p)
		err = s.accepts(op)
	}
	if err != nil {
		return 0, fmt.Errorf("operation %d (%s) is not valid for model %s: %w", p.Index, p.F, s.name, err)
	}
	return n, nil
}

// fill makes an operation of a recorded one. It sets every field, one by one: a literal is made twice as slowly.
func (s *spec) fill(op *Operation, n uint8, p *history.Pair) {
	does, failed := &s.ops[n], p.Outcome == history.Fail
	op.op, op.F, op.Process, op.Recorded = does, does.F, p.Process, p
	op.Input, op.Output, op.Call, op.Return = p.Input, p.Output, p.Index, p.End
	op.Mismatch = failed && p.ConditionFailed && (does.Kind == CAS || does.Refuses)
	op.Failed = failed && !op.Mismatch
	op.wasCAS = false
	if op.Pending = !p.Returned(); op.Pending {
		op.Output, op.Return = nil, Never
	}
	if does.Answer != nil {
		op.Output = does.Answer(op.Output)
	}
	if does.Kind == VersionedRead && op.Output != nil {
		op.Output, _, _ = history.Two(op.Output)
	}
}

// matters reports whether an operation can decide anything: it did not fail, and is no read without an answer.
func (op *Operation) matters() bool { return !op.Failed && !(op.Pending && op.op.ReadOnly) }

// mayHaveHappened makes a failed operation pending.
func (op *Operation) mayHaveHappened() {
	op.Failed, op.Pending, op.Output, op.Return = false, true, nil, Never
}

// answers reports whether a completed operation says something about the state that it found.
func (op *Operation) answers(s *spec) bool {
	switch op.op.Kind {
	case Other, Add, Remove, Increase:
		return op.op.ReadOnly || s.byProcess || op.Output != nil && !Same(op.Output, op.Input)
	case CAS, Dequeue, DequeueAny:
		return true
	}
	return op.op.ReadOnly
}

// observes reports whether the operation changed nothing, so that leaving it out is sound.
func (op *Operation) observes() bool {
	if op.op.ReadOnly || op.Mismatch || op.Pending {
		return op.op.ReadOnly || op.Mismatch
	}
	switch op.op.Kind {
	case Add, Remove:
		return op.Output == false
	case Dequeue, DequeueAny:
		return op.Output == nil
	}
	return false
}
