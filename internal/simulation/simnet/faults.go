package simnet

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

var _ interface {
	harness.Network
	harness.Refuser
	harness.ResponseCutter
	harness.Shaper
	harness.Prober
} = (*Network)(nil)

// Cut holds all segments on the links and drops their datagrams. A link that was cut several times must be healed as often.
func (n *Network) Cut(ctx context.Context, links []harness.Link) error {
	return n.apply(ctx, links, (*link).cut)
}

// Mend heals one cut of each link. The held segments are delivered by their next retransmission.
func (n *Network) Mend(ctx context.Context, links []harness.Link) error {
	return n.undo(ctx, links, "partitioned", (*link).heal)
}

// Refuse resets the connections over the links, refuses new ones and drops datagrams.
func (n *Network) Refuse(ctx context.Context, links []harness.Link) error {
	return n.apply(ctx, links, (*link).refuse)
}

// Admit undoes one refusal of each link.
func (n *Network) Admit(ctx context.Context, links []harness.Link) error {
	return n.undo(ctx, links, "refusing connections", (*link).admit)
}

// CutClients cuts the links between the nodes and their clients.
func (n *Network) CutClients(ctx context.Context, nodes []string) error {
	return n.Cut(ctx, clientLinks(nodes...))
}

// MendClients heals one CutClients of each node.
func (n *Network) MendClients(ctx context.Context, nodes []string) error {
	return n.Mend(ctx, clientLinks(nodes...))
}

// CutResponses holds what the nodes send to their clients, except for the handshakes of new connections.
func (n *Network) CutResponses(ctx context.Context, nodes []string) error {
	return n.apply(ctx, responseLinks(nodes), func(l *link) { l.mutes++ })
}

// MendResponses heals one CutResponses of each node.
func (n *Network) MendResponses(ctx context.Context, nodes []string) error {
	return n.undo(ctx, responseLinks(nodes), "dropping responses", (*link).unmute)
}

func responseLinks(nodes []string) []harness.Link {
	return slices.DeleteFunc(clientLinks(nodes...), func(l harness.Link) bool { return l.From == Clients })
}

// CanShape returns nil, because every kind of shaping is supported.
func (n *Network) CanShape(harness.Shaping) error { return nil }

// Shape degrades the links. Lost segments are retransmitted, as in TCP; lost datagrams are not.
func (n *Network) Shape(ctx context.Context, links []harness.Link, shaping harness.Shaping) error {
	return n.apply(ctx, links, func(l *link) { l.shape(shaping) })
}

// Unshape undoes Shape.
func (n *Network) Unshape(ctx context.Context, links []harness.Link) error {
	return n.Shape(ctx, links, harness.Shaping{})
}

// Probe reports which links between two nodes are neither cut nor refused.
func (n *Network) Probe(context.Context) (map[harness.Link]bool, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	open := map[harness.Link]bool{}
	for _, l := range n.links {
		if l.betweenNodes() {
			open[l.Link] = l.open()
		}
	}
	return open, nil
}

// Traffic returns the counters of every link between two nodes.
func (n *Network) Traffic(context.Context) (map[harness.Link]harness.Traffic, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	traffic := map[harness.Link]harness.Traffic{}
	for _, l := range n.links {
		if l.betweenNodes() {
			traffic[l.Link] = l.traffic
		}
	}
	return traffic, nil
}

// ClientTraffic returns the counters between each node and its clients.
func (n *Network) ClientTraffic(context.Context) (map[string]harness.Traffic, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	traffic := map[string]harness.Traffic{}
	for _, node := range n.names {
		var sum harness.Traffic
		for _, name := range clientLinks(node) {
			counters := n.linkByName[name].traffic
			sum.Passed += counters.Passed
			sum.Held += counters.Held
			sum.Resets += counters.Resets
		}
		traffic[node] = sum
	}
	return traffic, nil
}

// apply calls change for each link, or for none if a link does not exist or ctx has ended.
func (n *Network) apply(ctx context.Context, links []harness.Link, change func(*link)) error {
	if err := ctx.Err(); err != nil {
		return err
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	for _, name := range links {
		if n.linkByName[name] == nil {
			return fmt.Errorf("no link from %q to %q", name.From, name.To)
		}
	}
	for _, name := range links {
		change(n.linkByName[name])
	}
	return nil
}

// undo calls revert for each link, and fails if a link was not in the faulty state.
func (n *Network) undo(ctx context.Context, links []harness.Link, state string, revert func(*link) bool) error {
	healthy := 0
	err := n.apply(ctx, links, func(l *link) {
		if !revert(l) {
			healthy++
		}
	})
	if err == nil && healthy > 0 {
		return fmt.Errorf("cannot heal %d of %d links, because they were not %s", healthy, len(links), state)
	}
	return err
}

// clientLinks returns the links between the nodes and their clients.
func clientLinks(nodes ...string) []harness.Link {
	var links []harness.Link
	for _, node := range nodes {
		links = append(links, harness.Link{From: Clients, To: node}, harness.Link{From: node, To: Clients})
	}
	return links
}
