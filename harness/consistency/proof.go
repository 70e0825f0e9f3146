package consistency

import (
	"math/bits"
	"slices"
)

// Proof shows why one operation was wrong. Operations are named by their Index in the history.
type Proof struct {
	Wrong       int    `json:"wrong"`
	Ops         []int  `json:"ops"` // with the wrong one
	Key         string `json:"key,omitempty"`
	Explanation string `json:"explanation"`
	Focus       Focus  `json:"focus,omitzero"`
	// IsWorst marks the operation whose figure the finding's summary quotes, such as the stalest read.
	IsWorst bool `json:"worst,omitempty"`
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

// MaxProofs is how many proofs a [record.Finding] keeps.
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

// Phrase is how reports describe a successful operation of one function. Each text follows the name of the node that
// responded, so it is a verb phrase in the past tense: "dequeued {output} from {key}" becomes "n2 dequeued 7 from k3".
//
// The placeholders are {key}, {input} and {output}; {old} and {new} for an input that is a pair; and {op} for the whole
// operation, such as "dequeue → 7". Reports already have phrases for read, write, cas, delete, append, add and txn. Any
// other function without a phrase is described as "acknowledged {op}". A phrase affects no verdict and no metric.
type Phrase struct {
	Text string `json:"text"`
	// IfEmpty replaces Text if the operation returned nil. Set it for a function that fetches a value, where nil means that
	// there was none.
	IfEmpty string `json:"if_empty,omitempty"`
	// IfFalse replaces Text if the operation returned false.
	IfFalse string `json:"if_false,omitempty"`
	// IfValue replaces Text if the operation returned anything but nil, false or true.
	IfValue string `json:"if_value,omitempty"`
}

// SpreadProofs is [Spread] for proofs in the order of their operations. It keeps the worst one.
func SpreadProofs(all []Proof, most int) []Proof {
	some := Spread(all, most)
	isWorst := func(p Proof) bool { return p.IsWorst }
	if worst := slices.IndexFunc(all, isWorst); worst >= 0 && most > 0 && !slices.ContainsFunc(some, isWorst) {
		some[worst*most/len(all)] = all[worst]
	}
	return some
}
