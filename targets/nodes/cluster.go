package nodes

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/capsize-dev/capsize/harness"
)

// DefaultNodes is the number of nodes if neither the user nor the Spec sets one.
const DefaultNodes = 5

// Cluster is a running set of nodes.
type Cluster struct {
	id    string
	names []string // of the nodes
	spec  Spec
	env   harness.Env // see Job
	host  Host
	nodes []*Node
	linkFaults
	features    map[string]string // by the agents' names for them: "", or why the kernel lacks it
	cannotShift error             // why clocks cannot be shifted
	led         bool              // the datastore has leaders; final when the cluster has started

	mu       sync.Mutex // guards versions
	versions map[string]string

	reporting sync.RWMutex // held for reading while the end of a process is reported
	watching  sync.WaitGroup
	running   context.Context // ends with Stop
	unwatch   context.CancelFunc
	stopping  sync.Once
	stopErr   error
}

// Start starts a cluster on a host of its own and returns when it is ready: every node serves and, if the datastore has leaders, a
// majority agrees on one. The result implements harness.Leaders and harness.Members if the Spec has the functions for
// them. If Start fails, it removes everything that it created.
func Start(ctx context.Context, h Host, env harness.Env, spec Spec) (harness.Cluster, error) {
	c := newCluster(h, env, spec)
	if err := c.start(ctx); err != nil {
		err = h.Explain(ctx, err)
		return nil, errors.Join(err, c.Stop(context.WithoutCancel(ctx)))
	}
	return c.withCapabilities(), nil
}

func newCluster(h Host, env harness.Env, spec Spec) *Cluster {
	if env.Log == nil {
		env.Log = slog.New(slog.DiscardHandler)
	}
	if env.Event == nil {
		env.Event = func(e harness.Event) { env.Log.Info("event", "kind", e.Kind, "node", e.Node, "text", e.Text) }
	}
	if env.Lost == nil {
		env.Lost = func(err error) { env.Log.Error("lost the cluster", "error", err) }
	}
	if env.Progress == nil {
		env.Progress = func(string) {}
	}
	if env.Nodes <= 0 {
		env.Nodes = cmp.Or(spec.Nodes, DefaultNodes)
	}
	names := Names(env.Nodes)
	if spec.Routed != 0 && len(names) > 1 {
		spec = spec.withRouter()
	}
	c := &Cluster{
		id: newID(), names: names, spec: spec, env: env, host: h, versions: map[string]string{},
		led: spec.Leader != nil && !spec.LeaderOptional,
	}
	c.running, c.unwatch = context.WithCancel(context.Background())
	return c
}

// Names returns the names of the nodes of a cluster.
func Names(nodes int) []string {
	names := make([]string, nodes)
	for i := range names {
		names[i] = "n" + strconv.Itoa(i+1)
	}
	return names
}

// newID returns a random id for a cluster.
func newID() string {
	random := make([]byte, 4)
	_, _ = rand.Read(random) // never fails
	return "capsize-" + hex.EncodeToString(random)
}

func (c *Cluster) start(ctx context.Context) error {
	for _, step := range []func(context.Context) error{
		c.open, c.makeNodes, c.connectInjectors, c.startProcesses, c.waitReady, c.askVersion, c.syncDisks, c.prepareClocks,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) open(ctx context.Context) error {
	versions, err := c.host.Open(ctx, Job{ID: c.id, Names: c.names, Spec: c.spec, Env: c.env})
	maps.Copy(c.versions, versions)
	return err
}

// makeNodes makes the places of the nodes and creates their processes, without starting them.
func (c *Cluster) makeNodes(ctx context.Context) error {
	c.env.Progress("preparing " + harness.Counted(len(c.names), "node"))
	for _, name := range c.names {
		c.nodes = append(c.nodes, &Node{name: name, cluster: c})
	}
	return inParallel(c.nodes, func(n *Node) (err error) {
		if n.place, err = c.host.MakeNode(ctx, n.name); err != nil {
			return err
		}
		return n.makeProcesses(ctx, false)
	})
}

func (c *Cluster) startProcesses(ctx context.Context) error {
	c.env.Progress("starting " + harness.Counted(len(c.nodes), "node"))
	c.watch()
	if c.spec.Admit != nil {
		return c.startInTurn(ctx)
	}
	return inParallel(c.nodes, func(n *Node) error {
		n.acting.Lock()
		defer n.acting.Unlock()
		return n.start(ctx)
	})
}

// Nodes returns the nodes in the order of their names.
func (c *Cluster) Nodes() []harness.Node {
	nodes := make([]harness.Node, len(c.nodes))
	for i, n := range c.nodes {
		nodes[i] = n
		if n.simulated != nil {
			nodes[i] = simulatedNode{n, n.simulated}
		}
	}
	return nodes
}

// Members returns the nodes as the concrete type of this runtime.
func (c *Cluster) Members() []*Node { return c.nodes }

// Node returns the node with this name, or nil.
func (c *Cluster) Node(name string) *Node {
	i := slices.IndexFunc(c.nodes, func(n *Node) bool { return n.name == name })
	if i < 0 {
		return nil
	}
	return c.nodes[i]
}

// Ports returns the client ports of each node, those of the Spec first.
func (c *Cluster) Ports() []int { return c.spec.Ports }

// ID returns the cluster's id, with which the names of all its containers begin.
func (c *Cluster) ID() string { return c.id }

// Versions returns what the host runs, such as images with their digests, and the version that the server reports.
func (c *Cluster) Versions() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.versions)
}

// Stop saves the logs and removes everything that was created. Only the first call does the work; later ones return
// its result.
func (c *Cluster) Stop(ctx context.Context) error {
	c.stopping.Do(func() { c.stopErr = c.stop(ctx) })
	return c.stopErr
}

func (c *Cluster) stop(ctx context.Context) error {
	c.unwatch()
	c.watching.Wait()
	for _, n := range c.nodes {
		n.down.Store(true)
		n.acting.Lock()
		n.stopped = true
		n.acting.Unlock()
		n.closeKept()
	}
	_ = inParallel(c.nodes, func(n *Node) error { n.saveLogs(ctx); return nil })
	return c.host.Close(ctx)
}
