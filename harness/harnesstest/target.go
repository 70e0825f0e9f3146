package harnesstest

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// TargetKit holds the settings of [TestTarget]. Fields that are zero have the defaults given beside them.
type TargetKit struct {
	Nodes    int           // number of nodes in each cluster; 3
	Patience time.Duration // how long to wait for a start or a recovery; 60 s
	// Answer is how long a call may take, and how long a node must not answer to count as silent; 2 s. It should be
	// well above what a healthy call takes.
	Answer time.Duration
	// Forgetful means that the target keeps its data in memory only, so the data may be lost when all nodes are killed.
	Forgetful bool
	// Idle means that a node needs so little CPU time for a single client that a limit has no visible effect.
	Idle bool

	diskLimit int64            // size of each node's disk; 0 means no limit
	servers   *harness.Servers // a pointer, because a TargetKit must stay comparable
}

// The rules for targets.
const (
	targetName    rule = "a target must have a name without whitespace, because users type it"
	targetStart   rule = "Start must start the requested number of nodes, and must not return until the cluster is ready to serve"
	targetNodes   rule = "Nodes must return the nodes in a fixed order, each with a unique name"
	targetFresh   rule = "Start must create a new, empty cluster, even while other clusters of the same target are running"
	targetGivesUp rule = "Start must give up when its context is canceled, and must leave nothing behind if it fails"
	clientPinned  rule = "a client must talk only to its own node, and a write that one node acknowledges must eventually reach the " +
		"others"
	clientContext rule = "an operation must return when its context is canceled"
	clientCAS     rule = "a compare-and-set that does not match must change nothing and return an error that wraps ErrConditionFailed"
	killStops     rule = "Kill must stop a node as a crash would, and keep it down until Restart"
	killSpares    rule = "Kill must stop only one node, so that the remaining majority keeps serving"
	restartBack   rule = "Restart must start the node again with the data on its disk"
	pauseStops    rule = "a paused node must do nothing"
	resumeBack    rule = "Resume must continue a paused node in the same process, with its memory intact"
	processStates rule = "ProcessState must report whether the process is running, paused or dead, and PID must change on every start " +
		"and at no other time"
	cutParts      rule = "data sent over a link must not arrive between Cut and Mend, so the two sides of a partition cannot agree"
	cutCounted    rule = "Traffic must count the data that Cut blocked, as evidence of the partition"
	cutNests      rule = "partitions must nest: a link works again only after as many Mend calls as Cut calls"
	mendMends     rule = "Mend must restore the links, so that the two sides agree again"
	refuseParts   rule = "data sent over a link must not arrive between Refuse and Admit, so the two sides cannot agree"
	refuseCounted rule = "Traffic must count refused data as Held, as evidence of the refusal"
	refuseNests   rule = "refusals must nest: a link works again only after as many Admit calls as Refuse calls"
	admitMends    rule = "Admit must restore refused links, so that the two sides agree again"
	probeAgrees   rule = "Probe must report partitioned and refused links as down, and all other links as up"
	leadersExist  rule = "Leaders must return the names of nodes in the cluster"
	recoveredEnds rule = "Recovered must return nil once a leader is known and every replica has caught up, and must return when its " +
		"context is canceled"
	logsRead    rule = "Logs must return a node's log, or an error if the node does not exist"
	stopTwice   rule = "Stop must stop every node, even a paused or dead node, and must be safe to call twice"
	stopSilence rule = "no node may respond after Stop"
	stopLeaves  rule = "Stop must not leak goroutines"
)

// TestTarget starts clusters of the target and tests every optional interface that they implement. It uses the clients
// for that, which need the methods of at least one workload.
//
// It starts three clusters of three nodes, at most two at the same time. The disks of the last have a limit if the
// nodes implement [harness.DiskFiller]. It logs which optional interfaces are missing. It does not test consistency,
// which is what runs are for.
func TestTarget(t testing.TB, target harness.Target) {
	t.Helper()
	TargetKit{}.Test(t, target)
}

// Test is [TestTarget] with these settings.
func (k TargetKit) Test(t testing.TB, target harness.Target) {
	t.Helper()
	k.Nodes = cmp.Or(k.Nodes, 3)
	k.Patience = cmp.Or(k.Patience, time.Minute)
	k.Answer = cmp.Or(k.Answer, 2*time.Second)
	if target.Name() == "" || slices.ContainsFunc([]byte(target.Name()), func(c byte) bool { return c <= ' ' }) {
		targetName.broken(t, "the target's name is %q", target.Name())
	}
	k.servers = new(buildServers(t, target))
	leftBehind := labelled(t.Context(), func() { k.test(t, target) })
	if left := leftBehind(k.Answer); len(left) > 0 {
		stopLeaves.broken(t, "goroutines are still running after Stop, including:\n%s", left[0])
	}
}

func (k TargetKit) test(t testing.TB, target harness.Target) {
	t.Helper()
	k.testStartTimeout(t, target)
	first := k.start(t, target)
	stopped := false
	defer func() { // also if the test ends early
		if !stopped {
			_ = first.cluster.Stop(context.WithoutCancel(t.Context()))
		}
	}()
	first.testServe()
	k.testFreshClusters(t, target, first)
	first.testCalls()
	first.testKill(k.Forgetful)
	first.testPause()
	first.testCut()
	first.testRefuse()
	first.testCutClients()
	first.testShape()
	first.testSqueeze(k.Idle)
	first.testMembers()
	first.testQueries()
	first.testWipe(k.Forgetful)
	first.testStop()
	stopped = true
}

// targetKit tests a cluster.
type targetKit struct {
	*testbed
	nodes []harness.Node
}

// start starts a cluster and checks its nodes.
func (k TargetKit) start(t testing.TB, target harness.Target) *targetKit {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), k.Patience)
	defer cancel()
	cluster, err := target.Start(ctx, k.env(t))
	if err != nil {
		targetStart.fatal(t, "start %s: %v", target.Name(), err)
	}
	nodes := cluster.Nodes()
	kit := &targetKit{newTestbed(t, cluster, k.Patience, k.Answer, "capsize-kit"), nodes}
	names := make(map[string]bool)
	for i, n := range cluster.Nodes() {
		names[n.Name()] = true
		if n.Name() == "" || len(names) != i+1 || n.Name() != nodes[i].Name() {
			targetNodes.broken(t, "node %d has the name %q", i, n.Name())
		}
	}
	if len(nodes) != k.Nodes {
		_ = cluster.Stop(t.Context())
		targetStart.fatal(t, "%d nodes were requested, but the cluster has %d", k.Nodes, len(nodes))
	}
	return kit
}

// buildServers returns Env.Servers for the target's default runtime.
func buildServers(t testing.TB, target harness.Target) harness.Servers {
	t.Helper()
	servers, err := harness.Build(t.Context(), harness.Test{Target: target, Log: slog.New(slog.NewTextHandler(t.Output(), nil))})
	if err != nil {
		t.Fatalf("build %s: %v", target.Name(), err)
	}
	return servers
}

func (k TargetKit) env(t testing.TB) harness.Env {
	dir := t.TempDir()
	var servers harness.Servers
	if k.servers != nil {
		servers = *k.servers
	}
	return harness.Env{
		Nodes: k.Nodes, Run: "kit", DiskLimit: k.diskLimit, Servers: servers, Log: slog.New(slog.NewTextHandler(t.Output(), nil)), Seed: 1,
		NodeDir: func(node string) (string, error) {
			path := filepath.Join(dir, node)
			return path, os.MkdirAll(path, 0o755)
		},
	}
}

func (k TargetKit) testStartTimeout(t testing.TB, target harness.Target) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	cluster, err := target.Start(ctx, k.env(t))
	if err != nil {
		return
	}
	targetGivesUp.broken(t, "Start created a cluster although its context was already canceled")
	_ = cluster.Stop(context.WithoutCancel(ctx))
}

// testFreshClusters starts two more clusters, one after the other, while the first has data. Both must be empty. The
// disks of the last can be filled, for which they need a limit.
func (k TargetKit) testFreshClusters(t testing.TB, target harness.Target, first *targetKit) {
	t.Helper()
	_, fills := first.nodes[0].(harness.DiskFiller)
	if !fills {
		first.skipped("DiskFiller")
	}
	for _, last := range []bool{false, true} {
		if last && fills {
			k.diskLimit = diskLimit
		}
		second := k.start(t, target)
		defer func() { _ = second.cluster.Stop(context.WithoutCancel(t.Context())) }() // also if the test ends early
		for _, node := range second.nodes {
			values, err := second.get(node)
			if err != nil {
				targetStart.broken(t, "a read from %s failed right after Start: %v", node.Name(), err)
			} else if len(values) > 0 {
				targetFresh.broken(t, "%s returned %v, although its cluster was just started", node.Name(), values)
			}
		}
		second.last = first.last + 100
		if err := second.awaitWorking(second.nodes); err != nil {
			targetFresh.broken(t, "a second cluster is not working: %v", err)
		}
		if last && fills {
			second.testFillDisk()
		}
		if err := second.do(second.cluster.Stop); err != nil {
			stopTwice.broken(t, "stop: %v", err)
		}
		if node := second.firstAnswer(second.nodes...); node != nil {
			stopSilence.broken(t, "%s still responds", node.Name())
		}
	}
	if err := first.awaitWorking(first.nodes); err != nil {
		targetFresh.broken(t, "after another cluster was stopped: %v", err)
	}
}

// testServe checks that the cluster works without any fault.
func (k *targetKit) testServe() {
	k.t.Helper()
	if _, err := k.put(k.nodes[0]); err != nil {
		targetStart.broken(k.t, "the first operation after Start failed: %v", err)
	}
	k.mustWork(clientPinned, k.nodes, "with no fault active")
}

// testCalls tests deadlines and a compare-and-set that does not match.
func (k *targetKit) testCalls() {
	k.t.Helper()
	for _, node := range k.nodes {
		k.testDeadline("an operation with an expired context", node, 0)
	}
	k.last++
	value := k.last
	err := k.withClient(k.nodes[0], func(ctx context.Context, c harness.Client) error { return k.testCAS(ctx, c, value) })
	if err != nil {
		clientPinned.broken(k.t, "an operation failed with no fault active: %v", err)
	}
}

// testCAS makes a compare-and-set that cannot match, if the client supports it.
func (k *targetKit) testCAS(ctx context.Context, c harness.Client, value int64) error {
	client, ok := c.(casClient)
	if _, register := c.(registerClient); !ok || !register {
		return nil
	}
	_, err := client.CompareAndSet(ctx, k.key, -1, value)
	values, readErr := get(ctx, c, k.key)
	if readErr == nil && (!errors.Is(err, harness.ErrConditionFailed) || slices.Contains(values, value)) {
		clientCAS.broken(k.t, "a compare-and-set with the wrong expected value returned %v, and a read then returned %v", err, values)
	}
	return readErr
}

// testDeadline makes a call with a deadline, after which it must end soon.
func (k *targetKit) testDeadline(what string, node harness.Node, limit time.Duration) {
	k.t.Helper()
	ctx, cancel := context.WithTimeout(k.t.Context(), limit)
	defer cancel()
	k.last++
	value := k.last
	done := make(chan error, 1)
	go func() {
		client, err := node.Dial(ctx)
		if err == nil {
			err = put(ctx, client, k.key, value)
			_ = client.Close()
		}
		done <- err
	}()
	timer := time.NewTimer(limit + k.answer)
	defer timer.Stop()
	select {
	case err := <-done:
		if limit == 0 && err == nil {
			clientContext.broken(k.t, "%s on %s succeeded", what, node.Name())
		}
		k.noteRefused(value, err)
	case <-timer.C:
		clientContext.broken(k.t, "%s on %s was still running %s after its deadline", what, node.Name(), k.answer)
	}
}

// testQueries tests Recoverer, Leaders and Logs, which do not change the cluster.
func (k *targetKit) testQueries() {
	k.t.Helper()
	if recoverer, ok := k.cluster.(harness.Recoverer); ok {
		if err := k.do(recoverer.Recovered); err != nil {
			recoveredEnds.broken(k.t, "Recovered failed with no fault active: %v", err)
		}
	}
	if leaders, ok := k.cluster.(harness.Leaders); ok {
		err := k.do(func(ctx context.Context) error {
			names, err := leaders.Leaders(ctx)
			for _, name := range names {
				if !slices.ContainsFunc(k.nodes, func(n harness.Node) bool { return n.Name() == name }) {
					leadersExist.broken(k.t, "Leaders returned the unknown node %q", name)
				}
			}
			return err
		})
		if err != nil {
			leadersExist.broken(k.t, "Leaders failed with no fault active: %v", err)
		}
	}
	logs, ok := k.cluster.(harness.Logs)
	if !ok {
		return
	}
	for _, node := range k.nodes {
		text, err := logs.Logs(k.t.Context(), node.Name())
		if err == nil {
			_, err = io.ReadAll(text)
			err = errors.Join(err, text.Close())
		}
		if err != nil {
			logsRead.broken(k.t, "read the log of %s: %v", node.Name(), err)
		}
	}
	if _, err := logs.Logs(k.t.Context(), "no such node"); err == nil {
		logsRead.broken(k.t, "Logs returned no error for a node that does not exist")
	}
}

// testStop stops the cluster while one node is dead and one is paused, if the target supports that.
func (k *targetKit) testStop() {
	k.t.Helper()
	if killer, ok := k.nodes[0].(harness.Killer); ok {
		if err := k.do(killer.Kill); err != nil {
			killStops.broken(k.t, "kill %s: %v", k.nodes[0].Name(), err)
		}
	}
	if pauser, ok := k.nodes[len(k.nodes)-1].(harness.Pauser); ok && len(k.nodes) > 1 {
		if err := k.do(pauser.Pause); err != nil {
			pauseStops.broken(k.t, "pause %s: %v", k.nodes[len(k.nodes)-1].Name(), err)
		}
	}
	for i := range 2 {
		if err := k.do(k.cluster.Stop); err != nil {
			stopTwice.broken(k.t, "call %d to Stop failed: %v", i+1, err)
		}
	}
}

// skipped logs an optional interface that was not tested because the target does not implement it.
func (k *targetKit) skipped(name string) {
	k.t.Helper()
	k.t.Logf("not tested: the target does not implement harness.%s", name)
}
