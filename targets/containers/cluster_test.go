package containers_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/workloads"
)

// patience is how long an expected event may take on a busy machine.
const patience = time.Minute

// events collects the events of a cluster.
type events struct {
	mu  sync.Mutex
	all []harness.Event
}

func (l *events) add(e harness.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, e)
}

// of returns the kinds of the events of a node, in order, and the text of the last one.
func (l *events) of(node string) (kinds []harness.EventKind, last string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.all {
		if e.Node == node {
			kinds, last = append(kinds, e.Kind), e.Text
		}
	}
	return kinds, last
}

// start starts a cluster whose nodes run a service of this program.
func start(t *testing.T, env harness.Env) harness.Cluster {
	t.Helper()
	containerstest.Need(testtier.System(t))
	env.Runtime, env.Run = harness.ContainerRuntime, "test"
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cluster, err := raftTarget().Start(ctx, env)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(context.Background()); err != nil {
			t.Error(err)
		}
		nothingLeft(t, id(cluster))
	})
	return cluster
}

func id(cluster harness.Cluster) string { return cluster.(interface{ ID() string }).ID() }

// nothingLeft fails the test if the engine still has an object of the cluster.
func nothingLeft(t *testing.T, id string) {
	t.Helper()
	left, err := containers.Leftovers(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range left {
		if l.ID == id {
			t.Errorf("left behind: %+v", l)
		}
	}
}

// docker connects to the engine, to act behind the back of a cluster.
func docker(t *testing.T) *engine.Engine {
	t.Helper()
	e, err := engine.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = e.Close() })
	return e
}

func killContainer(t *testing.T, name string) {
	t.Helper()
	if _, err := docker(t).ContainerKill(t.Context(), name, client.ContainerKillOptions{}); err != nil {
		t.Fatal(err)
	}
}

// until waits until a condition holds.
func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%s: not so within %v", what, patience)
		}
	}
}

func members(t *testing.T, cluster harness.Cluster) []*nodes.Node {
	t.Helper()
	var all []*nodes.Node
	for _, n := range cluster.Nodes() {
		all = append(all, n.(*nodes.Node))
	}
	return all
}

func settled(t *testing.T, cluster harness.Cluster) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := cluster.(harness.Recoverer).Recovered(ctx); err != nil {
		t.Fatal(err)
	}
}

func register(t *testing.T, node harness.Node) workloads.RegisterClient {
	t.Helper()
	client, err := node.Dial(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client.(workloads.RegisterClient)
}

func TestStopLeavesNothingAndKeepsTheLogs(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	cluster := start(t, harness.Env{Nodes: 2, NodeDir: func(node string) (string, error) {
		dir := filepath.Join(folder, node)
		return dir, os.MkdirAll(dir, 0o755)
	}})
	if err := members(t, cluster)[0].Pause(t.Context()); err != nil { // Stop must work with a paused node, too
		t.Fatal(err)
	}
	if err := cluster.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	nothingLeft(t, id(cluster))
	log, err := os.ReadFile(filepath.Join(folder, "n2", "raft.log"))
	if err != nil || !strings.Contains(string(log), "raft") {
		t.Errorf("the log of n2: %q, %v", log, err)
	}
}

func TestKilledNodeKeepsItsPlaceAndItsData(t *testing.T) {
	t.Parallel()
	cluster := start(t, harness.Env{Nodes: 1})
	node := cluster.Nodes()[0].(*nodes.Node)
	before := node.Address(7000)
	if _, err := register(t, node).Write(t.Context(), "k", 7); err != nil {
		t.Fatal(err)
	}
	if err := node.Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := node.Dial(t.Context()); err == nil {
		t.Error("a dead node was dialled")
	}
	if err := node.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	settled(t, cluster)
	if now := node.Address(7000); now != before {
		t.Errorf("the address was %s and is %s", before, now)
	}
	if value, found, _, err := register(t, node).Read(t.Context(), "k"); err != nil || !found || value != 7 {
		t.Errorf("after a kill: %d %v %v", value, found, err)
	}
}

func TestWipedNodeForgets(t *testing.T) {
	t.Parallel()
	cluster := start(t, harness.Env{Nodes: 1})
	node := cluster.Nodes()[0].(*nodes.Node)
	if err := node.Wipe(t.Context()); err == nil {
		t.Error("a node that runs was wiped")
	}
	if _, err := register(t, node).Write(t.Context(), "k", 7); err != nil {
		t.Fatal(err)
	}
	for _, step := range []func(context.Context) error{node.Kill, node.Wipe, node.Restart} {
		if err := step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	settled(t, cluster)
	if _, found, _, err := register(t, node).Read(t.Context(), "k"); err != nil || found {
		t.Errorf("after a wipe: found %v, %v", found, err)
	}
}

func TestMembershipChanges(t *testing.T) {
	t.Parallel()
	cluster := start(t, harness.Env{Nodes: 3})
	changing := cluster.(harness.Members)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if _, err := register(t, cluster.Nodes()[0]).Write(ctx, "k", 7); err != nil {
		t.Fatal(err)
	}
	if err := changing.RemoveMember(ctx, "n3"); err != nil {
		t.Fatal(err)
	}
	if listed, err := changing.Members(ctx); err != nil || !slices.Equal(listed, []string{"n1", "n2"}) {
		t.Errorf("without n3: %v, %v", listed, err)
	}
	if err := changing.AddMember(ctx, "n3"); err != nil {
		t.Fatal(err)
	}
	settled(t, cluster)
	if listed, err := changing.Members(ctx); err != nil || !slices.Equal(listed, []string{"n1", "n2", "n3"}) {
		t.Errorf("with n3: %v, %v", listed, err)
	}
	if value, found, _, err := register(t, cluster.Nodes()[2]).Read(ctx, "k"); err != nil || !found || value != 7 {
		t.Errorf("from the node that came back: %d %v %v", value, found, err)
	}
}

func TestFullDisk(t *testing.T) {
	t.Parallel()
	cluster := start(t, harness.Env{Nodes: 1, DiskLimit: 64 << 20})
	node := cluster.Nodes()[0].(*nodes.Node)
	free := func() int64 {
		t.Helper()
		bytes, err := node.DiskSpace(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return bytes
	}
	if free() == 0 {
		t.Fatal("the disk is full from the beginning")
	}
	if err := node.FillDisk(t.Context()); err != nil {
		t.Fatal(err)
	}
	if bytes := free(); bytes != 0 {
		t.Errorf("%d bytes are free of a full disk", bytes)
	}
	if err := node.FreeDisk(t.Context()); err != nil {
		t.Fatal(err)
	}
	if free() == 0 {
		t.Error("the disk stays full")
	}
}

func TestNodeWithoutLimitedDiskSaysSo(t *testing.T) {
	t.Parallel()
	cluster := start(t, harness.Env{Nodes: 1})
	if err := members(t, cluster)[0].FillDisk(t.Context()); err == nil || !strings.Contains(err.Error(), "no size limit") {
		t.Errorf("filling it: %v", err)
	}
}

// A server may give its files to a user and become that user, and nothing else. That takes the capabilities 0, 1, 3, 6
// and 7.
func TestServersAreConfined(t *testing.T) {
	t.Parallel()
	cluster := start(t, harness.Env{Nodes: 1})
	seen, err := docker(t).ContainerInspect(t.Context(), id(cluster)+"-n1-raft", client.ContainerInspectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	server := seen.Container
	if limit := server.HostConfig.PidsLimit; limit == nil || *limit <= 0 {
		t.Error("it can start processes without end")
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", server.State.Pid))
	if err != nil {
		t.Skip("the engine runs on another machine: ", err)
	}
	for _, line := range []string{"CapBnd:\t00000000000001eb\n", "NoNewPrivs:\t1\n"} {
		if !strings.Contains(string(status), line) {
			t.Errorf("it lacks %q:\n%s", line, status)
		}
	}
}

func TestTwoClustersDoNotMeet(t *testing.T) {
	t.Parallel()
	one, other := start(t, harness.Env{Nodes: 1}), start(t, harness.Env{Nodes: 1})
	if _, err := register(t, one.Nodes()[0]).Write(t.Context(), "k", 7); err != nil {
		t.Fatal(err)
	}
	if _, found, _, err := register(t, other.Nodes()[0]).Read(t.Context(), "k"); err != nil || found {
		t.Errorf("in the other cluster: found %v, %v", found, err)
	}
	if err := one.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := register(t, other.Nodes()[0]).Write(t.Context(), "k", 8); err != nil {
		t.Errorf("stopping one hurt the other: %v", err)
	}
}

// broken returns a Spec whose nodes run a service, and are never ready.
func broken(service string, args ...string) nodes.Spec {
	spec := serving(service, args...)
	spec.Ready = func(context.Context, *nodes.Node) error { return context.DeadlineExceeded }
	return spec
}

func TestNodeThatEndsAtOnce(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t))
	_, err := containers.Start(t.Context(), harness.Env{Nodes: 1, Run: "test"}, broken("raft", "-nonsense"))
	if err == nil {
		t.Fatal("it started")
	}
	for _, part := range []string{"process server on n1", "exit code 4", "-nonsense"} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("the error lacks %q:\n%v", part, err)
		}
	}
}

// Without the error, capsize would repeat the command until the start timeout.
func TestAShellCommandFailsAtOnceInAnImageWithoutAShell(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t))
	spec := broken(ticker)
	spec.Ready = func(ctx context.Context, n *nodes.Node) error {
		_, err := n.Shell(ctx, "true", nil)
		return err
	}

	_, err := containers.Start(t.Context(), harness.Env{Nodes: 1, Run: "test"}, spec)
	if err == nil || !strings.Contains(err.Error(), "has no /bin/sh") || strings.Contains(err.Error(), "in time") {
		t.Errorf("got the error %v, want one about the missing shell", err)
	}
}

// If the kernel kills a server that exceeds its memory limit, the notice must say so.
func TestNodeOutOfMemory(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t))
	spec := broken(glutton)
	spec.Memory = 16 << 20 // with less, the kernel may read the program from the disk again and again, for minutes
	_, err := containers.Start(t.Context(), harness.Env{Nodes: 1, Run: "test"}, spec)
	if err == nil {
		t.Fatal("it started")
	}
	if !strings.Contains(err.Error(), "out of memory") {
		t.Errorf("the error does not tell why:\n%v", err)
	}
}

func TestEndsOfProcessesAreEvents(t *testing.T) {
	t.Parallel()
	var seen events
	cluster := start(t, harness.Env{Nodes: 2, Event: seen.add})
	all := members(t, cluster)
	if err := all[0].Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	killContainer(t, id(cluster)+"-n2-raft") // as the kernel might
	for i, want := range []harness.EventKind{harness.NodeStopped, harness.NodeKilled} {
		until(t, string(want), func() bool {
			kinds, last := seen.of(all[i].Name())
			return slices.Equal(kinds, []harness.EventKind{harness.NodeStarted, want}) && strings.Contains(last, "137")
		})
	}
	v, err := all[1].ProcessState(t.Context())
	if err != nil || v.State != harness.Dead || !v.ByItself {
		t.Errorf("vitals: %+v, %v", v, err)
	}
}

// A node loses its address with its sandbox, so later operations say nothing about the server.
func TestAClusterWithoutASandboxIsLost(t *testing.T) {
	t.Parallel()
	lost := make(chan error, 1)
	cluster := start(t, harness.Env{Nodes: 1, Lost: func(err error) { lost <- err }})
	killContainer(t, id(cluster)+"-n1") // as a restart of the engine would
	select {
	case err := <-lost:
		if !strings.Contains(err.Error(), "the sandbox container of n1 exited") || !strings.Contains(err.Error(), "\n  do     ") {
			t.Error(err)
		}
	case <-time.After(patience):
		t.Error("nobody noticed")
	}
}
