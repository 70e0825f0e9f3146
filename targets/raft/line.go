package raft

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// line makes calls to one node. It connects when it is first needed, and again after the connection broke.
type line struct {
	name    string // of the node at its other end, for messages
	owner   uint64 // identifies the client that uses the line, across its connections
	connect func(context.Context) (net.Conn, error)

	dialing chan struct{} // a dial puts a token in: there is one at a time, and a context can end the wait for it
	mu      sync.Mutex
	client  *rpc.Client   // nil if the connection is known to be broken
	givenUp chan struct{} // closed and replaced by giveUp
	closed  bool
}

// owners counts the lines of this process.
var owners atomic.Uint64

func newLine(name string, connect func(context.Context) (net.Conn, error)) *line {
	return &line{
		name: name, owner: owners.Add(1), connect: connect, dialing: make(chan struct{}, 1), givenUp: make(chan struct{}),
	}
}

// dialLimit bounds a dial, so that one which a partition holds up is soon tried again.
const dialLimit = 2 * time.Second

// call sends a request, once. The error wraps harness.ErrNotApplied if the request was certainly not sent; after any other
// error it may have been.
func (l *line) call(ctx context.Context, req request) (response, error) {
	for {
		client, err := l.open(ctx)
		if err == nil {
			err = ctx.Err()
		}
		if err != nil {
			return response{}, fmt.Errorf("%w: not sent to %s: %w", harness.ErrNotApplied, l.name, err)
		}
		r, err := l.ask(ctx, client, req)
		if errors.Is(err, rpc.ErrShutdown) && l.forget(client) {
			continue // the connection had broken before, and nothing was sent
		}
		if err != nil {
			return response{}, fmt.Errorf("%s: %w", l.name, err)
		}
		return r, nil
	}
}

// ask sends a request on a connection, and waits for the response.
func (l *line) ask(ctx context.Context, client *rpc.Client, req request) (response, error) {
	if deadline, ok := ctx.Deadline(); ok {
		req.TTL = time.Until(deadline)
	}
	l.mu.Lock()
	givenUp := l.givenUp
	l.mu.Unlock()
	var answer Answer
	call := client.Go(answerMethod, Call(req), &answer, make(chan *rpc.Call, 1))
	select {
	case <-call.Done:
		return response(answer), call.Error
	case <-givenUp:
		return response{}, errors.New("lost leadership before sending a reply")
	case <-ctx.Done():
		return response{}, fmt.Errorf("request timed out: %w", ctx.Err())
	}
}

var errClosed = errors.New("the link was closed")

// open returns the connection, or a new one if that is broken.
func (l *line) open(ctx context.Context) (*rpc.Client, error) {
	select {
	case l.dialing <- struct{}{}:
		defer func() { <-l.dialing }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	l.mu.Lock()
	client, closed := l.client, l.closed
	l.mu.Unlock()
	if closed {
		return nil, errClosed
	}
	if client != nil {
		return client, nil
	}
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	conn, err := l.connect(ctx)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		_ = conn.Close()
		return nil, errClosed
	}
	l.client = rpc.NewClient(conn)
	return l.client, nil
}

// forget makes the next call connect again. It returns false if the line was closed, which may have broken the connection
// after a request was sent.
func (l *line) forget(broken *rpc.Client) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_ = broken.Close()
	if l.client == broken {
		l.client = nil
	}
	return !l.closed
}

// giveUp ends the calls under way with an unknown outcome.
func (l *line) giveUp() {
	l.mu.Lock()
	defer l.mu.Unlock()
	close(l.givenUp)
	l.givenUp = make(chan struct{})
}

func (l *line) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	if l.client != nil {
		_ = l.client.Close()
		l.client = nil
	}
}
