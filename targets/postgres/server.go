package postgres

import (
	"context"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const port = 5432

// server is how clients use a server.
type server struct {
	nodes.Access
	level string // of isolation
}

func (s server) clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	return nodes.UnixMilli(s.ask(ctx, n, "SELECT CAST(floor(extract(epoch FROM clock_timestamp()) * 1000) AS BIGINT)"))
}

func (s server) client(n *nodes.Node) *client {
	return &client{Client: &sqlclient.Client{
		// A standby, whose data is stale by design, refuses READ WRITE.
		Dialect: sqlclient.Dialect{Begin: begin(n, s.level, "READ WRITE"), Upsert: "ON CONFLICT (k) DO UPDATE SET"},
		Connect: func(ctx context.Context) (sqlclient.Conn, error) {
			return connect(ctx, n.DialLeader, s.Access, n.TLS())
		},
	}}
}

// begin returns the statement that starts a transaction. It leaves the isolation level to the server if an option sets one.
func begin(n *nodes.Node, level, accessMode string) string {
	if _, isSet := canonicalOptions(n.Member().Options)[isolationOption]; isSet {
		return "BEGIN " + accessMode
	}
	return "BEGIN ISOLATION LEVEL " + level + ", " + accessMode
}

func (s server) form(ctx context.Context, c *nodes.Cluster) error {
	return c.Members()[0].Until(ctx, func(ctx context.Context, n *nodes.Node) error {
		client := s.client(n)
		return errors.Join(client.MakeTables(ctx), client.Close())
	})
}

// ready returns nil if the node's own server answers, and its clients reach a primary.
func (s server) ready(ctx context.Context, n *nodes.Node) error {
	if _, err := s.ask(ctx, n, "SELECT 1"); err != nil {
		return err
	}
	client := s.client(n)
	_, _, _, err := client.Read(ctx, "ready")
	return errors.Join(err, client.Close())
}

var primaryHost = regexp.MustCompile(`\bhost(?:addr)?\s*=\s*'?([\w.-]+)|://(?:[^@/]*@)?([\w.-]+)`)

// leader returns the node that a standby is set to follow, and for any other node itself.
func (s server) leader(ctx context.Context, n *nodes.Node) (string, error) {
	follows, err := s.ask(ctx, n, "SELECT 'from ' || current_setting('primary_conninfo') WHERE pg_is_in_recovery()")
	if err != nil {
		return "", err
	}
	if follows == "" {
		return n.Name(), nil
	}
	return n.Cluster().NameOf(hostIn(follows)), nil
}

// hostIn returns the first host of a connection string, or "".
func hostIn(conninfo string) string {
	if host := primaryHost.FindStringSubmatch(conninfo); host != nil {
		return host[1] + host[2]
	}
	return ""
}

func (s server) version(ctx context.Context, n *nodes.Node) (name, number string, err error) {
	number, err = s.ask(ctx, n, "SHOW server_version")
	number, _, _ = strings.Cut(number, " ")
	return "postgres", number, err
}

// idle holds the connection for questions to a node, if there is one. Each new one costs the server a process.
type idle chan conn

func (i idle) Close() error {
	select {
	case c := <-i:
		return c.Close()
	default:
		return nil
	}
}

// ask returns what the node's own server answers to a statement, with spaces between the cells.
func (s server) ask(ctx context.Context, n *nodes.Node, statement string) (string, error) {
	kept, err := n.Keep("questions", func() (io.Closer, error) { return make(idle, 1), nil })
	if err != nil {
		return "", err
	}
	var c conn
	select {
	case c = <-kept.(idle):
	default:
		if c, err = connect(ctx, n.Port(s.Port), s.Access, n.TLS()); err != nil {
			return "", err
		}
	}
	rows, err := c.Query(ctx, statement)
	if !c.IsClosed() {
		select {
		case kept.(idle) <- c:
		default:
			_ = c.Close()
		}
	}
	return strings.Join(slices.Concat(rows...), " "), err
}
