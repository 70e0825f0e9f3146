package nodes

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/regions"
)

// DialContext is [Cluster.DialContext] for a client in this node's region: a connection to a node in another region has the round-trip
// time between the regions. Faults of the links between nodes do not affect it.
func (n *Node) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	server, port, err := n.cluster.serverAt(address)
	if err != nil {
		return nil, err
	}
	if server.region() == n.region() {
		return server.DialPort(ctx, port)
	}

	roundTrip := n.cluster.env.Regions.RoundTrip
	if !harness.Wait(ctx, roundTrip) { // the TCP handshake
		return nil, fmt.Errorf("%w: cannot connect to %s: %w", harness.ErrNotApplied, server.name, ctx.Err())
	}
	conn, err := server.DialPort(ctx, port)
	if err != nil {
		return nil, err
	}
	return withDelay(conn, roundTrip/2), nil
}

// region returns the index of the node's region, or -1 if the run has no regions.
func (n *Node) region() int {
	return regions.Of(n.cluster.env.Regions.Sizes, slices.Index(n.cluster.allNodes, n))
}

// The limits of each direction of a delayed connection. A sender blocks when it reaches them.
const (
	delayedChunkBytes = 32 << 10
	maxDelayedChunks  = 256
)

// delayedConn is the client's end of a pipe to a connection. It has the addresses of that connection, because drivers dial them again.
type delayedConn struct {
	net.Conn
	server net.Conn
}

func (c delayedConn) LocalAddr() net.Addr  { return c.server.LocalAddr() }
func (c delayedConn) RemoteAddr() net.Addr { return c.server.RemoteAddr() }

// withDelay delays both directions of a connection.
func withDelay(server net.Conn, oneWay time.Duration) net.Conn {
	client, relay := net.Pipe()
	go copyDelayed(server, relay, oneWay)
	go copyDelayed(relay, server, oneWay)
	return delayedConn{client, server}
}

// copyDelayed writes each chunk a fixed time after it was read. It closes the destination after the last chunk.
func copyDelayed(to, from net.Conn, delay time.Duration) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	inFlight := make(chan chunk, maxDelayedChunks)
	go func() {
		defer close(inFlight)
		buffer := make([]byte, delayedChunkBytes)
		for {
			n, err := from.Read(buffer)
			if n > 0 {
				inFlight <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(delay)}
			}
			if err != nil {
				return
			}
		}
	}()

	for c := range inFlight {
		time.Sleep(time.Until(c.due))
		_, _ = to.Write(c.data) // if the destination is gone, the opposite direction closes the source
	}
	_ = to.Close()
}
