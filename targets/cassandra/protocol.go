package cassandra

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const port = 9042

// Protocol is how to talk to any Cassandra. Clients use lightweight transactions in a workload with compare-and-set, and otherwise the
// consistency level QUORUM. The login's database is the keyspace of their table, which is created unless it exists.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "cassandra", Port: port, Client: counterClient{}, Family: family(), Spec: func(a nodes.Access) nodes.Spec {
		return ring{access: a, levelFor: usualLevel}.spec()
	}}
}

func usualLevel(w harness.Workload) gocql.Consistency {
	if slices.Contains(w.Kinds, "cas") {
		return gocql.Serial
	}
	return gocql.Quorum
}

// ring is where the servers of a cluster listen, and how clients use them.
type ring struct {
	access   nodes.Access
	levelFor func(harness.Workload) gocql.Consistency
}

func (r ring) spec() nodes.Spec {
	return nodes.Spec{
		CannotWipe: cannotWipe,
		Form:       r.form, Ready: r.ready, Current: r.repair, CurrentTimeout: repairTimeout,
		Dial: r.dial, Version: r.version, Clock: r.clock,
	}
}

func (r ring) keyspace() keyspace { return keyspaceOf(r.access.Database) }

func keyspaceOf(database string) keyspace { return keyspace(cmp.Or(database, "capsize")) }

// sessionUser says who shares a session. A fault on the clients' connections must not affect capsize's own requests.
type sessionUser string

const (
	clients  sessionUser = "cassandra-clients"
	observer sessionUser = "cassandra"
)

// coordinatorOn returns the same coordinator for all calls with a node and a user, as the threads of an application share a session.
func (r ring) coordinatorOn(n *nodes.Node, user sessionUser) *coordinator {
	kept, _ := n.Keep(string(user), func() (io.Closer, error) { // it connects later, so there is no error
		login := orDefault(product.Login{User: r.access.User, Password: r.access.Password})
		return &coordinator{dial: n.SecurePort(r.access.Port), login: login}, nil
	})
	return kept.(*coordinator)
}

func (r ring) clientOf(n *nodes.Node) client {
	return client{via: r.coordinatorOn(n, clients), keyspace: r.keyspace(), level: r.levelFor(n.Cluster().Workload())}
}

func (r ring) dial(_ context.Context, n *nodes.Node) (harness.Client, error) {
	return served(r.clientOf(n)), nil
}

// served returns a client with the methods that its consistency level supports.
func served(c client) harness.Client {
	if c.level == gocql.Serial {
		return c
	}
	return counterClient{c}
}

// ready succeeds as soon as the server accepts clients, which it does only after it has joined the ring.
func (r ring) ready(ctx context.Context, n *nodes.Node) error {
	_, err := r.clock(ctx, n)
	return err
}

func (r ring) clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	return selectLocal[time.Time](ctx, r.coordinatorOn(n, observer), "toTimestamp(now())")
}

func (r ring) version(ctx context.Context, n *nodes.Node) (name, version string, err error) {
	return r.coordinatorOn(n, observer).release(ctx)
}
