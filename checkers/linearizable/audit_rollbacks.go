package linearizable

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/words"
)

// A read may return the value of an indeterminate write that the system later rolls back, as on a deposed primary. The operations that
// then find the register without that value look like stale reads, lost updates and spurious failures, but the wrong operation is the
// read. This file only decides which operation is blamed: the history is illegal either way.
//
// A replica that lags looks the same as a rollback if the write is overwritten before any client reads it again.

// rollback is the evidence that an indeterminate write was undone.
type rollback struct {
	// shownBy is an operation that found the register without the value, or an acknowledged write that had taken its place.
	shownBy int32
	isRival bool // it is that write
}

// rollbackFinder has the facts about a register that no rollback can change.
type rollbackFinder struct {
	*registerAudit
	lastRead   []int32 // by value: the read that was invoked last, or -1
	successor  []int32 // by value: an acknowledged compare-and-set that replaced it, or -1
	committed  []bool  // by value: it was acknowledged or is in the final state, or such a value was built on it
	acked      []int32 // the acknowledged writes, by invocation
	firstAcked []int32 // by position in acked: of the writes from there on, the one that completed first
	// lastCommitted is the latest invocation of an operation that wrote or returned a committed value.
	lastCommitted int64
}

// findRollbacks finds the values that were read and then rolled back.
func (r *registerAudit) findRollbacks() {
	f := rollbackFinder{registerAudit: r}
	f.indexOperations()
	f.findCommitted()

	r.rollbacks = map[value]rollback{}
	for n := range r.values {
		v, w := value(n), &r.values[n]
		if w.writer < 0 || w.placer < 0 || w.twice || f.committed[v] || r.failed(w.writer) || r.isDelete(v) {
			continue
		}
		if found, ok := f.contradictionOf(v); ok {
			r.rollbacks[v] = found
		} else if found, ok := f.rivalOf(v); ok {
			r.rollbacks[v] = found
		}
	}
	r.forgiveRollbacks()
}

func (r *registerAudit) isRolledBack(v value) bool {
	_, found := r.rollbacks[v]
	return found
}

// forgiveRollbacks withdraws the blame from the compare-and-sets that overlooked only a value that was rolled back, or wrote one.
func (r *registerAudit) forgiveRollbacks() {
	if len(r.rollbacks) == 0 {
		return
	}
	heirs := r.heirs()
	for n := range r.values {
		v, w := value(n), &r.values[n]
		switch from, _ := r.from(v); {
		case r.isRolledBack(v):
			w.beaten = absent
		case !r.isRolledBack(w.beaten):
		case heirs[from] != v:
			w.beaten = heirs[from]
		default:
			w.beaten = r.newer(from, w.called)
		}
	}
}

func (f *rollbackFinder) indexOperations() {
	ops := f.object.Ops
	f.lastRead = slices.Repeat([]int32{-1}, len(f.values))
	f.successor = slices.Clone(f.lastRead)
	for n := range ops {
		switch i, o := int32(n), &ops[n]; {
		case o.Kind == linear.Read:
			f.lastRead[o.Value] = i
		case o.Kind == linear.CASMismatch || o.Pending() || f.failed(i):
		default:
			f.acked = append(f.acked, i)
			if o.Kind == linear.CAS {
				f.successor[o.From] = i
			}
		}
	}

	f.firstAcked = slices.Clone(f.acked)
	for n := len(f.acked) - 2; n >= 0; n-- {
		if later := f.firstAcked[n+1]; ops[later].Return < ops[f.acked[n]].Return {
			f.firstAcked[n] = later
		}
	}
}

func (f *rollbackFinder) findCommitted() {
	f.committed = make([]bool, len(f.values))
	for _, i := range slices.Concat(f.acked, f.last) {
		for v, more := f.object.Ops[i].Value, true; more && !f.committed[v]; v, more = f.from(v) {
			f.committed[v] = true
		}
	}
	for v, i := range f.successor { // from misses those whose new value was written several times
		f.committed[v] = f.committed[v] || i >= 0
	}

	for i := range f.object.Ops {
		if o := &f.object.Ops[i]; o.Kind != linear.CASMismatch && !o.Pending() && f.committed[o.Value] {
			f.lastCommitted = o.Call
		}
	}
}

// overwriter returns the acknowledged write that was the first to overwrite a value for certain, or -1.
func (f *rollbackFinder) overwriter(v value) int32 {
	n := sort.Search(len(f.acked), func(n int) bool { return f.object.Ops[f.acked[n]].Call > f.values[v].placed })
	if n == len(f.acked) {
		return -1
	}
	return f.firstAcked[n]
}

// overwritten returns the event after which a value is out of date, whichever indeterminate writes took effect.
func (f *rollbackFinder) overwritten(v value) int64 {
	if i := f.overwriter(v); i >= 0 {
		return f.object.Ops[i].Return
	}
	return linear.Never
}

// lingers reports whether a value was still read after an acknowledged write had overwritten it. The node that served it was then
// behind, so its reads do not show what the rest of the system had.
func (f *rollbackFinder) lingers(v value) bool {
	return f.object.Ops[f.lastRead[v]].Call > f.overwritten(v)
}

// contradictionOf looks for operations that found the register without a value, after it had been read and before it was overwritten.
// If the value was read again after all of them, it has survived, and they are wrong themselves.
func (f *rollbackFinder) contradictionOf(v value) (found rollback, ok bool) {
	ops := f.object.Ops
	first := sort.Search(len(ops), func(i int) bool { return ops[i].Call > f.values[v].placed })
	end := f.overwritten(v)
	var contradictions []int32
	for i := int32(first); int(i) < len(ops) && ops[i].Call < end; i++ {
		if f.contradicts(i, v) {
			contradictions = append(contradictions, i)
		}
	}
	if len(contradictions) == 0 {
		return rollback{}, false
	}

	byCompletion := func(a, b int32) int { return cmp.Compare(ops[a].Return, ops[b].Return) }
	latest := slices.MaxFunc(contradictions, byCompletion)
	if ops[f.lastRead[v]].Call > ops[latest].Return && !f.lingers(v) {
		return rollback{}, false
	}
	// The findings of a run are sorted by time, and the earliest evidence keeps the dirty read ahead of its symptoms.
	return rollback{shownBy: slices.MinFunc(contradictions, byCompletion)}, true
}

// contradicts reports whether an operation, invoked after a value had been read, is correct only if that value was rolled back.
func (f *rollbackFinder) contradicts(i int32, v value) bool {
	o, w := &f.object.Ops[i], &f.values[v]
	switch {
	case o.Kind == linear.CASMismatch:
		return o.Value == v && f.isSpurious(i)
	case o.Kind == linear.Read:
		from, replaced := f.from(v)
		older := &f.values[o.Value]
		isOlder := older.placed < w.called || replaced && from == o.Value
		return isOlder && o.Value != v && !older.twice && !f.unwritten(o.Value) && !f.lingers(o.Value)
	case o.Kind == linear.CAS && !o.Pending():
		// It found a value that had been in place before the read. Unlike a read, it cannot have come from a replica that lags.
		older := &f.values[o.From]
		isOlder := older.placed < f.object.Ops[w.placer].Call
		return isOlder && !older.twice && !f.unwritten(o.From) && o.Call < f.overwritten(o.From)
	}
	return false
}

// rivalOf looks for an acknowledged write that had taken the place of the indeterminate compare-and-set that wrote a value. That
// compare-and-set is a lost update only if its value stayed.
func (f *rollbackFinder) rivalOf(v value) (found rollback, ok bool) {
	from, replaced := f.from(v)
	if !replaced || f.values[from].twice {
		return rollback{}, false
	}
	if f.lastCommitted < f.object.Ops[f.lastRead[v]].Call && !f.lingers(v) {
		return rollback{}, false
	}

	rival := f.successor[from]
	if rival < 0 && f.overwritten(from) < f.values[v].called {
		rival = f.overwriter(from)
	}
	return rollback{shownBy: rival, isRival: true}, rival >= 0
}

// dirty explains a read of a value that was rolled back.
func (r *registerAudit) dirty(i int32) example {
	v := r.object.Ops[i].Value
	w, found := &r.values[v], r.rollbacks[v]
	shown := &r.object.Ops[found.shownBy]
	read, write, other := r.op(i), r.op(w.writer), r.op(found.shownBy)

	proof := []int32{w.writer, i, found.shownBy}
	if !found.isRival && r.object.Ops[i].Return > shown.Call || shown.Kind == linear.CAS {
		proof = append(proof, w.placer)
	}
	evidence := "Afterwards, " + other.String()
	if i != w.placer && slices.Contains(proof, w.placer) {
		evidence = "After the first read of that value, " + other.String()
	}

	switch from, _ := r.from(v); {
	case found.isRival:
		proof = append(proof, r.values[from].writer, r.values[from].placer)
		evidence = "It cannot have committed, because " + other.String()
	case shown.Kind == linear.CASMismatch:
		proof = append(proof, r.spuriousProof(found.shownBy)...)
	case shown.Kind == linear.CAS:
		proof = append(proof, r.values[shown.From].writer, r.values[shown.From].placer)
	default:
		proof = append(proof, r.values[shown.Value].writer, r.values[shown.Value].placer)
	}
	return example{
		ops:      r.operations(proof...),
		sentence: fmt.Sprintf("%s, but %s was indeterminate and was rolled back. %s.", words.Upper(read.String()), write.Title(), evidence),
	}
}
