package linearizable

import (
	"slices"
	"sort"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/history"
)

// registerAudit is the audit of a register.
type registerAudit struct {
	*audit
	values   []written        // by number
	slowest  []slowestWrites  // by invocation of the last of them
	placed   []value          // those that were in place and are not gone in the end, in the order in which they came
	ranked   bool             // the revisions of writes agree with real time: they tell which value is newer
	sessions map[int]*session // by process
	deletes  []int32          // the operations that take the value away: each has a value of its own, without a text
	hides    bool             // some acknowledged write was overwritten: nobody knows if it was there until then
	// mismatches holds the compare-and-sets whose condition failed, by the identity of the value that they did not write. It is nil
	// until it is needed.
	mismatches map[any]int32
	rollbacks  map[value]rollback // the indeterminate writes that were read and then undone
}

// slowestWrites are two values, of those whose writes were called by some time: the last ones to be in place.
type slowestWrites struct {
	called       int64
	last, second value
}

// session is what a process knows: the operations by which it wrote the newest value, and read the newest one; or -1.
type session struct{ wrote, read int32 }

func (r *registerAudit) sessionOf(i int32) *session {
	process := r.pair(i).Process
	if r.sessions[process] == nil {
		r.sessions[process] = &session{-1, -1}
	}
	return r.sessions[process]
}

// auditRegister reports whether it could tell of every operation whether it was wrong.
func (a *audit) auditRegister() (whole bool) {
	r := registerAudit{audit: a, sessions: map[int]*session{}}
	r.tellDeletes()
	r.values = make([]written, a.object.Values)
	r.index()
	r.seeDeletes()
	r.findGone()
	r.sortPlaced()
	r.findSlowest()
	r.link()
	r.findRollbacks()
	for i := range a.object.Ops {
		switch o := &a.object.Ops[i]; o.Kind {
		case linear.Read:
			r.read(int32(i))
		case linear.CASMismatch:
			r.mismatch(int32(i))
		default:
			r.write(int32(i))
		}
	}
	return !slices.ContainsFunc(r.values, func(v written) bool { return v.twice })
}

func (r *registerAudit) read(i int32) {
	o := &r.object.Ops[i]
	v := &r.values[o.Value]
	switch {
	case v.twice:
		return
	case r.unwritten(o.Value):
		r.note(PhantomRead, i, func() example { return r.phantom(i) })
		r.blameMismatch(i)
		return
	case o.Return < v.called:
		r.note(FutureRead, i, func() example { return r.future(i, v.writer) })
		return
	}
	if r.isRolledBack(o.Value) {
		r.note(DirtyRead, i, func() example { return r.dirty(i) })
	}
	if newer := r.newer(o.Value, o.Call); newer != absent {
		by := r.pair(i).Call - r.pair(r.values[newer].placer).Return
		r.noteStale(i, by, func() example { return r.older(i, o.Value, r.witnessOf(newer, o.Call), newer) })
	}
	s := r.sessionOf(i)
	if r.isBefore(o.Value, s.wrote) {
		r.miss(MissedOwnWrite, i, s.wrote)
	}
	if r.isBefore(o.Value, s.read) {
		r.miss(NonMonotonicRead, i, s.read)
	} else if !r.isDelete(o.Value) { // it is not certain which one it saw
		s.read = i
	}
}

// blameMismatch handles a read of a value that nothing wrote. If a compare-and-set would have written that value but reported that its
// condition failed, then that report was wrong.
func (r *registerAudit) blameMismatch(read int32) {
	if r.mismatches == nil {
		r.mismatches = map[any]int32{}
		for i, o := range slices.Backward(r.object.Ops) {
			if o.Kind == linear.CASMismatch {
				_, proposed, _ := history.Two(r.pair(int32(i)).Input)
				r.mismatches[history.Identity(proposed)] = int32(i)
			}
		}
	}

	o := &r.object.Ops[read]
	key := history.Identity(r.texts[o.Value])
	cas, found := r.mismatches[key]
	if found && r.values[o.Value].writer < 0 && r.object.Ops[cas].Call <= o.Return {
		delete(r.mismatches, key) // later reads show nothing new
		r.note(AbortedRead, cas, func() example { return r.aborted(cas, read) })
	}
}

// miss notes a read of a value older than that which its process had written or read before.
func (r *registerAudit) miss(name string, i, shown int32) {
	newer := r.object.Ops[shown].Value
	show := func() example { return r.older(i, r.object.Ops[i].Value, shown, newer) }
	if r.values[newer].gone {
		r.mention(name, i, show)
		return
	}
	r.note(name, i, show)
}

// isBefore reports whether a value is older than that of an operation, if there is one.
func (r *registerAudit) isBefore(v value, i int32) bool {
	return i >= 0 && r.object.Ops[i].Value != v && r.isNewer(r.object.Ops[i].Value, v)
}

func (r *registerAudit) write(i int32) {
	o := &r.object.Ops[i]
	v := &r.values[o.Value]
	if v.writer != i || v.twice || r.refused(o.Value) {
		return
	}
	from, replaced := r.from(o.Value)
	switch {
	case r.failed(i):
		if v.placed < linear.Never {
			r.note(AbortedRead, i, func() example { return r.aborted(i, v.placer) })
		}
	case v.gone && o.Pending():
		r.note(VanishedWrite, i, func() example { return r.gone(i, v.placer) })
	case v.gone && r.isDelete(o.Value):
		r.note(LostDelete, i, func() example { return r.gone(i, i) })
	case v.gone:
		f := r.note(LostWrite, i, func() example { return r.gone(i, i) })
		f.atLeast = f.atLeast || r.hides
	case replaced && !o.Pending() && r.unwritten(from):
		r.note(PhantomRead, i, func() example { return r.phantom(i) })
	case replaced && o.Return < r.values[from].called:
		r.note(FutureRead, i, func() example { return r.future(i, r.values[from].writer) })
	case v.beaten != absent:
		r.note(LostUpdate, i, func() example { return r.older(i, from, r.witnessOf(v.beaten, o.Call), v.beaten) })
	}
	if s := r.sessionOf(i); !o.Pending() && !r.isBefore(o.Value, s.wrote) {
		s.wrote = i
	}
}

func (r *registerAudit) mismatch(i int32) {
	if r.isSpurious(i) && !r.isRolledBack(r.object.Ops[i].Value) {
		r.note(SpuriousFailure, i, func() example { return r.spurious(i) })
	}
}

// isSpurious reports whether no write explains why a compare-and-set did not find the value that it expected.
func (r *registerAudit) isSpurious(i int32) bool {
	o := &r.object.Ops[i]
	v := &r.values[o.Value]
	if v.twice || v.writer < 0 || v.placed >= o.Call {
		return false
	}
	n := sort.Search(len(r.slowest), func(n int) bool { return r.slowest[n].called >= o.Return })
	if n == 0 {
		return false
	}
	other := r.slowest[n-1].last
	if other == o.Value {
		other = r.slowest[n-1].second
	}
	return other == absent || r.settled(other) < v.called
}

// findSlowest prepares isSpurious.
func (r *registerAudit) findSlowest() {
	now := slowestWrites{last: absent, second: absent}
	for i := range r.object.Ops {
		o := &r.object.Ops[i]
		if o.Kind != linear.Write && o.Kind != linear.CAS || r.failed(int32(i)) && r.values[o.Value].placer < 0 {
			continue
		}
		now.called = o.Call
		switch later := func(a, b value) bool { return b == absent || r.settled(a) > r.settled(b) }; {
		case o.Value == now.last:
		case later(o.Value, now.last):
			now.last, now.second = o.Value, now.last
		case later(o.Value, now.second):
			now.second = o.Value
		}
		r.slowest = append(r.slowest, now)
	}
}
