package harness

import (
	"math/bits"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// Proof shows why one operation was wrong. Operations are named by their Index in the history.
type Proof struct {
	Wrong       int    `json:"wrong"`
	Ops         []int  `json:"ops"` // with the wrong one
	Key         string `json:"key,omitempty"`
	Explanation string `json:"explanation"`
	Focus       Focus  `json:"focus,omitzero"`
}

// Focus is the part of a counterexample that its explanation is about. A checker may leave it empty: reports then quote
// the explanation instead of summarizing it.
type Focus struct {
	// Missed is the Index of the operation that wrote or returned a newer state than the wrong operation found. It is
	// nil if no single operation contradicts the wrong one in this way.
	Missed *int `json:"missed,omitempty"`
	// Elements are elements of lists or sets. A report that shortens a list shows them, or says that they are absent.
	Elements []any `json:"elements,omitempty"`
	// Did describes the part of a successful operation that matters in this example, by the operation's Index. Each text replaces
	// the operation's [Phrase], and has no placeholders: "delivered 30 at offset 3".
	Did map[int]string `json:"did,omitempty"`
}

// MaxProofs is how many proofs a [Finding] keeps.
const MaxProofs = 100

// WorthProving tells a checker whether to make a proof for the nth wrong operation that it finds: for each at first, and
// then for ever fewer, since few are kept.
func WorthProving(n int) bool { return n%(1<<bits.Len(uint(n/(MaxProofs+1)))) == 0 }

// Spread returns at most so many elements of a list, at even distances.
func Spread[T any](all []T, most int) []T {
	if len(all) <= most {
		return all
	}
	some := make([]T, most)
	for i := range some {
		some[i] = all[i*len(all)/most]
	}
	return some
}

func keptProofs(all []Proof) []Proof {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b Proof) int { return a.Wrong - b.Wrong })
	return Spread(slices.CompactFunc(all, func(a, b Proof) bool { return a.Wrong == b.Wrong }), MaxProofs)
}

// WithExample returns the finding with one of its proofs as its example.
func (f Finding) WithExample(p Proof, h history.History, events []Event) Finding {
	f.Key, f.Explanation, f.Impossible = p.Key, p.Explanation, p.Wrong
	f.Focus = p.Focus
	f.show(operationsOf(p, h), h.Strikes)
	f.attach(events)
	return f
}

// operationsOf returns the operations of a proof, in the order of their invocations.
func operationsOf(p Proof, h history.History) []history.Pair {
	var ops []history.Pair
	for _, index := range slices.Sorted(slices.Values(p.Ops)) {
		if op := h.Find(index); op != nil {
			ops = append(ops, *op)
		}
	}
	return ops
}
