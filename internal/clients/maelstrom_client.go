package clients

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/maelstrom"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

// maxIDLength is the size in bytes of the longest ID that a history records.
const maxIDLength = 1024

// maelstromClient serves the workloads that Maelstrom defines, and no others. All revisions are 0.
type maelstromClient struct {
	*maelstrom.Client
	keyed  *client // makes the calls with keys, with this client as its carrier
	redact func(string) string
}

func (cl *Clients) newMaelstromClient(conn *maelstrom.Client) *maelstromClient {
	c := &maelstromClient{Client: conn, redact: cl.Secrets.Redact}
	c.keyed = &client{carrier: c, quote: cl.quote}
	return c
}

// integerKey returns 12 for the key k12, since nodes may expect integers. The keys of probes and of the contract become numbers
// that are far above those of a workload, and that fit in 31 bits.
func integerKey(key string) int64 {
	if number, err := strconv.ParseInt(strings.TrimPrefix(key, "k"), 10, 64); err == nil {
		return number
	}
	const first = 1_000_000_000
	return first + int64(crc32.ChecksumIEEE([]byte(key))%first)
}

func hasCode(err error, code int) bool {
	var response maelstrom.Error
	return errors.As(err, &response) && response.Code == code
}

// carry implements carrier, for registers, transactions and logs.
func (c *maelstromClient) carry(ctx context.Context, what call) ([]byte, error) {
	if what.Type == logType {
		return c.carryLog(ctx, what)
	}
	request := maelstrom.Body{"type": what.F}
	if what.F == "txn" {
		var steps [][]any
		for _, step := range what.Value.([]any) {
			parts := slices.Clone(step.([]any))
			parts[1] = integerKey(parts[1].(string))
			steps = append(steps, parts)
		}
		request["txn"] = steps
		return c.field(ctx, request, "txn")
	}

	request["key"] = integerKey(what.Key)
	switch what.F {
	case "read":
		value, err := c.field(ctx, request, "value")
		if hasCode(err, maelstrom.KeyDoesNotExist) {
			return nil, nil
		}
		return value, err
	case "cas":
		values := what.Value.([2]int64)
		request["from"] = values[0]
		request["to"] = values[1]
		_, err := c.Call(ctx, request)
		if hasCode(err, maelstrom.KeyDoesNotExist) || hasCode(err, maelstrom.PreconditionFailed) {
			return nil, fmt.Errorf("%w: %w", harness.ErrConditionFailed, err)
		}
		return nil, err
	}
	request["value"] = what.Value
	_, err := c.Call(ctx, request)
	return nil, err
}

// carryLog makes the requests of Maelstrom's kafka workload, whose keys are strings.
func (c *maelstromClient) carryLog(ctx context.Context, what call) ([]byte, error) {
	wanted, isFetch := what.Value.(fetchRange)
	if !isFetch {
		return c.field(ctx, maelstrom.Body{"type": "send", "key": what.Key, "msg": what.Value}, "offset")
	}

	text, err := c.field(ctx, maelstrom.Body{"type": "poll", "offsets": map[string]int64{what.Key: wanted.from}}, "msgs")
	var byKey map[string]json.RawMessage
	if err == nil && json.Unmarshal(text, &byKey) != nil {
		err = fmt.Errorf(`%w: the "msgs" field of poll_ok must be an object, but is %s`, harness.ErrMalformed, c.keyed.quote(text))
	}
	return byKey[what.Key], err
}

// field makes a request and returns one field of the response.
func (c *maelstromClient) field(ctx context.Context, request maelstrom.Body, name string) (json.RawMessage, error) {
	response, err := c.Call(ctx, request)
	if err == nil && response[name] == nil {
		err = fmt.Errorf("%w: %s_ok has no %q field", harness.ErrMalformed, request["type"], name)
	}
	return response[name], err
}

// readUnkeyed reads the node's only object from a field of the response. null stands for an empty object, as Go writes a nil slice.
func readUnkeyed[T any](ctx context.Context, c *maelstromClient, name, expected string) (value T, err error) {
	text, err := c.field(ctx, maelstrom.Body{"type": "read"}, name)
	if err == nil && json.Unmarshal(text, &value) != nil {
		err = fmt.Errorf("%w: the %q field of read_ok must be %s, but is %s", harness.ErrMalformed, name, expected, c.keyed.quote(text))
	}
	return value, err
}

func (c *maelstromClient) Read(ctx context.Context, key string) (int64, bool, int64, error) {
	return c.keyed.Read(ctx, key)
}

func (c *maelstromClient) Write(ctx context.Context, key string, value int64) (int64, error) {
	return c.keyed.Write(ctx, key, value)
}

func (c *maelstromClient) CompareAndSet(ctx context.Context, key string, old, new int64) (int64, error) {
	return c.keyed.CompareAndSet(ctx, key, old, new)
}

func (c *maelstromClient) Transact(ctx context.Context, steps []any) ([]any, error) {
	return c.keyed.Transact(ctx, steps)
}

func (c *maelstromClient) AppendRecord(ctx context.Context, key string, value int64) (int64, error) {
	return c.keyed.AppendRecord(ctx, key, value)
}

func (c *maelstromClient) Subscribe(ctx context.Context, key string, from int64) (int64, error) {
	return c.keyed.Subscribe(ctx, key, from)
}

func (c *maelstromClient) Poll(ctx context.Context, limit int) ([][2]int64, error) {
	return c.keyed.Poll(ctx, limit)
}

func (c *maelstromClient) Insert(ctx context.Context, element int64) error {
	_, err := c.Call(ctx, maelstrom.Body{"type": "add", "element": element})
	return err
}

func (c *maelstromClient) Elements(ctx context.Context) ([]int64, error) {
	return readUnkeyed[parse.Integers](ctx, c, "value", "a list of integers")
}

func (c *maelstromClient) AddDelta(ctx context.Context, delta int64) error {
	_, err := c.Call(ctx, maelstrom.Body{"type": "add", "delta": delta})
	return err
}

func (c *maelstromClient) Total(ctx context.Context) (int64, error) {
	return readUnkeyed[int64](ctx, c, "value", "an integer")
}

func (c *maelstromClient) Broadcast(ctx context.Context, message int64) error {
	_, err := c.Call(ctx, maelstrom.Body{"type": "broadcast", "message": message})
	return err
}

func (c *maelstromClient) Messages(ctx context.Context) ([]int64, error) {
	return readUnkeyed[parse.Integers](ctx, c, "messages", "a list of integers")
}

// GenerateID returns any ID but an int64 as text, so that large numbers are not rounded into duplicates. A string that could
// be mistaken for another JSON value keeps its quotes.
func (c *maelstromClient) GenerateID(ctx context.Context) (any, error) {
	raw, err := c.field(ctx, maelstrom.Body{"type": "generate"}, "id")
	switch {
	case err != nil:
		return nil, err
	case len(raw) > maxIDLength:
		return nil, fmt.Errorf("%w: the ID is longer than %d bytes", harness.ErrMalformed, maxIDLength)
	case string(raw) == "null":
		return nil, fmt.Errorf("%w: the ID is null", harness.ErrMalformed)
	}

	if number, err := strconv.ParseInt(string(raw), 10, 64); err == nil {
		return number, nil
	}
	var text string
	if json.Unmarshal(raw, &text) != nil || json.Valid([]byte(text)) {
		text = maelstrom.Canonical(raw)
	}
	return c.redact(text), nil
}
