package nodes

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/router"
)

// reconnectInterval is the pause between two attempts to reach a peer that is unreachable.
const reconnectInterval = 50 * time.Millisecond

// DialPeer connects to the port Spec.Routed of a node in the cluster, through this node's router. So a partition between the two nodes
// lies in the way, as it does for an application beside this node. Errors wrap harness.ErrNotApplied.
//
// After a failed attempt, DialPeer fails at once for that peer until the router has reached it again. Clients that waited for each
// unreachable peer would send almost nothing to the nodes that they can still reach, which is where a partition loses writes.
func (n *Node) DialPeer(ctx context.Context, peer string) (net.Conn, error) {
	if peer == n.name {
		return n.DialPort(ctx, n.cluster.spec.Routed)
	}
	if cause, found := n.route.unreachable.Load(peer); found {
		return nil, cause.(error)
	}

	conn, err := n.tunnel(ctx, peer)
	if err != nil {
		if _, known := n.route.unreachable.LoadOrStore(peer, err); !known {
			go n.reconnect(peer)
		}
	}
	return conn, err
}

// reconnect marks a peer as reachable as soon as it is.
func (n *Node) reconnect(peer string) {
	for {
		ctx, cancel := context.WithTimeout(n.cluster.running, followLimit)
		conn, err := n.tunnel(ctx, peer)
		cancel()
		if err == nil {
			_ = conn.Close()
			n.route.unreachable.Delete(peer)
			return
		}
		n.route.unreachable.Store(peer, err)
		if !harness.Wait(n.cluster.running, reconnectInterval) {
			return
		}
	}
}

func (n *Node) tunnel(ctx context.Context, peer string) (net.Conn, error) {
	conn, err := n.DialPort(ctx, router.ControlPort)
	if err != nil {
		return nil, err
	}
	if err := router.Tunnel(ctx, conn, peer); err != nil {
		return nil, fmt.Errorf("%w: %s cannot reach %s: %w", harness.ErrNotApplied, n.name, peer, err)
	}
	return conn, nil
}
