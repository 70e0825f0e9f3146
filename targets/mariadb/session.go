package mariadb

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// The errors in a user's query, besides those of [isRejection].
const (
	noDatabaseSelected  = 1046
	ambiguousColumn     = 1052
	unknownColumn       = 1054
	unknownTable        = 1146
	readOnlyTransaction = 1792
)

// userSession is a product.Session.
type userSession struct{ conn }

func openSession(ctx context.Context, s product.Server) (product.Session, error) {
	dial := func(ctx context.Context) (net.Conn, error) { return s.Dial(ctx, s.Port) }
	c, err := connect(ctx, dial, nodes.Access{User: cmp.Or(s.Login.User, own.User), Password: s.Login.Password, Database: s.Login.Database}, s.TLS)
	return userSession{c}, err
}

func (s userSession) IsPrimary(ctx context.Context) (bool, error) {
	role, err := s.role(ctx)
	return !role.IsReadOnly && role.Source == "", err
}

func (s userSession) Databases(ctx context.Context) ([]string, error) {
	rows, err := s.Query(ctx, "SELECT schema_name FROM information_schema.schemata "+
		"WHERE LOWER(schema_name) NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys') ORDER BY 1")
	return slices.Concat(rows...), err
}

// List returns JSON, because MySQL has no arrays.
func (userSession) List(values []int64) string { return "'[" + invariant.Join(values, ",") + "]'" }

func (s userSession) Select(ctx context.Context, query string, each func([]string)) ([]string, error) {
	_, err := s.Query(ctx, "START TRANSACTION READ ONLY")
	if errors.Is(err, harness.ErrUnsupported) { // the transaction is never committed anyway
		_, err = s.Query(ctx, "BEGIN")
	}
	if err != nil {
		return nil, err
	}

	rows, err := s.Conn.(driver.QueryerContext).QueryContext(ctx, query, nil)
	if err != nil {
		return nil, queryError(err)
	}
	defer func() { _ = rows.Close() }()
	columns := rows.Columns()
	if len(columns) == 0 { // as after SELECT INTO
		return nil, invariant.Mistake{Err: errors.New("the statement can never return a row")}
	}
	for values := make([]driver.Value, len(columns)); ; {
		if err := rows.Next(values); errors.Is(err, io.EOF) {
			return columns, nil
		} else if err != nil {
			return columns, queryError(err)
		}
		row := slices.Repeat([]string{product.Null}, len(values))
		for i, value := range values {
			if cell := new(sql.NullString); cell.Scan(value) == nil && cell.Valid {
				row[i] = cell.String
			}
		}
		each(row)
	}
}

func queryError(err error) error {
	switch {
	case hasCode(err, noDatabaseSelected, unknownTable):
		return fmt.Errorf("%w: %w", product.ErrNoTable, err)
	case hasCode(err, ambiguousColumn, unknownColumn, readOnlyTransaction), isRejection(outcome(err)):
		return invariant.Mistake{Err: err}
	}
	return err
}
