package nemesis_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// cluster is a fake cluster in memory. It implements every optional interface, counts the traffic of its links, and can
// be made to fail. Its own methods may be called concurrently, those of one node may not.
type cluster struct {
	nodes   []harness.Node
	leaders []string
	leading func() []string // instead of leaders
	asked   int             // calls of Leaders
	members []string

	mu       sync.Mutex // guards the rest
	cuts     map[harness.Link]int
	refusals map[harness.Link]int
	shapes   map[harness.Link]harness.Shaping
	traffic  map[harness.Link]harness.Traffic
	clients  map[string]int // cuts
	served   map[string]harness.Traffic

	disconnected map[string]bool
	talks        int // calls of talk

	leaky        bool // Cut, Shape and RemoveMember return nil and do nothing
	responseCuts int

	failure error  // of Cut, Mend, Refuse, Admit, CutClients, MendClients, Shape, Unshape
	strict  error  // of CanShape
	blind   error  // of Probe
	keeps   string // the member that cannot be removed
	budget  int    // Cut and Mend fail after so many; 0 means never
}

var (
	_ harness.Network       = (*cluster)(nil)
	_ harness.Refuser       = (*cluster)(nil)
	_ harness.ClientNetwork = (*cluster)(nil)
	_ harness.Shaper        = (*cluster)(nil)
	_ harness.Prober        = (*cluster)(nil)
	_ harness.Members       = (*cluster)(nil)
	_ harness.Leaders       = (*cluster)(nil)
)

// disk is the size of each node's disk, and memory the memory that a node uses, in bytes.
const (
	disk   = 100_000_000
	memory = 70_000_000
)

// newCluster returns a cluster of n1, n2, ..., led by n1.
func newCluster(size int) *cluster {
	c := &cluster{
		cuts: make(map[harness.Link]int), refusals: make(map[harness.Link]int),
		shapes: make(map[harness.Link]harness.Shaping), traffic: make(map[harness.Link]harness.Traffic),
		clients: make(map[string]int), served: make(map[string]harness.Traffic), leaders: []string{"n1"},
		disconnected: make(map[string]bool),
	}
	for i := range size {
		n := &node{name: fmt.Sprintf("n%d", i+1), state: harness.Running, pid: 100 + i, free: disk}
		n.pressed.Memory = memory
		c.nodes = append(c.nodes, n)
		c.members = append(c.members, n.name)
	}
	return c
}

func (c *cluster) Nodes() []harness.Node      { return c.nodes }
func (c *cluster) Stop(context.Context) error { return nil }

func (c *cluster) node(name string) *node {
	for _, n := range c.nodes {
		if n.Name() == name {
			return n.(*node)
		}
	}
	return nil
}

func (c *cluster) names() []string {
	var all []string
	for _, n := range c.nodes {
		all = append(all, n.Name())
	}
	return all
}

// in returns the nodes in a state.
func (c *cluster) in(state harness.RunState) []string {
	var found []string
	for _, n := range c.nodes {
		if n.(*node).state == state {
			found = append(found, n.Name())
		}
	}
	return found
}

// change adds to the counters, unless the cluster is to fail.
func change[K comparable](c *cluster, counts map[K]int, things []K, by int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.budget > 0 {
		if c.budget--; c.budget == 0 {
			c.failure = errors.New("out of budget")
		}
	}
	if c.failure != nil && by > 0 {
		return c.failure
	}
	for _, thing := range things {
		if counts[thing] += by; counts[thing] == 0 {
			delete(counts, thing)
		}
	}
	return c.failure
}

func (c *cluster) Cut(_ context.Context, links []harness.Link) error {
	return change(c, c.cuts, links, 1)
}
func (c *cluster) Mend(_ context.Context, links []harness.Link) error {
	return change(c, c.cuts, links, -1)
}

func (c *cluster) Refuse(_ context.Context, links []harness.Link) error {
	return change(c, c.refusals, links, 1)
}

func (c *cluster) Admit(_ context.Context, links []harness.Link) error {
	return change(c, c.refusals, links, -1)
}

func (c *cluster) CutClients(_ context.Context, nodes []string) error {
	return change(c, c.clients, nodes, 1)
}
func (c *cluster) MendClients(_ context.Context, nodes []string) error {
	return change(c, c.clients, nodes, -1)
}

func (c *cluster) CutResponses(ctx context.Context, nodes []string) error {
	c.responseCuts++
	return c.CutClients(ctx, nodes)
}

func (c *cluster) MendResponses(ctx context.Context, nodes []string) error {
	c.responseCuts--
	return c.MendClients(ctx, nodes)
}

func (c *cluster) CanShape(harness.Shaping) error { return c.strict }

func (c *cluster) Shape(_ context.Context, links []harness.Link, s harness.Shaping) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failure != nil {
		return c.failure
	}
	for _, l := range links {
		if s.Reset && !c.leaky {
			t := c.traffic[l]
			t.Resets++
			c.traffic[l] = t
		}
		if s != (harness.Shaping{Reset: true}) {
			c.shapes[l] = s
		}
	}
	return nil
}

func (c *cluster) Unshape(_ context.Context, links []harness.Link) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, l := range links {
		delete(c.shapes, l)
	}
	return c.failure
}

func (c *cluster) Traffic(context.Context) (map[harness.Link]harness.Traffic, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.traffic), nil
}

func (c *cluster) ClientTraffic(context.Context) (map[string]harness.Traffic, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.served), nil
}

func (c *cluster) Probe(context.Context) (map[harness.Link]bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	arrived := make(map[harness.Link]bool)
	for _, from := range c.names() {
		for _, to := range c.names() {
			if l := (harness.Link{From: from, To: to}); from != to {
				arrived[l] = c.leaky || c.cuts[l]+c.refusals[l] == 0
			}
		}
	}
	return arrived, c.blind
}

func (c *cluster) Members(context.Context) ([]string, error) { return slices.Clone(c.members), nil }

func (c *cluster) RemoveMember(_ context.Context, name string) error {
	n := c.node(name)
	n.state, n.pid = harness.Dead, 0 // before the failure, so that a failed removal leaves the node dead
	if name == c.keeps {
		return errors.New("no quorum")
	}
	if !c.leaky {
		c.members = slices.DeleteFunc(c.members, func(m string) bool { return m == name })
	}
	return nil
}

func (c *cluster) AddMember(ctx context.Context, name string) error {
	if !slices.Contains(c.members, name) {
		c.members = append(c.members, name)
		slices.Sort(c.members)
	}
	n := c.node(name)
	if n.state != harness.Dead {
		return n.stuck
	}
	n.wipes++
	return n.Restart(ctx)
}

func (c *cluster) Leaders(context.Context) ([]string, error) {
	c.asked++
	if c.leading != nil {
		return c.leading(), nil
	}
	return c.leaders, nil
}

// talk makes every running node send 100 bytes to every other node and to its clients, and use its resources.
func (c *cluster) talk() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.talks++
	for _, from := range c.nodes {
		n := from.(*node)
		if n.state != harness.Running {
			continue
		}
		n.work()
		t := c.served[n.name]
		if c.clients[n.name] > 0 && !c.leaky {
			t.Held += 100
		}
		c.served[n.name] = t
		for _, to := range c.nodes {
			if l := (harness.Link{From: from.Name(), To: to.Name()}); from != to {
				c.traffic[l] = c.carried(l)
			}
		}
	}
}

// carried returns the traffic of a link after another 100 bytes.
func (c *cluster) carried(l harness.Link) harness.Traffic {
	t, s := c.traffic[l], c.shapes[l]
	if c.leaky {
		s = harness.Shaping{}
	}
	switch {
	case c.cuts[l]+c.refusals[l] > 0 && !c.leaky:
		t.Held += 100
	case s.Loss > 0:
		t.Lost += 100
	case s.Delay > 0 || s.Rate > 0:
		t.Passed, t.Delayed = t.Passed+100, t.Delayed+100
	default:
		t.Passed += 100
	}
	return t
}

// hears reports whether data sent by from arrives.
func (c *cluster) hears(to, from string) bool { return c.cuts[harness.Link{From: from, To: to}] == 0 }

// sees returns the nodes that a node can reach in both directions, including itself.
func (c *cluster) sees(name string) []string {
	var seen []string
	for _, other := range c.names() {
		if c.hears(name, other) && c.hears(other, name) {
			seen = append(seen, other)
		}
	}
	return seen
}

// bare is a cluster without any optional interface.
type bare struct{ nodes []harness.Node }

func (b bare) Nodes() []harness.Node      { return b.nodes }
func (b bare) Stop(context.Context) error { return nil }

// bareNode is a node without any optional interface; tests embed it to add some.
type bareNode string

func (n bareNode) Name() string { return string(n) }
func (n bareNode) Dial(context.Context) (harness.Client, error) {
	return nil, errors.New("nobody is there")
}

type killableNode struct {
	bareNode
	harness.Killer
}

func seeded(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 0)) }

// strike injects a fault, which must succeed. It is healed at the end of the test at the latest.
func strike(t *testing.T, f harness.Fault, c harness.Cluster, seed uint64) harness.Injection {
	t.Helper()
	return strikeAfter(t, nil, f, c, seed)
}

// strikeAfter is strike after earlier faults have hit some nodes.
func strikeAfter(t *testing.T, hit map[string]int, f harness.Fault, c harness.Cluster, seed uint64) harness.Injection {
	t.Helper()
	if err := f.Supports(c); err != nil {
		t.Fatalf("%s: %v", f.Name(), err)
	}
	injection, err := f.Inject(harness.WithVictims(t.Context(), hit), c, seeded(seed))
	if err != nil {
		t.Fatalf("inject %s: %v", f.Name(), err)
	}
	if len(injection.Nodes) == 0 || injection.Detail == "" || injection.Heal == nil {
		t.Fatalf("%s: the injection says too little: %+v", f.Name(), injection)
	}
	heal, healed := injection.Heal, false
	injection.Heal = func(ctx context.Context) error {
		healed = true
		return heal(ctx)
	}
	t.Cleanup(func() {
		if !healed {
			_ = heal(context.Background())
		}
	})
	return injection
}

// proof returns the evidence, which must not fail.
func proof(t *testing.T, ask func(context.Context) (harness.Evidence, error)) harness.Evidence {
	t.Helper()
	if ask == nil {
		t.Fatal("there is no evidence to ask for")
	}
	e, err := ask(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if e.Text == "" {
		t.Error("the evidence is without words")
	}
	return e
}

func mustHeal(t *testing.T, injection harness.Injection) {
	t.Helper()
	if err := injection.Heal(t.Context()); err != nil {
		t.Fatalf("heal: %v", err)
	}
}

func sorted(names []string) []string { return slices.Sorted(slices.Values(names)) }
