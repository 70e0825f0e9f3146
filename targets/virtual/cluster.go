package virtual

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
)

// Spec describes the nodes of a cluster.
type Spec struct {
	// Serve is the program of a node. It is called at each start of the node, in a goroutine of its own, and serves
	// until ctx ends. All goroutines that it started must end soon after it returns. If it returns before ctx ends, the
	// node has crashed.
	Serve func(ctx context.Context, m *Machine) error
	// Dial makes a client of a node, which connects by [Node.DialContext].
	Dial func(ctx context.Context, n *Node) (harness.Client, error)
	// SyncTime is how long [File.Sync] takes. If it is not 0, Sync must not be called while holding a sync.Mutex that
	// another goroutine wants.
	SyncTime time.Duration
}

// DefaultNodes is the number of nodes if the user does not set one.
const DefaultNodes = 5

// Cluster is a running set of nodes and the links between them.
type Cluster struct {
	spec    Spec
	event   func(harness.Event)
	network *simnet.Network
	nodes   []*Node

	// mu guards the following fields and the state of nodes and machines. It may be held while calling the network or a disk.
	mu        sync.Mutex
	reached   map[string]bool // places
	applied   []applied       // by index
	lives     []*Machine      // all that were ever started
	stopped   bool
	leader    string   // the last that [Machine.ReportLeader] was called for
	portNames []string // see [Cluster.splitAddress]
}

func (c *Cluster) lock() (unlock func()) {
	c.mu.Lock()
	return c.mu.Unlock
}

// Start starts the nodes n1, n2, ... and returns when each listens. The target must wait by itself until the nodes have formed a cluster.
func Start(ctx context.Context, env harness.Env, spec Spec) (*Cluster, error) {
	if env.Nodes <= 0 {
		env.Nodes = DefaultNodes
	}
	c := &Cluster{spec: spec, reached: map[string]bool{}, event: env.Event}
	if c.event == nil {
		c.event = func(harness.Event) {}
	}
	names := make([]string, env.Nodes)
	for i := range names {
		names[i] = "n" + strconv.Itoa(i+1)
	}
	slower, err := env.Tuning.Time(harness.SlowLinks)
	if err != nil {
		return nil, err
	}
	c.network = simnet.New(names, env.Seed, slower)
	err = ctx.Err()
	for _, name := range names {
		err = errors.Join(err, c.add(name, env))
	}
	replay.SetDisks(c.copyDisks)
	if err == nil {
		err = c.launch(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, c.Stop(context.WithoutCancel(ctx)))
	}
	return c, nil
}

// launch starts all nodes and waits until each listens.
func (c *Cluster) launch(ctx context.Context) error {
	for _, n := range c.nodes {
		if err := n.Restart(ctx); err != nil {
			return err
		}
	}
	for _, n := range c.nodes {
		if err := n.awaitListener(ctx); err != nil {
			return err
		}
	}
	return nil
}

// nodeStream tells the random numbers of nodes from those of links.
const nodeStream = 1 << 32

// add creates a node.
func (c *Cluster) add(name string, env harness.Env) error {
	n := &Node{
		name: name, cluster: c, log: os.DevNull,
		rng: replay.Rand(env.Seed, nodeStream+uint64(len(c.nodes))),
	}
	slowest, err := env.Tuning.Time(harness.SlowDisks)
	if err != nil {
		return err
	}
	syncTime := c.spec.SyncTime
	if syncTime > 0 && slowest > syncTime { // if it takes no time, the service may hold a mutex meanwhile
		syncTime += time.Duration(n.rng.Int64N(int64(slowest - syncTime)))
	}
	n.disk = newDisk(env.DiskLimit, syncTime)
	c.nodes = append(c.nodes, n)
	if env.NodeDir != nil {
		folder, err := env.NodeDir(name)
		if err != nil {
			return fmt.Errorf("prepare %s: %w", name, err)
		}
		n.log = filepath.Join(folder, "node.log")
	}
	file, err := os.OpenFile(n.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return fmt.Errorf("prepare %s: %w", name, err)
	}
	n.output = file
	return nil
}

// Nodes returns the nodes in the order of their names.
func (c *Cluster) Nodes() []harness.Node {
	nodes := make([]harness.Node, len(c.nodes))
	for i, n := range c.nodes {
		nodes[i] = n
	}
	return nodes
}

// Members returns the nodes as the concrete type of this runtime.
func (c *Cluster) Members() []*Node { return c.nodes }

// Leader returns the node that was the last to call [Machine.ReportLeader], or "" if there is none. With it, the cluster of
// a target that reports its leaders can implement harness.Leaders.
func (c *Cluster) Leader() string {
	defer c.lock()()
	return c.leader
}

// Stop kills all nodes, and returns when their programs have returned.
func (c *Cluster) Stop(ctx context.Context) error {
	replay.Stop()
	c.mu.Lock()
	first := !c.stopped
	c.stopped = true
	c.mu.Unlock()
	var errs []error
	for _, n := range c.nodes {
		_ = n.Kill(ctx)
	}
	for _, m := range c.lives {
		select {
		case <-m.over:
		case <-ctx.Done():
			errs = append(errs, fmt.Errorf("cannot stop %s: the node's Serve function did not return after its context was canceled: %w",
				m.node.name, ctx.Err()))
		}
	}
	time.Sleep(simnet.MaxWakeDelay) // a resumed goroutine may still wait for its turn, and no time passes after the run
	for _, n := range c.nodes {
		if first && n.output != nil {
			errs = append(errs, n.output.Close())
		}
	}
	return errors.Join(errs...)
}

// Cut holds everything that is sent over the links. A link that was cut several times must be healed as often.
func (c *Cluster) Cut(ctx context.Context, links []harness.Link) error {
	return c.network.Cut(ctx, links)
}

// Mend heals one cut of each link. When the last one is healed, what was held is delivered.
func (c *Cluster) Mend(ctx context.Context, links []harness.Link) error {
	return c.network.Mend(ctx, links)
}

// Refuse resets the connections over the links and refuses new ones.
func (c *Cluster) Refuse(ctx context.Context, links []harness.Link) error {
	return c.network.Refuse(ctx, links)
}

// Admit undoes one refusal of each link.
func (c *Cluster) Admit(ctx context.Context, links []harness.Link) error {
	return c.network.Admit(ctx, links)
}

// CutClients holds everything between nodes and their clients.
func (c *Cluster) CutClients(ctx context.Context, nodes []string) error {
	return c.network.CutClients(ctx, nodes)
}

// MendClients heals one cut of each node.
func (c *Cluster) MendClients(ctx context.Context, nodes []string) error {
	return c.network.MendClients(ctx, nodes)
}

// CutResponses holds the data that nodes send to their clients.
func (c *Cluster) CutResponses(ctx context.Context, nodes []string) error {
	return c.network.CutResponses(ctx, nodes)
}

// MendResponses heals one CutResponses of each node.
func (c *Cluster) MendResponses(ctx context.Context, nodes []string) error {
	return c.network.MendResponses(ctx, nodes)
}

// CanShape returns nil: links can be shaped in every way. What is lost is sent again later, as TCP does.
func (c *Cluster) CanShape(harness.Shaping) error { return nil }

// Shape degrades the links.
func (c *Cluster) Shape(ctx context.Context, links []harness.Link, s harness.Shaping) error {
	return c.network.Shape(ctx, links, s)
}

// Unshape ends what Shape has begun.
func (c *Cluster) Unshape(ctx context.Context, links []harness.Link) error {
	return c.network.Unshape(ctx, links)
}

// Probe reports which links deliver what is sent over them.
func (c *Cluster) Probe(ctx context.Context) (map[harness.Link]bool, error) {
	return c.network.Probe(ctx)
}

// Traffic returns the counters of every link between two nodes.
func (c *Cluster) Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error) {
	return c.network.Traffic(ctx)
}

// ClientTraffic returns the counters between each node and its clients.
func (c *Cluster) ClientTraffic(ctx context.Context) (map[string]harness.Traffic, error) {
	return c.network.ClientTraffic(ctx)
}

// Logs returns the log of a node, from all its starts.
func (c *Cluster) Logs(_ context.Context, node string) (io.ReadCloser, error) {
	at := slices.IndexFunc(c.nodes, func(n *Node) bool { return n.name == node })
	if at < 0 {
		return nil, fmt.Errorf("cannot read the logs of %s: no such node", node)
	}
	return os.Open(c.nodes[at].log)
}
