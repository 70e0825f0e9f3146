package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
	"github.com/capsize-dev/capsize/internal/datastore/sqlcluster"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Protocol is how to talk to any server that speaks the protocol of PostgreSQL. Transactions are serializable, and the
// clients of a standby are taken to its primary. The usual user is the one that initdb makes in a native node.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "postgres", Port: port, Client: (*client)(nil), Spec: protocolSpec, Family: family()}
}

// withDefaults fills in what a login leaves out.
func withDefaults(a nodes.Access) nodes.Access {
	a.User = cmp.Or(a.User, "node")
	a.Database = cmp.Or(a.Database, "postgres")
	return a
}

func protocolSpec(a nodes.Access) nodes.Spec {
	s := server{withDefaults(a), "SERIALIZABLE"}
	servers := sqlcluster.Servers{
		Role:        s.role,
		Routed:      func(n *nodes.Node) *sqlclient.Client { return s.client(n).Client },
		Local:       s.reader,
		Lag:         s.lag,
		IsRejection: isRejection,
	}

	spec := nodes.Spec{
		Routed: s.Port, Ready: servers.Ready, Current: servers.Current, Leader: servers.Leader, LeaderOptional: true,
		Clock: s.clock, Admin: s.adminCommands(),
	}
	spec.Form = func(ctx context.Context, c *nodes.Cluster) error {
		if err := servers.Form(ctx, c); err != nil {
			return err
		}
		return c.Members()[0].Until(ctx, s.identify)
	}
	spec.Version = func(ctx context.Context, n *nodes.Node) (name, number string, err error) {
		if server := identityOf(n); server.isDistributed() {
			return strings.ToLower(server.name), server.version, nil
		}
		return s.version(ctx, n)
	}
	spec.Dial = func(_ context.Context, n *nodes.Node) (harness.Client, error) {
		if server := identityOf(n); server.isDistributed() {
			return &distributedClient{client: s.client(n), product: server.name}, nil
		}
		return s.client(n), nil
	}
	return spec
}

// selectConninfo returns how a standby connects to its primary. Unlike current_setting, the view does not fail for a login that may not
// read the parameter, or before version 12.
const selectConninfo = "SELECT setting FROM pg_settings WHERE name = 'primary_conninfo' AND pg_is_in_recovery()"

// role takes a server for a primary only if it says so, or says that it has no such thing as recovery.
func (s server) role(ctx context.Context, n *nodes.Node) (sqlcluster.Role, error) {
	inRecovery, err := s.ask(ctx, n, "SELECT pg_is_in_recovery()")
	if errors.Is(err, harness.ErrUnsupported) {
		return sqlcluster.Role{}, nil
	}
	if err != nil || inRecovery != "t" {
		return sqlcluster.Role{}, err
	}
	conninfo, err := s.ask(ctx, n, selectConninfo)
	return sqlcluster.Role{IsReadOnly: true, Source: hostIn(conninfo)}, err
}

// distributedClient is the client of CockroachDB and YugabyteDB.
type distributedClient struct {
	*client
	product string
}

// Enqueue chooses the id itself, because these servers do not assign the values of a SERIAL column in the order of the requests.
func (c *distributedClient) Enqueue(ctx context.Context, key string, value int64) (revision int64, err error) {
	_, err = c.Numbers(ctx, "INSERT INTO capsize_queues (id, k, n) SELECT COALESCE(MAX(id), 0) + 1, %v, %v FROM capsize_queues", key, value)
	return 0, err
}

// Lease is refused for CockroachDB, some versions of which accept the functions for advisory locks but lock nothing.
func (c *distributedClient) Lease(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) {
	if c.product == cockroachName {
		return 0, false, harness.NotApplied(fmt.Errorf("%w: %s has no advisory locks for sessions", harness.ErrUnsupported, c.product))
	}
	return c.client.Lease(ctx, key, length)
}
