// Package sqlclient implements the client that all SQL datastores share. Each datastore provides only a [Dialect] and a
// [Conn].
//
// Each operation is one transaction and is never retried. No change takes effect before the client sends COMMIT, so any
// earlier error is a definite failure. An operation succeeds only if its transaction commits, even if the operation is
// a read.
package sqlclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Conn is a connection to a server.
type Conn interface {
	// Query sends one statement, and returns its rows with "" for NULL. If the server rolled the transaction back
	// because of a conflict with another one, the error wraps harness.ErrAborted. If the server lacks a feature that the statement
	// needs, the error wraps harness.ErrUnsupported.
	Query(ctx context.Context, statement string) (rows [][]string, err error)
	Close() error
}

// Dialect has the statements that differ between servers.
type Dialect struct {
	Begin string // begins a transaction at the wanted isolation level
	// Upsert follows an INSERT whose key k may exist, and is followed by the assignments for that case.
	Upsert string
}

// Client is a client of one server. If its connection breaks, the next call opens a new one. All revisions are 0.
type Client struct {
	padding.Registers

	Dialect Dialect
	Connect func(context.Context) (Conn, error)
	conn    Conn // nil if there is none
}

// Close ends the connection.
func (c *Client) Close() error {
	conn := c.conn
	if c.conn = nil; conn == nil {
		return nil
	}
	return conn.Close()
}

// send sends a statement on the open connection.
func (c *Client) send(ctx context.Context, statement string) ([][]string, error) {
	tape := wiretap.Of(ctx)
	tape.Sent("%s", statement)
	rows, err := c.conn.Query(ctx, statement)
	if len(rows) == 0 {
		tape.Result(err, "no rows")
	} else {
		tape.Result(err, "rows %v", rows)
	}
	return rows, err
}

// txn is an open transaction. After its first error it sends nothing more, and has no rows.
type txn struct {
	ctx    context.Context
	client *Client
	err    error
}

// query sends a statement in which each %v stands for a number or a text.
func (t *txn) query(format string, values ...any) (rows [][]string) {
	for i, v := range values {
		if text, is := v.(string); is {
			values[i] = "'" + strings.ReplaceAll(text, "'", "''") + "'"
		}
	}
	if t.err == nil {
		rows, t.err = t.client.send(t.ctx, fmt.Sprintf(format, values...))
	}
	if t.err != nil {
		return nil
	}
	return rows
}

// numbers is query for a statement whose cells are numbers with spaces between. It returns all of them.
func (t *txn) numbers(format string, values ...any) []int64 {
	return t.parse(slices.Concat(t.query(format, values...)...)...)
}

// table is query for a statement whose rows have a number of cells, each with one integer.
func (t *txn) table(width int, format string, values ...any) (rows [][]int64) {
	for _, cells := range t.query(format, values...) {
		row := t.parse(cells...)
		if len(cells) != width || len(row) != width || slices.Contains(cells, "") {
			t.reject("a row of "+prose.Counted(width, "integer"), cells)
			return nil
		}
		rows = append(rows, row)
	}
	return rows
}

// reject ends the transaction because of a malformed result.
func (t *txn) reject(expected string, cells []string) {
	t.err = cmp.Or(t.err, parse.Malformed(expected, strings.Join(cells, ",")))
}

func (t *txn) parse(cells ...string) (all []int64) {
	for word := range strings.FieldsSeq(strings.Join(cells, " ")) {
		n, err := parse.Integer(word)
		all, t.err = append(all, n), cmp.Or(t.err, err)
	}
	return all
}

// run makes a transaction.
func (c *Client) run(ctx context.Context, steps func(*txn)) error {
	if c.conn == nil {
		conn, err := c.Connect(ctx)
		if err != nil {
			return harness.NotApplied(err)
		}
		c.conn = conn
	}
	t := &txn{ctx: ctx, client: c}
	_, t.err = c.send(ctx, c.Dialect.Begin)
	steps(t)
	t.err = harness.NotApplied(t.err)
	t.query("COMMIT")
	if errors.Is(t.err, harness.ErrAborted) {
		if _, err := c.send(ctx, "ROLLBACK"); err == nil {
			return t.err
		}
	}
	if t.err != nil {
		_ = c.Close() // the next call may reach another leader
	}
	return t.err
}

// Numbers makes a transaction of a statement, in which each %v stands for a value, and returns the numbers in its rows.
func (c *Client) Numbers(ctx context.Context, format string, values ...any) (all []int64, err error) {
	err = c.run(ctx, func(t *txn) { all = t.numbers(format, values...) })
	return all, err
}

// runIf makes a transaction whose steps report whether its condition held.
func (c *Client) runIf(ctx context.Context, steps func(*txn) bool) error {
	var held bool
	err := c.run(ctx, func(t *txn) { held = steps(t) })
	if err == nil && !held {
		return harness.ErrConditionFailed
	}
	return err
}
