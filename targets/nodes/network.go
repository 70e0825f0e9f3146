package nodes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers/agent"
)

// network holds the network faults in force. The agent of the receiving node applies the faults of a link. A change
// goes to all affected agents in parallel, and is undone on all of them if one fails.
type network struct {
	members map[string]*Node
	mu      sync.Mutex // guards state, and is held until the agents have answered
	state   faultState
}

// faultState counts how often each link is cut and refused and how often each node's clients are cut, because faults
// may overlap. Shapes do not: the last one counts.
type faultState struct {
	cuts, refusals map[harness.Link]int
	shapes         map[harness.Link]harness.Shaping
	clients        map[string]int
}

func newNetwork(nodes []*Node) *network {
	w := &network{members: map[string]*Node{}, state: faultState{
		cuts: map[harness.Link]int{}, refusals: map[harness.Link]int{},
		shapes: map[harness.Link]harness.Shaping{}, clients: map[string]int{},
	}}
	for _, n := range nodes {
		w.members[n.name] = n
	}
	return w
}

func (w faultState) clone() faultState {
	return faultState{maps.Clone(w.cuts), maps.Clone(w.refusals), maps.Clone(w.shapes), maps.Clone(w.clients)}
}

// forAgent returns the part of the state that the agent of a node must apply.
func (w faultState) forAgent(node string) agent.State {
	state := agent.State{Shape: map[string]harness.Shaping{}, ClientsCut: w.clients[node] > 0}
	for l, n := range w.cuts {
		if l.To == node && n > 0 {
			state.Drop = append(state.Drop, l.From)
		}
	}
	for l, n := range w.refusals {
		if l.To == node && n > 0 {
			state.Refuse = append(state.Refuse, l.From)
		}
	}
	for l, s := range w.shapes {
		if l.To == node {
			state.Shape[l.From] = s
		}
	}
	slices.Sort(state.Drop)
	slices.Sort(state.Refuse)
	return state
}

// undoLimit is how long undoing a failed change may take.
const undoLimit = 5 * time.Second

// change changes the state and applies it on the agents of the given nodes.
func (w *network) change(ctx context.Context, touched []string, change func(*faultState)) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	before, after := w.state, w.state.clone()
	change(&after)
	if err := w.apply(ctx, touched, after); err != nil {
		undo, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoLimit)
		defer cancel()
		return errors.Join(err, w.apply(undo, touched, before))
	}
	w.state = after
	return nil
}

func (w *network) apply(ctx context.Context, touched []string, to faultState) error {
	return inParallel(touched, func(node string) error {
		if err := w.members[node].place.Agent.Apply(ctx, to.forAgent(node)); err != nil {
			return fmt.Errorf("cannot update the network faults on %s: %w", node, err)
		}
		return nil
	})
}

// receivers returns the receiving nodes of the links, each once.
func (w *network) receivers(links []harness.Link) ([]string, error) {
	var nodes []string
	for _, l := range links {
		if w.members[l.From] == nil || w.members[l.To] == nil || l.From == l.To {
			return nil, fmt.Errorf("no link from %q to %q", l.From, l.To)
		}
		if !slices.Contains(nodes, l.To) {
			nodes = append(nodes, l.To)
		}
	}
	return nodes, nil
}

// add adds by to the count of each link, but never makes it negative.
func add(counts func(*faultState) map[harness.Link]int, links []harness.Link, by int) func(*faultState) {
	return func(w *faultState) {
		for _, l := range links {
			counts(w)[l] = max(counts(w)[l]+by, 0)
		}
	}
}

func cutsOf(w *faultState) map[harness.Link]int     { return w.cuts }
func refusalsOf(w *faultState) map[harness.Link]int { return w.refusals }

func (c *Cluster) changeLinks(ctx context.Context, links []harness.Link, change func(*faultState)) error {
	nodes, err := c.network.receivers(links)
	if err != nil {
		return err
	}
	return c.network.change(ctx, nodes, change)
}

// Cut drops all packets on the links. A link that was cut several times must be mended as often.
func (c *Cluster) Cut(ctx context.Context, links []harness.Link) error {
	return c.changeLinks(ctx, links, add(cutsOf, links, 1))
}

// Mend undoes one cut of each link.
func (c *Cluster) Mend(ctx context.Context, links []harness.Link) error {
	return c.changeLinks(ctx, links, add(cutsOf, links, -1))
}

// Refuse rejects all packets on the links. A link that was refused several times must be admitted as often.
func (c *Cluster) Refuse(ctx context.Context, links []harness.Link) error {
	return c.changeLinks(ctx, links, add(refusalsOf, links, 1))
}

// Admit undoes one refusal of each link.
func (c *Cluster) Admit(ctx context.Context, links []harness.Link) error {
	return c.changeLinks(ctx, links, add(refusalsOf, links, -1))
}

// CanShape returns an error if the kernel does not support the shaping.
func (c *Cluster) CanShape(s harness.Shaping) error {
	for _, f := range []struct {
		name   string
		wanted bool
	}{
		{"delay", s.Delay > 0 || s.Jitter > 0}, {"loss", s.Loss > 0}, {"rate", s.Rate > 0}, {"reset", s.Reset},
	} {
		if why := c.features[f.name]; f.wanted && why != "" {
			return errors.New(why)
		}
	}
	return nil
}

// Shape delays, drops at random and rate-limits packets on the links, and resets their open connections.
func (c *Cluster) Shape(ctx context.Context, links []harness.Link, s harness.Shaping) error {
	if err := c.CanShape(s); err != nil {
		return err
	}
	reset := s.Reset
	s.Reset = false
	if s != (harness.Shaping{}) || !reset {
		if err := c.changeLinks(ctx, links, func(w *faultState) {
			for _, l := range links {
				w.shapes[l] = s
			}
		}); err != nil {
			return err
		}
	}
	if !reset {
		return nil
	}
	return c.reset(ctx, links)
}

// reset resets the connections between the two ends of each link. The receiver's agent closes its socket; if the
// opposite direction is cut, the RST to the sender is lost, as in a real network.
func (c *Cluster) reset(ctx context.Context, links []harness.Link) error {
	nodes, err := c.network.receivers(links)
	if err != nil {
		return err
	}
	return inParallel(nodes, func(node string) error {
		var peers []string
		for _, l := range links {
			if l.To == node {
				peers = append(peers, l.From)
			}
		}
		_, err := c.Node(node).place.Agent.ResetConnections(ctx, peers)
		return err
	})
}

// Unshape ends delay, loss and rate limit.
func (c *Cluster) Unshape(ctx context.Context, links []harness.Link) error {
	return c.changeLinks(ctx, links, func(w *faultState) {
		for _, l := range links {
			delete(w.shapes, l)
		}
	})
}

// CutClients cuts the nodes off from their clients. A node that was cut off several times must be mended as often.
func (c *Cluster) CutClients(ctx context.Context, nodes []string) error {
	return c.changeClients(ctx, nodes, 1)
}

// MendClients undoes one cut of each node's clients.
func (c *Cluster) MendClients(ctx context.Context, nodes []string) error {
	return c.changeClients(ctx, nodes, -1)
}

func (c *Cluster) changeClients(ctx context.Context, nodes []string, by int) error {
	for _, name := range nodes {
		if c.Node(name) == nil {
			return fmt.Errorf("unknown node %q", name)
		}
	}
	return c.network.change(ctx, nodes, func(w *faultState) {
		for _, name := range nodes {
			w.clients[name] = max(w.clients[name]+by, 0)
		}
	})
}

func (c *Cluster) counters(ctx context.Context) (map[string]agent.Counters, error) {
	var mu sync.Mutex
	all := map[string]agent.Counters{}
	err := inParallel(c.nodes, func(n *Node) error {
		counted, err := n.place.Agent.Counters(ctx)
		if err != nil {
			return fmt.Errorf("cannot read the traffic counters of %s: %w", n.name, err)
		}
		mu.Lock()
		defer mu.Unlock()
		all[n.name] = counted
		return nil
	})
	return all, err
}

// Traffic returns the counters of every link.
func (c *Cluster) Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error) {
	counted, err := c.counters(ctx)
	all := map[harness.Link]harness.Traffic{}
	for node, of := range counted {
		for peer, traffic := range of.Peers {
			all[harness.Link{From: peer, To: node}] = traffic
		}
	}
	return all, err
}

// ClientTraffic returns the counters of the traffic between each node and its clients.
func (c *Cluster) ClientTraffic(ctx context.Context) (map[string]harness.Traffic, error) {
	counted, err := c.counters(ctx)
	all := map[string]harness.Traffic{}
	for node, of := range counted {
		all[node] = of.Clients
	}
	return all, err
}

// A datagram between two containers of one machine takes far less than a millisecond.
const (
	probePatience = time.Second
	probePace     = 20 * time.Millisecond
)

// Probe sends a few datagrams over every link, and reports on which links one arrived within a second.
func (c *Cluster) Probe(ctx context.Context) (map[harness.Link]bool, error) {
	nonce := c.probes.Add(1)
	if err := inParallel(c.nodes, func(n *Node) error { return n.place.Agent.Probe(ctx, nonce) }); err != nil {
		return nil, fmt.Errorf("cannot send probes: %w", err)
	}
	patience, cancel := context.WithTimeout(ctx, probePatience)
	defer cancel()
	for {
		arrived, err := c.arrived(ctx, nonce)
		if err != nil || c.allOpen(arrived) || !harness.Wait(patience, probePace) {
			return arrived, err
		}
	}
}

func (c *Cluster) arrived(ctx context.Context, nonce uint64) (map[harness.Link]bool, error) {
	all := map[harness.Link]bool{}
	for _, to := range c.nodes {
		peers, err := to.place.Agent.Probed(ctx, nonce)
		if err != nil {
			return nil, fmt.Errorf("cannot read the probe results of %s: %w", to.name, err)
		}
		for _, from := range c.nodes {
			if from != to {
				all[harness.Link{From: from.name, To: to.name}] = slices.Contains(peers, from.name)
			}
		}
	}
	return all, nil
}

// allOpen reports whether a probe arrived on every link that is neither cut nor refused. Only those are waited for.
func (c *Cluster) allOpen(arrived map[harness.Link]bool) bool {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	for l, ok := range arrived {
		hurt := c.network.state.cuts[l] > 0 || c.network.state.refusals[l] > 0
		if !ok && !hurt {
			return false
		}
	}
	return true
}
