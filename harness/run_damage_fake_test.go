package harness_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// reaction is what a [fragileStore] does when n1 restarts with a damaged file.
type reaction string

const (
	repairs  reaction = "repairs"
	exits    reaction = "exits"
	lies     reaction = "lies"     // n1 has forgotten the earlier writes
	forwards reaction = "forwards" // the same, and all nodes read from n1 while it runs
	spreads  reaction = "spreads"  // all nodes forget the earlier writes
	rebels   reaction = "rebels"   // n1 acknowledges writes and drops them
	// n1 exits, and for a second n2 sees no writes
	exitsBesideABug reaction = "exits beside a bug"
	// n1 exits, and nothing works without it
	exitsAsPrimary reaction = "exits as the primary"
	// n1 exits, and the others stop serving although they did without it before
	exitsAndWedges reaction = "exits and wedges the others"
)

// fragileStore is a linearizable cluster in memory. Each key has the list of the values that were written to it.
type fragileStore struct {
	reaction reaction
	promises []harness.Guarantee
	routed   bool
	event    func(harness.Event)

	mu        sync.Mutex
	nodes     []harness.Node
	values    map[string][]int64
	dequeued  map[string]int // how many of each key's values
	forgotten map[string]int // how many values each key had at the damage
	restarted time.Time      // of n1, with the damage; zero until then
	down      map[string]bool
}

func (s *fragileStore) Name() string { return "fragile" }
func (s *fragileStore) About() harness.About {
	return harness.About{Promises: s.promises, Routed: s.routed}
}
func (s *fragileStore) Nodes() []harness.Node      { return s.nodes }
func (s *fragileStore) Stop(context.Context) error { return nil }

func (s *fragileStore) Start(_ context.Context, env harness.Env) (harness.Cluster, error) {
	s.event = env.Event
	s.values = map[string][]int64{}
	s.dequeued = map[string]int{}
	s.down = map[string]bool{}
	for i := range env.Nodes {
		s.nodes = append(s.nodes, fragileNode{s, fmt.Sprint("n", i+1)})
	}
	return s, nil
}

func (s *fragileStore) lock() (unlock func()) {
	s.mu.Lock()
	return s.mu.Unlock
}

type fragileNode struct {
	store *fragileStore
	name  string
}

func (n fragileNode) Name() string { return n.name }
func (n fragileNode) Dial(context.Context) (harness.Client, error) {
	return &fragileClient{fragileNode: n}, nil
}
func (n fragileNode) CanDamage() error                    { return nil }
func (n fragileNode) Terminate(ctx context.Context) error { return n.Kill(ctx) }

func (n fragileNode) Kill(context.Context) error {
	defer n.store.lock()()
	n.store.down[n.name] = true
	return nil
}

func (n fragileNode) Restart(context.Context) error {
	s := n.store
	defer s.lock()()
	s.down[n.name] = false
	if n.name != "n1" || s.forgotten == nil {
		return nil
	}
	s.restarted = time.Now()
	if slices.Contains([]reaction{exits, exitsBesideABug, exitsAsPrimary, exitsAndWedges}, s.reaction) {
		s.down[n.name] = true
		s.event(harness.Event{Kind: harness.NodeCrashed, Node: n.name, Text: "exit code 2", Log: "assertion failed: the checksum matches"})
	}
	return nil
}

func (n fragileNode) ProcessState(context.Context) (harness.ProcessState, error) {
	defer n.store.lock()()
	if n.store.down[n.name] {
		return harness.ProcessState{State: harness.Dead}, nil
	}
	return harness.ProcessState{State: harness.Running, PID: time.Now().Nanosecond() + time.Now().Second()}, nil
}

func (n fragileNode) Damaged() bool {
	defer n.store.lock()()
	return n.name == "n1" && n.store.forgotten != nil
}

func (n fragileNode) DamageDisk(context.Context, harness.Damage) (string, error) {
	defer n.store.lock()()
	n.store.forgotten = map[string]int{}
	for key, values := range n.store.values {
		n.store.forgotten[key] = len(values)
	}
	return "flipped bit 1 of byte 2 in db", nil
}

type fragileClient struct {
	fragileNode
	key  string // of the subscription
	next int64
}

func (c *fragileClient) Close() error { return nil }

// serve calls do with the values of a key, of which the node has forgotten the first few.
func (c *fragileClient) serve(key string, do func(values []int64, forgotten int) error) error {
	time.Sleep(time.Millisecond)
	s := c.store
	defer s.lock()()
	damaged := !s.restarted.IsZero()
	if s.down[c.name] || s.reaction == exitsAsPrimary && s.down["n1"] || s.reaction == exitsAndWedges && damaged {
		return fmt.Errorf("%w: unavailable", harness.ErrNotApplied)
	}

	if damaged && s.reaction == exitsBesideABug && c.name == "n2" && time.Since(s.restarted) < time.Second {
		return do(s.values[key], len(s.values[key]))
	}
	forgets := map[reaction]bool{lies: c.name == "n1", forwards: !s.down["n1"], spreads: true}
	if damaged && forgets[s.reaction] {
		return do(s.values[key], s.forgotten[key])
	}
	return do(s.values[key], 0)
}

func (c *fragileClient) AppendRecord(_ context.Context, key string, value int64) (offset int64, err error) {
	err = c.serve(key, func(values []int64, _ int) error {
		offset = int64(len(values) + 1)
		if c.store.reaction != rebels || c.name != "n1" || c.store.restarted.IsZero() {
			c.store.values[key] = append(values, value)
		}
		return nil
	})
	return offset, err
}

func (c *fragileClient) Subscribe(_ context.Context, key string, from int64) (int64, error) {
	c.key, c.next = key, from
	return from, c.serve(key, func([]int64, int) error { return nil })
}

func (c *fragileClient) Poll(_ context.Context, limit int) (records [][2]int64, err error) {
	err = c.serve(c.key, func(values []int64, forgotten int) error {
		for c.next = max(c.next, int64(forgotten)+1); c.next <= int64(len(values)) && len(records) < limit; c.next++ {
			records = append(records, [2]int64{c.next, values[c.next-1]})
		}
		return nil
	})
	return records, err
}

func (c *fragileClient) AddMember(ctx context.Context, key string, element int64) (int64, error) {
	_, err := c.AppendRecord(ctx, key, element)
	return 0, err
}

func (c *fragileClient) Members(_ context.Context, key string) (elements []int64, revision int64, err error) {
	err = c.serve(key, func(values []int64, forgotten int) error {
		elements = slices.Clone(values[forgotten:])
		return nil
	})
	return elements, 0, err
}

func (c *fragileClient) Write(ctx context.Context, key string, value int64) (int64, error) {
	return c.AddMember(ctx, key, value)
}

func (c *fragileClient) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	values, _, err := c.Members(ctx, key)
	if len(values) == 0 {
		return 0, false, 0, err
	}
	return values[len(values)-1], true, 0, nil
}

func (c *fragileClient) CompareAndSet(_ context.Context, key string, expected, value int64) (int64, error) {
	return 0, c.serve(key, func(values []int64, forgotten int) error {
		if len(values) == forgotten || values[len(values)-1] != expected {
			return harness.ErrConditionFailed
		}
		c.store.values[key] = append(values, value)
		return nil
	})
}

func (c *fragileClient) Enqueue(ctx context.Context, key string, value int64) (int64, error) {
	return c.AddMember(ctx, key, value)
}

func (c *fragileClient) Dequeue(_ context.Context, key string) (value int64, found bool, revision int64, err error) {
	err = c.serve(key, func(values []int64, forgotten int) error {
		if next := max(c.store.dequeued[key], forgotten); next < len(values) {
			value = values[next]
			found = true
			c.store.dequeued[key] = next + 1
		}
		return nil
	})
	return value, found, 0, err
}
