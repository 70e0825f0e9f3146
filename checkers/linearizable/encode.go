package linearizable

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/history"
)

// encoder turns the operations of one key into the numbers that package linear works on. Its memory serves the next
// key.
type encoder struct {
	spec   *spec
	values *table
	states numbering // of a datatype without a fast algorithm
	object linear.Object
	model  linear.Model
	last   []int64 // the list at the end of object.Elements
}

func newEncoder(s *spec) *encoder { return &encoder{spec: s, values: newTable()} }

// begin forgets the last key, and makes room for so many operations.
func (e *encoder) begin(operations int) {
	e.object.Ops, e.object.Elements = slices.Grow(e.object.Ops[:0], operations), e.object.Elements[:0]
	e.last = nil
	if e.spec.fast == general {
		e.states = e.spec.states()
		return
	}
	e.values.reset(operations)
	if (e.spec.fast == lists || e.spec.fast == sets) && e.object.Elements == nil {
		e.object.Elements = []int32{} // an empty list is a list
	}
}

// add takes the next operation, by invocation.
func (e *encoder) add(op *Operation) {
	o := linear.Op{Call: int64(op.Call), Return: linear.Never}
	if !op.Pending {
		o.Return = int64(op.Return)
	}
	t := e.values
	kind := op.op.Kind
	if e.spec.fast == general {
		kind = Other
	}
	switch kind {
	case Other:
		o.Kind, o.Value = linear.Update, e.states.number(op)
		if op.observes() {
			o.Kind = linear.Observe
		}
	case Read, VersionedRead:
		o.Kind, o.Value = linear.Read, t.intern(op.Output)
	case Write:
		o.Kind, o.Value = linear.Write, t.intern(op.Input)
	case Delete:
		o.Kind, o.Value = linear.Write, absent
	case CAS:
		o.Kind = linear.CAS
		if both, whole := op.Input.([]int64); whole {
			o.From, o.Value = t.internInt(both[0], nil), t.internInt(both[1], nil)
		} else {
			old, new, _ := history.Two(op.Input)
			o.From, o.Value = t.intern(old), t.intern(new)
		}
		if op.Mismatch {
			o.Kind, o.Value = linear.CASMismatch, o.From
		}
	case Append, Add:
		o.Kind, o.Value = linear.Append, t.intern(op.Input)
	case ReadAll, ReadMembers:
		o.Kind = linear.Read
		o.From, o.Value = e.addElements(op.Output)
	case Increase:
		o.Kind, o.Value = linear.Increase, t.intern(op.Input)
	case ReadSum:
		o.Kind, o.Value = linear.Read, t.intern(op.Output)
	case Enqueue:
		o.Kind, o.Value = linear.Enqueue, t.intern(op.Input)
	case Dequeue, DequeueAny:
		o.Kind, o.Value = linear.Dequeue, t.intern(op.Output)
	}
	e.object.Ops = append(e.object.Ops, o)
}

// addElements returns the place and the length of a list in object.Elements. A list grows, so that most reads begin
// like the last one, and have their place there. The elements of a set are sorted later, those of each read apart.
func (e *encoder) addElements(list any) (from, length int32) {
	ints, _ := list.([]int64)
	common := min(len(ints), len(e.last))
	if e.spec.fast == lists && common > 0 && slices.Equal(ints[:common], e.last[:common]) {
		from = int32(len(e.object.Elements) - len(e.last))
		if len(ints) > common {
			e.object.Elements = e.values.internList(e.object.Elements, ints[common:])
			e.last = ints
		}
		return from, int32(len(ints))
	}
	from = int32(len(e.object.Elements))
	e.object.Elements, e.last = e.values.internList(e.object.Elements, list), ints
	return from, int32(len(e.object.Elements)) - from
}

// end completes the object and its sequential specification.
func (e *encoder) end() {
	e.object.Values = len(e.values.words)
	switch e.spec.fast {
	case general:
		e.model = e.states
	case registers:
		e.model = linear.RegisterModel()
	case sets:
		e.object.SortElements()
		e.model = linear.ListModel(&e.object)
	case lists:
		e.model = linear.ListModel(&e.object)
	case counters:
		e.object.Amounts = e.object.Amounts[:0]
		for _, word := range e.values.words {
			e.object.Amounts = append(e.object.Amounts, number(word))
		}
		e.model = linear.CounterModel(&e.object)
	case queues, unorderedQueues:
		e.model = linear.QueueModel(e.spec.fast == queues)
	}
}

// encode is begin, add and end for some operations.
func (e *encoder) encode(ops []Operation) {
	e.begin(len(ops))
	for i := range ops {
		e.add(&ops[i])
	}
	e.end()
}
