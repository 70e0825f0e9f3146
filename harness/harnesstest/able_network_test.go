package harnesstest_test

import (
	"context"
	"net/netip"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/disconnect"
)

func (c *ableCluster) CanDisconnect() error { return nil }

// Disconnect resets the connections of a node once.
func (c *ableCluster) Disconnect(ctx context.Context, node string, _ disconnect.Plan) (func(context.Context) (disconnect.Counts, error), error) {
	var links []harness.Link
	for _, peer := range c.nodes {
		if peer.Name() != node {
			links = append(links, harness.Link{From: node, To: peer.Name()})
		}
	}
	stop := func(context.Context) (disconnect.Counts, error) {
		return disconnect.Counts{disconnect.Reset: len(links)}, nil
	}
	return stop, c.Shape(ctx, links, harness.Shaping{Reset: true})
}

func (n *ableNode) Mover() (harness.NodeMover, error) { return n, nil }

func (n *ableNode) Depart(context.Context) error {
	n.moves.Add(1)
	return nil
}

func (n *ableNode) Arrive(context.Context) error { return nil }

func (n *ableNode) Address(context.Context) (netip.Addr, error) {
	return netip.AddrFrom4([4]byte{10, 0, 0, byte(n.moves.Load())}), nil
}
