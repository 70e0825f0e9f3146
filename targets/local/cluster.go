package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Spec describes the nodes of a cluster.
type Spec struct {
	Service string   // name of the service in the map given to [Main]
	Args    []string // further arguments, after the flags of the [Membership]
	// Dial makes a client of a node; [Node.Address] returns the node's current address.
	Dial func(ctx context.Context, node *Node) (harness.Client, error)
}

// Cluster is a running set of nodes and the links between them.
type Cluster struct {
	spec       Spec
	id         string
	event      func(harness.Event)
	folder     string // of all data; removed by Stop
	executable string
	nodes      []*Node
	network    *network
	spawner    *spawner
	reaper     *Reaper

	stopping sync.Once
	stopErr  error
}

// Start starts the nodes n1, n2, ... and returns when each accepts connections. The target must wait by itself until
// the nodes have formed a cluster. If Start fails, it removes everything that it created.
func Start(ctx context.Context, env harness.Env, spec Spec) (*Cluster, error) {
	if env.Nodes <= 0 {
		env.Nodes = harness.DefaultNodes
	}
	if env.Event == nil {
		env.Event = func(harness.Event) {}
	}
	c := &Cluster{spec: spec, event: env.Event}
	if err := c.build(env); err != nil {
		return nil, errors.Join(err, c.Stop(context.WithoutCancel(ctx)))
	}
	if err := c.launch(ctx); err != nil {
		return nil, errors.Join(err, c.Stop(context.WithoutCancel(ctx)))
	}
	return c, nil
}

// build creates everything except the processes.
func (c *Cluster) build(env harness.Env) error {
	var err error
	if c.executable, err = os.Executable(); err != nil {
		return fmt.Errorf("cannot find the executable to run as a node: %w", err)
	}
	if c.folder, err = os.MkdirTemp("", "capsize-"); err != nil {
		return fmt.Errorf("cannot create the data directory: %w", err)
	}
	c.id = filepath.Base(c.folder) + "-" + strconv.Itoa(os.Getpid()) // unique on this machine
	if c.reaper, err = StartReaper(); err != nil {
		return err
	}
	c.reaper.tell("folder", c.folder)
	c.spawner = newSpawner()
	names := make([]string, env.Nodes)
	for i := range names {
		names[i] = "n" + strconv.Itoa(i+1)
		c.nodes = append(c.nodes, &Node{name: names[i], cluster: c})
	}
	if c.network, err = newNetwork(names, c.address, rand.NewPCG(env.Seed, 0x10ca1)); err != nil {
		return err
	}
	for _, n := range c.nodes {
		if err := n.prepare(env); err != nil {
			return fmt.Errorf("prepare %s: %w", n.name, err)
		}
	}
	return nil
}

// prepare creates the node's folders and its command line.
func (n *Node) prepare(env harness.Env) error {
	c := n.cluster
	data := filepath.Join(c.folder, n.name)
	if err := os.Mkdir(data, 0o755); err != nil {
		return err
	}
	logs := c.folder
	if env.NodeDir != nil {
		var err error
		if logs, err = env.NodeDir(n.name); err != nil {
			return err
		}
		n.log = filepath.Join(logs, "node.log")
	} else {
		n.log = filepath.Join(logs, n.name+".log")
	}
	member := Membership{
		Cluster: c.id, Node: n.name, Data: data, Listen: "127.0.0.1:0", Peers: c.network.peers(n.name),
	}
	n.args = append(append([]string{c.spec.Service}, member.Args()...), c.spec.Args...)
	return nil
}

// launch starts all processes and waits until each is ready.
func (c *Cluster) launch(ctx context.Context) error {
	for _, n := range c.nodes {
		n.acting.Lock()
		err := n.start()
		n.acting.Unlock()
		if err != nil {
			return err
		}
	}
	for _, n := range c.nodes {
		if err := n.current.Load().await(ctx); err != nil {
			return fmt.Errorf("%s %w", n.name, err)
		}
	}
	return nil
}

// address returns the current address of a node, and whether the node is up.
func (c *Cluster) address(name string) (string, bool) {
	for _, n := range c.nodes {
		if n.name == name {
			address, err := n.Address()
			return address, err == nil
		}
	}
	return "", false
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

// ID returns the cluster's id, which every connection to one of its nodes names.
func (c *Cluster) ID() string { return c.id }

// Stop kills all nodes in any state and removes their data. Only the first call does the work; later ones return its
// result.
func (c *Cluster) Stop(ctx context.Context) error {
	c.stopping.Do(func() { c.stopErr = c.stop(ctx) })
	return c.stopErr
}

func (c *Cluster) stop(ctx context.Context) error {
	var errs []error
	for _, n := range c.nodes {
		n.acting.Lock()
		n.stopped = true
		if err := n.kill(ctx); err != nil {
			errs = append(errs, err)
		}
		n.acting.Unlock()
	}
	if c.network != nil {
		c.network.close()
	}
	if c.spawner != nil {
		c.spawner.close()
	}
	if c.folder != "" {
		if err := removeAll(c.folder); err != nil {
			errs = append(errs, fmt.Errorf("cannot remove the data directory: %w", err))
		}
	}
	if c.reaper != nil {
		_ = c.reaper.Dismiss() // its errors were reported just above
	}
	return errors.Join(errs...)
}

// Cut holds all bytes on the links. A link that was cut several times must be mended as often.
func (c *Cluster) Cut(_ context.Context, links []harness.Link) error {
	return c.network.on(links, (*link).cut)
}

// Mend undoes one cut of each link. When the last one is undone, the held bytes are delivered.
func (c *Cluster) Mend(_ context.Context, links []harness.Link) error {
	return c.network.on(links, (*link).mend)
}

// CanShape refuses loss and rate limits: a proxy forwards byte streams, not packets.
func (c *Cluster) CanShape(s harness.Shaping) error {
	if s.Loss > 0 || s.Rate > 0 {
		return remedy.Errorf("the local runtime cannot drop packets or limit bandwidth (it can only delay and reset connections); use %s",
			remedy.Set("runtime", "containers"))
	}
	return nil
}

// Shape delays the links. With Reset, it also resets their open connections, in whichever direction these were
// opened.
func (c *Cluster) Shape(_ context.Context, links []harness.Link, s harness.Shaping) error {
	return c.network.shape(links, s)
}

// Unshape ends the delay.
func (c *Cluster) Unshape(_ context.Context, links []harness.Link) error {
	return c.network.shape(links, harness.Shaping{})
}

// Traffic returns the counters of every link.
func (c *Cluster) Traffic(context.Context) (map[harness.Link]harness.Traffic, error) {
	return c.network.traffic(), nil
}

// Logs returns the standard error of a node, from all its starts.
func (c *Cluster) Logs(_ context.Context, node string) (io.ReadCloser, error) {
	for _, n := range c.nodes {
		if n.name == node {
			return os.Open(n.log)
		}
	}
	return nil, fmt.Errorf("cannot read the logs of %s: no such node", node)
}
