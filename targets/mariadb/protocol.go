package mariadb

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
	"github.com/capsize-dev/capsize/internal/datastore/sqlcluster"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Protocol is how to talk to any server that speaks the protocol of MySQL. Transactions run at the server's default isolation level. The
// clients of a replica are taken to its primary, and any other node serves its own. The usual user is root. If the login names no
// database, one called capsize is created.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "mysql", Port: port, Client: (*sqlclient.Client)(nil), Spec: protocolSpec, Family: family()}
}

func protocolSpec(a nodes.Access) nodes.Spec {
	s := server{a}
	s.User = cmp.Or(a.User, own.User)
	s.Database = cmp.Or(a.Database, own.Database)

	servers := sqlcluster.Servers{Role: s.role, Routed: s.routedClient, Local: s.localClient, Lag: s.lag, IsRejection: isRejection}
	if a.Database == "" {
		servers.Prepare = s.createDatabase
	}
	return nodes.Spec{
		Routed: s.Port, Form: servers.Form, Current: servers.Current, Leader: servers.Leader, LeaderOptional: true,
		GaveUpJoining: gaveUpJoining.MatchString, Harmless: harmless, Clock: s.withoutDatabase().clock, Version: s.version,
		Admin: s.adminCommands(toPrimary),
		Dial:  func(_ context.Context, n *nodes.Node) (harness.Client, error) { return s.routedClient(n), nil },
		Ready: func(ctx context.Context, n *nodes.Node) error {
			if err := s.syncedIfGalera(ctx, n); err != nil {
				return err
			}
			return servers.Ready(ctx, n)
		},
	}
}

// routedClient returns a client of the node's primary.
func (s server) routedClient(n *nodes.Node) *sqlclient.Client { return s.client(n, n.DialLeader) }

func (s server) createDatabase(ctx context.Context, n *nodes.Node) error {
	c, err := connect(ctx, n.DialLeader, s.withoutDatabase().Access, n.TLS())
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()

	if _, err := c.Query(ctx, "CREATE DATABASE IF NOT EXISTS "+s.Database); err != nil {
		return fmt.Errorf("the login names no database, and cannot create one: %w", err)
	}
	return nil
}

func (s server) syncedIfGalera(ctx context.Context, n *nodes.Node) error {
	c, err := s.withoutDatabase().connect(ctx, n)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()

	if component, err := c.galeraComponent(ctx); err != nil || component == "" {
		return err
	}
	return s.synced(ctx, n)
}

func (s server) version(ctx context.Context, n *nodes.Node) (name, number string, err error) {
	version, err := s.withoutDatabase().ask(ctx, n, "SELECT VERSION()")
	name, number = parseVersion(version)
	return strings.ToLower(name), number, err
}
