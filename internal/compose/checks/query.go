package checks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compose/detect"
	"github.com/capsize-dev/capsize/internal/compose/inspect"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/listening"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// query is a check in SQL.
type query struct {
	text      string
	speaks    string // the protocol to which login applies
	login     product.Login
	protocols []nodes.Protocol // all that a service may speak
}

// run runs the query on the only node of a service, or else on each primary.
func (q query) run(ctx context.Context, service []*nodes.Node) (*harness.InvariantFailure, error) {
	var chosen []database
	var first error
	for _, n := range service {
		db, err := q.databaseOf(ctx, n, service)
		if err == nil && len(service) > 1 {
			err = db.checkPrimary(ctx)
		}
		if err != nil {
			first = cmp.Or(first, fmt.Errorf("%s: %w", n.Name(), err))
			continue
		}
		chosen = append(chosen, db)
	}
	if len(chosen) == 0 {
		return nil, first
	}
	return onEach(chosen, func(db database) (*harness.InvariantFailure, error) { return db.search(ctx, q.text) })
}

func (q query) databaseOf(ctx context.Context, n *nodes.Node, service []*nodes.Node) (database, error) {
	protocol, port, err := findSQL(ctx, n, q.protocols)
	if err != nil {
		return database{}, err
	}

	// A replica that has taken over may have its login only from the first primary.
	names := []string{n.Name()}
	for _, other := range service {
		names = append(names, other.Name())
	}
	server := product.Server{Port: port, Dial: n.Tunnel}
	if project := n.Cluster().Project(); project != nil {
		server.Login = inspect.LoginOf(project, protocol.Family, names)
	}
	if protocol.Name == q.speaks {
		server.Login = inspect.Override(server.Login, q.login)
		server.TLS = n.TLS()
	}
	return database{node: n.Name(), family: protocol.Family, server: server}, nil
}

// findSQL returns the port on which a node speaks SQL. It sends no probes to a server with its usual port, which would log them as errors.
func findSQL(ctx context.Context, n *nodes.Node, all []nodes.Protocol) (nodes.Protocol, int, error) {
	listeners, err := n.Listeners(ctx)
	ports := listening.Reachable(listeners)
	if len(ports) == 0 {
		return nodes.Protocol{}, 0, cmp.Or(err, mistake("a query needs a PostgreSQL or MySQL server, but the service listens on no port"))
	}

	sql := slices.DeleteFunc(slices.Clone(all), func(p nodes.Protocol) bool { return p.Family.OpenSession == nil })
	if i := slices.IndexFunc(sql, func(p nodes.Protocol) bool { return slices.Contains(ports, p.Port) }); i >= 0 {
		return sql[i], sql[i].Port, nil
	}
	for _, port := range ports {
		if slices.ContainsFunc(all, func(p nodes.Protocol) bool { return slices.Contains(p.Family.PeerPorts, port) }) {
			continue
		}
		name := detect.Protocol(ctx, func(ctx context.Context) (net.Conn, error) { return n.Tunnel(ctx, port) }, all)
		if i := slices.IndexFunc(sql, func(p nodes.Protocol) bool { return p.Name == name }); i >= 0 {
			return sql[i], port, nil
		}
	}
	return nodes.Protocol{}, 0, mistake("the service is not a PostgreSQL or MySQL server; name the database's service, or use a command")
}

// database is a SQL server with a login.
type database struct {
	node   string
	family *product.Family
	server product.Server
}

func (db database) Name() string { return db.node }

var errRejected = errors.New("the login from the Compose file was rejected, so use a command with the database's own client")

// use calls a function with a new session.
func (db database) use(ctx context.Context, do func(product.Session) error) error {
	session, err := db.family.OpenSession(ctx, db.server)
	if err != nil && db.family.IsRejection(err) {
		return mistake("%w: %w", errRejected, err)
	}
	if err != nil {
		return err
	}
	defer func() { _ = session.Close() }()
	return do(session)
}

func (db database) checkPrimary(ctx context.Context) error {
	return db.use(ctx, func(s product.Session) error {
		isPrimary, err := s.IsPrimary(ctx)
		if err == nil && !isPrimary {
			return errors.New("it is a replica, and no primary has responded")
		}
		return err
	})
}

// search runs a query in the login's database, or else in the only other one that has its tables. A script or the application itself
// may have created that.
func (db database) search(ctx context.Context, text string) (*harness.InvariantFailure, error) {
	failure, outcome := db.selectRows(ctx, text)
	if !errors.Is(outcome, product.ErrNoTable) {
		return failure, outcome
	}

	var names, suitable []string
	err := db.use(ctx, func(s product.Session) (err error) {
		names, err = s.Databases(ctx)
		return err
	})
	if err != nil {
		return nil, outcome
	}
	for _, name := range names {
		db.server.Login.Database = name
		if found, err := db.selectRows(ctx, text); !errors.Is(err, product.ErrNoTable) && !errors.Is(err, errRejected) {
			suitable = append(suitable, name)
			failure, outcome = found, err
		}
	}
	if len(suitable) > 1 {
		return nil, mistake("the databases %s have the same tables; choose one in a command with the database's own client", prose.And(suitable))
	}
	return failure, outcome
}

func (db database) selectRows(ctx context.Context, text string) (*harness.InvariantFailure, error) {
	var rows rowCollector
	limited := db
	limited.server.Dial = rows.limit(db.server.Dial)
	err := limited.use(ctx, func(s product.Session) (err error) {
		rows.failure.Columns, err = s.Select(ctx, invariant.Expand(ctx, text, s.List), rows.add)
		return err
	})
	switch {
	case err != nil && (rows.isFull() || errors.Is(err, product.ErrLargeResult)):
		if rows.failure.RowCount == 0 {
			rows.add([]string{"(a row of more than " + prose.Size(product.MaxResultBytes) + ")"})
		}
		rows.failure.RowCount = max(rows.failure.RowCount, db.countRows(ctx, text))
	case err != nil || rows.failure.RowCount == 0:
		return nil, err
	}
	return &rows.failure, nil
}

// countRows lets the server count the rows of a query. It returns 0 for a statement that cannot be a subquery.
func (db database) countRows(ctx context.Context, text string) (count int) {
	counting := "SELECT count(*) FROM (" + strings.TrimRight(text, "; \n") + "\n) AS counted"
	_ = db.use(ctx, func(s product.Session) error { // the rows that were read already show the failure
		_, err := s.Select(ctx, invariant.Expand(ctx, counting, s.List), func(row []string) { count, _ = strconv.Atoi(row[0]) })
		return err
	})
	return count
}
