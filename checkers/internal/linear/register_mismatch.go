package linear

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// spuriousFailures looks for compare-and-sets that failed although the register had the expected value all the time: an
// operation on it returned before their call, and another one was called after their return.
func (z *Zones) spuriousFailures() {
	ops := z.object.Ops
	for i := range ops {
		o := &ops[i]
		if o.Kind != CASMismatch {
			continue
		}
		c := &z.clusters[o.From]
		last := max(c.last, c.next) // they are sorted by call
		if last < 0 || ops[last].Call < o.Return {
			continue
		}
		witness := []int32{int32(i), last}
		if o.From != 0 {
			if c.first < 0 || ops[c.first].Return > o.Call {
				continue
			}
			witness = append(witness, z.orWriter(c.first, func(w *Op) bool { return w.Return < o.Call }))
		}
		if !z.note(Spurious, witness...) {
			return
		}
	}
}

// insertMismatches puts the failed compare-and-sets into a legal order of the other operations: each at the first place
// at which real time allows it and the value is not the expected one. It returns nil if one of them has no such place.
//
// Cost: O(n log n).
func insertMismatches(o *Object, order []int32) []int32 {
	ops, n := o.Ops, len(order)
	// A place is the number of operations before it. By place: the latest call before it, the first return after it,
	// and the first place after it at which the value is another one.
	calls, returns, changes := make([]int64, n+1), make([]int64, n+1), make([]int, n+1)
	value := func(place int) int32 {
		if place == 0 {
			return 0
		}
		return ops[order[place-1]].Value
	}
	calls[0], returns[n], changes[n] = math.MinInt64, Never, n+1
	for p := range n {
		calls[p+1] = max(calls[p], ops[order[p]].Call)
	}
	for p := n - 1; p >= 0; p-- {
		returns[p] = min(returns[p+1], ops[order[p]].Return)
		if changes[p] = changes[p+1]; value(p) != value(p+1) {
			changes[p] = p + 1
		}
	}
	var failed []int32
	for i := range ops {
		if ops[i].Kind == CASMismatch {
			failed = append(failed, int32(i))
		}
	}
	places := make(map[int32]int, len(failed))
	returned, earliest := byReturn(ops, failed), 0 // not before those that had returned
	for _, i := range failed {
		for ; ops[returned[0]].Return < ops[i].Call; returned = returned[1:] {
			earliest = max(earliest, places[returned[0]])
		}
		p := max(earliest, sort.Search(n, func(p int) bool { return returns[p] > ops[i].Call }))
		if value(p) == ops[i].From {
			p = changes[p]
		}
		if p > n || calls[p] > ops[i].Return {
			return nil
		}
		places[i] = p
	}
	slices.SortStableFunc(failed, func(a, b int32) int { return cmp.Compare(places[a], places[b]) })
	all := make([]int32, 0, n+len(failed))
	for p := range n + 1 {
		for ; len(failed) > 0 && places[failed[0]] == p; failed = failed[1:] {
			all = append(all, failed[0])
		}
		if p < n {
			all = append(all, order[p])
		}
	}
	return all
}
