package postgres

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	// hotStandby says that a standby is eventually consistent, and shows a transaction once it has replayed the commit.
	hotStandby = "https://www.postgresql.org/docs/17/hot-standby.html"
	// caveats says that a read on a standby can see a state that no serial order of the primary's transactions produces.
	caveats = "https://www.postgresql.org/docs/17/mvcc-caveats.html"
)

// standbyReads returns the layout in which each node serves the read-only operations of its clients.
func standbyReads() datastore.Layout {
	// Snapshot isolation does not hold across nodes. A standby shows commits in the order of the WAL, but the primary may not.
	doc := about("reads from asynchronous standbys", hotStandby+" "+caveats, harness.Recommendation{Nemesis: "partition:leader"},
		harness.LinearizableWrites, harness.ReadAtomic, harness.Durable, harness.Converges, harness.DefiniteErrors)
	doc.Client = (*standbyClient)(nil)
	doc.Documented = map[string]string{
		"stale read": hotStandby, "missed own write": hotStandby, "non-monotonic read": hotStandby, "causality violation": hotStandby,
		"count going down": hotStandby, "real-time violation": hotStandby, "long fork": caveats, "write skew": caveats,
	}

	l := own.withoutFailover("postgres/standby-reads", doc, 3, "")
	l.Syntax = func(overrides []harness.Override, nodes int) []harness.Snippet {
		c := preset.Configuration(serverSyntax(overrides, nodes))
		c.Add(preset.Clients, "BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY  -- for reads, on the nearest node")
		return c
	}
	return l.Also(func(spec *nodes.Spec) {
		spec.Dial = own.dialStandby
		spec.Current = own.replayed
		spec.Form = func(ctx context.Context, c *nodes.Cluster) error {
			if err := own.form(ctx, c); err != nil {
				return err
			}
			// Reads fail until the tables have reached the standbys.
			return c.Members()[0].Until(ctx, func(ctx context.Context, _ *nodes.Node) error { return own.replayed(ctx, c) })
		}
	})
}

// replayed returns nil if every standby shows all transactions that the primary has committed. A standby that is merely streaming may
// lag, and the writes that its final reads lack would count as lost.
func (s server) replayed(ctx context.Context, c *nodes.Cluster) error {
	if err := s.current(ctx, c); err != nil {
		return err
	}

	// Unlike the flush position, the insert position includes the latest commits with synchronous_commit=off. Assigning a transaction
	// ID adds a commit record after it, so that the primary soon sends the WAL up to there.
	primary := c.Members()[0]
	position, err := s.ask(ctx, primary, "SELECT pg_current_wal_insert_lsn() WHERE txid_current() > 0")
	if err != nil {
		return err
	}
	for _, standby := range c.Members()[1:] {
		if err := s.awaitReplay(ctx, standby, position); err != nil {
			return fmt.Errorf("%s has not replayed the WAL of %s: %w", standby.Name(), primary.Name(), err)
		}
	}
	return nil
}

// awaitReplay waits until a standby has replayed the WAL up to a position.
func (s server) awaitReplay(ctx context.Context, standby *nodes.Node, position string) error {
	hasReplayed := func() (bool, error) {
		reached, err := s.ask(ctx, standby, "SELECT pg_last_wal_replay_lsn() >= '"+position+"'")
		return reached == "t", err
	}
	return catchup.Await(ctx, hasReplayed, func() (catchup.Lag, bool) { return s.lag(ctx, standby) })
}

// lag returns the position of a standby, for which any login may ask. Receiving WAL counts as progress, because a standby may be
// configured to delay its replay.
func (s server) lag(ctx context.Context, standby *nodes.Node) (catchup.Lag, bool) {
	row, err := s.ask(ctx, standby, "SELECT COALESCE(pg_last_wal_receive_lsn(), lsn) - '0/0', lsn - '0/0', lsn "+
		"FROM pg_last_wal_replay_lsn() AS lsn WHERE pg_is_in_recovery()")
	if err != nil {
		return catchup.Lag{}, false
	}

	var position catchup.Position
	var replayed string
	if _, err := fmt.Sscan(row, &position.Stored, &position.Applied, &replayed); err != nil {
		return catchup.Lag{}, false
	}
	detail := "it has replayed the WAL only up to " + replayed
	return catchup.Lag{Node: standby.Name(), Position: position, Detail: detail, Complaint: replicationError}, true
}

// replicationError matches why a standby cannot receive the WAL, or cannot use it. No view has that error.
var replicationError = regexp.MustCompile(`FATAL: .*(WAL|primary|timeline|replication).*|new timeline \d+ .*|record with incorrect .*`)

// standbyClient sends read-only operations to its own node, and all others to the primary.
type standbyClient struct {
	*client
	local *sqlclient.Client
}

func (s server) dialStandby(_ context.Context, n *nodes.Node) (harness.Client, error) {
	return &standbyClient{client: s.client(n), local: s.reader(n)}, nil
}

// reader returns a client for read-only operations on the node's own server.
func (s server) reader(n *nodes.Node) *sqlclient.Client {
	return &sqlclient.Client{
		Dialect: sqlclient.Dialect{Begin: begin(n, "REPEATABLE READ", "READ ONLY")}, // a standby refuses SERIALIZABLE
		Connect: func(ctx context.Context) (sqlclient.Conn, error) {
			return connect(ctx, n.Port(s.Port), s.Access, n.TLS())
		},
	}
}

func (c *standbyClient) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	return c.local.Read(ctx, key)
}

func (c *standbyClient) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	return c.local.List(ctx, key)
}

func (c *standbyClient) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	return c.local.Members(ctx, key)
}

func (c *standbyClient) Counter(ctx context.Context, key string) (value, revision int64, err error) {
	return c.local.Counter(ctx, key)
}

func (c *standbyClient) Balances(ctx context.Context) (balances [][2]int64, err error) {
	return c.local.Balances(ctx)
}

func (c *standbyClient) Transact(ctx context.Context, steps []any) (done []any, err error) {
	isWrite := func(step any) bool { return step.([]any)[0] != "r" }
	if slices.ContainsFunc(steps, isWrite) {
		return c.client.Transact(ctx, steps)
	}
	return c.local.Transact(ctx, steps)
}

func (c *standbyClient) Close() error {
	return errors.Join(c.local.Close(), c.client.Close())
}
