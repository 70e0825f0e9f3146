package raft

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
)

// Client is a connection to one node. It sends each call once. An error wraps harness.ErrNotApplied when the call
// certainly had no effect; after any other error of a write its outcome is unknown. If the connection broke, the
// next call makes a new one.
type Client struct {
	padding.Registers

	line         *line
	subscription atomic.Int64 // the number of the latest one
}

// NewClient returns a client of a node, for whatever runtime dials. It connects at its first call, and again after the
// connection broke.
func NewClient(cluster, node string, dial func(context.Context) (net.Conn, error)) *Client {
	return &Client{line: newLine(node, func(ctx context.Context) (net.Conn, error) {
		conn, err := dial(ctx)
		if err != nil {
			return nil, err
		}
		return introduce(ctx, conn, kindAPI, cluster)
	})}
}

// Connect connects to the node, if the client is not connected yet.
func (c *Client) Connect(ctx context.Context) error {
	_, err := c.line.open(ctx)
	return err
}

// Close ends the connection.
func (c *Client) Close() error {
	c.line.close()
	return nil
}

// call makes one call and turns its outcome into an error.
func (c *Client) call(ctx context.Context, req request) (response, error) {
	r, err := c.line.call(ctx, req)
	if err != nil {
		return response{}, err
	}
	return r, r.err()
}

// err is nil for a call that happened.
func (r response) err() error {
	switch {
	case r.Outcome == done:
		return nil
	case r.Outcome == notApplied && r.ConditionFailed:
		return fmt.Errorf("%w: %s", harness.ErrConditionFailed, r.Error)
	case r.Outcome == notApplied:
		return fmt.Errorf("%w: %s", harness.ErrNotApplied, r.Error)
	default:
		return harness.IndeterminateError(errors.New(r.Error))
	}
}

// Read returns the register's value, or found = false if it was never written.
func (c *Client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opRead, Key: key})
	if r.Found {
		r.Value = padding.Verify(ctx, r.Value, r.Padding)
	}
	return r.Value, r.Found, int64(r.Revision), err
}

// paddingOf returns what is stored beside the value of a register.
func paddingOf(ctx context.Context, value int64) string {
	if !padding.IsOn(ctx) {
		return ""
	}
	return padding.Number(ctx, value)
}

// Write sets the register.
func (c *Client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	r, err := c.call(ctx, request{Op: opWrite, Key: key, Value: value, Padding: paddingOf(ctx, value)})
	return int64(r.Revision), err
}

// CompareAndSet sets the register to new if it is old, in one step. A mismatch wraps harness.ErrConditionFailed, and
// so harness.ErrNotApplied.
func (c *Client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	r, err := c.call(ctx, request{Op: opCAS, Key: key, Old: old, Value: new, Padding: paddingOf(ctx, new)})
	return int64(r.Revision), err
}

// Append puts the element at the end of the list.
func (c *Client) Append(ctx context.Context, key string, element int64) (revision int64, err error) {
	r, err := c.call(ctx, request{Op: opAppend, Key: key, Value: element})
	return int64(r.Revision), err
}

// List returns the list.
func (c *Client) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opList, Key: key})
	return r.Elements, int64(r.Revision), err
}

// AddMember puts the element into the set.
func (c *Client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	r, err := c.call(ctx, request{Op: opAdd, Key: key, Value: element})
	return int64(r.Revision), err
}

// Members returns the elements of the set.
func (c *Client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opMembers, Key: key})
	return r.Elements, int64(r.Revision), err
}

// AddElement puts the element into the set, and returns whether it was absent before.
func (c *Client) AddElement(ctx context.Context, key string, element int64) (added bool, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opAdd, Key: key, Value: element})
	return !r.Found, int64(r.Revision), err
}

// RemoveElement takes the element out of the set, and returns whether it was present before.
func (c *Client) RemoveElement(ctx context.Context, key string, element int64) (removed bool, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opRemove, Key: key, Value: element})
	return r.Found, int64(r.Revision), err
}

// Contains returns whether the element is in the set.
func (c *Client) Contains(ctx context.Context, key string, element int64) (present bool, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opContains, Key: key, Value: element})
	return r.Found, int64(r.Revision), err
}

// Enqueue puts the value into the queue.
func (c *Client) Enqueue(ctx context.Context, key string, value int64) (revision int64, err error) {
	r, err := c.call(ctx, request{Op: opEnqueue, Key: key, Value: value})
	return int64(r.Revision), err
}

// Dequeue takes the oldest value out of the queue, or returns found = false if the queue is empty.
func (c *Client) Dequeue(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opDequeue, Key: key})
	return r.Value, r.Found, int64(r.Revision), err
}

// Acquire takes the lock for this client, or returns acquired = false if it is held. The token is higher than those of
// all earlier holders. A lock is held until this client releases it, even if the client is closed.
func (c *Client) Acquire(ctx context.Context, key string) (token int64, acquired bool, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opAcquire, Key: key, Client: c.line.owner})
	return r.Value, r.Found, int64(r.Revision), err
}

// Release gives the lock back. If this client does not hold it, the error wraps harness.ErrConditionFailed.
func (c *Client) Release(ctx context.Context, key string) (revision int64, err error) {
	r, err := c.call(ctx, request{Op: opRelease, Key: key, Client: c.line.owner})
	return int64(r.Revision), err
}

// Increment adds delta to the counter.
func (c *Client) Increment(ctx context.Context, key string, delta int64) (revision int64, err error) {
	r, err := c.call(ctx, request{Op: opIncrement, Key: key, Value: delta})
	return int64(r.Revision), err
}

// Counter returns the sum of all increments.
func (c *Client) Counter(ctx context.Context, key string) (value int64, revision int64, err error) {
	r, err := c.call(ctx, request{Op: opCounter, Key: key})
	return r.Value, int64(r.Revision), err
}

// Transact carries out a transaction in one step: a list of [f key value] in their order, f being "append" (the list
// gets an element), "w" (the register is set) or "r" (with a nil value). It returns the same list with the results of
// the reads: the whole list, the register's value, or nil if there is neither.
func (c *Client) Transact(ctx context.Context, ops []any) ([]any, error) {
	steps, err := parseTransaction(ops)
	if err != nil {
		return nil, err
	}
	r, err := c.call(ctx, request{Op: opTxn, Txn: steps})
	if err != nil {
		return nil, err
	}
	return r.history(), nil
}

// Transfer moves an amount from one account to another, in one step. If the first account holds less, or the transfer
// makes no sense, the error wraps harness.ErrConditionFailed, and so harness.ErrNotApplied. A fresh cluster has the
// accounts 0 to 7 with a balance of 10 each.
func (c *Client) Transfer(ctx context.Context, from, to, amount int64) error {
	_, err := c.call(ctx, request{Op: opTransfer, From: from, To: to, Value: amount})
	return err
}

// Balances returns every account and its balance, in order of account, as they are at one moment.
func (c *Client) Balances(ctx context.Context) (balances [][2]int64, err error) {
	r, err := c.call(ctx, request{Op: opBalances})
	for account, balance := range r.Elements {
		balances = append(balances, [2]int64{int64(account), balance})
	}
	return balances, err
}

// status returns the node's view of the cluster.
func (c *Client) status(ctx context.Context) (status, error) {
	r, err := c.call(ctx, request{Op: opStatus})
	if err != nil || r.Status == nil {
		return status{}, fmt.Errorf("status of %s: %w", c.line.name, err)
	}
	return *r.Status, nil
}
