package linearizable

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// flaw is one way in which operations on a key were wrong.
type flaw struct {
	name      string
	wrong     []int         // the Index of each operation that was wrong in this way
	atLeast   bool          // there may be more
	staleness time.Duration // of the oldest answer
	stalest   example       // of that answer
	example   example
	more      []example // of other wrong operations
}

// example is a few operations that show a flaw.
type example struct {
	ops      []Operation
	at       int // the Index of the wrong one; -1 if no single one is
	sentence string
	missed   *int // see [harness.Focus]
	proven   bool // porcupine found no order for them
	spare    bool // it shows less than others of the same name
}

// audit finds out which operations on a key were wrong that is not linearizable. It knows the values that were written
// once.
//
// A value is in place once an operation that wrote or returned it has returned. A read is stale if another value was
// written after the read's value was in place, and was itself in place before the read was called. A write that is gone
// in the end is wrong itself, and no read is stale because of it.
type audit struct {
	keys   *partition
	key    int
	object *linear.Object // a failed write is pending in it: it may have taken effect all the same
	at     []int32        // by operation: its place among those of the key
	texts  []any          // by number: the values
	last   []int32        // the reads that show what is left in the end, by invocation
	// reached is the highest revision of the last reads; linear.Never if one does not tell.
	reached int64
	flaws   []flaw
	brief   bool // one example of each flaw is enough
}

func (a *audit) op(i int32) (op Operation) {
	a.keys.fill(&op, a.key, int(a.at[i]))
	return op
}

func (a *audit) pair(i int32) *history.Pair {
	return &a.keys.pairs[a.keys.position(a.key, int(a.at[i]))]
}

// failed reports whether an operation is a write that failed for certain.
func (a *audit) failed(i int32) bool {
	return a.pair(i).Outcome == history.Fail && a.object.Ops[i].Kind != linear.CASMismatch
}

// note counts a wrong operation. The first one of each name that can be shown is the example.
func (a *audit) note(name string, wrong int32, show func() example) *flaw {
	f := a.mention(name, wrong, show)
	f.wrong = append(f.wrong, a.pair(wrong).Index)
	if at := a.pair(wrong).Index; !a.brief && at != f.example.at && consistency.WorthProving(len(f.wrong)) {
		e := show()
		e.at = at
		f.more = append(f.more, e)
	}
	return f
}

// noteStale is note for a read that was stale by some time.
func (a *audit) noteStale(read int32, by time.Duration, show func() example) {
	if f := a.note(StaleRead, read, show); by > f.staleness {
		f.staleness = by
		f.stalest = show()
		f.stalest.at = a.pair(read).Index
	}
}

// mention is note for an operation that does not count, because it only missed a write that is gone in the end.
func (a *audit) mention(name string, wrong int32, show func() example) *flaw {
	at := slices.IndexFunc(a.flaws, func(f flaw) bool { return f.name == name })
	if at < 0 {
		at = len(a.flaws)
		a.flaws = append(a.flaws, flaw{name: name})
	}
	f := &a.flaws[at]
	if f.example.ops == nil {
		f.example = show()
		f.example.at = a.pair(wrong).Index
	}
	return f
}

// operations returns some operations by invocation, each once. A compare-and-set whose old value none of them wrote is
// taken for a write.
func (a *audit) operations(some ...int32) []Operation {
	some = slices.DeleteFunc(some, func(i int32) bool { return i < 0 })
	slices.Sort(some)
	some = slices.Compact(some)
	var ops []Operation
	for _, i := range some {
		op, o := a.op(i), a.object.Ops[i]
		wrote := func(w int32) bool { return a.object.Ops[w].Kind != linear.Read && a.object.Ops[w].Value == o.From }
		if o.Kind == linear.CAS && o.From != absent && !slices.ContainsFunc(some, wrote) {
			op = op.asWrite(a.keys.spec)
		}
		ops = append(ops, op)
	}
	return ops
}

// future explains an operation that found a value before it was written.
func (a *audit) future(i, write int32) example {
	op, w := a.op(i), a.op(write)
	return example{ops: a.operations(i, write), sentence: fmt.Sprintf("%s, %s.", &op, op.tooEarlyFor(&w))}
}

// aborted explains a write that failed, and whose value was found all the same.
func (a *audit) aborted(write, found int32) example {
	w, op := a.op(write), a.op(found)
	return example{ops: a.operations(write, found), sentence: fmt.Sprintf("%s had failed, but %s.", words.Upper(w.Title()), &op)}
}

// findLast finds the reads that show what is left of the key in the end: the final ones. In a history that marks none,
// the last read of a set counts as one, as it does for Jepsen.
func (a *audit) findLast() {
	jepsenSet := !a.keys.end().marked && a.keys.spec.fast == sets
	for i := range int32(len(a.object.Ops)) {
		if a.object.Ops[i].Kind == linear.Read && (jepsenSet || a.keys.isFinal(a.pair(i))) {
			a.last = append(a.last, i)
		}
	}
	if jepsenSet && len(a.last) > 0 {
		a.last = a.last[len(a.last)-1:]
	}
	a.findReached()
}

// cutoff returns the event before which a write must have been in place for the last reads to show that it is gone.
func (a *audit) cutoff() int64 {
	switch {
	case len(a.last) == 0:
		return -1
	case a.keys.end().marked:
		return a.object.Ops[a.last[len(a.last)-1]].Call
	}
	return a.object.Ops[a.last[0]].Call // a later write may still be on its way
}

// behind reports whether the last reads came from nodes that had not got as far as a write, while others had. Then they
// do not show that it is gone.
func (a *audit) behind(write int32) bool {
	revision := a.pair(write).Revision
	return a.reached < revision && revision <= a.keys.end().revision
}

// findReached compares the last reads with the writes. A read with the revision of a write of its key says nothing
// about its node: some systems return with a value when it was written.
func (a *audit) findReached() {
	written := map[int64]bool{0: true}
	for i := range a.object.Ops {
		if !a.object.Ops[i].Kind.Observes() {
			written[a.pair(int32(i)).Revision] = true
		}
	}
	for _, i := range a.last {
		if a.reached = max(a.reached, a.pair(i).Revision); written[a.pair(i).Revision] {
			a.reached = linear.Never
		}
	}
}
