package bridge

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"time"
)

const (
	// ackTimeout is how long a peer may leave data unacknowledged, in addition to two round trips. The link then discards its
	// connection with all that is in it. Otherwise TCP would deliver those messages after a partition, instead of losing them.
	ackTimeout = time.Second
	// heartbeatInterval is the time between the empty lines with which an idle link notices a partition.
	heartbeatInterval = 200 * time.Millisecond
	// Attempts to connect overlap, so that a link recovers soon after a partition but also connects over a slow network.
	dialInterval = 100 * time.Millisecond
	dialTimeout  = 5 * time.Second
)

// link carries messages to one other node.
type link struct {
	address string
	outbox  *Queue // drops messages when it is full, like a congested network

	hasConnected atomic.Bool
}

// run keeps the link connected until ctx ends. Messages wait for the first connection, since nodes do not start at the same
// moment. Later, they are lost while there is no connection.
func (l *link) run(ctx context.Context) {
	for {
		conn := l.connect(ctx)
		if conn == nil {
			return
		}
		if l.hasConnected.Swap(true) {
			l.outbox.take()
		}
		l.carry(ctx, conn)
	}
}

// connect returns the first connection that is established, or nil if ctx ends.
func (l *link) connect(ctx context.Context) *net.TCPConn {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	connected := make(chan net.Conn)
	attempt := func() {
		conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", l.address)
		if err != nil {
			return
		}
		select {
		case connected <- conn:
		case <-ctx.Done():
			_ = conn.Close()
		}
	}

	for {
		go attempt()
		select {
		case conn := <-connected:
			return conn.(*net.TCPConn)
		case <-ctx.Done():
			return nil
		case <-time.After(dialInterval):
		}
	}
}

// carry sends messages until the connection breaks.
func (l *link) carry(ctx context.Context, conn *net.TCPConn) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	_ = conn.SetLinger(0) // closing discards what was not sent
	context.AfterFunc(ctx, func() { _ = conn.Close() })

	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, conn) // the peer writes nothing, so this only waits for an error
	}()
	go func() {
		for ctx.Err() == nil {
			setAckTimeout(conn) // repeated, because a fault may change the round-trip time
			l.outbox.Put(nil)
			time.Sleep(heartbeatInterval)
		}
	}()
	l.outbox.Drain(ctx, conn)
}
