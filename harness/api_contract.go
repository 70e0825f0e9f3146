package harness

import (
	"cmp"
	"errors"
)

// ErrUnsupported is wrapped by the error of a client if the server, or the client itself, says that it lacks the operation. It says
// nothing about the outcome: if the call certainly had no effect, the error must also wrap [ErrNotApplied].
var ErrUnsupported = errors.New("unsupported operation")

// ErrMalformed is wrapped by the error of a client if the server reported success, but its response holds no valid result.
var ErrMalformed = errors.New("invalid response")

// Transcriber is an optional interface of a [Client], with which a broken [Clause] and the proof of a finding are
// shown in the terms of the server's protocol.
type Transcriber interface {
	// LastExchange returns the request and the response of the last call. The response is empty if none arrived. The harness removes
	// secrets from both, and then shortens them.
	LastExchange() (request, response string)
}

// Clause is a rule of a workload's contract, with a call that tests it. A contract is what the workload assumes about the meaning of
// each operation. A server that misunderstands a request would otherwise be blamed for losing data.
//
// Want and Tolerated hold outcomes: the result of a call as compact JSON, or one of the constants such as [CallMismatch].
type Clause struct {
	Rule   string // a sentence without its full stop
	Call   Call
	Tests  string // the operation that the clause is about; "" means Call.F
	Second bool   // the call is made by a second client

	Want []string // from a correct server that has applied all earlier calls
	// Tolerated are the outcomes that staleness or a bug of the server can explain. Those are for the load and its checker to find.
	Tolerated []string
	// Breach says what the server did if the outcome is neither wanted nor tolerated, such as "accepted a stale token".
	Breach string
	// Effect, if set, is a read that holds if the call has taken effect. A call that succeeded instead of being
	// rejected is then a violation. Without that proof, the client may only have mistaken a rejection for a success.
	Effect *Clause
	// Required refuses the run after a breach, even if the workload could do without the operation. It is for a breach that shows a
	// mistake in the plan.
	Required bool

	// Value, if set, returns the argument of Call. With Outcome, it lets a clause depend on the results of earlier clauses.
	Value func() any
	// Outcome, if set, gets the result of a successful call, and returns the outcome to look for in Want and Tolerated.
	Outcome func(result any) string

	// Witness is for the second clause of a contract, which is its first write. These clauses all hold as long as that write has had no
	// effect, however often they are tried, and one of them is broken afterwards. Nil stands for the contract's first clause.
	Witness []Clause
}

// Operation returns the operation that the clause is about.
func (c Clause) Operation() string { return cmp.Or(c.Tests, c.Call.F) }

// The outcomes of a [Clause]'s call that are not results.
const (
	CallSucceeded   = "success"  // with any result
	CallMismatch    = "mismatch" // see [ErrConditionFailed]; also the result false
	CallFailed      = "fail"
	CallUnknown     = "info"
	CallUnsupported = "unsupported"
	CallMalformed   = "invalid response"
)
