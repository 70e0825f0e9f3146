package linear

import (
	"cmp"
	"slices"
)

// SortElements makes a list of a set that only grows, if every element was added once: the set is linearizable if and
// only if the list is, and so is its history with other times.
//
// If the reads fit one set, each contains the smaller ones. So the elements that more reads have come first, and among
// equals those that were added first. Then each read begins with what the smaller ones returned.
//
// Cost: O(n log n) plus the total length of the reads.
func (o *Object) SortElements() {
	reads, added := make([]int32, o.Values+1), resized(nil, o.Values, int32(len(o.Ops)))
	for _, e := range o.Elements {
		reads[e]++
	}
	order := make([]int32, o.Values)
	for e := range order {
		order[e] = int32(e)
	}
	for i := len(o.Ops) - 1; i >= 0; i-- {
		if o.Ops[i].Kind == Append {
			added[o.Ops[i].Value] = int32(i)
		}
	}
	slices.SortFunc(order, func(a, b int32) int {
		return cmp.Or(cmp.Compare(reads[b], reads[a]), cmp.Compare(added[a], added[b]), cmp.Compare(a, b))
	})
	// The reads that have an element are in[from[e]:from[e+1]].
	from, total := reads, int32(0)
	for e, n := range from {
		from[e], total = total, total+n
	}
	in := make([]int32, total)
	next := slices.Clone(from)
	for i := range o.Ops {
		if o.Ops[i].Kind == Read {
			for _, e := range o.Seen(i) {
				in[next[e]] = int32(i)
				next[e]++
			}
		}
	}
	filled := make([]int32, len(o.Ops))
	for _, e := range order {
		for _, i := range in[from[e]:from[e+1]] {
			o.Elements[o.Ops[i].From+filled[i]] = e
			filled[i]++
		}
	}
}
