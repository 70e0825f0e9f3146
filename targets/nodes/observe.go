package nodes

import (
	"context"
	"net"
	"net/netip"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/listening"
)

// Observe returns what a node is doing. A simulation does not tell whom it has contacted. The result's type is not part of the API.
func (n *Node) Observe(ctx context.Context) (project.Observation, error) {
	now, err := n.cluster.host.State(ctx, n.made()[0].id)
	if err != nil {
		return project.Observation{}, err
	}
	sockets, err := n.sockets(ctx)
	if err != nil {
		return project.Observation{}, err
	}

	listeners := ofServers(sockets.Listeners)
	seen := project.Observation{
		HasExited: !now.Running && !n.restarts.follows(now),
		ExitCode:  now.ExitCode,
		Restarts:  n.restarts.performed(),
		Listeners: listeners,
		Ports:     listening.Reachable(listeners),
	}
	for _, peer := range n.cluster.everyNode() {
		isContacted := func(address netip.Addr) bool { return slices.Contains(sockets.Contacted, address) }
		if peer != n && slices.ContainsFunc(peer.addresses, isContacted) {
			seen.Contacted = append(seen.Contacted, peer.name)
		}
	}
	return seen, nil
}

// Tunnel connects to any port of a node, also to one that is not a client port. No fault between the nodes affects the connection.
func (n *Node) Tunnel(ctx context.Context, port int) (net.Conn, error) {
	address := netip.AddrPortFrom(n.IP(), uint16(port))
	if n.place.Agent == nil {
		return n.cluster.host.Dial(ctx, address.String())
	}
	return n.place.Agent.Tunnel(ctx, address)
}

// Explain returns an error about the node with the last lines of its logs. If its server has exited, the error says that instead.
func (n *Node) Explain(ctx context.Context, err error) error {
	if exited := n.checkCrashed(ctx); exited != nil {
		return exited
	}
	return withLog{err, n.logs.tails(ctx)}
}
