package cassandra

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	handshakeTimeout = 5 * time.Second // for each request; the server needs a while to check a password
	requestTimeout   = time.Minute     // the context of a request usually ends sooner

	// placeholder is never dialed. The driver would resolve a name through the host's DNS.
	placeholder = "192.0.2.1"
)

// coordinator sends statements to one server. It connects on demand, and is safe for concurrent use.
type coordinator struct {
	dial  nodes.Dialer
	login product.Login // sent only if the server requires one

	mu      sync.Mutex
	current *attempt // nil if the next statement has to connect
}

// attempt is the opening of a session, which runs in the background because the driver takes no context for it.
type attempt struct {
	done    chan struct{}
	session *gocql.Session
	err     error
}

// DialHost implements gocql.HostDialer. It connects to the same server, whichever host the driver has discovered.
func (c *coordinator) DialHost(ctx context.Context, _ *gocql.HostInfo) (*gocql.DialedHost, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	conn, err := c.dial(ctx)
	if err != nil {
		return nil, err
	}
	return &gocql.DialedHost{Conn: tcpConn{conn}, DisableCoalesce: true}, nil
}

// tcpConn has the type of address that the driver asserts, which a tunnel and a simulated connection lack.
type tcpConn struct{ net.Conn }

func (tcpConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(placeholder), Port: port} }

func (c *coordinator) open() (*gocql.Session, error) {
	config := gocql.NewCluster(placeholder)
	config.HostDialer = c
	config.ProtoVersion = 4
	config.NumConns = 1
	config.ConnectTimeout = handshakeTimeout
	config.Timeout = requestTimeout
	config.NextPagePrefetch = 0 // a prefetch holds a mutex while it waits for the server, which stops virtual time
	config.SerialConsistency = gocql.Serial
	config.DefaultTimestamp = false // otherwise capsize's own clock would assign the timestamps, and clock skew would test nothing
	config.Authenticator = gocql.PasswordAuthenticator{Username: c.login.User, Password: c.login.Password}

	// A session without a connection is replaced, and needs no knowledge of the other servers.
	config.ReconnectInterval = 0
	config.ReconnectionPolicy = &gocql.ConstantReconnectionPolicy{MaxRetries: 1}
	config.DisableInitialHostLookup = true
	config.Events.DisableNodeStatusEvents = true
	config.Events.DisableTopologyEvents = true
	config.Events.DisableSchemaEvents = true
	config.Metadata.CacheMode = gocql.Disabled

	var first firstFailure
	config.ConnectObserver = &first
	session, err := config.CreateSession()
	if cause := first.Load(); err != nil && cause != nil {
		return nil, *cause
	}
	return session, err
}

// firstFailure keeps the error of a connection, of which the driver's own error has only the text.
type firstFailure struct{ atomic.Pointer[error] }

// ObserveConnect implements gocql.ConnectObserver.
func (f *firstFailure) ObserveConnect(connection gocql.ObservedConnect) {
	if connection.Err != nil {
		f.CompareAndSwap(nil, &connection.Err)
	}
}

// connect returns the attempt that has opened the current session.
func (c *coordinator) connect(ctx context.Context) (*attempt, error) {
	a := c.currentAttempt()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-a.done:
		return a, a.err
	}
}

func (c *coordinator) currentAttempt() *attempt {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current != nil {
		return c.current
	}

	a := &attempt{done: make(chan struct{})}
	c.current = a
	go func() {
		defer close(a.done)
		if a.session, a.err = c.open(); a.err != nil {
			c.discard(a)
		}
	}()
	return a
}

// discard makes the next statement connect again, unless a later attempt has begun.
func (c *coordinator) discard(a *attempt) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current != a {
		return
	}
	c.current = nil
	go a.close()
}

func (a *attempt) close() {
	<-a.done
	if a.err == nil {
		a.session.Close()
	}
}

// Close ends the session, as soon as it has been opened.
func (c *coordinator) Close() error {
	c.mu.Lock()
	a := c.current
	c.mu.Unlock()
	if a != nil {
		c.discard(a)
	}
	return nil
}

// use calls send with a session. The driver sends a statement once, because it has no retry policy. The error wraps harness.ErrNotApplied
// if the statement was not sent.
func (c *coordinator) use(ctx context.Context, send func(*gocql.Session) error) error {
	a, err := c.connect(ctx)
	if err != nil {
		return harness.NotApplied(err)
	}
	err = send(a.session)
	if errors.Is(err, gocql.ErrNoConnections) || errors.Is(err, gocql.ErrSessionClosed) {
		c.discard(a)
		return harness.NotApplied(err)
	}
	return err
}

func newQuery(ctx context.Context, s *gocql.Session, level gocql.Consistency, text string, values []any) *gocql.Query {
	wiretap.Of(ctx).Sent("%s; with the values %s, at %s", text, cells{values}, level)
	return s.Query(text, values...).Consistency(level)
}

// cells formats values or rows with what their pointers refer to.
type cells struct{ list any }

func (c cells) String() string {
	text, _ := json.Marshal(c.list) // they are numbers and texts
	return string(text)
}

// execute sends a statement without a condition.
func (c *coordinator) execute(ctx context.Context, level gocql.Consistency, statement string, values ...any) error {
	err := c.use(ctx, func(s *gocql.Session) error {
		err := newQuery(ctx, s, level, statement, values).ExecContext(ctx)
		wiretap.Of(ctx).Result(err, "done")
		return err
	})
	if errors.As(err, new(*gocql.RequestErrUnavailable)) { // the coordinator counts the live replicas before it sends them a write
		return harness.NotApplied(err)
	}
	return err
}

// transact sends a lightweight transaction. Even Unavailable is indeterminate, because the coordinator counts the live replicas again
// between the acceptance of its proposal and the commit.
func (c *coordinator) transact(ctx context.Context, statement string, values ...any) (isApplied bool, err error) {
	err = c.use(ctx, func(s *gocql.Session) (err error) {
		isApplied, err = newQuery(ctx, s, gocql.Quorum, statement, values).MapScanCASContext(ctx, map[string]any{})
		wiretap.Of(ctx).Result(err, "[applied] %t", isApplied)
		return err
	})
	return isApplied, err
}

// selectRows returns a T for each row of a query. columns returns where the driver stores the columns of a row.
func selectRows[T any](ctx context.Context, c *coordinator, level gocql.Consistency, columns func(*T) []any, query string, values ...any) ([]T, error) {
	var all []T
	err := c.use(ctx, func(s *gocql.Session) error {
		rows := newQuery(ctx, s, level, query, values).IterContext(ctx)
		for {
			var row T
			if !rows.Scan(columns(&row)...) {
				err := rows.Close()
				wiretap.Of(ctx).Result(err, "rows %s", cells{all})
				return err
			}
			all = append(all, row)
		}
	})
	return all, err
}

// selectColumn is selectRows for a query of one column.
func selectColumn[T any](ctx context.Context, c *coordinator, level gocql.Consistency, query string, values ...any) ([]T, error) {
	return selectRows(ctx, c, level, func(cell *T) []any { return []any{cell} }, query, values...)
}

// hasCode reports whether a server has responded with an error of some kind.
func hasCode(err error, code int) bool {
	response, isResponse := errors.AsType[gocql.RequestError](err)
	return isResponse && response.Code() == code
}
