package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/prose"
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

func (r Response) isRateLimited() bool { return errors.Is(r.err, ErrRateLimited) }

// Examiner makes the calls of clauses on one node, one at a time, with the clients that the load would use.
type Examiner struct {
	node    Node
	invoke  Invoker
	timeout time.Duration
	secrets *secret.Redactor
	clients [2]Client     // nil until they are needed
	catchUp time.Duration // how much longer it may wait for a stale node, in all
	// sendsOnce is set for an application, which may take a repeated value for a repeated request.
	sendsOnce bool
}

// NewExaminer returns an examiner for a node of the test's cluster. The caller must close it.
func NewExaminer(test Test, node Node) *Examiner {
	return newExaminer(test, node, secretsOf(test.Target, test.Env), test.OpTimeout)
}

func newExaminer(test Test, node Node, secrets *secret.Redactor, catchUp time.Duration) *Examiner {
	return &Examiner{
		node: node, invoke: test.Workload.Invoke, timeout: test.OpTimeout, secrets: secrets, catchUp: catchUp,
		sendsOnce: test.Workload.isForApplication,
	}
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
		if e.sendsOnce && c.Call.Value != nil && c.isConditional() {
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

func (e *Examiner) quote(text string) string { return prose.OneLine(e.secrets.Redact(text)) }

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

// writableKey is the key that is written to find out whether a cluster accepts writes. No load uses it.
const writableKey = "capsize-writable"

// FirstWritable returns the first of the nodes that responds to a write of the workload, which must have a Contract. Each node has
// the timeout for that. The error wraps [ErrUnsupported] if no node supports the write.
func FirstWritable(ctx context.Context, w Workload, nodes []Node, timeout time.Duration) (Node, error) {
	write := w.Contract(writableKey)[1]
	var failure error
	for _, n := range nodes {
		if failure != nil && w.isForApplication { // the last value may have been written
			write = w.Contract(writableKey)[1]
		}
		examiner := &Examiner{node: n, invoke: w.Invoke, timeout: timeout}
		response := examiner.call(ctx, write)
		examiner.Close()

		if !response.In([]string{CallFailed, CallUnknown, CallUnsupported}) {
			return n, nil
		}
		if failure == nil || errors.Is(failure, ErrUnsupported) { // a follower may refuse what its leader supports
			failure = fmt.Errorf("a write to %s failed: %w", n.Name(), response.err)
		}
	}
	return nil, failure
}

// AwaitWritable repeats [FirstWritable] until it finds a node, the write turns out to be unsupported, or ctx ends.
func AwaitWritable(ctx context.Context, w Workload, nodes []Node, timeout time.Duration) (Node, error) {
	const pollInterval = 100 * time.Millisecond
	for {
		n, err := FirstWritable(ctx, w, nodes, timeout)
		if err == nil || errors.Is(err, ErrUnsupported) || !Wait(ctx, pollInterval) {
			return n, err
		}
	}
}
