package redis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	driver "github.com/gomodule/redigo/redis"
	shipped "github.com/redis/go-redis/v9"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/datastore/feed"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
)

// Client talks to the primary through a node's router. It sends each command once, unless a server redirects it. If a call
// certainly had no effect, its error wraps harness.ErrNotApplied; after any other error of a write the outcome is
// indeterminate. If the connection breaks, the next call opens a new one. Redis has no revisions, so all are 0.
type Client struct {
	padding.Registers
	padding.Queues
	padding.Logs

	conn   *resp.Conn
	prefix string // of every key
	plain  bool   // reads do not ask for the role of the server
	wait   int    // number of replicas that must confirm a write
	holder string // as whom it last asked for a lock

	offsets *offsets    // of the entries of streams
	cursor  feed.Cursor // of its subscription

	failover *shipped.Client // if it is not nil, it makes the calls, and what is said above does not hold
}

// errUnconfirmed is the error of a write that the primary has, but too few replicas. A failover may lose it.
var errUnconfirmed = errors.New("the primary applied the write, but too few replicas confirmed it")

// errReplica is the error of a read that was answered by a replica.
var errReplica = errors.New("the node is not a primary")

// connect returns the client when it is connected.
func connect(ctx context.Context, c *Client) (harness.Client, error) {
	if err := c.conn.Connect(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// Close ends the connection.
func (c *Client) Close() error {
	if c.failover != nil {
		return c.failover.Close()
	}
	return c.conn.Close()
}

// LastExchange returns the last command and its reply. It implements harness.Transcriber.
func (c *Client) LastExchange() (request, response string) {
	if c.failover != nil {
		return "", ""
	}
	return c.conn.LastExchange()
}

// waitLimit is how long a write waits for replicas if its context has no deadline.
const waitLimit = time.Second

// replicaTimeout returns how long to wait for replicas: half of the remaining time, because the reply needs some too.
func replicaTimeout(ctx context.Context) time.Duration {
	deadline, limited := ctx.Deadline()
	if !limited {
		return waitLimit
	}
	return max(time.Until(deadline)/2, time.Millisecond) // 0 would mean no limit
}

// write sends a command and, if the setting requires it, waits until replicas have the write. It returns the reply to
// the command, also if too few replicas confirmed it.
func (c *Client) write(ctx context.Context, command string, args ...any) (reply any, err error) {
	switch {
	case c.failover != nil:
		return c.retried(ctx, command, args)
	case c.wait == 0:
		return c.conn.Do(ctx, command, args...)
	}

	withWait := func(l *resp.Line, command string, args ...any) (any, error) {
		limit := replicaTimeout(ctx)
		_ = l.Send(command, args...) // Flush returns its error too
		_ = l.Send("WAIT", c.wait, limit.Milliseconds())
		if err := l.Flush(); err != nil {
			return nil, err
		}
		reply, err := l.Receive()
		if l.Err() != nil {
			return nil, err
		}
		copies, unconfirmed := l.Receive()
		switch {
		case err != nil:
			return nil, err
		case l.Err() != nil:
			return reply, unconfirmed
		case unconfirmed != nil:
			return reply, fmt.Errorf("%w: %v", errUnconfirmed, unconfirmed) // %v: the write itself was not refused
		}
		return reply, confirmed(copies, c.wait, limit)
	}
	return c.conn.DoWith(ctx, withWait, command, args...)
}

// confirmed returns nil if enough replicas have the write, according to the reply of WAIT.
func confirmed(answer any, wanted int, limit time.Duration) error {
	if copies, isNumber := answer.(int64); !isNumber || copies < int64(wanted) {
		return fmt.Errorf("%w (%v of %d replicas confirmed within %s)", errUnconfirmed, answer, wanted, limit)
	}
	return nil
}

// read sends a command that changes nothing. Unless the client is plain, it returns an error if the node is not a primary.
func (c *Client) read(ctx context.Context, command string, args ...any) (reply any, err error) {
	switch {
	case c.failover != nil:
		return c.retried(ctx, command, args)
	case c.plain:
		return c.conn.Do(ctx, command, args...)
	}
	return c.conn.DoWith(ctx, withRole, command, args...)
}

// withRole sends a command together with ROLE in one transaction. The transaction is pipelined, so that a read takes one round trip.
func withRole(l *resp.Line, command string, args ...any) (any, error) {
	_ = l.Send("MULTI") // Do returns the errors of all four
	_ = l.Send("ROLE")
	_ = l.Send(command, args...)
	reply, err := l.Do("EXEC")
	if err != nil {
		return nil, err
	}
	if reply == nil {
		return nil, errors.New("the server aborted the transaction")
	}
	replies, _ := reply.([]any)
	if len(replies) != 2 {
		return nil, parse.Malformed("the replies to ROLE and "+command, resp.Format(reply))
	}
	if refusal, isError := replies[1].(driver.Error); isError {
		return nil, refusal
	}
	return replies[1], primary(replies[0], nil)
}

// primary returns nil if the reply of ROLE is that of a primary.
func primary(reply any, err error) error {
	if refusal, isError := reply.(driver.Error); isError {
		return refusal
	}
	if err != nil {
		return err
	}
	fields, _ := reply.([]any)
	if len(fields) == 0 {
		return harness.NotApplied(parse.Malformed("a role", resp.Format(reply)))
	}
	if role, err := driver.String(fields[0], nil); err != nil || role != "master" {
		return fmt.Errorf("%w: %w: ROLE returned %s", harness.ErrNotApplied, errReplica, role)
	}
	return nil
}

// Read returns the value of the register, or found = false if it was never written.
func (c *Client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	reply, err := c.read(ctx, "GET", c.registerKey(key))
	return storedNumber(ctx, reply, err)
}

// number returns the result of a call whose reply is a number or nothing.
func number(reply any, err error) (value int64, found bool, revision int64, _ error) {
	if err != nil || reply == nil {
		return 0, false, 0, err
	}
	if value, err = driver.Int64(withBytes(reply), nil); err != nil { // some servers send values as status replies
		return 0, false, 0, parse.Malformed("an integer", resp.Format(reply))
	}
	return value, true, 0, nil
}

// storedNumber is number for a value that may be padded.
func storedNumber(ctx context.Context, reply any, err error) (value int64, found bool, revision int64, _ error) {
	stored, isText := withBytes(reply).([]byte)
	if err != nil || !isText || !padding.IsOn(ctx) {
		return number(reply, err)
	}
	value, err = parse.PaddedInteger(ctx, stored)
	return value, true, 0, err
}

// numbers returns the result of a call whose reply is a list of numbers or nothing.
func numbers(reply any, err error) (elements []int64, revision int64, _ error) {
	if err != nil || reply == nil {
		return nil, 0, err
	}
	array, _ := reply.([]any)
	if elements, err = driver.Int64s(withBytes(reply), nil); err != nil || slices.Contains(array, nil) { // the driver takes nil for 0
		return nil, 0, parse.Malformed("a list of integers", resp.Format(reply))
	}
	return elements, 0, nil
}

// Write sets the register.
func (c *Client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	_, err = c.write(ctx, "SET", c.registerKey(key), padding.Number(ctx, value))
	return 0, err
}

// compareAndSet is a Lua script, which Redis executes atomically.
const compareAndSet = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[2])
return 1`

// CompareAndSet sets the register to new if it is old. A mismatch wraps harness.ErrConditionFailed.
func (c *Client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	reply, err := c.write(ctx, "EVAL", compareAndSet, 1, c.registerKey(key), padding.Number(ctx, old), padding.Number(ctx, new))
	switch text := resp.Format(reply); {
	case text == "0":
		return 0, fmt.Errorf("%w: the current value is not the expected value %d", harness.ErrConditionFailed, old)
	case text != "1" && err == nil:
		return 0, parse.Malformed("0 or 1", text)
	}
	return 0, err
}

// Append adds the element to the end of the list.
func (c *Client) Append(ctx context.Context, key string, element int64) (revision int64, err error) {
	_, err = c.write(ctx, "RPUSH", c.listKey(key), element)
	return 0, err
}

// List returns the list.
func (c *Client) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	return numbers(c.read(ctx, "LRANGE", c.listKey(key), 0, -1))
}

// AddMember adds the element to the set.
func (c *Client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	_, err = c.write(ctx, "SADD", c.setKey(key), element)
	return 0, err
}

// Members returns the elements of the set.
func (c *Client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	return numbers(c.read(ctx, "SMEMBERS", c.setKey(key)))
}

// Increment adds delta to the counter.
func (c *Client) Increment(ctx context.Context, key string, delta int64) (revision int64, err error) {
	_, err = c.write(ctx, "INCRBY", c.registerKey(key), delta)
	return 0, err
}

// Counter returns the sum of all increments.
func (c *Client) Counter(ctx context.Context, key string) (value, revision int64, err error) {
	value, _, _, err = c.Read(ctx, key)
	return value, 0, err
}

// Enqueue puts the value at the end of the queue, which is a list.
func (c *Client) Enqueue(ctx context.Context, key string, value int64) (revision int64, err error) {
	_, err = c.write(ctx, "RPUSH", c.listKey(key), padding.Number(ctx, value))
	return 0, err
}

// Dequeue takes the first value of the queue, or returns found = false if it is empty.
func (c *Client) Dequeue(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	reply, err := c.write(ctx, "LPOP", c.listKey(key))
	return storedNumber(ctx, reply, err)
}

// The keys of each datatype have their own prefix, because a Redis key has one type.
func (c *Client) registerKey(key string) string { return c.prefix + "register:" + key }
func (c *Client) listKey(key string) string     { return c.prefix + "list:" + key }
func (c *Client) setKey(key string) string      { return c.prefix + "set:" + key }
