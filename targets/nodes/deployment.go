package nodes

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/owntests/sdk"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// deployment is what the roles of a cluster share: the host, the network and the lifetime.
type deployment struct {
	id       string
	env      harness.Env // see Job
	host     Host
	roles    []*Cluster
	allNodes []*Node // of all roles, in order
	// leftAlone has the containers of a Compose project that are not members. They have no role, and the harness does not see them.
	leftAlone []*Node
	shared    sharedDisk
	linkFaults
	features    map[string]string // by the agents' names for them: "", or why the kernel lacks it
	cannotShift error             // why clocks cannot be shifted
	damaged     sync.Map          // has the names of the nodes with damaged files
	panicked    sync.Map          // has the ids of the processes whose exit was reported with a failure from their log

	assertions  *sdk.Reader
	quoted      quotedFailures
	relocations relocations

	mu       sync.Mutex // guards versions
	versions map[string]string

	reporting  sync.RWMutex // held for reading while the end of a process is reported
	watching   sync.WaitGroup
	running    context.Context // ends with Stop
	endRunning context.CancelFunc
	watched    context.Context // ends with running, or earlier when exits are no longer reported
	unwatch    context.CancelFunc
	failing    sync.Once // reports capsize's own failure to connect
	stopping   sync.Once
	stopErr    error

	beforeClose func(context.Context) // see CopyDisksIf; may be nil

	unjoinedRoles sync.Map // has the name of each role for which Spec.Rejoined has timed out
}

// newDeployment returns a deployment of which nothing has been created yet, and the job for its host.
func newDeployment(h Host, env harness.Env, roles []Role) (*deployment, Job) {
	d := &deployment{id: newID(), env: withDefaults(env), host: h, versions: map[string]string{}}
	d.env.Event = d.quoted.observe(d.env.Event)
	d.running, d.endRunning = context.WithCancel(context.Background())
	d.watched, d.unwatch = context.WithCancel(d.running)

	d.assertions = sdk.NewReader(d.env.Event)

	job := Job{ID: d.id, Assertions: d.assertions}
	for _, role := range roles {
		if role.Spec.Routed != 0 && len(role.Nodes) > 1 {
			role.Spec = role.Spec.withRouter()
		}
		d.addRole(role)
		job.Roles = append(job.Roles, role)
		job.Names = append(job.Names, role.Nodes...)
	}

	job.Spec = job.Roles[0].Spec
	d.shared.sharers = job.Spec.Project.Sharers()
	job.Env = d.env
	job.Env.Nodes = len(job.Names)
	return d, job
}

func withDefaults(env harness.Env) harness.Env {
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
	return env
}

// newID returns a random id for a cluster.
func newID() string {
	random := make([]byte, 4)
	_, _ = rand.Read(random) // never fails
	return "capsize-" + hex.EncodeToString(random)
}

func (d *deployment) addRole(role Role) {
	c := &Cluster{
		deployment: d, role: role.Name, servesClients: role.ServesClients, offset: len(d.allNodes), names: role.Nodes, spec: role.Spec,
		env: d.env, led: role.Spec.Leader != nil && !role.Spec.LeaderOptional, hasStarted: new(atomic.Bool),
	}
	if role.Name != "" {
		c.env.Progress = func(text string) { d.env.Progress(role.Name + ": " + text) }
	}
	for _, name := range role.Nodes {
		n := newNode(name, c)
		if role.Spec.StartsLate && slices.Contains(d.env.Late, name) {
			n.isLate.Store(true)
			n.isOut.Store(true)
			n.down.Store(true)
		}
		c.nodes = append(c.nodes, n)
	}

	if role.isLeftAlone() {
		d.leftAlone = append(d.leftAlone, c.nodes...)
		return
	}
	d.roles = append(d.roles, c)
	d.allNodes = append(d.allNodes, c.nodes...)
}

// deploy creates every node before it starts the first process, so that all names resolve from the beginning.
func (d *deployment) deploy(ctx context.Context, job Job) error {
	ctx, cancel := withStartLimit(ctx)
	defer cancel()
	versions, err := d.host.Open(ctx, job)
	if err != nil {
		return err
	}
	maps.Copy(d.versions, versions)
	makeNodes, start := d.makeNodes, d.startRoles
	if job.Spec.Project != nil {
		makeNodes, start = d.makeProjectNodes, d.startProject
	}
	d.env.Progress("preparing " + prose.Counted(len(d.everyNode()), "node"))
	return inOrder(ctx, makeNodes, d.connectInjectors, d.prepareMoves, start, d.syncDisks, d.syncSharedDisk, d.prepareClocks, d.surveyAtStart)
}

// inOrder calls the steps until one fails.
func inOrder(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// makeNodes makes the places of the nodes and creates their processes, without starting them.
func (d *deployment) makeNodes(ctx context.Context) error {
	err := inParallel(d.allNodes, func(n *Node) (err error) {
		if n.place, err = d.host.MakeNode(ctx, n.name); err != nil {
			return err
		}
		return n.makeProcesses(ctx, false)
	})
	if err != nil || !d.allNodes[0].place.IsRouted {
		return err
	}
	return d.fence(ctx)
}

func (d *deployment) startRoles(ctx context.Context) error {
	d.watch()
	for _, c := range d.roles {
		if err := c.start(ctx); err != nil {
			return c.blame(err)
		}
	}

	// A role that was ready may have exited while a later one started.
	for _, n := range d.allNodes[:d.roles[len(d.roles)-1].offset] {
		if err := n.checkCrashed(ctx); err != nil {
			return n.cluster.blame(err)
		}
	}
	return nil
}

// Nodes returns the nodes of all roles, in order.
func (d *deployment) Nodes() []harness.Node {
	nodes := make([]harness.Node, len(d.allNodes))
	for i, n := range d.allNodes {
		nodes[i] = n
		if n.simulated != nil {
			nodes[i] = simulatedNode{n, n.simulated}
		}
	}
	return nodes
}

// ID returns the cluster's id, with which the names of all its containers begin.
func (d *deployment) ID() string { return d.id }

// Versions returns what the host runs, such as images with their digests, and the version that the server reports.
func (d *deployment) Versions() map[string]string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return maps.Clone(d.versions)
}

// Stop saves the logs and removes everything that was created. Only the first call does the work; later ones return
// its result.
func (d *deployment) Stop(ctx context.Context) error {
	d.stopping.Do(func() { d.stopErr = d.stop(ctx) })
	return d.stopErr
}

func (d *deployment) stop(ctx context.Context) error {
	d.endRunning()
	d.watching.Wait()
	for _, n := range d.everyNode() {
		n.lifecycle.abortComeback()
		n.down.Store(true)
		n.acting.Lock()
		n.stopped = true
		n.acting.Unlock()
		n.closeKept()
	}
	_ = inParallel(d.everyNode(), func(n *Node) error { n.logs.save(ctx); return nil })
	if d.beforeClose != nil {
		d.beforeClose(ctx)
	}
	return d.host.Close(ctx)
}
