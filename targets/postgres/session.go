package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	undefinedTable      = "42P01"
	readOnlyTransaction = "25006"
)

// userSession is a product.Session.
type userSession struct{ conn }

func openSession(ctx context.Context, s product.Server) (product.Session, error) {
	access := nodes.Access{User: s.Login.User, Password: s.Login.Password, Database: s.Login.Database}
	if access.Database == "" { // the official image names the database after the user
		own := access
		own.Database = access.User
		if c, err := connect(ctx, dialer(s, s.Port), withDefaults(own), s.TLS); err == nil {
			return userSession{c}, nil
		}
	}
	c, err := connect(ctx, dialer(s, s.Port), withDefaults(access), s.TLS)
	return userSession{c}, err
}

func (s userSession) IsPrimary(ctx context.Context) (bool, error) {
	inRecovery, err := s.optionalValue(ctx, "SELECT pg_is_in_recovery()")
	return inRecovery != "t", err
}

func (s userSession) Databases(ctx context.Context) ([]string, error) {
	rows, err := s.Query(ctx, "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1")
	return slices.Concat(rows...), err
}

func (userSession) List(values []int64) string {
	return "('{" + invariant.Join(values, ",") + "}'::bigint[])"
}

func (s userSession) Select(ctx context.Context, query string, each func([]string)) (columns []string, err error) {
	if _, err := s.Query(ctx, "BEGIN READ ONLY"); err != nil {
		return nil, err
	}

	s.Frontend().SetMaxBodyLen(product.MaxResultBytes) // the driver allocates a whole row before it reads it

	// The extended protocol accepts only one statement, so the query cannot end the transaction.
	result := s.ExecParams(ctx, query, nil, nil, nil, nil)
	for _, field := range result.FieldDescriptions() {
		columns = append(columns, field.Name)
	}
	for result.NextRow() {
		row := slices.Repeat([]string{product.Null}, len(result.Values()))
		for i, value := range result.Values() {
			if value != nil {
				row[i] = string(value)
			}
		}
		each(row)
	}

	_, err = result.Close()
	switch said, isServers := errors.AsType[*pgconn.PgError](err); {
	case errors.As(err, new(*pgproto3.ExceededMaxBodyLenErr)):
		return columns, product.ErrLargeResult
	case !isServers:
		return columns, err
	case said.Code == undefinedTable:
		return nil, fmt.Errorf("%w: %s", product.ErrNoTable, said.Message)
	case said.Code == readOnlyTransaction || isRejection(err):
		return nil, invariant.Mistake{Err: errors.New(said.Message)}
	}
	return nil, err
}
