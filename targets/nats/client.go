package nats

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

const (
	bucket         = "capsize"
	stream         = "KV_" + bucket
	subject        = "$KV." + bucket + "." // prefix of the subjects of all keys
	connectTimeout = 5 * time.Second       // for a call without a deadline
)

// dialer connects to the client's node.
type dialer func(context.Context) (net.Conn, error)

// Client is a connection to one node. It sends each message once. If the connection breaks, the next call opens a new
// one.
type Client struct {
	padding.Registers
	padding.Lists
	padding.Logs

	dial         dialer
	options      []nats.Option // of each connection
	isSecure     bool          // dial has done the TLS handshake
	direct       bool          // any replica may answer reads
	hasReplica   bool          // every node has a replica of the stream, so a subscription can read that of the client's node
	token        int64         // of the lock that it holds; 0 if none
	subscription *subscription // nil if none

	mu   sync.Mutex
	conn *nats.Conn                   // nil before the first call
	tape atomic.Pointer[wiretap.Tape] // of the current operation
}

// Close closes the connection.
func (c *Client) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		c.conn.Close()
	}
	return nil
}

// connected returns an open connection. Its error wraps harness.ErrNotApplied.
func (c *Client) connected(ctx context.Context) (*nats.Conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := ctx.Err(); err != nil {
		return nil, harness.NotApplied(err)
	}
	if c.conn != nil && c.conn.IsConnected() {
		c.tap(ctx)
		return c.conn, nil
	}
	c.tape.Store(nil) // a new connection begins with the login
	conn, err := c.connect(ctx)
	if err != nil {
		return nil, harness.NotApplied(fmt.Errorf("connect: %w", err))
	}
	if c.conn != nil {
		c.conn.Close()
	}
	c.conn = conn
	c.tap(ctx)
	return conn, nil
}

// tap notes the connection's traffic for an operation, unless the library encrypts it.
func (c *Client) tap(ctx context.Context) {
	if c.isSecure || !c.conn.TLSRequired() {
		c.tape.Store(wiretap.Of(ctx))
	}
}

// tappedConn notes each write and read, because the protocol is text.
type tappedConn struct {
	net.Conn
	tape *atomic.Pointer[wiretap.Tape]
}

func (c tappedConn) Write(data []byte) (int, error) {
	c.tape.Load().Sent("%s", data)
	return c.Conn.Write(data)
}

func (c tappedConn) Read(data []byte) (int, error) {
	n, err := c.Conn.Read(data)
	c.tape.Load().Received("%s", data[:n])
	return n, err
}

// jetStream returns the API of an open connection. Its error wraps harness.ErrNotApplied.
func (c *Client) jetStream(ctx context.Context) (jetstream.JetStream, error) {
	conn, err := c.connected(ctx)
	if err != nil {
		return nil, err
	}
	js, err := jetstream.New(conn)
	return js, harness.NotApplied(err)
}

// connect opens a connection that does not reconnect.
func (c *Client) connect(ctx context.Context) (*nats.Conn, error) {
	limit := connectTimeout
	if deadline, ok := ctx.Deadline(); ok {
		limit = max(time.Until(deadline), time.Millisecond)
	}
	const nowhere = "nats://127.0.0.1:4222" // ignored by the dialer
	way := &dialNode{ctx: ctx, dial: c.dial, isSecure: c.isSecure, tape: &c.tape}
	own := []nats.Option{nats.SetCustomDialer(way), nats.Timeout(limit), nats.NoReconnect(),
		nats.IgnoreDiscoveredServers(), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})}
	conn, err := nats.Connect(nowhere, append(own, c.options...)...)
	if err != nil && way.err != nil {
		return nil, way.err // the library's own error only says "no servers available"
	}
	return conn, err
}

// dialNode implements nats.CustomDialer.
type dialNode struct {
	ctx      context.Context // of the call to connect, which dialNode does not outlive
	dial     dialer
	isSecure bool
	tape     *atomic.Pointer[wiretap.Tape]
	err      error // of the last attempt
}

// SkipTLSHandshake keeps the library from adding TLS to a connection that has it.
func (d *dialNode) SkipTLSHandshake() bool { return d.isSecure }

func (d *dialNode) Dial(_, _ string) (net.Conn, error) {
	conn, err := d.dial(d.ctx)
	if d.err = err; err != nil {
		return nil, err
	}
	return tappedConn{conn, d.tape}, nil
}

// entry is the value of a key.
type entry struct {
	data     []byte
	revision uint64 // 0 if the key does not exist
}

func (c *Client) get(ctx context.Context, key string) (entry, error) {
	conn, err := c.connected(ctx)
	if err != nil {
		return entry{}, err
	}
	if c.direct {
		return getDirect(ctx, conn, key)
	}
	return getFromLeader(ctx, conn, key)
}

// getDirect reads from any replica: the first one that takes the request.
func getDirect(ctx context.Context, conn *nats.Conn, key string) (entry, error) {
	answer, err := conn.RequestWithContext(ctx, "$JS.API.DIRECT.GET."+stream+"."+subject+key, nil)
	if err != nil {
		return entry{}, fmt.Errorf("direct get: %w", err)
	}
	switch status := answer.Header.Get("Status"); status {
	case "":
	case "404":
		return entry{}, nil
	default:
		return entry{}, fmt.Errorf("the direct get request failed with status %s: %s", status, answer.Header.Get("Description"))
	}
	sequence := answer.Header.Get(jetstream.SequenceHeader)
	revision, err := parse.Integer(sequence)
	if err != nil || revision < 1 {
		return entry{}, parse.Malformed("the sequence number of a message", sequence)
	}
	return entry{answer.Data, uint64(revision)}, nil
}

func getFromLeader(ctx context.Context, conn *nats.Conn, key string) (entry, error) {
	question, err := json.Marshal(map[string]string{"last_by_subj": subject + key})
	if err != nil {
		return entry{}, err
	}
	answer, err := conn.RequestWithContext(ctx, "$JS.API.STREAM.MSG.GET."+stream, question)
	if err != nil {
		return entry{}, fmt.Errorf("get: %w", err)
	}
	var body struct {
		Error   *jetstream.APIError
		Message *struct {
			Seq  uint64
			Data []byte
		}
	}
	if err := parse.JSON(answer.Data, &body); err != nil {
		return entry{}, fmt.Errorf("get: %w", err)
	}
	switch {
	case body.Error != nil && body.Error.ErrorCode == jetstream.JSErrCodeMessageNotFound:
		return entry{}, nil
	case body.Error != nil:
		return entry{}, fmt.Errorf("get: %w", body.Error)
	case body.Message == nil || body.Message.Seq == 0:
		return entry{}, parse.Malformed("a message with a sequence number", answer.Data)
	}
	return entry{body.Message.Data, body.Message.Seq}, nil
}

// put writes a key, and pads its value. The guards are conditions that the leader of the stream checks.
func (c *Client) put(ctx context.Context, key, value string, guards ...jetstream.PublishOpt) (revision int64, err error) {
	return c.publish(ctx, &nats.Msg{Subject: subject + key, Data: []byte(padding.Add(ctx, value)), Header: nats.Header{}}, guards...)
}

// publish sends a message once, and returns its sequence number in the stream.
func (c *Client) publish(ctx context.Context, message *nats.Msg, guards ...jetstream.PublishOpt) (sequence int64, err error) {
	js, err := c.jetStream(ctx)
	if err != nil {
		return 0, err
	}
	ack, err := js.PublishMsg(ctx, message, append(guards, jetstream.WithRetryAttempts(0))...)
	if err != nil {
		return 0, classify(err)
	}
	if ack.Sequence == 0 {
		return 0, fmt.Errorf("%w: the acknowledgement has no sequence number", harness.ErrMalformed)
	}
	return int64(ack.Sequence), nil
}

// putIfUnchanged writes a key if it still has the revision of the entry.
func (c *Client) putIfUnchanged(ctx context.Context, key, value string, was entry) (revision int64, err error) {
	return c.put(ctx, key, value, jetstream.WithExpectLastSequencePerSubject(was.revision))
}

// Read returns the value of the key, or found = false if the key does not exist.
func (c *Client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	e, err := c.get(ctx, key)
	if err != nil || e.revision == 0 {
		return 0, false, 0, err
	}
	value, err = parse.PaddedInteger(ctx, e.data)
	return value, true, int64(e.revision), err
}

// Write sets the value of the key.
func (c *Client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	return c.put(ctx, key, decimal(value))
}

// CompareAndSet sets the value to new if it is old. It reads the key and writes it back if its revision has not
// changed, once. On a mismatch, or if another write came in between, the error wraps harness.ErrConditionFailed. If
// another write is still in progress, it wraps only harness.ErrNotApplied, because that says nothing about the value.
func (c *Client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	was, err := c.get(ctx, key)
	switch {
	case err != nil:
		return 0, harness.NotApplied(err)
	case was.revision == 0 || was.value(ctx) != decimal(old):
		return 0, fmt.Errorf("%w: the value is %q", harness.ErrConditionFailed, was.value(ctx))
	}
	revision, err = c.putIfUnchanged(ctx, key, decimal(new), was)
	return revision, withoutMismatch(err)
}

// Append adds the element to the end of the list. It reads the list and writes it back; if the list was changed in
// between, the error wraps harness.ErrConditionFailed.
func (c *Client) Append(ctx context.Context, key string, element int64) (revision int64, err error) {
	was, err := c.get(ctx, key)
	if err != nil {
		return 0, harness.NotApplied(err)
	}
	list, err := was.list(ctx)
	if err != nil {
		return 0, harness.NotApplied(err)
	}
	text, err := json.Marshal(append(list, element))
	if err != nil {
		return 0, harness.NotApplied(err)
	}
	return c.putIfUnchanged(ctx, key, string(text), was)
}

// List returns the list.
func (c *Client) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	e, err := c.get(ctx, key)
	if err != nil || e.revision == 0 {
		return nil, 0, err
	}
	elements, err = parse.PaddedList(ctx, e.data)
	return elements, int64(e.revision), err
}

// AddMember adds the element to the set, which is stored as a list.
func (c *Client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	return c.Append(ctx, key, element)
}

// Members returns the elements of the set.
func (c *Client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	return c.List(ctx, key)
}

// value returns the data without its padding.
func (e entry) value(ctx context.Context) string {
	if e.revision == 0 {
		return ""
	}
	return padding.Remove(ctx, e.data)
}

// list decodes a list. A key that does not exist is an empty list.
func (e entry) list(ctx context.Context) (elements []int64, err error) {
	if e.revision == 0 {
		return nil, nil
	}
	return parse.List([]byte(e.value(ctx)))
}

func decimal(value int64) string { return strconv.FormatInt(value, 10) }
