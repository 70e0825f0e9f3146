package nodes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
)

// network holds the network faults in force. The agent of the receiving node applies the faults of a link. A change
// goes to all affected agents in parallel, and is undone on all of them if one fails.
type network struct {
	nodes    []*Node
	members  map[string]*Node  // by name
	features map[string]string // see Cluster
	probes   atomic.Uint64

	disconnected sync.Map // has the names of the nodes whose connections a fault is ending

	mu    sync.Mutex // guards state, and is held until the agents have answered
	state faultState
}

// faultState counts how often each link is cut and refused and how often each node's clients are cut, because faults
// may overlap. Shapes do not: the last one counts.
type faultState struct {
	cuts, refusals     map[harness.Link]int
	shapes             map[harness.Link]harness.Shaping
	clients, responses map[string]int
	isOff              map[string]bool
}

func newNetwork(nodes []*Node, features map[string]string) *network {
	w := &network{nodes: nodes, features: features, members: map[string]*Node{}, state: faultState{
		cuts: map[harness.Link]int{}, refusals: map[harness.Link]int{},
		shapes: map[harness.Link]harness.Shaping{}, clients: map[string]int{}, responses: map[string]int{}, isOff: map[string]bool{},
	}}
	for _, n := range nodes {
		w.members[n.name] = n
	}
	return w
}

func (w faultState) clone() faultState {
	return faultState{
		maps.Clone(w.cuts), maps.Clone(w.refusals), maps.Clone(w.shapes), maps.Clone(w.clients), maps.Clone(w.responses), maps.Clone(w.isOff),
	}
}

// forAgent returns the part of the state that the agent of a node must apply.
func (w faultState) forAgent(node string) agent.State {
	state := agent.State{Shape: map[string]harness.Shaping{}, ClientsCut: w.clients[node] > 0, ResponsesCut: w.responses[node] > 0}
	state.PoweredOff = w.isOff[node]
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
	return func(state *faultState) {
		for _, l := range links {
			counts(state)[l] = max(counts(state)[l]+by, 0)
		}
	}
}

func cutsOf(w *faultState) map[harness.Link]int     { return w.cuts }
func refusalsOf(w *faultState) map[harness.Link]int { return w.refusals }

func (w *network) changeLinks(ctx context.Context, links []harness.Link, change func(*faultState)) error {
	nodes, err := w.receivers(links)
	if err != nil {
		return err
	}
	return w.change(ctx, nodes, change)
}

// Cut drops all packets on the links. A link that was cut several times must be healed as often.
func (w *network) Cut(ctx context.Context, links []harness.Link) error {
	return w.changeLinks(ctx, links, add(cutsOf, links, 1))
}

// Mend heals one cut of each link.
func (w *network) Mend(ctx context.Context, links []harness.Link) error {
	return w.changeLinks(ctx, links, add(cutsOf, links, -1))
}

// Refuse rejects all packets on the links. A link that was refused several times must be admitted as often.
func (w *network) Refuse(ctx context.Context, links []harness.Link) error {
	return w.changeLinks(ctx, links, add(refusalsOf, links, 1))
}

// Admit undoes one refusal of each link.
func (w *network) Admit(ctx context.Context, links []harness.Link) error {
	return w.changeLinks(ctx, links, add(refusalsOf, links, -1))
}

// CanShape returns an error if the kernel does not support the shaping.
func (w *network) CanShape(s harness.Shaping) error {
	for _, f := range []struct {
		name   string
		wanted bool
	}{
		{"delay", s.Delay > 0 || s.Jitter > 0}, {"loss", s.Loss > 0}, {"rate", s.Rate > 0}, {"reset", s.Reset},
	} {
		if why := w.features[f.name]; f.wanted && why != "" {
			return errors.New(why)
		}
	}
	return nil
}

// Shape delays, drops at random and rate-limits packets on the links, and resets their open connections.
func (w *network) Shape(ctx context.Context, links []harness.Link, s harness.Shaping) error {
	if err := w.CanShape(s); err != nil {
		return err
	}
	reset := s.Reset
	s.Reset = false
	if s != (harness.Shaping{}) || !reset {
		if err := w.changeLinks(ctx, links, func(state *faultState) {
			for _, l := range links {
				state.shapes[l] = s
			}
		}); err != nil {
			return err
		}
	}
	if !reset {
		return nil
	}
	return w.reset(ctx, links)
}

// reset resets the connections between the two ends of each link. The receiver's agent closes its socket; if the
// opposite direction is cut, the RST to the sender is lost, as in a real network.
func (w *network) reset(ctx context.Context, links []harness.Link) error {
	nodes, err := w.receivers(links)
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
		_, err := w.members[node].place.Agent.ResetConnections(ctx, peers)
		return err
	})
}

// Unshape ends delay, loss and rate limit.
func (w *network) Unshape(ctx context.Context, links []harness.Link) error {
	return w.changeLinks(ctx, links, func(state *faultState) {
		for _, l := range links {
			delete(state.shapes, l)
		}
	})
}

// CutClients cuts the nodes off from their clients. A node that was cut off several times must be healed as often.
func (w *network) CutClients(ctx context.Context, nodes []string) error {
	return w.changeClients(ctx, nodes, clientsOf, 1)
}

// MendClients heals one cut of each node's clients.
func (w *network) MendClients(ctx context.Context, nodes []string) error {
	return w.changeClients(ctx, nodes, clientsOf, -1)
}

// CutResponses drops the data that the nodes send to their clients. These cuts nest too.
func (w *network) CutResponses(ctx context.Context, nodes []string) error {
	return w.changeClients(ctx, nodes, responsesOf, 1)
}

// MendResponses heals one CutResponses of each node.
func (w *network) MendResponses(ctx context.Context, nodes []string) error {
	return w.changeClients(ctx, nodes, responsesOf, -1)
}

func clientsOf(w *faultState) map[string]int   { return w.clients }
func responsesOf(w *faultState) map[string]int { return w.responses }

func (w *network) changeClients(ctx context.Context, nodes []string, counts func(*faultState) map[string]int, by int) error {
	for _, name := range nodes {
		if w.members[name] == nil {
			return fmt.Errorf("unknown node %q", name)
		}
	}
	return w.change(ctx, nodes, func(state *faultState) {
		for _, name := range nodes {
			counts(state)[name] = max(counts(state)[name]+by, 0)
		}
	})
}

func (w *network) counters(ctx context.Context) (map[string]agent.Counters, error) {
	var mu sync.Mutex
	all := map[string]agent.Counters{}
	err := inParallel(w.nodes, func(n *Node) error {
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
func (w *network) Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error) {
	counted, err := w.counters(ctx)
	all := map[harness.Link]harness.Traffic{}
	for node, of := range counted {
		for peer, traffic := range of.Peers {
			all[harness.Link{From: peer, To: node}] = traffic
		}
	}
	return all, err
}

// ClientTraffic returns the counters of the traffic between each node and its clients.
func (w *network) ClientTraffic(ctx context.Context) (map[string]harness.Traffic, error) {
	counted, err := w.counters(ctx)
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
func (w *network) Probe(ctx context.Context) (map[harness.Link]bool, error) {
	nonce := w.probes.Add(1)
	if err := inParallel(w.nodes, func(n *Node) error { return n.place.Agent.Probe(ctx, nonce) }); err != nil {
		return nil, fmt.Errorf("cannot send probes: %w", err)
	}
	patience, cancel := context.WithTimeout(ctx, probePatience)
	defer cancel()
	for {
		arrived, err := w.arrived(ctx, nonce)
		if err != nil || w.allOpen(arrived) || !harness.Wait(patience, probePace) {
			return arrived, err
		}
	}
}

func (w *network) arrived(ctx context.Context, nonce uint64) (map[harness.Link]bool, error) {
	all := map[harness.Link]bool{}
	for _, to := range w.nodes {
		peers, err := to.place.Agent.Probed(ctx, nonce)
		if err != nil {
			return nil, fmt.Errorf("cannot read the probe results of %s: %w", to.name, err)
		}
		for _, from := range w.nodes {
			if from != to {
				link := harness.Link{From: from.name, To: to.name}
				all[link] = slices.Contains(peers, from.name)
				if c := from.container(); c != nil && !c.SharesNetwork(to.container()) { // no fault keeps such a probe from arriving
					all[link] = !w.isBlocked(link)
				}
			}
		}
	}
	return all, nil
}

// allOpen reports whether a probe arrived on every link that is neither cut nor refused. Only those are waited for.
func (w *network) allOpen(arrived map[harness.Link]bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for l, ok := range arrived {
		blocked := w.state.cuts[l] > 0 || w.state.refusals[l] > 0
		if !ok && !blocked {
			return false
		}
	}
	return true
}
