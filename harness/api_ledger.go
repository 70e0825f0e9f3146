package harness

import "github.com/capsize-dev/capsize/harness/history"

// Ledger is a checker's record of the responses that it used. A response is an operation that succeeded, or whose condition failed.
// [Judge] does not call a history valid if the ledger lacks a response, so a checker that skips what it does not understand cannot
// pass it by accident.
//
// The methods take the position of an operation in [history.History].Pairs. They ignore operations without a response, and are not
// safe for concurrent use.
type Ledger struct {
	pairs   []history.Pair
	uses    []use
	reasons map[int]string // of the skipped responses
}

// use is what a checker did with a response.
type use uint8

const (
	unused use = iota
	usedWhole
	usedOutcome
	skipped
)

// NewLedger returns an empty ledger for the history that a checker was given.
func NewLedger(h history.History) *Ledger {
	return &Ledger{pairs: h.Pairs, uses: make([]use, len(h.Pairs)), reasons: map[int]string{}}
}

// Use records that the checker examined the outcome and the result of an operation.
func (l *Ledger) Use(op int) { l.uses[op] = usedWhole }

// UseOutcome records that the checker examined the outcome of an operation that needs no result, such as a write. If the operation has
// a result nevertheless, it must repeat the input or be of the type that most operations of its function return.
func (l *Ledger) UseOutcome(op int) { l.uses[op] = usedOutcome }

// Skip records why the checker did not examine a response, in a clause without a full stop. The verdict can still be valid, but it
// then states the reason.
func (l *Ledger) Skip(op int, reason string) {
	l.uses[op] = skipped
	l.reasons[op] = reason
}

// isFor reports whether the ledger was made for a history. A checker that passes a modified history to another checker returns a ledger
// that says nothing about the original.
func (l *Ledger) isFor(h history.History) bool {
	return l != nil && len(l.pairs) == len(h.Pairs) && (len(h.Pairs) == 0 || &l.pairs[0] == &h.Pairs[0])
}
