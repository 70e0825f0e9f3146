package resp

import (
	"context"
	"fmt"
	"io"
	"regexp"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Line is one connection to a server. The driver neither retries a command nor opens another connection: once a line is
// broken, Err returns why.
type Line struct {
	driver.Conn
	conn *parse.WatchedConn
	tape *wiretap.Tape // of the current operation; nil during the login
}

// Do sends a command, and returns its reply.
func (l *Line) Do(command string, args ...any) (any, error) {
	l.noteCommand(command, args)
	return l.noteReply(l.Conn.Do(command, args...))
}

// Send buffers a command.
func (l *Line) Send(command string, args ...any) error {
	l.noteCommand(command, args)
	return l.Conn.Send(command, args...)
}

// Receive returns the next reply.
func (l *Line) Receive() (any, error) { return l.noteReply(l.Conn.Receive()) }

func (l *Line) noteCommand(command string, args []any) {
	if l.tape.IsOn() {
		l.tape.Sent("%s", formatCommand(command, args))
	}
}

func (l *Line) noteReply(reply any, err error) (any, error) {
	if l.tape.IsOn() {
		l.tape.Result(err, "%s", Format(reply))
	}
	return reply, err
}

// open connects to a server, logs in if there are arguments for AUTH, and returns when the server has responded to a PING. Its error
// wraps harness.ErrNotApplied.
func open(ctx context.Context, dial nodes.Dialer, auth ...any) (*Line, error) {
	raw, err := dial(ctx)
	if err != nil {
		return nil, harness.NotApplied(err)
	}
	conn := &parse.WatchedConn{Conn: raw}
	l := &Line{Conn: driver.NewConn(conn, 0, 0), conn: conn}
	if err := l.within(ctx, func() error { return l.greet(auth) }); err != nil {
		_ = l.Close()
		return nil, fmt.Errorf("%w: connect: %w", harness.ErrNotApplied, err)
	}
	return l, nil
}

// needsNoPassword matches how a server without a password responds to AUTH. A password that was taken from a variable may not be in use.
var needsNoPassword = regexp.MustCompile(`^ERR .*(without any password configured|no password is set)`)

// greet waits for each reply before it sends the next command, because some servers drop pipelined commands.
func (l *Line) greet(auth []any) error {
	if len(auth) > 0 {
		if _, err := l.Do("AUTH", auth...); err != nil && !needsNoPassword.MatchString(textOf(err)) {
			return err
		}
	}

	// Any reply shows that a server is there, unless it says that the server cannot serve.
	_, err := l.Do("PING")
	if isUnsupported(err) || clusterRefusals[codeOf(err)] != "" {
		return nil
	}
	return err
}

// within sends commands and receives their replies. If ctx ends first, it closes the line.
func (l *Line) within(ctx context.Context, exchange func() error) error {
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

// Ask opens a line for one request. The arguments of AUTH are optional.
func Ask(ctx context.Context, dial nodes.Dialer, request func(*Line) error, auth ...any) error {
	l, err := open(ctx, dial, auth...)
	if err != nil {
		return err
	}
	defer func() { _ = l.Close() }()
	return l.within(ctx, func() error { return request(l) })
}

// idleLine holds the line for status requests to a port, if there is one.
type idleLine chan *Line

func (i idleLine) Close() error {
	select {
	case l := <-i:
		return l.Close()
	default:
		return nil
	}
}

// use makes a request, and then keeps the line if it still works.
func (i idleLine) use(ctx context.Context, l *Line, request func(*Line) error) error {
	err := l.within(ctx, func() error { return request(l) })
	if l.Err() == nil {
		select {
		case i <- l:
			return err
		default: // a concurrent request has left its own
		}
	}
	_ = l.Close()
	return err
}

// Poll is [Ask] for a read-only request that is repeated often. It reuses its line, because a new one costs the server 16 system calls.
func Poll(ctx context.Context, n *nodes.Node, port int, request func(*Line) error) error {
	kept, err := n.Keep(fmt.Sprint("poll ", port), func() (io.Closer, error) { return make(idleLine, 1), nil })
	if err != nil {
		return err
	}
	idle := kept.(idleLine)

	select {
	case l := <-idle:
		if err := idle.use(ctx, l, request); err == nil || ctx.Err() != nil { // otherwise the server may have restarted
			return err
		}
	default:
	}
	l, err := open(ctx, n.Port(port))
	if err != nil {
		return err
	}
	return idle.use(ctx, l, request)
}
