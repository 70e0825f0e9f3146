package mariadb

import (
	"context"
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
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/sqlclient"
)

func client(n *nodes.Node) *sqlclient.Client {
	return &sqlclient.Client{
		Dialect: sqlclient.Dialect{Begin: "BEGIN", Upsert: "ON DUPLICATE KEY UPDATE"},
		Connect: func(ctx context.Context) (sqlclient.Conn, error) { return connect(ctx, n) },
	}
}

// conn is a sqlclient.Conn. It does without package sql, which would retry on another connection.
type conn struct{ driver.Conn }

func connect(ctx context.Context, n *nodes.Node) (conn, error) {
	config := mysql.NewConfig()
	config.User, config.DBName, config.Logger = "root", "capsize", &mysql.NopLogger{}
	config.ConnectionAttributes = padding(os.Getpid())
	config.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) { return n.DialPort(ctx, port) }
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

func (c conn) Query(ctx context.Context, statement string) (all [][]string, err error) {
	rows, err := c.Conn.(driver.QueryerContext).QueryContext(ctx, statement, nil)
	if err != nil {
		return nil, outcome(err)
	}
	defer func() { _ = rows.Close() }()
	for values := make([]driver.Value, len(rows.Columns())); ; {
		if err := rows.Next(values); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, outcome(err)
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

func outcome(err error) error {
	if said := new(mysql.MySQLError); errors.As(err, &said) && (said.Number == recordChanged || said.Number == deadlock) {
		return fmt.Errorf("%w: %w", harness.ErrAborted, err)
	}
	if errors.Is(err, mysql.ErrMalformPkt) || errors.As(err, new(*strconv.NumError)) { // the driver parses the cells of numeric columns
		return fmt.Errorf("%w: %w", harness.ErrMalformed, err)
	}
	return err
}

// ask returns what a node answers to the last of some statements, with spaces between the cells.
func ask(ctx context.Context, n *nodes.Node, statements ...string) (string, error) {
	c, err := connect(ctx, n)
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
