// Package sessions checks [Sequential] and [Causal] consistency. Both guarantees span multiple objects and respect each
// process's program order, but not real time. Unlike linearizability, they cannot be checked one object at a time.
//
// A pending operation either takes effect after the earlier operations of its process, or never takes effect. It does not
// constrain the later operations of that process.
package sessions

import (
	"cmp"
	"errors"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// Object is the history of one object.
type Object struct {
	Ops       []linear.Op
	Processes []int // by operation
	Model     linear.Model
	// Ranks, if set, guide the search instead of the model: an operation comes after those of a lower rank. One with a negative rank never
	// takes effect.
	Ranks []int32
}

// Ref names an operation by its position among the objects and in its object.
type Ref struct{ Object, Op int32 }

// Step is a pair of operations of which one must come before the other.
type Step struct{ Before, After Ref }

// Result is an answer and its evidence.
type Result struct {
	Answer linear.Answer
	Cause  error // if undecided
	// Objects are enough to make an illegal history illegal.
	Objects []int32
	// Steps form a cycle with the order of the processes. They are missing if no single cycle shows why a history is
	// illegal.
	Steps []Step
}

// The causes of undecided answers.
var (
	errOverlap  = errors.New("a process ran two operations concurrently")
	errRepeated = errors.New("a value was written more than once, so the checker cannot tell which write a read observed; " +
		"write each value only once per key")
	errMismatch = errors.New("a compare-and-set failed, but the history has no write that could have caused the mismatch")
	errTooLarge = errors.New("the check exceeded its memory limit; raise --check-memory")
)

// none stands in place of the number of a node.
const none = -1

// node is an operation with its neighbours in its process.
type node struct {
	*linear.Op
	ref      Ref
	process  int32
	previous int32 // the last earlier operation of the process that completed, or none
	next     int32 // the first later one, or none; pending operations have none
}

// link numbers the operations of all objects by invocation, and the processes from 0. It returns false if a process
// ran two operations at once, because then it has no order.
func link(objects []Object) (nodes []node, processes int, ok bool) {
	for k := range objects {
		for i := range objects[k].Ops {
			nodes = append(nodes, node{Op: &objects[k].Ops[i], ref: Ref{int32(k), int32(i)}, next: none})
		}
	}
	slices.SortFunc(nodes, func(a, b node) int { return cmp.Compare(a.Call, b.Call) })

	numbers := map[int]int32{}
	var last []int32 // by process
	for i := range nodes {
		n := &nodes[i]
		name := objects[n.ref.Object].Processes[n.ref.Op]
		process, known := numbers[name]
		if !known {
			process = int32(len(last))
			numbers[name] = process
			last = append(last, none)
		}

		n.process = process
		n.previous = last[process]
		if n.previous != none && nodes[n.previous].Return > n.Call {
			return nil, 0, false
		}
		if n.Pending() {
			continue
		}
		if n.previous != none {
			nodes[n.previous].next = int32(i)
		}
		last[process] = int32(i)
	}
	return nodes, len(last), true
}
