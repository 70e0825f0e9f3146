package product

import (
	"context"
	"errors"
)

// Session is a connection to a SQL server, for a user's queries.
type Session interface {
	// IsPrimary reports whether the server accepts writes of its own, instead of copying those of another.
	IsPrimary(context.Context) (bool, error)
	// Databases returns the databases that may have an application's tables.
	Databases(context.Context) ([]string, error)
	// Select runs one statement in a read-only transaction, and passes each row to a function. It can be called once. An error in the
	// statement wraps [ErrNoTable], or else is an invariant.Mistake.
	Select(ctx context.Context, query string, each func(row []string)) (columns []string, err error)
	// List returns an expression for a list of numbers, which a query can turn into rows.
	List([]int64) string
	Close() error
}

// ErrNoTable means that a query names a table that the session's database does not have.
var ErrNoTable = errors.New("a table is missing")

// MaxResultBytes is how much of a query's result is read.
const MaxResultBytes = 4_000_000

// ErrLargeResult means that a query was ended because of [MaxResultBytes]. Its columns are still returned.
var ErrLargeResult = errors.New("the result is too large")

// Null is the cell of a row that has no value.
const Null = "NULL"
