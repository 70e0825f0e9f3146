// Package linear decides whether the operations on a single object are linearizable (Herlihy & Wing 1990). It represents
// values as integers. Package linearizable encodes histories in this form and turns the results into findings.
//
// [Zones], [Lists] and [Queues] are fast, exact algorithms for registers, lists and queues. They require that each value
// is written only once. [Counters] starts by computing bounds for every sum. These algorithms return [ErrUnfit] for
// objects that do not meet their preconditions, and leave a few hard counter histories undecided. [Search] decides any
// object, and can also check sequential consistency. [Refute] is faster than Search for non-linearizable registers with
// few distinct values.
//
// A legal result includes a linearization, which [Replay] verifies. An illegal result from a fast algorithm includes a
// small set of operations that is illegal on its own.
package linear

import (
	"cmp"
	"errors"
	"math"
	"slices"
)

// Never is the return of a pending operation: it took effect at any time after its call, or never.
const Never = math.MaxInt64

// Kind says what an operation does.
type Kind uint8

// The kinds. An observer never changes the state.
const (
	Read        Kind = iota // observer: a register returned Value, a list [Object.Seen], a counter one of [Object.Amounts]
	Write                   // a register stores Value
	CAS                     // a register replaced From by Value; if pending it may have found another value
	CASMismatch             // observer: a compare-and-set failed because the value was not From
	Append                  // puts Value at the end of a list
	Enqueue                 // puts Value into a queue
	Dequeue                 // took Value out of a queue, or found it empty: 0
	Increase                // adds a number to a counter; Value is its place in [Object.Amounts]
	Observe                 // observer of another object; Value is its number in the model
	Update                  // any other operation; Value is its number in the model
)

// Observes reports whether operations of the kind never change the state.
func (k Kind) Observes() bool {
	return k == Read || k == CASMismatch || k == Observe
}

// Op is one operation. Failed ones and pending observers are left out.
type Op struct {
	Call, Return int64 // positions in the history, all different; see Never
	// Value and From: see Kind. Values are numbered from 0, which is the initial value of a register, and no value of a
	// queue.
	Value, From int32
	Kind        Kind
}

// Pending reports whether the operation never returned.
func (o *Op) Pending() bool { return o.Return == Never }

// empty reports whether the operation found a queue empty.
func (o *Op) empty() bool { return o.Kind == Dequeue && o.Value == 0 && !o.Pending() }

// Observes reports whether the operation changed nothing.
func (o *Op) Observes() bool { return o.Kind.Observes() || o.empty() }

// Precedes reports whether o returned before p was called, so that it comes first in every order.
func (o *Op) Precedes(p *Op) bool { return o.Return < p.Call }

// Object is all operations on one object.
type Object struct {
	Ops      []Op    // by Call
	Elements []int32 // what the reads of a list returned: that of o is Elements[o.From:][:o.Value]
	Values   int     // all values are below
	Amounts  []int64 // of a counter, by value: the number that was added or read
}

// Seen returns what a read of a list returned.
func (o *Object) Seen(i int) []int32 { return o.Elements[o.Ops[i].From:][:o.Ops[i].Value] }

// ByReturn returns the positions of the operations that returned, in the order of their returns.
func ByReturn(ops []Op) []int32 {
	all := make([]int32, 0, len(ops))
	for i := range ops {
		if !ops[i].Pending() {
			all = append(all, int32(i))
		}
	}
	return byReturn(ops, all)
}

func byReturn(ops []Op, some []int32) []int32 {
	some = slices.Clone(some)
	slices.SortFunc(some, func(a, b int32) int { return cmp.Compare(ops[a].Return, ops[b].Return) })
	return some
}

// Answer says whether an object is linearizable, or sequentially consistent.
type Answer uint8

// The answers.
const (
	Undecided Answer = iota
	Legal
	Illegal
)

// Result is an answer and its proof. Operations are given by their positions in the object.
type Result struct {
	Answer Answer
	Cause  error // if undecided

	// Order is, of a legal answer, the operations in an order that is possible. Pending ones may be missing.
	Order []int32

	// Witness is, of an illegal answer of a fast algorithm, a few operations that are illegal on their own. The others
	// can be left out because a legal object stays legal without them: if a read is left, so is the write that it saw.
	Witness []int32
	// Whole says that none of them may go, because they are why others could be left out: if a compare-and-set failed,
	// they prove that the value was the expected one all the time.
	Whole bool
	// AsWrites are the compare-and-sets of the witness that are to be taken as writes, whatever they replaced. That
	// keeps long chains of them out of the witness.
	AsWrites []int32
	// Elements are, of a list, the elements that the witness is about. Its reads are to be taken as if they had
	// returned no others.
	Elements []int32
	// Sums are, of a counter, what the reads of the witness are to be taken to have returned, in their order: without
	// what others had added. A few more additions are left out that could only make the sum more wrong.
	Sums []int64
	// Rule is what the witness violates.
	Rule string
	// More are other violations, a few at most.
	More []Result

	// LongestPrefix is, of a search without an answer, the length of the longest order that it found.
	LongestPrefix int32
}

// ErrUnfit says that an object does not meet the conditions of a fast algorithm: most often a value was written twice.
var ErrUnfit = errors.New("the history does not meet the preconditions of the fast linearizability algorithm")

// illegal makes an answer of at least one violation.
func illegal(found []Result) Result {
	for i := range found {
		r := &found[i]
		r.Answer = Illegal
		slices.Sort(r.Witness)
		r.Witness = slices.Compact(r.Witness)
		slices.Sort(r.AsWrites)
	}
	r := found[0]
	r.More = found[1:]
	return r
}

// noted adds a violation if it is the first one of its rule. Of values that were never written it adds a few: the
// writes of some may have failed.
func noted(found []Result, r Result) []Result {
	n := 0
	for i := range found {
		if found[i].Rule == r.Rule {
			n++
		}
	}
	if n == 0 || r.Rule == Unwritten && n < mostOfRule {
		found = append(found, r)
	}
	return found
}
