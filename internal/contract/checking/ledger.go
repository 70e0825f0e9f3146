package checking

import "github.com/capsize-dev/capsize/harness/history"

// Ledger says what a checker did with each operation of a history.
type Ledger struct {
	Pairs   []history.Pair
	Uses    []Use          // by position in Pairs
	Reasons map[int]string // of the skipped responses
}

// Use is what a checker did with a response.
type Use uint8

// The uses of a response.
const (
	Unused Use = iota
	UsedWhole
	UsedOutcome
	Skipped
)

// IsFor reports whether the ledger, which may be nil, was made for a history. A checker that passes a modified history to another checker
// returns a ledger that says nothing about the original.
func (l *Ledger) IsFor(h history.History) bool {
	return l != nil && len(l.Pairs) == len(h.Pairs) && (len(h.Pairs) == 0 || &l.Pairs[0] == &h.Pairs[0])
}
