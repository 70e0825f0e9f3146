package clients

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/feed"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// call is a call of any workload. As JSON, it is the line that a user's client gets.
type call struct {
	Type  string `json:"type"` // the datatype
	F     string `json:"f"`
	Key   string `json:"key,omitempty"`
	Value any    `json:"value,omitempty"`
}

// longestAnswer is how many bytes of an answer are read, and longestQuote how many of them an error has.
const (
	longestAnswer = 4 << 20
	longestQuote  = 200
)

// errTooLong is the error of a result that exceeds longestAnswer.
var errTooLong = fmt.Errorf("%w: it is longer than %s", harness.ErrMalformed, prose.Size(longestAnswer))

// carrier takes calls to a server.
type carrier interface {
	// carry makes a call once, and returns its result as JSON, or nothing. Its errors are those of a harness.Client.
	carry(context.Context, call) (result []byte, err error)
	Close() error
}

// client serves the workloads with calls that a carrier makes. All revisions are 0.
type client struct {
	carrier
	holder string // of the locks of this client
	quote  func([]byte) string

	cursor     feed.Cursor // the subscription, unless the carrier holds it
	subscribed string      // the key of the carrier's subscription
}

// protocolOf returns the protocol of a carrier. A node is ready when it answers a call of the plan's workload.
func (cl *Clients) protocolOf(name string, spec nodes.Spec, open func(*nodes.Node, nodes.Access) carrier) nodes.Protocol {
	const usualPort = 8080
	return nodes.Protocol{Name: name, Port: usualPort, Client: (*client)(nil), Spec: func(a nodes.Access) nodes.Spec {
		spec := spec
		spec.Dial = func(_ context.Context, n *nodes.Node) (harness.Client, error) {
			return &client{carrier: open(n, a), holder: rand.Text(), quote: cl.quote}, nil
		}
		spec.Ready = func(ctx context.Context, n *nodes.Node) error {
			c := &client{carrier: open(n, a), holder: rand.Text(), quote: cl.quote}
			defer func() { _ = c.Close() }()
			return cl.respondsTo(ctx, n, c)
		}
		return spec
	}}
}

// quote returns the beginning of an answer for an error, without secrets.
func (cl *Clients) quote(answer []byte) string {
	text := strings.TrimSpace(cl.Secrets.Redact(string(answer)))
	if len(text) > longestQuote {
		text = text[:longestQuote] + "…"
	}
	return strings.ToValidUTF8(text, "")
}

// LastExchange implements [harness.Transcriber], if the carrier does.
func (c *client) LastExchange() (request, response string) {
	if t, ok := c.carrier.(harness.Transcriber); ok {
		return t.LastExchange()
	}
	return "", ""
}

// do makes a call without a result.
func (c *client) do(ctx context.Context, what call) (revision int64, err error) {
	_, err = c.carry(ctx, what)
	return 0, err
}

// ask makes a call with a result, which is the zero value if there is none.
func ask[T any](ctx context.Context, c *client, what call) (result T, revision int64, err error) {
	text, err := c.carry(ctx, what)
	if err == nil && len(bytes.TrimSpace(text)) > 0 && json.Unmarshal(text, &result) != nil {
		err = fmt.Errorf("%w %q to a %s %s", harness.ErrMalformed, c.quote(text), what.Type, what.F)
	}
	return result, 0, err
}

func optional(value *int64, revision int64, err error) (int64, bool, int64, error) {
	if value == nil || err != nil {
		return 0, false, revision, err
	}
	return *value, true, revision, nil
}

func (c *client) Read(ctx context.Context, key string) (int64, bool, int64, error) {
	return optional(ask[*int64](ctx, c, call{"register", "read", key, nil}))
}

func (c *client) Write(ctx context.Context, key string, value int64) (int64, error) {
	return c.do(ctx, call{"register", "write", key, value})
}

func (c *client) CompareAndSet(ctx context.Context, key string, old, new int64) (int64, error) {
	return c.do(ctx, call{"register", "cas", key, [2]int64{old, new}})
}

func (c *client) Append(ctx context.Context, key string, element int64) (int64, error) {
	return c.do(ctx, call{"list", "append", key, element})
}

func (c *client) List(ctx context.Context, key string) ([]int64, int64, error) {
	return ask[parse.Integers](ctx, c, call{"list", "read", key, nil})
}

func (c *client) AddMember(ctx context.Context, key string, element int64) (int64, error) {
	return c.do(ctx, call{"set", "add", key, element})
}

func (c *client) Members(ctx context.Context, key string) ([]int64, int64, error) {
	return ask[parse.Integers](ctx, c, call{"set", "read", key, nil})
}

func (c *client) Increment(ctx context.Context, key string, delta int64) (int64, error) {
	return c.do(ctx, call{"counter", "add", key, delta})
}

func (c *client) Counter(ctx context.Context, key string) (int64, int64, error) {
	return ask[int64](ctx, c, call{"counter", "read", key, nil})
}

func (c *client) Enqueue(ctx context.Context, key string, value int64) (int64, error) {
	return c.do(ctx, call{"queue", "enqueue", key, value})
}

func (c *client) Dequeue(ctx context.Context, key string) (int64, bool, int64, error) {
	return optional(ask[*int64](ctx, c, call{"queue", "dequeue", key, nil}))
}

func (c *client) Acquire(ctx context.Context, key string) (token int64, acquired bool, revision int64, err error) {
	token, _, err = ask[int64](ctx, c, call{"lock", "acquire", key, c.holder})
	if errors.Is(err, harness.ErrConditionFailed) {
		return 0, false, 0, nil
	}
	return token, err == nil, 0, err
}

func (c *client) Release(ctx context.Context, key string) (int64, error) {
	return c.do(ctx, call{"lock", "release", key, c.holder})
}

// Transact takes only the results of the reads from the answer, so that it cannot change what was asked.
func (c *client) Transact(ctx context.Context, steps []any) ([]any, error) {
	answers, _, err := ask[[][]json.RawMessage](ctx, c, call{"transaction", "txn", "", steps})
	if err != nil {
		return nil, err
	}
	if len(answers) != len(steps) || slices.ContainsFunc(answers, func(a []json.RawMessage) bool { return len(a) != 3 }) {
		return nil, fmt.Errorf("%w to a transaction: expected %s of the form [f, key, value]", harness.ErrMalformed, prose.Counted(len(steps), "step"))
	}
	done := make([]any, len(steps))
	for i := range steps {
		step, read := slices.Clone(steps[i].([]any)), answers[i][2]
		var number int64
		var list parse.Integers
		switch {
		case step[0] != "r" || string(read) == "null":
		case json.Unmarshal(read, &number) == nil:
			step[2] = number
		case json.Unmarshal(read, &list) == nil:
			step[2] = []int64(list)
		default:
			return nil, fmt.Errorf("%w %q to a read: expected a number, a list of numbers or null", harness.ErrMalformed, c.quote(read))
		}
		done[i] = step
	}
	return done, nil
}
