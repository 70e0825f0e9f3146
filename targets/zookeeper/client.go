package zookeeper

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

// Client is a session with one node. It sends each request once. If a call certainly had no effect, its error wraps
// harness.ErrNotApplied; after any other error of a write the outcome is indeterminate. If the connection breaks, the
// next call starts a new session.
type Client struct {
	padding.Registers
	padding.Lists

	connect   func(ctx context.Context, timeout time.Duration) (*session, error)
	session   *session      // nil if there is none
	timeout   time.Duration // of its sessions
	syncReads bool
	root      string // precedes every path; "" or a path such as /app
	prefix    string // of the names of the znodes under root
	// checkTimeout returns an error if the server is known to grant no session with this timeout. It may be nil.
	checkTimeout func(time.Duration) error
	// createFirst is set while the keys that the client writes are new.
	createFirst bool
}

func newClient(ctx context.Context, connect func(context.Context, time.Duration) (*session, error), syncReads bool) (*Client, error) {
	c := &Client{connect: connect, timeout: sessionTimeout, syncReads: syncReads}
	if err := c.connected(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// connected starts a session if there is none or its connection is broken. Its error wraps harness.ErrNotApplied.
func (c *Client) connected(ctx context.Context) (err error) {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
	}
	if c.session != nil && !c.session.alive() {
		c.session.abandon()
		c.session = nil
	}
	if c.session == nil {
		c.session, err = c.connect(ctx, c.timeout)
	}
	return err
}

// Close ends the session.
func (c *Client) Close() error {
	if c.session != nil {
		c.session.close()
		c.session = nil
	}
	return nil
}

// try makes a request, which its text describes for a report.
func try[T any](ctx context.Context, c *Client, text string, do func(*zk.Conn) (T, error)) (T, error) {
	if err := c.connected(ctx); err != nil {
		var none T
		return none, err
	}
	return tapped(ctx, c.session, text, do)
}

func tapped[T any](ctx context.Context, s *session, text string, do func(*zk.Conn) (T, error)) (T, error) {
	tape := wiretap.Of(ctx)
	tape.Sent("%s", text)
	response, err := call(ctx, s, do)
	tape.Result(err, "%+v", response)
	return response, err
}

// data is the content of a znode.
type data struct {
	bytes []byte
	stat  *zk.Stat
}

func (d data) String() string { return fmt.Sprintf("%q %+v", d.bytes, d.stat) }

// children lists a znode.
type children struct {
	names []string
	stat  *zk.Stat
}

func (c children) String() string { return fmt.Sprintf("%+v %v", c.stat, c.names) }

// get reads a znode from the node's own state. If it does not exist, the error is zk.ErrNoNode.
func (c *Client) get(ctx context.Context, path string) (data, error) {
	return try(ctx, c, "getData "+path, func(conn *zk.Conn) (data, error) {
		bytes, stat, err := conn.Get(path)
		return data{bytes, stat}, err
	})
}

// set changes a znode if it has this version; -1 matches any.
func (c *Client) set(ctx context.Context, path string, bytes []byte, version int32) (revision int64, err error) {
	text := fmt.Sprintf("setData %s version=%d %.*q", path, version, wiretap.MaxText, bytes)
	stat, err := try(ctx, c, text, func(conn *zk.Conn) (*zk.Stat, error) { return conn.Set(path, bytes, version) })
	if err != nil {
		return 0, err
	}
	return stat.Mzxid, nil
}

func (c *Client) create(ctx context.Context, path string, bytes []byte) error {
	text := fmt.Sprintf("create %s %.*q", path, wiretap.MaxText, bytes)
	_, err := try(ctx, c, text, func(conn *zk.Conn) (string, error) {
		return conn.Create(path, bytes, 0, zk.WorldACL(zk.PermAll))
	})
	return err
}

// syncFirst makes the node catch up with the leader, if the setting is sync-read.
func (c *Client) syncFirst(ctx context.Context) error {
	if !c.syncReads {
		return nil
	}
	_, err := try(ctx, c, "sync /", func(conn *zk.Conn) (string, error) { return conn.Sync("/") })
	return err
}

// read returns the content of a znode as the setting reads it. If the znode does not exist, its stat is nil.
func (c *Client) read(ctx context.Context, path string) (data, error) {
	if err := c.syncFirst(ctx); err != nil {
		return data{}, harness.NotApplied(err)
	}
	found, err := c.get(ctx, path)
	if errors.Is(err, zk.ErrNoNode) {
		return data{}, nil
	}
	return found, harness.NotApplied(err)
}

// Read returns the value of the register, or found = false if it was never written.
func (c *Client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	d, err := c.read(ctx, c.registerPath(key))
	if err != nil || d.stat == nil {
		return 0, false, 0, err
	}
	value, err = parse.PaddedInteger(ctx, d.bytes)
	return value, err == nil, d.stat.Mzxid, err
}

// Write sets the register. ZooKeeper has no request that both creates and sets a znode, so Write begins with the one that the previous
// write needed. It sends another request only if the one before certainly had no effect.
func (c *Client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	path, bytes := c.registerPath(key), []byte(padding.Number(ctx, value))
	if !c.createFirst {
		revision, err = c.set(ctx, path, bytes, -1)
		c.createFirst = errors.Is(err, zk.ErrNoNode)
	}
	if c.createFirst {
		err = c.create(ctx, path, bytes)
	}
	if errors.Is(err, zk.ErrNodeExists) {
		c.createFirst = false
		revision, err = c.set(ctx, path, bytes, -1)
	}
	return revision, outcome(err)
}

// CompareAndSet sets the register to new if it is old. It reads the register like Read, and sets it if its version
// has not changed. A mismatch wraps harness.ErrConditionFailed. The value that it read may be stale like that of any
// read of the setting, but the leader checks the version.
func (c *Client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	now, err := c.read(ctx, c.registerPath(key))
	switch {
	case err != nil:
		return 0, err
	case now.stat == nil:
		return 0, fmt.Errorf("%w: the key does not exist", harness.ErrConditionFailed)
	case padding.Remove(ctx, now.bytes) != string(decimal(old)):
		return 0, fmt.Errorf("%w: the value is %s, expected %d", harness.ErrConditionFailed, padding.Remove(ctx, now.bytes), old)
	}
	revision, err = c.set(ctx, c.registerPath(key), []byte(padding.Number(ctx, new)), now.stat.Version)
	return revision, outcome(err)
}

// Append adds the element to the end of the list. It reads the list and writes it back; if the list was changed in
// between, the error wraps harness.ErrConditionFailed.
func (c *Client) Append(ctx context.Context, key string, element int64) (revision int64, err error) {
	path := c.listPath(key)
	now, err := c.get(ctx, path)
	if errors.Is(err, zk.ErrNoNode) {
		return 0, outcome(c.create(ctx, path, encodeList(ctx, []int64{element})))
	}
	if err != nil {
		return 0, harness.NotApplied(err)
	}
	elements, err := parse.List([]byte(padding.Remove(ctx, now.bytes)))
	if err != nil {
		return 0, harness.NotApplied(err)
	}
	revision, err = c.set(ctx, path, encodeList(ctx, append(elements, element)), now.stat.Version)
	return revision, outcome(err)
}

func encodeList(ctx context.Context, elements []int64) []byte {
	text, _ := json.Marshal(elements) // numbers can be encoded
	return []byte(padding.Add(ctx, string(text)))
}

// List returns the list.
func (c *Client) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	d, err := c.read(ctx, c.listPath(key))
	if err != nil || d.stat == nil {
		return nil, 0, err
	}
	elements, err = parse.PaddedList(ctx, d.bytes)
	return elements, d.stat.Mzxid, err
}

// AddMember adds the element to the set. If the set does not exist, it is created first.
func (c *Client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	member := c.setPath(key) + "/" + string(decimal(element))
	err = c.create(ctx, member, nil)
	if !errors.Is(err, zk.ErrNoNode) {
		return 0, outcome(err)
	}
	if err := c.create(ctx, c.setPath(key), nil); err != nil && !errors.Is(err, zk.ErrNodeExists) {
		return 0, harness.NotApplied(err) // creating an empty set has no visible effect
	}
	return 0, outcome(c.create(ctx, member, nil))
}

// Members returns the elements of the set.
func (c *Client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	if err := c.syncFirst(ctx); err != nil {
		return nil, 0, harness.NotApplied(err)
	}
	all, err := try(ctx, c, "getChildren "+c.setPath(key), func(conn *zk.Conn) (children, error) {
		names, stat, err := conn.Children(c.setPath(key))
		return children{names, stat}, err
	})
	if errors.Is(err, zk.ErrNoNode) {
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, harness.NotApplied(err)
	}
	for _, name := range all.names {
		element, err := parse.Integer(name)
		if err != nil {
			return nil, 0, err
		}
		elements = append(elements, element)
	}
	return elements, all.stat.Pzxid, nil
}

// The paths of a key's znodes.
func (c *Client) registerPath(key string) string { return c.root + "/" + c.prefix + "register-" + key }
func (c *Client) listPath(key string) string     { return c.root + "/" + c.prefix + "list-" + key }
func (c *Client) setPath(key string) string      { return c.root + "/" + c.prefix + "set-" + key }

func decimal(n int64) []byte { return strconv.AppendInt(nil, n, 10) }
