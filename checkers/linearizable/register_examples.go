package linearizable

import (
	"fmt"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/words"
)

// witnessOf returns the operation that shows that a value was in place at a time: its write, if that had returned.
func (r *registerAudit) witnessOf(v value, at int64) int32 {
	if w := r.values[v].writer; r.object.Ops[w].Return < at {
		return w
	}
	return r.values[v].placer
}

// older explains an operation that saw an old value after another one had shown a newer one.
func (r *registerAudit) older(i int32, old value, shown int32, newer value) example {
	op, before := r.op(i), r.op(shown)
	e := example{sentence: fmt.Sprintf("%s, %s.", &op, op.After(&before)), missed: new(before.Recorded.Index)}
	if from, replaced := r.from(newer); replaced && from == old && op.op.Kind == CAS {
		e.sentence, e.missed = r.rivals(i, newer)
		shown = r.witnessOf(newer, linear.Never)
	}
	proof := append(r.evidence(old), i, shown, r.values[newer].writer)
	if r.values[newer].head == r.values[old].head {
		v := newer
		for range r.values[newer].depth - r.values[old].depth {
			proof = append(proof, r.values[v].writer)
			v, _ = r.from(v)
		}
	}
	e.ops = r.operations(proof...)
	return e
}

// rivals explains a compare-and-set that replaced the same value as the one that wrote newer, whose Index it returns.
func (r *registerAudit) rivals(i int32, newer value) (sentence string, missed *int) {
	op, rival := r.op(i), r.op(r.values[newer].writer)
	var source *Operation
	if w := r.values[r.object.Ops[i].From].writer; w >= 0 {
		source = new(r.op(w))
	}
	sentence = bothReplaced(&rival, &op, source)
	if rival.Pending {
		seen := r.op(r.values[newer].placer)
		sentence += fmt.Sprintf(" The first compare-and-set must have taken effect, because %s.", &seen)
	}
	return sentence, new(rival.Recorded.Index)
}

// evidence returns operations that show since when a value was in place at the latest. A read of nothing needs no
// delete to be older than what came after all of them.
func (r *registerAudit) evidence(v value) []int32 {
	if r.isDelete(v) {
		return nil
	}
	proof := []int32{r.values[v].writer}
	for range r.values[v].depth {
		if r.values[v].placed == r.values[v].since {
			break
		}
		v, _ = r.from(v)
		proof = append(proof, r.values[v].writer)
	}
	return append(proof, r.values[v].placer)
}

// gone explains a write that is gone in the end, although an operation shows that it took effect.
func (r *registerAudit) gone(write, shown int32) example {
	last := r.last[len(r.last)-1]
	left := r.object.Ops[last].Value
	w, read := r.op(write), r.op(last)
	what := w.String()
	if write != shown {
		seen := r.op(shown)
		what = fmt.Sprintf("%s never completed, and %s", w.Title(), &seen)
	}
	noun := "write"
	if w.op.Kind == Delete {
		noun = "delete"
	}

	result := "returned the older value " + Spell(read.Output)
	if read.Output == nil {
		result = "found no value"
	}

	return example{
		ops: r.operations(append(r.evidence(left), write, shown, last)...),
		sentence: fmt.Sprintf("%s, but the %s was lost. %s (%s) %s.",
			what, noun, words.Upper(words.Whose(*read.Recorded, "final read")), read.When(), result),
	}
}

// spuriousProof returns the operations that show that a compare-and-set should have found its value. Other writes that might seem to
// have replaced the value come with the operations that prove that they came earlier.
func (r *registerAudit) spuriousProof(i int32) []int32 {
	mismatch := &r.object.Ops[i]
	v := &r.values[mismatch.Value]
	proof := []int32{v.writer, v.placer, i}
	for w, o := range r.object.Ops {
		overlaps := !o.Kind.Observes() && o.Return > v.called && o.Call < mismatch.Return
		if overlaps && !r.failed(int32(w)) {
			proof = append(proof, int32(w), r.values[o.Value].placer)
		}
	}
	return proof
}

// spurious explains a compare-and-set that did not find the value that was there.
func (r *registerAudit) spurious(i int32) example {
	op, write := r.op(i), r.op(r.values[r.object.Ops[i].Value].writer)
	return example{
		ops:      r.operations(r.spuriousProof(i)...),
		sentence: fmt.Sprintf("%s, although %s had taken effect and had not been overwritten.", &op, write.Title()),
		missed:   new(write.Recorded.Index),
	}
}

// phantom explains an operation that found a value that no operation can have written.
func (r *registerAudit) phantom(i int32) example {
	op := r.op(i)
	return example{ops: []Operation{op}, sentence: fmt.Sprintf("%s, but no operation could have written that value.", &op)}
}
