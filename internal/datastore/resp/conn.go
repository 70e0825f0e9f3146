package resp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// maxRedirects is how many redirects one command follows.
const maxRedirects = 5

// home stands for a client's own server where the name of a node is expected.
const home = ""

// Conn holds the connections of one client, and opens them as needed. It is not safe for concurrent use.
//
// Every command goes to the client's own server first. Conn does not remember where a key was redirected to, so a client always acts on
// its node's current view of the cluster.
type Conn struct {
	dial  nodes.Dialer
	auth  []any
	peers peers            // nil if redirects are not followed
	lines map[string]*Line // by node

	// The last exchange.
	command string
	args    []any
	reply   any
}

// peers are the servers to which a client may be redirected.
type peers interface {
	// nameOf returns the node whose server has this address, or "".
	nameOf(address string) string
	dial(ctx context.Context, node string) (net.Conn, error)
	// probe starts to check which servers are reachable, so that dial fails at once for the others.
	probe()
}

// NewConn returns a Conn to one server, which follows no redirects. The arguments of AUTH are optional.
func NewConn(dial nodes.Dialer, auth ...any) *Conn {
	return &Conn{dial: dial, auth: auth, lines: map[string]*Line{}}
}

// Connect opens the connection to the client's own server now instead of for the first command. Its error wraps harness.ErrNotApplied.
func (c *Conn) Connect(ctx context.Context) error {
	_, err := c.line(ctx, home)
	return err
}

// Close closes all connections.
func (c *Conn) Close() error {
	var errs []error
	for _, l := range c.lines {
		errs = append(errs, l.Close())
	}
	clear(c.lines)
	return errors.Join(errs...)
}

// Do sends a command. The reply is nil, an int64, a string for a status, a []byte or a []any.
//
// An error wraps harness.ErrNotApplied if the command certainly had no effect, harness.ErrUnsupported if the server lacks the
// command, harness.ErrMalformed if the reply is not valid RESP, and an [Error] if the server sent an error reply.
func (c *Conn) Do(ctx context.Context, command string, args ...any) (reply any, err error) {
	return c.DoWith(ctx, (*Line).Do, command, args...)
}

// Sender sends a command on a line, perhaps together with others, and returns the command's reply.
type Sender func(l *Line, command string, args ...any) (reply any, err error)

// DoWith is like [Conn.Do], but leaves the sending to a function. If that returns both a reply and an error, so does DoWith.
func (c *Conn) DoWith(ctx context.Context, send Sender, command string, args ...any) (reply any, err error) {
	c.command = command
	c.args = args
	c.reply = nil

	reply, err = c.try(ctx, home, send)
	for followed := 0; c.peers != nil; followed++ {
		next, isRedirect := parseRedirect(err)
		if !isRedirect {
			break
		}
		if followed == maxRedirects {
			return nil, fmt.Errorf("%w: redirected more than %d times: %w", harness.ErrNotApplied, maxRedirects, err)
		}
		reply, err = c.follow(ctx, next, send)
	}
	return reply, outcome(err)
}

// redirect is a reply such as "MOVED 3999 10.77.0.2:6379".
type redirect struct {
	address   string
	temporary bool // ASK
}

func parseRedirect(err error) (r redirect, ok bool) {
	words := strings.Fields(textOf(err))
	if len(words) != 3 || words[0] != "MOVED" && words[0] != "ASK" {
		return redirect{}, false
	}
	return redirect{address: words[2], temporary: words[0] == "ASK"}, true
}

// follow sends the current command to the node that a redirect names.
func (c *Conn) follow(ctx context.Context, r redirect, send Sender) (any, error) {
	node := c.peers.nameOf(r.address)
	if node == "" {
		return nil, fmt.Errorf("%w: redirected to %.100q, which is not a server in this cluster", harness.ErrNotApplied, r.address)
	}
	if !r.temporary {
		return c.try(ctx, node, send)
	}
	return c.try(ctx, node, func(l *Line, command string, args ...any) (any, error) {
		if _, err := l.Do("ASKING"); err != nil {
			return nil, fmt.Errorf("%w: ASKING: %v", harness.ErrNotApplied, err) // %v: it is not the command's reply
		}
		return send(l, command, args...)
	})
}

// try sends the current command once. It closes the line if there was no reply, so that nothing is sent later and a late reply is not
// taken for that of another command. It also closes it after a refusal, because the router may know another primary by now.
func (c *Conn) try(ctx context.Context, node string, send Sender) (reply any, err error) {
	if err := ctx.Err(); err != nil {
		return nil, harness.NotApplied(err)
	}
	l, err := c.line(ctx, node)
	if err != nil {
		return nil, err
	}

	l.tape = wiretap.Of(ctx)
	err = l.within(ctx, func() (err error) {
		reply, err = send(l, c.command, c.args...)
		if l.Err() != nil && textOf(err) == "" {
			return l.conn.Blame(ctx, err)
		}
		return err
	})
	c.record(reply, err)
	if l.Err() != nil || refusals[codeOf(err)] != "" {
		_ = l.Close()
		delete(c.lines, node)
	}
	if node != home && errors.Is(err, context.DeadlineExceeded) {
		c.recheckPeers()
	}
	return reply, err
}

// recheckPeers follows a timeout of one peer, because a partition may have cut off the others too. A client that waited for each in turn
// would miss the few seconds in which its isolated primary still acknowledges writes.
func (c *Conn) recheckPeers() {
	for node, l := range c.lines {
		if node != home {
			_ = l.Close()
			delete(c.lines, node)
		}
	}
	c.peers.probe()
}

// line returns the connection to a node. Its error wraps harness.ErrNotApplied.
func (c *Conn) line(ctx context.Context, node string) (*Line, error) {
	if l := c.lines[node]; l != nil {
		return l, nil
	}
	dial := c.dial
	if node != home {
		dial = func(ctx context.Context) (net.Conn, error) { return c.peers.dial(ctx, node) }
	}
	l, err := open(ctx, dial, c.auth...)
	if err != nil {
		return nil, err
	}
	c.lines[node] = l
	return l, nil
}

// record remembers a reply for LastExchange.
func (c *Conn) record(reply any, err error) {
	switch text := textOf(err); {
	case text != "":
		c.reply = text
	case err != nil:
		c.reply = nil
	case reply == nil:
		c.reply = "(nil)"
	default:
		c.reply = reply
	}
}

// LastExchange returns the last command and its reply as text. The response is "" if no reply arrived.
func (c *Conn) LastExchange() (request, response string) {
	request = formatCommand(c.command, c.args)
	if status, isText := c.reply.(string); isText || c.reply == nil {
		return request, status
	}
	return request, Format(c.reply)
}

func formatCommand(command string, args []any) string {
	for _, arg := range args {
		command += " " + Format(arg)
	}
	return command
}

// Format returns an argument or a reply on one line.
func Format(value any) string {
	switch value := value.(type) {
	case nil:
		return "(nil)"
	case []byte:
		return Format(string(value))
	case string:
		if value == "" || strings.ContainsAny(value, " \r\n") {
			return strconv.Quote(value)
		}
	case []any:
		elements := make([]string, len(value))
		for i, element := range value {
			elements[i] = Format(element)
		}
		return "[" + strings.Join(elements, " ") + "]"
	}
	return fmt.Sprint(value)
}
