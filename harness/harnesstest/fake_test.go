package harnesstest_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/targets/virtual"
)

// virtualRaft returns a target of package raft, which runs inside this process.
func virtualRaft(name string) harness.Target {
	all := raft.Targets()
	return virtual.InProcess(name, all[slices.IndexFunc(all, func(t harness.Target) bool { return t.Name() == name })])
}

// patience is the kits' timeout for a simulated cluster. After a long partition, TCP may stay silent for 15 s, and hashicorp/raft may
// then back off for another 10 s.
const patience = 30 * time.Second

// unstartable is a target whose clusters do not start.
type unstartable struct{}

func (unstartable) Name() string { return "unstartable" }

func (unstartable) Start(context.Context, harness.Env) (harness.Cluster, error) {
	return nil, errors.New("start unstartable: n1 exited: disk on fire")
}

// verdict is a testing.TB that collects errors instead of failing.
type verdict struct {
	testing.TB
	mu   sync.Mutex
	said []string
}

func (v *verdict) Helper() {}

func (v *verdict) say(text string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.said = append(v.said, text)
}

func (v *verdict) Errorf(format string, args ...any) { v.say(fmt.Sprintf(format, args...)) }

func (v *verdict) Fatalf(format string, args ...any) {
	v.Errorf(format, args...)
	runtime.Goexit()
}

// judged runs a conformance test and returns its errors.
func judged(t *testing.T, kit func(testing.TB)) []string {
	v := &verdict{TB: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		kit(v)
	}()
	<-done
	return v.said
}

// finds fails unless one of the errors contains words. If words is empty, there must be no error.
func finds(t *testing.T, what string, said []string, words string) {
	t.Helper()
	all := strings.Join(said, "\n")
	if words == "" && len(said) > 0 {
		t.Errorf("%s: nothing is wrong, and the kit says:\n%s", what, all)
	}
	if words != "" && !strings.Contains(all, words) {
		t.Errorf("%s: the kit does not say %q, but:\n%s", what, words, all)
	}
}

// broken is a target in which a test can replace methods by broken ones.
type broken struct {
	harness.Target
	name    string
	start   func(context.Context, harness.Env, harness.Target) (harness.Cluster, error)
	stop    func(context.Context, harness.Cluster) error
	cut     func(context.Context, full, []harness.Link) error
	mend    func(context.Context, full, []harness.Link) error
	traffic func(context.Context, full) (map[harness.Link]harness.Traffic, error)
	leaders func(context.Context) ([]string, error)
	settled func(context.Context) error
	dial    func(context.Context, fullNode) (harness.Client, error)
	kill    func(context.Context, fullNode) error
	restart func(context.Context, fullNode) error
	pause   func(context.Context, fullNode) error
	resume  func(context.Context, fullNode) error
	vitals  func(context.Context, fullNode) (harness.ProcessState, error)
}

// full and fullNode are the interfaces that the target of broken must implement.
type full interface {
	harness.Cluster
	harness.Network
	harness.Leaders
	harness.Recoverer
}

type fullNode interface {
	harness.Node
	harness.Killer
	harness.Pauser
	harness.ProcessInspector
}

func (b broken) Name() string {
	if b.name != "" {
		return strings.TrimSpace(b.name)
	}
	return "broken"
}

func (b broken) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	start := b.start
	if start == nil {
		start = func(ctx context.Context, env harness.Env, t harness.Target) (harness.Cluster, error) {
			return t.Start(ctx, env)
		}
	}
	cluster, err := start(ctx, env, b.Target)
	if err != nil {
		return nil, err
	}
	c := &brokenCluster{full: cluster.(full), bugs: b}
	for _, n := range cluster.Nodes() {
		c.nodes = append(c.nodes, &brokenNode{n.(fullNode), b})
	}
	return c, nil
}

type brokenCluster struct {
	full
	bugs  broken
	nodes []harness.Node
}

func (c *brokenCluster) Nodes() []harness.Node { return c.nodes }

func (c *brokenCluster) Stop(ctx context.Context) error {
	if c.bugs.stop != nil {
		return c.bugs.stop(ctx, c.full)
	}
	return c.full.Stop(ctx)
}

func (c *brokenCluster) Cut(ctx context.Context, links []harness.Link) error {
	if c.bugs.cut != nil {
		return c.bugs.cut(ctx, c.full, links)
	}
	return c.full.Cut(ctx, links)
}

func (c *brokenCluster) Mend(ctx context.Context, links []harness.Link) error {
	if c.bugs.mend != nil {
		return c.bugs.mend(ctx, c.full, links)
	}
	return c.full.Mend(ctx, links)
}

func (c *brokenCluster) Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error) {
	if c.bugs.traffic != nil {
		return c.bugs.traffic(ctx, c.full)
	}
	return c.full.Traffic(ctx)
}

func (c *brokenCluster) Leaders(ctx context.Context) ([]string, error) {
	if c.bugs.leaders != nil {
		return c.bugs.leaders(ctx)
	}
	return c.full.Leaders(ctx)
}

func (c *brokenCluster) Recovered(ctx context.Context) error {
	if c.bugs.settled != nil {
		return c.bugs.settled(ctx)
	}
	return c.full.Recovered(ctx)
}

type brokenNode struct {
	fullNode
	bugs broken
}

func (n *brokenNode) Dial(ctx context.Context) (harness.Client, error) {
	if n.bugs.dial != nil {
		return n.bugs.dial(ctx, n.fullNode)
	}
	return n.fullNode.Dial(ctx)
}

func (n *brokenNode) Kill(ctx context.Context) error {
	if n.bugs.kill != nil {
		return n.bugs.kill(ctx, n.fullNode)
	}
	return n.fullNode.Kill(ctx)
}

func (n *brokenNode) Restart(ctx context.Context) error {
	if n.bugs.restart != nil {
		return n.bugs.restart(ctx, n.fullNode)
	}
	return n.fullNode.Restart(ctx)
}

func (n *brokenNode) Pause(ctx context.Context) error {
	if n.bugs.pause != nil {
		return n.bugs.pause(ctx, n.fullNode)
	}
	return n.fullNode.Pause(ctx)
}

func (n *brokenNode) Resume(ctx context.Context) error {
	if n.bugs.resume != nil {
		return n.bugs.resume(ctx, n.fullNode)
	}
	return n.fullNode.Resume(ctx)
}

func (n *brokenNode) ProcessState(ctx context.Context) (harness.ProcessState, error) {
	if n.bugs.vitals != nil {
		return n.bugs.vitals(ctx, n.fullNode)
	}
	return n.fullNode.ProcessState(ctx)
}
