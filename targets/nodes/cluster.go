package nodes

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// DefaultNodes is the number of nodes if neither the user nor the Spec sets one.
const DefaultNodes = 5

// Cluster is a running set of nodes that have the same [Spec]. With [StartRoles], each role is a Cluster, so the functions of a Spec
// see only their own nodes.
type Cluster struct {
	*deployment
	role          string
	servesClients bool
	offset        int      // see Member
	names         []string // of the nodes
	spec          Spec
	env           harness.Env // that of the deployment, except that Progress names the role
	nodes         []*Node
	hasStarted    *atomic.Bool // shared with the copies that have a subset of the nodes
	led           bool         // the datastore has leaders; final when the cluster has started
}

// Start starts a cluster on a host of its own and returns when it is ready: every node serves and, if the datastore has leaders, a
// majority agrees on one. The result implements harness.Leaders and harness.Members if the Spec has the functions for
// them. If Start fails, it removes everything that it created.
func Start(ctx context.Context, h Host, env harness.Env, spec Spec) (harness.Cluster, error) {
	count := cmp.Or(max(env.Nodes, 0), spec.Nodes, DefaultNodes)
	return StartRoles(ctx, h, env, []Role{{Nodes: Names(count), Spec: spec, ServesClients: true, Image: env.Image}})
}

// Names returns the names of the nodes of a cluster without roles.
func Names(nodes int) []string { return numbered("n", nodes) }

func numbered(prefix string, count int) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = prefix + strconv.Itoa(i+1)
	}
	return names
}

// start starts the processes, which must have been created, and returns when the cluster is ready.
func (c *Cluster) start(ctx context.Context) error {
	defer c.hasStarted.Store(true)
	return inOrder(ctx, c.startProcesses, c.waitReady, c.askVersion)
}

func (c *Cluster) startProcesses(ctx context.Context) error {
	c.env.Progress("starting " + prose.Counted(len(c.Members()), "node"))
	if c.spec.Admit != nil {
		return c.startInTurn(ctx)
	}
	return inParallel(c.Members(), func(n *Node) error {
		n.acting.Lock()
		defer n.acting.Unlock()
		return n.start(ctx)
	})
}

// Members returns the nodes as the concrete type of this runtime, except those that have yet to start late.
func (c *Cluster) Members() []*Node { return withoutLate(c.nodes) }

func withoutLate(nodes []*Node) []*Node {
	isLate := func(n *Node) bool { return n.isLate.Load() }
	if !slices.ContainsFunc(nodes, isLate) {
		return nodes
	}
	return slices.DeleteFunc(slices.Clone(nodes), isLate)
}

// Node returns the member with this name, or nil.
func (c *Cluster) Node(name string) *Node { return named(c.nodes, name) }

func named(nodes []*Node, name string) *Node {
	i := slices.IndexFunc(nodes, func(n *Node) bool { return n.name == name })
	if i < 0 {
		return nil
	}
	return nodes[i]
}

// Ports returns the client ports of each node, those of the Spec first.
func (c *Cluster) Ports() []int { return c.spec.Ports }
