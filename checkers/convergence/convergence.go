// Package convergence checks [harness.Converges]: all replicas must eventually return the same state, and that state must
// reflect every acknowledged write. The exact rule depends on the datatype:
//
//   - A register has the same value on all replicas, and some operation wrote that value. Any of the writes may win.
//   - A set or list contains every element whose addition was acknowledged, and no element that was never added or whose
//     addition failed. A list has the same order on all replicas. An element that was both added and removed may be
//     present or absent.
//   - A counter equals the sum of all acknowledged increments.
//   - Any other readable object has the same state on all replicas.
//
// If a fault erased a node's disk, writes that only that node had acknowledged may be missing from all replicas.
//
// An indeterminate operation may take effect at any time, even between two final reads. As a result, this checker accepts
// every behavior of a linearizable object.
//
// Only the last response from each replica is compared; see [reader.findLast].
package convergence

import (
	"context"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Step is what an operation did with one object. A transaction has several.
type Step struct {
	Key   string
	Act   Act
	Value any // what was written, added, removed or returned
}

// Act is a way to use an object.
type Act uint8

// How objects are used. Those from Read on return something and change nothing.
const (
	Change   Act = iota // changed it in a way that only shows in what a Look returns
	Write               // gave it a value
	Add                 // put an element into it
	Remove              // took an element out of it
	Increase            // added a number to it
	Read                // returned its value, nil if it has none
	Members             // returned all elements, in any order
	List                // returned all elements, in their order
	Sum                 // returned the sum of the numbers
	Look                // returned something else
)

func (a Act) reads() bool { return a >= Read }

// Present is the value of the place of an element that is in a set. If it is not, that is nil.
type Present struct{}

// Steps appends what an operation did. If it has no answer, that is what it may have done, without its reads.
type Steps func(all []Step, p *history.Pair) ([]Step, error)

// Checker returns the checker of [harness.Converges] for the objects that the steps are about.
func Checker(steps Steps) consistency.Checker { return checker{steps: steps} }

type checker struct {
	steps       Steps
	allowSingle bool
}

// OnOneNode returns the checker for a system that has one copy, or keeps its copies behind one node as an application with a cache does.
func (c checker) OnOneNode() consistency.Checker { return checker{steps: c.steps, allowSingle: true} }

func (checker) Name() string { return "converges" }

func (checker) Guarantee() consistency.Guarantee { return consistency.Converges }

func (c checker) Check(_ context.Context, h history.History) (consistency.Verdict, error) {
	r := reader{steps: c.steps, byKey: map[string]*object{}, allowSingle: c.allowSingle}
	if missing, err := r.read(h); err != nil || missing != "" {
		return consistency.Verdict{Reason: missing}, err
	}
	return r.verdict(), nil
}

// The names of what can be wrong. All but the first are also those of a history that is not linearizable.
const (
	divergence       = consistency.Divergence
	lostWrite        = "lost write"
	abortedRead      = "aborted read"
	phantomRead      = "phantom read"
	lostIncrement    = "lost increment"
	phantomIncrement = "phantom increment"
)

// Vocabulary says what the names mean that no other package has.
func Vocabulary() []checkers.Term {
	return []checkers.Term{{Name: divergence, Means: "replicas still disagreed in the final reads"}}
}
