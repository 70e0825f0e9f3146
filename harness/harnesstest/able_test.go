package harnesstest_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/raft"
)

// able is the simulated target with the optional interfaces that it lacks: rates of links, disks, resource limits and
// membership. bug names a method that does not work.
type able struct{ bug string }

func (a able) Name() string { return "able" }

func (a able) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	cluster, err := virtualRaft("raft").Start(ctx, env)
	if err != nil {
		return nil, err
	}
	c := &ableCluster{simulated: cluster.(simulated), bug: a.bug}
	for _, n := range cluster.Nodes() {
		c.nodes = append(c.nodes, &ableNode{simulatedNode: n.(simulatedNode), bug: a.bug, limit: env.DiskLimit})
		c.members = append(c.members, n.Name())
	}
	return c, nil
}

// simulated and simulatedNode are the interfaces that the simulated target implements.
type simulated interface {
	full
	harness.Refuser
	harness.ClientNetwork
	harness.Shaper
	harness.Prober
}

type simulatedNode interface {
	fullNode
	harness.Stopper
	harness.DiskWiper
}

type ableCluster struct {
	simulated
	bug   string
	nodes []harness.Node

	mu      sync.Mutex // guards members
	members []string
}

func (c *ableCluster) Nodes() []harness.Node { return c.nodes }

func (c *ableCluster) node(name string) *ableNode {
	i := slices.IndexFunc(c.nodes, func(n harness.Node) bool { return n.Name() == name })
	return c.nodes[i].(*ableNode)
}

// Traffic is a method of four optional interfaces.
func (c *ableCluster) Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error) {
	traffic, err := c.simulated.Traffic(ctx)
	for l, t := range traffic {
		switch c.bug {
		case "refusals are not counted":
			t.Held = 0
		case "shapes are not counted":
			t.Delayed, t.Lost, t.Resets = 0, 0, 0
		case "everything is counted as lost":
			t.Lost += t.Passed
		}
		traffic[l] = t
	}
	return traffic, err
}

func (c *ableCluster) Refuse(ctx context.Context, links []harness.Link) error {
	if c.bug == "refuse does nothing" {
		return nil
	}
	return c.simulated.Refuse(ctx, links)
}

func (c *ableCluster) Admit(ctx context.Context, links []harness.Link) error {
	switch c.bug {
	case "admit does nothing", "refuse does nothing":
		return nil
	case "refusals do not nest":
		for c.simulated.Admit(ctx, links) == nil { // until no refusal is left
		}
		return nil
	}
	return c.simulated.Admit(ctx, links)
}

func (c *ableCluster) CutClients(ctx context.Context, nodes []string) error {
	if c.bug == "clients are not cut off" {
		return nil
	}
	return c.simulated.CutClients(ctx, nodes)
}

func (c *ableCluster) MendClients(ctx context.Context, nodes []string) error {
	switch c.bug {
	case "clients are not mended", "clients are not cut off":
		return nil
	case "cuts of clients do not nest":
		for c.simulated.MendClients(ctx, nodes) == nil { // until no cut is left
		}
		return nil
	}
	return c.simulated.MendClients(ctx, nodes)
}

func (c *ableCluster) ClientTraffic(ctx context.Context) (map[string]harness.Traffic, error) {
	if c.bug == "cuts of clients are not counted" {
		return nil, nil
	}
	return c.simulated.ClientTraffic(ctx)
}

func (c *ableCluster) CanShape(harness.Shaping) error { return nil }

// Shape simulates a rate with a delay.
func (c *ableCluster) Shape(ctx context.Context, links []harness.Link, s harness.Shaping) error {
	if s.Rate > 0 {
		s = harness.Shaping{Delay: 30 * time.Millisecond}
	}
	return c.simulated.Shape(ctx, links, s)
}

func (c *ableCluster) Unshape(ctx context.Context, links []harness.Link) error {
	if c.bug == "unshape does nothing" {
		return nil
	}
	return c.simulated.Unshape(ctx, links)
}

func (c *ableCluster) Probe(ctx context.Context) (map[harness.Link]bool, error) {
	arrived, err := c.simulated.Probe(ctx)
	for l := range arrived {
		if c.bug == "probes always arrive" {
			arrived[l] = true
		}
		if c.bug == "probes never arrive" {
			arrived[l] = false
		}
	}
	return arrived, err
}

func (c *ableCluster) Members(context.Context) ([]string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.members), nil
}

func (c *ableCluster) RemoveMember(ctx context.Context, name string) error {
	if c.bug == "remove does nothing" {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.members = slices.DeleteFunc(c.members, func(m string) bool { return m == name })
	if v, err := c.node(name).ProcessState(ctx); err != nil || v.State == harness.Dead {
		return err
	}
	return c.node(name).Kill(ctx)
}

func (c *ableCluster) AddMember(ctx context.Context, name string) error {
	if c.bug == "add does nothing" {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Contains(c.members, name) {
		c.members = append(c.members, name)
	}
	n := c.node(name)
	if v, err := n.ProcessState(ctx); err != nil || v.State != harness.Dead {
		return err
	}
	if err := n.simulatedNode.Wipe(ctx); err != nil {
		return err
	}
	return n.Restart(ctx)
}

type ableNode struct {
	simulatedNode
	moves  atomic.Int32
	bug    string
	limit  int64 // size of the disk
	stalls atomic.Int32

	diskErrors atomic.Int64

	upgraded atomic.Bool // until a client connects

	mu       sync.Mutex // guards the rest
	full     bool
	left     harness.Squeeze
	pressure harness.Pressure
	ahead    time.Duration
}

func (n *ableNode) Terminate(ctx context.Context) error {
	if n.bug == "terminate does nothing" {
		return nil
	}
	if n.bug == "terminate wipes" {
		if err := n.simulatedNode.Terminate(ctx); err != nil {
			return err
		}
		return n.Wipe(ctx)
	}
	return n.simulatedNode.Terminate(ctx)
}

func (n *ableNode) CanWipe() error {
	if n.bug == "cannot be wiped" {
		return errors.New("its server does not start without a disk")
	}
	return nil
}

func (n *ableNode) Wipe(ctx context.Context) error {
	switch n.bug {
	case "wipe does nothing":
		return nil
	case "wipe fails", "cannot be wiped":
		return fmt.Errorf("wipe %s: read-only file system", n.Name())
	}
	return n.simulatedNode.Wipe(ctx)
}

// Dial counts as CPU time. Writes to a full disk fail.
func (n *ableNode) Dial(ctx context.Context) (harness.Client, error) {
	client, err := n.simulatedNode.Dial(ctx)
	if err != nil {
		return nil, err
	}
	n.upgraded.Store(false)
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.left.CPUs > 0 && n.bug != "squeeze does nothing" {
		n.pressure.Periods++
	}
	if n.left.Memory > 0 && n.bug != "squeeze does nothing" {
		n.pressure.Failures++
	}
	w := wrapped{Client: client.(*raft.Client)}
	if n.stalls.Load() > 0 {
		w.write = func(context.Context, *raft.Client, string, int64) (int64, error) { return 0, context.DeadlineExceeded }
	}
	if n.full {
		w.write = func(context.Context, *raft.Client, string, int64) (int64, error) {
			return 0, fmt.Errorf("%w: no space left on device", harness.ErrNotApplied)
		}
	}
	return w, nil
}

func (n *ableNode) FillDisk(context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.limit == 0 {
		return fmt.Errorf("the disk of %s has no limit", n.Name())
	}
	n.full = n.bug != "fill does nothing"
	return nil
}

func (n *ableNode) FreeDisk(context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.full = n.full && n.bug == "free does nothing"
	return nil
}

func (n *ableNode) DiskSpace(context.Context) (int64, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.full {
		return 0, nil
	}
	return n.limit, nil
}

func (n *ableNode) CanSqueeze(harness.Squeeze) error { return nil }

func (n *ableNode) Squeeze(_ context.Context, s harness.Squeeze) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.left = s; n.bug != "squeeze does nothing" {
		n.pressure.Limit = s.Memory
	}
	return nil
}

func (n *ableNode) Release(context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.left = (harness.Squeeze{}); n.bug != "release does nothing" {
		n.pressure.Limit = 0
	}
	return nil
}

func (n *ableNode) Pressure(context.Context) (harness.Pressure, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.pressure, nil
}

func TestTargetKitKnowsEveryPower(t *testing.T) {
	testtier.System(t)
	cases := map[string]string{
		"":                                "",
		"cannot be wiped":                 "", // CanWipe says so, and the kit does not try
		"refuse does nothing":             "between Refuse and Admit",
		"admit does nothing":              "Admit must restore refused links",
		"refusals do not nest":            "refusals must nest",
		"refusals are not counted":        "as evidence of the refusal",
		"clients are not cut off":         "so that they get no response",
		"clients are not mended":          "MendClients must reconnect",
		"cuts of clients do not nest":     "client partitions must nest",
		"cuts of clients are not counted": "ClientTraffic must count",
		"shapes are not counted":          "Traffic must count the effects of link shaping",
		"everything is counted as lost":   "must not count any while no shaping is active",
		"unshape does nothing":            "Unshape must restore links",
		"probes always arrive":            "Probe must report",
		"probes never arrive":             "Probe must report",
		"remove does nothing":             "RemoveMember must remove",
		"add does nothing":                "AddMember must add",
		"terminate does nothing":          "Terminate must shut a node down",
		"terminate wipes":                 "with the data on its disk",
		"wipe does nothing":               "Wipe must erase",
		"wipe fails":                      "Restart must bring back",
		"fill does nothing":               "FillDisk must fill",
		"free does nothing":               "FreeDisk must free",
		"squeeze does nothing":            "Squeeze must apply",
		"release does nothing":            "Release must remove",
	}
	for _, bug := range testtier.Sample(4, slices.Sorted(maps.Keys(cases))) {
		words := cases[bug]
		synctest.Test(t, func(t *testing.T) {
			said := judged(t, func(tb testing.TB) {
				harnesstest.TargetKit{Patience: patience}.Test(tb, able{bug})
			})
			finds(t, bug, said, words)
			time.Sleep(time.Minute) // until the leaked goroutines have ended
		})
	}
}

// TestFaultKitFindsFaultsWithoutEffect: the kit reports faults whose evidence shows no effect.
func TestFaultKitFindsFaultsWithoutEffect(t *testing.T) {
	testtier.System(t)
	cases := map[string]harness.Fault{
		"refuse does nothing": nemesis.Refuse(nemesis.One), "clients are not cut off": nemesis.Clients(nemesis.One),
		"fill does nothing":    nemesis.Fill(nemesis.One),
		"squeeze does nothing": nemesis.Squeeze(nemesis.One, harness.Squeeze{}),
		"remove does nothing":  nemesis.Leave(nemesis.One), "terminate does nothing": nemesis.Stop(nemesis.One),
		"shapes are not counted": nemesis.Loss(nemesis.One, 0),
	}
	for _, bug := range testtier.Sample(4, slices.Sorted(maps.Keys(cases))) {
		fault := cases[bug]
		synctest.Test(t, func(t *testing.T) {
			said := judged(t, func(tb testing.TB) {
				harnesstest.FaultKit{Patience: patience}.Test(tb, fault, able{bug})
			})
			finds(t, bug, said, "a fault must prove that it took effect")
		})
	}
}

func (n *ableNode) CanForget() error { return nil }

// Forget has nothing to do, because a simulated disk forgets when its node is killed.
func (n *ableNode) Forget(context.Context) (int64, error) { return 0, nil }

func (n *ableNode) CanFailDisk() error { return nil }

// FailDisk counts an error at once, as if the server were using its disk.
func (n *ableNode) FailDisk(context.Context, harness.DiskOperation) error {
	n.diskErrors.Add(1)
	return nil
}

func (n *ableNode) RepairDisk(context.Context, harness.DiskOperation) error { return nil }

func (n *ableNode) DiskErrors(context.Context) (int64, error) { return n.diskErrors.Load(), nil }

func (n *ableNode) CanShiftClock() error { return nil }

func (n *ableNode) ShiftClock(_ context.Context, by harness.ClockShift) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ahead = by.Offset + time.Duration(by.Drift*float64(time.Second))
	return nil
}

func (n *ableNode) ClockError(context.Context) (ahead, within time.Duration, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ahead, 0, nil
}

// Stall makes the node's writes time out, and counts one stall for each millisecond.
func (n *ableNode) Stall(harness.Sites, time.Duration) harness.Stalling {
	n.stalls.Add(1)
	return ableStalling{n, time.Now()}
}

type ableStalling struct {
	node  *ableNode
	began time.Time
}

func (s ableStalling) Counts() map[string]int {
	return map[string]int{"wal/wal.go:812": int(time.Since(s.began).Milliseconds())}
}

func (s ableStalling) Stop() { s.node.stalls.Add(-1) }

func (n *ableNode) RunTo(context.Context, harness.Sites) string { return "wal/wal.go:812" }

func (n *ableNode) AdminCommands() []string {
	return []string{"compact", "defragment", "transfer-leadership"}
}

func (n *ableNode) Discards(string) bool { return false }

// Administer makes the node's writes time out while the command runs.
func (n *ableNode) Administer(ctx context.Context, _ string) (string, error) {
	n.stalls.Add(1)
	defer n.stalls.Add(-1)
	harness.Wait(ctx, 500*time.Millisecond)
	return "", ctx.Err()
}

// The kit injects a fault several times into one cluster, so the node keeps no lasting record of damage or upgrades.

func (n *ableNode) CanDamage() error { return nil }
func (n *ableNode) Damaged() bool    { return false }

func (n *ableNode) DamageDisk(context.Context, harness.Damage) (string, error) {
	return "flipped an unused bit", nil
}

func (n *ableNode) NextVersion() (version string, upgraded bool) { return "2", n.upgraded.Load() }

func (n *ableNode) Upgrade(context.Context) error {
	n.upgraded.Store(true)
	return nil
}

func (n *ableNode) Serving(context.Context) (string, error) { return "2", nil }
