// This file declares what the fault move needs from a node.

package harness

import (
	"context"
	"net/netip"
)

// MovableNode is a harness.Killer that may be able to return at another address. It needs harness.Env.NodesMove.
type MovableNode interface {
	// NodeMover returns an error that says why, if the node's address cannot change.
	Mover() (NodeMover, error)
}

// NodeMover changes the address of one node.
type NodeMover interface {
	// Depart gives a node that is down another address, and makes its names stop resolving on the other nodes.
	Depart(ctx context.Context) error
	// Arrive makes the names resolve to the node's current address. It also works after a Depart that has failed halfway.
	Arrive(ctx context.Context) error
	// Address returns the address that the node's network interface has now.
	Address(ctx context.Context) (netip.Addr, error)
}

// FixedAddress is the error of [Node].Mover for a node that keeps its address by design. Unlike a limit of the host, that leaves nothing untested.
type FixedAddress struct{ Reason string }

func (f FixedAddress) Error() string { return f.Reason }
