package linearizable

import (
	"iter"
	"math"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Datatype is a sequential specification: what an object does when its operations run one at a time. Name, Ops, Init
// and Apply are enough to check a history. The other fields make checks faster or counterexamples shorter, and never
// change a verdict; [Datatype.Verify] tests that they are right.
type Datatype[S comparable] struct {
	Name string // what users type after --model
	Doc  string // one line
	Noun string // "register"; Name if empty
	Ops  []Op

	Init S
	// Apply returns the state after an operation, or false if the operation cannot have this output in this state. If
	// the operation is pending its output is not known: any output that is possible will do.
	Apply func(state S, op Operation) (next S, ok bool)

	// ByProcess says that Apply looks at [Operation.Process], as that of a lock does.
	ByProcess bool
	// Accepts says why an operation is not one of this datatype: a counter that returned a list. Then the history
	// cannot be checked, which is no violation.
	Accepts func(op Operation) error
	// Part names the part of a key that an operation is about, if a key has parts that do not affect each other, as
	// the elements of a set.
	Part func(op Operation) string
	// Without returns the operations without those that are marked in gone, and without all that depends on them: a
	// read depends on the write whose value it returned. From a legal history it must make a legal one.
	// [WithoutWrites] and [WithoutElements] make such a function.
	Without func(ops []Operation, gone []bool) []Operation
	// Explain names what is wrong with a minimal counterexample, in a word of [Vocabulary] or of the datatype's own,
	// and says it in a sentence or two. [ExplainWrites] makes such a function.
	Explain func(c Counterexample) (anomaly, sentence string)
}

// Op is a function that clients call.
type Op struct {
	F       string
	Aliases []string // names of the function besides F, and besides those that [history.Function] knows
	// ReadOnly says that the operation never changes the state.
	ReadOnly bool
	// Takes says that the operation removes an element and returns it, or returns nil if there is none: see [history.Takes].
	// The kinds Dequeue and DequeueAny need no such mark.
	Takes bool
	// Refuses says that an answer "the condition did not hold" tells something about the object: [Operation.Mismatch].
	// A CAS needs no such mark.
	Refuses bool
	// IgnoresResult says that Apply does not examine all of a successful result. A result that is unlike those of the other operations
	// then makes the verdict unknown: see [harness.Ledger.UseOutcome].
	IgnoresResult bool
	// Kind tells what the function does, if it is a known one. Registers, lists, sets and queues whose Ops all have a
	// Kind are checked by a fast algorithm.
	Kind Kind
	// Answer, where set, returns what Apply gets for a recorded output that others may write in more ways than one.
	Answer func(recorded any) any
	// Phrase, if set, is how reports describe a successful operation.
	Phrase consistency.Phrase
}

func (op *Op) access() history.Access {
	switch {
	case op.ReadOnly:
		return history.Reads
	case op.Takes, op.Kind == Dequeue, op.Kind == DequeueAny:
		return history.Takes
	}
	return history.Writes
}

// fitsName reports whether the function has the access that its name suggests.
func (op *Op) fitsName() bool {
	undeclared := history.Pair{F: op.F}
	return op.access() == undeclared.Access()
}

// Kind is a function that is known.
type Kind uint8

// The kinds. A register has Read or VersionedRead, Write, Delete and CAS; a list Append and ReadAll; a set Add, Remove,
// ReadMembers and Contains; a counter Increase and ReadSum; a queue Enqueue and Dequeue or DequeueAny.
const (
	Other         Kind = iota
	Read               // returns the value that was written last, nil at first
	VersionedRead      // returns [value revision]; Apply, Without and Explain get the value alone
	Write              // its input is the new value
	CAS                // its input is [old new]; it fails with a mismatch if the value is not the old one
	Append             // its input is an element, which goes to the end of the list
	ReadAll            // returns the whole list
	Add                // its input is an element, which is in the set from then on
	Remove             // its input is an element, which is not in the set from then on
	ReadMembers        // returns all elements of the set, in any order
	Contains           // its input is an element; returns whether it is in the set
	Increase           // its input is a number, which is added to the sum
	ReadSum            // returns the sum
	Enqueue            // its input is an element
	Dequeue            // returns the oldest element, nil if there is none
	DequeueAny         // returns some element, nil if there is none
	Delete             // takes the value away, so that a read returns nil
)

// Operation is one operation on an object.
type Operation struct {
	F             string // as in [Op.F], also if the history has an alias
	Process       int
	Input, Output any // in the normal form of [history.Op]
	// Pending: the operation has no completion. It takes effect at any time after its invocation, or never.
	Pending bool
	// Mismatch: the operation changed nothing, as its condition did not hold: a CAS found another value than the old
	// one.
	Mismatch bool
	// Failed: the operation certainly had no effect, and its answer says nothing about the object. Apply never gets
	// one.
	Failed bool
	// wasCAS marks the result of [Operation.asWrite].
	wasCAS bool

	// Call and Return are the positions of invocation and completion in the history. Return is [Never] if pending.
	Call, Return int
	// Recorded is the operation as it stands in the history, with node and times. Its output may show more than Output,
	// which is cut to what the counterexample needs.
	Recorded *history.Pair

	op *Op
}

// Precedes reports whether the operation completed before the other was invoked, so that it comes first in every order.
func (op *Operation) Precedes(other *Operation) bool { return op.Return < other.Call }

// Never is the Return of a pending operation.
const Never = math.MaxInt

// Counterexample is a part of a key's history that no order explains.
type Counterexample struct {
	// Ops are the operations that prove it, by invocation. No operation can be left out if Minimal.
	Ops     []Operation
	Minimal bool // false if the time ended before every operation that does not matter was left out
	// History is everything that clients did with the key, by invocation, failed operations included. An operation is
	// good until the next one.
	History iter.Seq[*Operation]

	noun  string
	since func(event int) iter.Seq[*Operation] // History without what had completed before
	wrong *history.Pair                        // the operation at whose completion no order is left; nil if it is not known
	named *citations                           // filled in while it is explained; may be nil
}

// citations are what the explanation of a counterexample refers to.
type citations struct {
	outside []Operation // operations of the history that it names, and that must be shown too
	missed  *int        // see [harness.Focus]
}

// show adds an operation of the history to those that are shown. It must not make the counterexample legal.
func (c *Counterexample) show(op *Operation) {
	if c.named != nil && !slices.ContainsFunc(c.Ops, func(shown Operation) bool { return shown.Recorded == op.Recorded }) {
		c.named.outside = append(c.named.outside, *op)
	}
}

// miss notes the operation whose newer value the wrong one missed.
func (c *Counterexample) miss(op *Operation) {
	if c.named != nil {
		c.named.missed = new(op.Recorded.Index)
	}
}
