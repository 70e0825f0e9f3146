package nodes

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

// This file gives nodes other addresses. capsize's own connections keep going to a node's first address, which the host forwards.

// relocations has the addresses of a cluster whose nodes may move.
type relocations struct {
	changing actionLock                     // held until all nodes know of a change
	current  atomic.Pointer[resolver.Moves] // nil unless nodes can move; the list is replaced, never modified
	failure  error                          // why no node can move; final when the cluster has started
}

func (r *relocations) load() resolver.Moves {
	if moves := r.current.Load(); moves != nil {
		return *moves
	}
	return nil
}

// prepareMoves tells every node which addresses the others may get. It must precede the start of the processes, which would otherwise
// cache addresses with Docker's long TTL.
func (d *deployment) prepareMoves(ctx context.Context) error {
	moves := d.planMoves()
	if len(moves) == 0 {
		return nil
	}
	if err := d.announce(ctx, moves); err != nil {
		d.relocations.failure = err // the other faults still work
		return ctx.Err()
	}
	d.relocations.current.Store(&moves)
	return nil
}

// announce puts the moves into effect on all nodes.
func (d *deployment) announce(ctx context.Context, moves resolver.Moves) error {
	return inParallel(d.everyNode(), func(n *Node) error { return n.relocate(ctx, moves) })
}

func (n *Node) relocate(ctx context.Context, moves resolver.Moves) (err error) {
	view := resolver.View{Node: n.name, Moves: moves}
	if simulator, isSimulated := n.cluster.host.(injector.Simulator); isSimulated {
		err = simulator.Relocate(ctx, view)
	} else {
		err = n.place.Agent.Relocate(ctx, view)
	}
	if err != nil {
		return fmt.Errorf("cannot update the addresses on %s: %w", n.name, err)
	}
	return nil
}

// refreshNames is called when the node has new processes, which may have come with new files.
func (n *Node) refreshNames(ctx context.Context) error {
	r := &n.cluster.relocations
	if r.load() == nil {
		return nil
	}
	r.changing.Lock()
	defer r.changing.Unlock()
	return n.relocate(ctx, r.load())
}

// hasHadAddress reports whether a host is an address that the node has, has left, or may get.
func (n *Node) hasHadAddress(host string) bool {
	address, _ := netip.ParseAddr(host) // an invalid one belongs to no node
	m, found := n.cluster.relocations.load().Of(address)
	return found && m.Node == n.name
}

// Mover returns what changes the node's address, or why that cannot change. The result's type is not part of the API.
func (n *Node) Mover() (harness.NodeMover, error) {
	c := n.cluster
	switch {
	case c.spec.CannotMove != "":
		return nil, harness.FixedAddress{Reason: c.spec.CannotMove}
	case n.hasStaticAddress():
		return nil, harness.FixedAddress{Reason: "its address is fixed in the Compose file, so others may be configured with it"}
	case c.spec.Project != nil && slices.ContainsFunc(c.spec.Project.Networks, func(w project.Network) bool { return w.HasIPv6 }):
		return nil, errors.New("the project has an IPv6 network, and capsize changes only IPv4 addresses")
	case !c.env.NodesMove:
		return nil, errors.New("the cluster was started without harness.Env.NodesMove")
	case c.relocations.failure != nil:
		return nil, c.relocations.failure
	case slices.ContainsFunc(c.relocations.load(), func(m resolver.Move) bool { return m.Node == n.name && len(m.Addresses) == 1 }):
		return nil, errors.New("its subnet has no room for other addresses")
	}
	return mover{n}, nil
}

func (n *Node) hasStaticAddress() bool {
	c := n.container()
	return c != nil && slices.ContainsFunc(c.Networks, func(a project.Attachment) bool { return len(a.Addresses) > 0 })
}

// mover implements relocation.Mover.
type mover struct{ node *Node }

func (m mover) Depart(ctx context.Context) error {
	n := m.node
	n.acting.Lock()
	defer n.acting.Unlock()
	if !n.down.Load() {
		return errors.New("the node must be stopped first")
	}
	return m.change(ctx, func(own *resolver.Move) {
		spares := own.Addresses[1:]
		own.Current = spares[(slices.Index(spares, own.Current)+1)%len(spares)]
		own.IsAway = true
	})
}

func (m mover) Arrive(ctx context.Context) error {
	return m.change(ctx, func(own *resolver.Move) { own.IsAway = false })
}

// change keeps the new state even if some node has not got it, because the next change sends the whole state again.
func (m mover) change(ctx context.Context, change func(own *resolver.Move)) error {
	d := m.node.cluster.deployment
	if err := d.relocations.changing.LockContext(ctx); err != nil {
		return err
	}
	defer d.relocations.changing.Unlock()

	moves := slices.Clone(d.relocations.load())
	for i := range moves {
		if moves[i].Node == m.node.name {
			change(&moves[i])
		}
	}
	d.relocations.current.Store(&moves)
	return d.announce(ctx, moves)
}

func (m mover) Address(ctx context.Context) (netip.Addr, error) {
	n := m.node
	if simulator, isSimulated := n.cluster.host.(injector.Simulator); isSimulated {
		return simulator.AddressOf(n.name), nil
	}
	all, err := n.place.Agent.Addresses(ctx)
	if err != nil {
		return netip.Addr{}, err
	}
	own, _ := n.cluster.relocations.load().Of(n.place.Address)
	for _, address := range all {
		if slices.Contains(own.Addresses, address) {
			return address, nil
		}
	}
	return netip.Addr{}, fmt.Errorf("its interfaces have none of its addresses, but %v", all)
}
