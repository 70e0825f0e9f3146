package consistency

import (
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/checking"
)

// Ledger is a checker's record of the responses that it used. A response is an operation that succeeded, or whose condition failed.
// harness.Judge does not call a history valid if the ledger lacks a response, so a checker that skips what it does not understand cannot
// pass it by accident.
//
// The methods take the position of an operation in [history.History].Pairs. They ignore operations without a response, and are not
// safe for concurrent use.
type Ledger struct {
	entries checking.Ledger
}

// NewLedger returns an empty ledger for the history that a checker was given.
func NewLedger(h history.History) *Ledger {
	return &Ledger{checking.Ledger{Pairs: h.Pairs, Uses: make([]checking.Use, len(h.Pairs)), Reasons: map[int]string{}}}
}

// Use records that the checker examined the outcome and the result of an operation.
func (l *Ledger) Use(op int) { l.entries.Uses[op] = checking.UsedWhole }

// UseOutcome records that the checker examined the outcome of an operation that needs no result, such as a write. If the operation has
// a result nevertheless, it must repeat the input or be of the type that most operations of its function return.
func (l *Ledger) UseOutcome(op int) { l.entries.Uses[op] = checking.UsedOutcome }

// Skip records why the checker did not examine a response, in a clause without a full stop. The verdict can still be valid, but it
// then states the reason.
func (l *Ledger) Skip(op int, reason string) {
	l.entries.Uses[op] = checking.Skipped
	l.entries.Reasons[op] = reason
}

// Entries returns what was recorded, for the judge. It returns nil for a nil ledger. The type of its result is not part of the API.
func (l *Ledger) Entries() *checking.Ledger {
	if l == nil {
		return nil
	}
	return &l.entries
}
