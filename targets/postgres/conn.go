package postgres

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// conn is a sqlclient.Conn.
type conn struct {
	*pgconn.PgConn
	socket *parse.WatchedConn // nil if the driver chooses among servers
}

// configure returns the settings for connections to some hosts. None comes from the environment or from ~/.pgpass.
func configure(a nodes.Access, hosts ...string) (*pgconn.Config, error) {
	config, err := pgconn.ParseConfig("port=5432 password=none sslmode=disable target_session_attrs=any host=" + strings.Join(hosts, ","))
	if err != nil {
		return nil, err
	}
	config.User, config.Password, config.Database, config.RuntimeParams = a.User, a.Password, a.Database, map[string]string{}
	config.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	return config, nil
}

// connect opens a connection whose statements are never cancelled. After a time-out the driver would do that, over a
// second connection, and a COMMIT that waits for a standby would then take effect without it.
func connect(ctx context.Context, dial nodes.Dialer, a nodes.Access, security *tls.Config) (conn, error) {
	config, err := configure(a, "node")
	if err != nil {
		return conn{}, err
	}
	config.TLSConfig = security // the driver does the handshake, because the protocol negotiates it first
	var dialed atomic.Bool
	config.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) {
		if dialed.Swap(true) {
			return nil, errors.New("reconnecting is disabled for this client")
		}
		return dial(ctx)
	}
	socket := new(parse.WatchedConn)
	config.AfterNetConnect = func(_ context.Context, _ *pgconn.Config, secured net.Conn) (net.Conn, error) {
		socket.Conn = secured
		return socket, nil
	}
	opened, err := pgconn.ConnectConfig(ctx, config)
	if said, isServers := errors.AsType[*pgconn.PgError](err); isServers {
		return conn{}, said
	}
	if err != nil { // without the address, which is none
		said := strings.Split(err.Error(), "(node): ")
		err = errors.New(said[len(said)-1])
	}
	return conn{opened, socket}, err
}

func (c conn) Query(ctx context.Context, statement string) (rows [][]string, err error) {
	wasOpen := !c.IsClosed()
	results, err := c.Exec(ctx, statement).ReadAll()
	if wasOpen && c.socket != nil && !errors.As(err, new(*pgconn.PgError)) {
		err = c.socket.Blame(ctx, err)
	}

	for _, result := range results {
		if statement == "COMMIT" && result.CommandTag.String() == "ROLLBACK" {
			return nil, fmt.Errorf("%w: the server responded to COMMIT with ROLLBACK", harness.ErrAborted)
		}
		for _, row := range result.Rows {
			cells := make([]string, len(row))
			for i, cell := range row {
				cells[i] = string(cell)
			}
			rows = append(rows, cells)
		}
	}
	return rows, outcome(err)
}

// unsupportedCodes are the errors with which a compatible server, or an old one, rejects a statement that PostgreSQL accepts.
var unsupportedCodes = []string{
	"0A000", // feature_not_supported
	"42601", // syntax_error
	"42704", // undefined_object, such as a parameter
	"42883", // undefined_function
}

// outcome marks missing features, and the errors of SQLSTATE's class 40, "transaction rollback". The exception is "statement completion
// unknown", with which CockroachDB reports a commit that may have succeeded.
func outcome(err error) error {
	if said := new(pgconn.PgError); errors.As(err, &said) && strings.HasPrefix(said.Code, "40") && said.Code != "40003" {
		return fmt.Errorf("%w: %w", harness.ErrAborted, err)
	}
	if said := new(pgconn.PgError); errors.As(err, &said) && slices.Contains(unsupportedCodes, said.Code) {
		return fmt.Errorf("%w: %w", harness.ErrUnsupported, err)
	}
	return err
}

// rejectionClasses are the classes of SQLSTATE that a retry does not cure.
var rejectionClasses = []string{
	"0A", // feature not supported
	"28", // invalid authorization
	"3D", // unknown database
	"3F", // unknown schema
	"42", // syntax error or access rule violation
}

func isRejection(err error) bool {
	said, isServers := errors.AsType[*pgconn.PgError](err)
	return isServers && slices.ContainsFunc(rejectionClasses, func(class string) bool { return strings.HasPrefix(said.Code, class) })
}

// closeLimit is how long it may take to say goodbye.
const closeLimit = 100 * time.Millisecond

func (c conn) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeLimit)
	defer cancel()
	return c.PgConn.Close(ctx)
}
