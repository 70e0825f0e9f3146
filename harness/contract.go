package harness

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/internal/contain"
	"github.com/capsize-dev/capsize/internal/secret"
)

// ErrUnsupported is wrapped by the error of a client if the server, or the client itself, says that it lacks the operation. It says
// nothing about the outcome: if the call certainly had no effect, the error must also wrap [ErrNotApplied].
var ErrUnsupported = errors.New("unsupported operation")

// ErrMalformed is wrapped by the error of a client if the server reported success, but its response holds no valid result.
var ErrMalformed = errors.New("invalid response")

// Transcriber is an optional interface of a [Client], with which a broken [Clause] is shown in the terms of the server's protocol.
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

	// Value, if set, returns the argument of Call. With Outcome, it lets a clause depend on the results of earlier clauses.
	Value func() any
	// Outcome, if set, gets the result of a successful call, and returns the outcome to look for in Want and Tolerated.
	Outcome func(result any) string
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

// Response is what the call of a [Clause] got. Its texts are single lines without secrets.
type Response struct {
	Outcome string
	Request string
	Text    string

	result any
	err    error
}

// In reports whether the response has one of the outcomes.
func (r Response) In(outcomes []string) bool {
	return slices.Contains(outcomes, r.Outcome) || r.succeeded() && slices.Contains(outcomes, CallSucceeded)
}

func (r Response) succeeded() bool { return r.err == nil && r.Outcome != CallMismatch }

// Examiner makes the calls of clauses on one node, one at a time, with the clients that the load would use.
type Examiner struct {
	node    Node
	invoke  Invoker
	timeout time.Duration
	secrets *secret.Redactor
	clients [2]Client     // nil until they are needed
	catchUp time.Duration // how much longer it may wait for a stale node, in all
}

// NewExaminer returns an examiner for a node of the test's cluster. The caller must close it.
func NewExaminer(test Test, node Node) *Examiner {
	return newExaminer(test, node, secretsOf(test.Target, test.Env), test.OpTimeout)
}

func newExaminer(test Test, node Node, secrets *secret.Redactor, catchUp time.Duration) *Examiner {
	return &Examiner{node: node, invoke: test.Workload.Invoke, timeout: test.OpTimeout, secrets: secrets, catchUp: catchUp}
}

// catchUpInterval is the pause before a call is repeated because its response may be stale.
const catchUpInterval = 50 * time.Millisecond

// Try makes the call of a clause. While the response looks stale and the call has changed nothing, it is repeated for a limited time.
func (e *Examiner) Try(ctx context.Context, c Clause) Response {
	for {
		response := e.call(ctx, c)
		unchanged := response.Outcome == CallMismatch || response.err == nil && !slices.Contains(c.Want, CallMismatch)
		if response.In(c.Want) || !response.In(c.Tolerated) || !unchanged {
			return response
		}
		if e.catchUp <= 0 || !Wait(ctx, catchUpInterval) {
			return response
		}
		e.catchUp -= catchUpInterval
	}
}

func (e *Examiner) call(ctx context.Context, c Clause) Response {
	ctx, cancel := context.WithTimeout(ctx, e.timeout)
	defer cancel()
	if c.Value != nil {
		c.Call.Value = c.Value()
	}
	slot := &e.clients[0]
	if c.Second {
		slot = &e.clients[1]
	}
	if *slot == nil {
		client, err := contain.Call(ctx, Grace, e.node.Dial)
		if err != nil {
			return e.describe(c.Call, Response{Outcome: CallFailed, err: err})
		}
		*slot = client
	}

	client := *slot
	response, err := contain.Call(ctx, Grace, func(ctx context.Context) (Response, error) {
		result, err := e.invoke(ctx, client, c.Call)
		response := Response{Outcome: outcomeOf(result, err), result: result.Value, err: err}
		if t, ok := client.(Transcriber); ok {
			response.Request, response.Text = t.LastExchange()
		}
		return response, nil
	})
	if err != nil {
		response = Response{Outcome: CallUnknown, err: err}
	}

	// As in the load, a client that may still get a late response is not used again.
	if response.Outcome == CallUnknown {
		closeClient(slot)
	}
	response = e.describe(c.Call, response)
	if c.Outcome != nil && response.err == nil {
		response.Outcome = c.Outcome(response.result)
	}
	return response
}

func outcomeOf(result Result, err error) string {
	switch {
	case errors.Is(err, ErrUnsupported):
		return CallUnsupported
	case errors.Is(err, ErrMalformed):
		return CallMalformed
	case errors.Is(err, ErrConditionFailed), err == nil && result.Value == false:
		return CallMismatch
	case errors.Is(err, ErrNotApplied):
		return CallFailed
	case err != nil:
		return CallUnknown
	}
	return compactJSON(result.Value)
}

func compactJSON(value any) string {
	text, _ := json.Marshal(value) // history.Op allows only types that JSON has
	return string(text)
}

// describe fills in the texts that the client did not provide, and makes all of them fit for output.
func (e *Examiner) describe(call Call, r Response) Response {
	if r.Request == "" {
		r.Request = call.F + " " + call.Key
		if call.Value != nil {
			r.Request += " " + compactJSON(call.Value)
		}
	}
	switch {
	case r.Text != "":
	case r.err != nil:
		r.Text = r.err.Error()
	case r.Outcome == "null" && call.Value != nil:
		r.Text = CallSucceeded
	default:
		r.Text = r.Outcome
	}

	r.Request = e.quote(r.Request)
	r.Text = e.quote(r.Text)
	r.Outcome = e.quote(r.Outcome)
	return r
}

// maxQuoted is how many bytes of a request or a response are kept.
const maxQuoted = 200

func (e *Examiner) quote(text string) string {
	text = strings.Join(strings.Fields(e.secrets.Redact(text)), " ")
	if len(text) > maxQuoted {
		text = text[:maxQuoted] + "…"
	}
	return strings.ToValidUTF8(text, "")
}

// Close closes the examiner's clients.
func (e *Examiner) Close() {
	for i := range e.clients {
		closeClient(&e.clients[i])
	}
}

func closeClient(slot *Client) {
	client := *slot
	if client == nil {
		return
	}
	*slot = nil

	ctx, cancel := context.WithTimeout(context.Background(), Grace)
	defer cancel()
	_ = contain.Do(ctx, 0, func(context.Context) error { return client.Close() })
}
