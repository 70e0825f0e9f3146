package redis

import (
	"context"
	"fmt"
	"time"

	driver "github.com/gomodule/redigo/redis"
	shipped "github.com/redis/go-redis/v9"

	"github.com/capsize-dev/capsize/harness"
)

// Client is a connection to a node's router, which forwards it to the primary. It sends each command once. If a call
// certainly had no effect, its error wraps harness.ErrNotApplied; after any other error of a write the outcome is
// indeterminate. If the connection breaks, the next call opens a new one. Redis has no revisions, so all are 0.
type Client struct {
	connect func(ctx context.Context) (*line, error)
	line    *line  // nil if there is none
	wait    int    // number of replicas that must confirm a write
	holder  string // as whom it last asked for a lock

	failover *shipped.Client // if it is not nil, it makes the calls, and what is said above does not hold
}

// newClient makes a client that is connected to a primary.
func newClient(ctx context.Context, connect func(context.Context) (*line, error), wait int) (*Client, error) {
	c := &Client{connect: connect, wait: wait}
	if err := c.connected(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// connected opens a connection if there is none. Its error wraps harness.ErrNotApplied.
func (c *Client) connected(ctx context.Context) (err error) {
	if c.line == nil {
		c.line, err = c.connect(ctx)
	}
	return err
}

// Close ends the connection.
func (c *Client) Close() error {
	if c.failover != nil {
		return c.failover.Close()
	}
	if c.line == nil {
		return nil
	}
	line := c.line
	c.line = nil
	return line.Close()
}

// try makes one attempt on one connection. It closes the connection if there was no reply, so that nothing is sent
// later and a late reply is not taken for that of another command. It also closes it after a refusal, because the
// router may know another primary by now.
func (c *Client) try(ctx context.Context, do func(*line) error) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
	}
	if err := c.connected(ctx); err != nil {
		return err
	}
	err := c.line.within(ctx, func() error { return do(c.line) })
	if c.line.Err() != nil || refused(err) {
		_ = c.Close()
	}
	return outcome(err)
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
	if c.failover != nil {
		return c.retried(ctx, command, args)
	}
	err = c.try(ctx, func(l *line) (err error) {
		if c.wait == 0 {
			reply, err = l.Do(command, args...)
			return err
		}
		limit := replicaTimeout(ctx)
		_ = l.Send(command, args...) // Flush returns its error too
		_ = l.Send("WAIT", c.wait, limit.Milliseconds())
		if err := l.Flush(); err != nil {
			return err
		}
		if reply, err = l.Receive(); l.Err() != nil {
			return err
		}
		copies, unconfirmed := l.Receive()
		switch {
		case err != nil:
			return err
		case l.Err() != nil:
			return unconfirmed
		case unconfirmed != nil:
			return fmt.Errorf("%w: %v", errUnconfirmed, unconfirmed) // %v: the write itself was not refused
		}
		return confirmed(copies, c.wait, limit)
	})
	return reply, err
}

// confirmed returns nil if enough replicas have the write, according to the reply of WAIT.
func confirmed(answer any, wanted int, limit time.Duration) error {
	if copies, isNumber := answer.(int64); !isNumber || copies < int64(wanted) {
		return fmt.Errorf("%w (%v of %d replicas confirmed within %s)", errUnconfirmed, answer, wanted, limit)
	}
	return nil
}

// read sends a command together with ROLE in one transaction. It returns an error if the node is not a primary.
func (c *Client) read(ctx context.Context, command string, args ...any) (reply any, err error) {
	if c.failover != nil {
		return c.retried(ctx, command, args)
	}
	err = c.try(ctx, func(l *line) error {
		if l.plain {
			reply, err = l.Do(command, args...)
			return err
		}
		_ = l.Send("MULTI") // Do returns the errors of all four
		_ = l.Send("ROLE")
		_ = l.Send(command, args...)
		replies, err := driver.Values(l.Do("EXEC"))
		if err != nil {
			return err
		}
		if len(replies) != 2 {
			return fmt.Errorf("a transaction of 2 commands returned %d replies", len(replies))
		}
		if refusal, isError := replies[1].(driver.Error); isError {
			return refusal
		}
		reply = replies[1]
		return primary(replies[0], nil)
	})
	return reply, err
}

// primary returns nil if the reply of ROLE is that of a primary.
func primary(reply any, err error) error {
	fields, err := driver.Values(reply, err)
	if err != nil {
		return err
	}
	if len(fields) == 0 {
		return fmt.Errorf("%w: %w: ROLE returned an empty reply", harness.ErrNotApplied, errReplica)
	}
	if role, err := driver.String(fields[0], nil); err != nil || role != "master" {
		return fmt.Errorf("%w: %w: ROLE returned %s", harness.ErrNotApplied, errReplica, role)
	}
	return nil
}

// Read returns the value of the register, or found = false if it was never written.
func (c *Client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	return number(c.read(ctx, "GET", register(key)))
}

// number returns the result of a call whose reply is a number or nothing.
func number(reply any, err error) (value int64, found bool, revision int64, _ error) {
	if err != nil || reply == nil {
		return 0, false, 0, err
	}
	value, err = driver.Int64(reply, nil)
	return value, err == nil, 0, err
}

// Write sets the register.
func (c *Client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	_, err = c.write(ctx, "SET", register(key), value)
	return 0, err
}

// compareAndSet is a Lua script, which Redis executes atomically.
const compareAndSet = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[2])
return 1`

// CompareAndSet sets the register to new if it is old. A mismatch wraps harness.ErrConditionFailed.
func (c *Client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	reply, err := c.write(ctx, "EVAL", compareAndSet, 1, register(key), old, new)
	if reply == int64(0) {
		return 0, fmt.Errorf("%w: the current value is not the expected value %d", harness.ErrConditionFailed, old)
	}
	return 0, err
}

// Append adds the element to the end of the list.
func (c *Client) Append(ctx context.Context, key string, element int64) (revision int64, err error) {
	_, err = c.write(ctx, "RPUSH", list(key), element)
	return 0, err
}

// List returns the list.
func (c *Client) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	elements, err = driver.Int64s(c.read(ctx, "LRANGE", list(key), 0, -1))
	return elements, 0, err
}

// AddMember adds the element to the set.
func (c *Client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	_, err = c.write(ctx, "SADD", set(key), element)
	return 0, err
}

// Members returns the elements of the set.
func (c *Client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	elements, err = driver.Int64s(c.read(ctx, "SMEMBERS", set(key)))
	return elements, 0, err
}

// Increment adds delta to the counter.
func (c *Client) Increment(ctx context.Context, key string, delta int64) (revision int64, err error) {
	_, err = c.write(ctx, "INCRBY", register(key), delta)
	return 0, err
}

// Counter returns the sum of all increments.
func (c *Client) Counter(ctx context.Context, key string) (value, revision int64, err error) {
	value, _, _, err = c.Read(ctx, key)
	return value, 0, err
}

// Enqueue puts the value at the end of the queue, which is a list.
func (c *Client) Enqueue(ctx context.Context, key string, value int64) (revision int64, err error) {
	return c.Append(ctx, key, value)
}

// Dequeue takes the first value of the queue, or returns found = false if it is empty.
func (c *Client) Dequeue(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	return number(c.write(ctx, "LPOP", list(key)))
}

// The keys of each datatype have their own prefix, because a Redis key has one type.
func register(key string) string { return "register:" + key }
func list(key string) string     { return "list:" + key }
func set(key string) string      { return "set:" + key }
