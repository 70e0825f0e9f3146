package sessions

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// Ranks returns the ranks of the operations on a list, or on a set with [linear.Object.SortElements]. It returns nil
// unless each element is added once and all reads are prefixes of the longest one.
func Ranks(o *linear.Object, ordered bool) []int32 {
	adds := make([]int, o.Values)
	var longest []int32
	for i := range o.Ops {
		if op := &o.Ops[i]; op.Kind == linear.Append {
			adds[op.Value]++
		} else if len(o.Seen(i)) > len(longest) {
			longest = o.Seen(i)
		}
	}

	wasRead := make([]bool, len(longest)+1) // by length
	for i := range o.Ops {
		if o.Ops[i].Kind != linear.Read {
			continue
		}
		if !slices.Equal(o.Seen(i), longest[:len(o.Seen(i))]) {
			return nil
		}
		wasRead[len(o.Seen(i))] = true
	}

	// The elements of a set that first appear in the same read may have been added in any order.
	lengths := make([]int32, o.Values) // by element: the length at which it appears
	length := 0
	for at, e := range slices.Backward(longest) {
		if adds[e] != 1 || lengths[e] > 0 {
			return nil
		}
		if ordered || wasRead[at+1] {
			length = at + 1
		}
		lengths[e] = int32(length)
	}

	ranks := make([]int32, len(o.Ops))
	for i := range o.Ops {
		switch op := &o.Ops[i]; {
		case op.Kind == linear.Read:
			ranks[i] = 2 * int32(len(o.Seen(i)))
		case lengths[op.Value] > 0:
			ranks[i] = 2*lengths[op.Value] - 1
		case op.Pending():
			ranks[i] = -1
		default:
			ranks[i] = 2*int32(len(longest)) + 1
		}
	}
	return ranks
}
