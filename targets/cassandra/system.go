package cassandra

import (
	"context"
	"errors"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness/record"
)

// This file reads a server's system tables, which needs no other server.

// selectLocal returns a column of the row that describes the server.
func selectLocal[T any](ctx context.Context, c *coordinator, column string) (value T, err error) {
	rows, err := selectColumn[T](ctx, c, gocql.One, "SELECT "+column+" FROM system.local WHERE key = 'local'")
	if err != nil {
		return value, err
	}
	if len(rows) == 0 {
		return value, errors.New("the table system.local is empty")
	}
	return rows[0], nil
}

// isHidden reports whether the server has no such table, or whether the login may not read it.
func isHidden(err error) bool {
	return hasCode(err, gocql.ErrCodeInvalid) || hasCode(err, gocql.ErrCodeUnauthorized)
}

// release looks for a table of ScyllaDB's, because that server claims a version of Cassandra in system.local.
func (c *coordinator) release(ctx context.Context) (name, version string, err error) {
	own, err := selectColumn[string](ctx, c, gocql.One, "SELECT version FROM system.versions")
	if len(own) > 0 {
		return scylla, own[0], nil
	}
	if err != nil && !isHidden(err) {
		return "", "", err
	}
	version, err = selectLocal[string](ctx, c, "release_version")
	return "Cassandra", version, err
}

// settings returns the effective keys of cassandra.yaml. It returns none before version 4.0, or if the login may not read them.
func (c *coordinator) settings(ctx context.Context) (record.Options, error) {
	type row struct{ name, value string }
	columns := func(r *row) []any { return []any{&r.name, &r.value} }
	rows, err := selectRows(ctx, c, gocql.One, columns, "SELECT name, value FROM system_views.settings")
	if err != nil && !isHidden(err) {
		return nil, err
	}

	all := record.Options{}
	for _, r := range rows {
		all[r.name] = r.value
	}
	return all, nil
}

// host is a server as one server knows it.
type host struct {
	id         gocql.UUID
	dataCenter string
	tokens     []string // none until it has joined
}

// hosts returns the server itself, and then its peers.
func (c *coordinator) hosts(ctx context.Context) ([]host, error) {
	var all []host
	columns := func(h *host) []any { return []any{&h.id, &h.dataCenter, &h.tokens} }
	for _, name := range []string{"system.local", "system.peers"} {
		rows, err := selectRows(ctx, c, gocql.One, columns, "SELECT host_id, data_center, tokens FROM "+name)
		if err != nil {
			return nil, err
		}
		all = append(all, rows...)
	}
	if len(all) == 0 {
		return nil, errors.New("the table system.local is empty")
	}
	return all, nil
}

// replication returns the replication options of a keyspace, or nil if it does not exist.
func (c *coordinator) replication(ctx context.Context, k keyspace) (record.Options, error) {
	const query = "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?"
	rows, err := selectColumn[map[string]string](ctx, c, gocql.One, query, string(k))
	if len(rows) == 0 {
		return nil, err
	}
	return rows[0], err
}
