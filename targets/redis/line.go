package redis

import (
	"context"
	"fmt"
	"net"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// line is one connection to a server. The driver neither retries a command nor opens another connection: once a line is
// broken, Err returns why.
type line struct {
	driver.Conn
	conn  net.Conn
	plain bool // reads do not ask for the role of the server
}

// open connects to a server, and logs in if there are arguments for AUTH. Its error wraps harness.ErrNotApplied.
func open(ctx context.Context, dial nodes.Dialer, auth ...any) (*line, error) {
	conn, err := dial(ctx)
	if err != nil {
		return nil, err
	}
	return newLine(ctx, conn, auth...)
}

// newLine returns a line over a connection as soon as the server has answered a PING.
func newLine(ctx context.Context, conn net.Conn, auth ...any) (*line, error) {
	l := &line{Conn: driver.NewConn(conn, 0, 0), conn: conn}
	err := l.within(ctx, func() error {
		if len(auth) > 0 {
			_ = l.Send("AUTH", auth...) // Do returns its error too
		}
		_, err := l.Do("PING")
		return err
	})
	if err != nil {
		_ = l.Close()
		return nil, fmt.Errorf("%w: connect: %w", harness.ErrNotApplied, err)
	}
	return l, nil
}

// within sends commands and receives their replies. If ctx ends first, it closes the line.
func (l *line) within(ctx context.Context, exchange func() error) error {
	stop := context.AfterFunc(ctx, func() { _ = l.conn.Close() })
	err := exchange()
	if stop() {
		return err
	}
	if l.Err() != nil {
		err = ctx.Err()
	}
	_ = l.Close()
	return err
}
