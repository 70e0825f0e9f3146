package mariadb

import (
	"context"
	"crypto/tls"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// server is how clients use a server.
type server struct{ nodes.Access }

// client returns a client that leaves the isolation level to the server. TiDB refuses SERIALIZABLE, and so does Group Replication with
// several primaries.
func (s server) client(n *nodes.Node, dial nodes.Dialer) *sqlclient.Client {
	return &sqlclient.Client{
		Dialect: sqlclient.Dialect{Begin: "BEGIN", Upsert: "ON DUPLICATE KEY UPDATE"},
		Connect: func(ctx context.Context) (sqlclient.Conn, error) { return connect(ctx, dial, s.Access, n.TLS()) },
	}
}

// localClient returns a client of the node's own server.
func (s server) localClient(n *nodes.Node) *sqlclient.Client { return s.client(n, n.Port(s.Port)) }

// connect opens a connection to the node's own server.
func (s server) connect(ctx context.Context, n *nodes.Node) (conn, error) {
	return connect(ctx, n.Port(s.Port), s.Access, n.TLS())
}

// withoutDatabase returns the login for connections that must work before the database exists.
func (s server) withoutDatabase() server {
	s.Database = ""
	return s
}

// conn is a sqlclient.Conn. It does without package sql, which would retry on another connection.
type conn struct{ driver.Conn }

func connect(ctx context.Context, dial nodes.Dialer, a nodes.Access, security *tls.Config) (conn, error) {
	config := mysql.NewConfig()
	config.User = a.User
	config.Passwd = a.Password
	config.DBName = a.Database
	config.TLS = security // the driver does the handshake, because the server speaks first
	config.Logger = &mysql.NopLogger{}
	config.ConnectionAttributes = padding(os.Getpid())
	config.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) }
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return conn{}, err
	}
	opened, err := connector.Connect(ctx)
	return conn{opened}, err
}

// padding returns an attribute that gives the handshake the same length in every process. The driver always sends its pid, whose length
// would otherwise change a simulation.
func padding(pid int) string {
	const maxDigits = 10
	return "padding:" + strings.Repeat("-", maxDigits-len(strconv.Itoa(pid)))
}

func (c conn) Query(ctx context.Context, statement string) ([][]string, error) {
	_, rows, err := c.table(ctx, statement)
	return rows, err
}

// table is Query with the names of the columns.
func (c conn) table(ctx context.Context, statement string) (columns []string, all [][]string, err error) {
	rows, err := c.Conn.(driver.QueryerContext).QueryContext(ctx, statement, nil)
	if err != nil {
		return nil, nil, outcome(err)
	}
	defer func() { _ = rows.Close() }()
	columns = rows.Columns()
	for values := make([]driver.Value, len(columns)); ; {
		if err := rows.Next(values); errors.Is(err, io.EOF) {
			return columns, all, nil
		} else if err != nil {
			return nil, nil, outcome(err)
		}
		cells := make([]string, len(values))
		for i, value := range values {
			var cell sql.NullString
			_ = cell.Scan(value) // any value can be a text
			cells[i] = cell.String
		}
		all = append(all, cells)
	}
}

// The errors of a conflict with another transaction.
const (
	recordChanged = 1020 // since the snapshot
	deadlock      = 1213 // or a conflict on another node
)

var conflictCodes = []uint16{
	recordChanged, deadlock,
	3101,                   // Group Replication's certification has rolled the transaction back
	8002, 8022, 8028, 9007, // TiDB says that these can be retried
}

// unsupportedCodes are the errors with which a compatible server rejects a statement that MariaDB accepts.
var unsupportedCodes = []uint16{
	1064,             // syntax error
	1178,             // the storage engine lacks the feature
	1193,             // unknown system variable
	1235,             // not supported yet
	1305,             // unknown function
	3098,             // Group Replication does not support the table or the isolation level
	8048, 8108, 8200, // TiDB does not support the isolation level, the statement or the schema change
}

// deniedCodes are the errors for a login that the server does not accept, or that lacks a privilege.
var deniedCodes = []uint16{
	1044,       // access to the database is denied
	1045, 1698, // wrong user or password
	1049, // unknown database
	1130, // no user may connect from this host
	tableDenied, operationDenied,
}

// hasCode reports whether the server has sent one of some errors.
func hasCode(err error, codes ...uint16) bool {
	said, isServers := errors.AsType[*mysql.MySQLError](err)
	return isServers && slices.Contains(codes, said.Number)
}

func outcome(err error) error {
	if hasCode(err, conflictCodes...) {
		return fmt.Errorf("%w: %w", harness.ErrAborted, err)
	}
	if hasCode(err, unsupportedCodes...) {
		return fmt.Errorf("%w: %w", harness.ErrUnsupported, err)
	}
	if errors.Is(err, mysql.ErrMalformPkt) || errors.As(err, new(*strconv.NumError)) { // the driver parses the cells of numeric columns
		return fmt.Errorf("%w: %w", harness.ErrMalformed, err)
	}
	return err
}

// ask returns what a node answers to the last of some statements, with spaces between the cells.
func (s server) ask(ctx context.Context, n *nodes.Node, statements ...string) (string, error) {
	c, err := s.connect(ctx, n)
	if err != nil {
		return "", err
	}
	defer func() { _ = c.Close() }()
	var rows [][]string
	for _, statement := range statements {
		if rows, err = c.Query(ctx, statement); err != nil {
			return "", err
		}
	}
	return strings.Join(slices.Concat(rows...), " "), nil
}
