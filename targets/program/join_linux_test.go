package program

import (
	"context"
	"errors"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// joinedCluster is a native cluster of testdata/joiner.
type joinedCluster struct {
	harness.Cluster
	t *testing.T

	mu     sync.Mutex
	events []harness.Event
}

func startJoiners(t *testing.T, p plans.Plan, env harness.Env) (*joinedCluster, error) {
	t.Helper()
	p.Speaks = "http"
	target, err := Target(p)
	if err != nil {
		t.Fatal(err)
	}

	c := &joinedCluster{t: t}
	env.Event = func(e harness.Event) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.events = append(c.events, e)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if c.Cluster, err = target.Start(ctx, env); err != nil {
		return nil, err
	}
	t.Cleanup(func() { _ = c.Stop(context.Background()) })
	return c, nil
}

func mustStartJoiners(t *testing.T, p plans.Plan, env harness.Env) *joinedCluster {
	t.Helper()
	c, err := startJoiners(t, p, env)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *joinedCluster) node(number int) *nodes.Node { return c.Nodes()[number-1].(*nodes.Node) }

func (c *joinedCluster) do(steps ...func(context.Context) error) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	for _, step := range steps {
		if err := step(ctx); err != nil {
			c.t.Fatal(err)
		}
	}
}

func (c *joinedCluster) recovered(ctx context.Context) error {
	return c.Cluster.(harness.Recoverer).Recovered(ctx)
}

func (c *joinedCluster) saw(kind harness.EventKind, text string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.events, func(e harness.Event) bool { return e.Kind == kind && strings.Contains(e.Text, text) })
}

// until returns a step that waits for a condition.
func until(what string, holds func() bool) func(context.Context) error {
	return func(ctx context.Context) error {
		for !holds() {
			if !harness.Wait(ctx, 10*time.Millisecond) {
				return errors.New("timed out waiting for " + what)
			}
		}
		return nil
	}
}

func (c *joinedCluster) await(kind harness.EventKind, text string) func(context.Context) error {
	return until(string(kind)+" "+text, func() bool { return c.saw(kind, text) })
}

func (c *joinedCluster) awaitStop(n *nodes.Node) func(context.Context) error {
	return until("the exit of "+n.Name(), func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return slices.ContainsFunc(c.events, func(e harness.Event) bool { return e.Kind == harness.NodeStopped && e.Node == n.Name() })
	})
}

func (c *joinedCluster) awaitLeaders(want ...string) func(context.Context) error {
	return until("the leaders "+strings.Join(want, " "), func() bool {
		got, err := c.Cluster.(harness.Leaders).Leaders(c.t.Context())
		return err == nil && slices.Equal(got, want)
	})
}

func (c *joinedCluster) log(node string) string {
	c.t.Helper()
	log, err := c.Cluster.(harness.Logs).Logs(c.t.Context(), node)
	if err != nil {
		c.t.Fatal(err)
	}
	text, _ := io.ReadAll(log) // it is in memory
	return string(text)
}

func TestClustersThatFormByJoining(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	server := filepath.Join(t.TempDir(), "joiner")
	if output, err := exec.Command("go", "build", "-o", server, "./testdata/joiner").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	for name, test := range map[string]func(*testing.T, plans.Command){
		"restarted joiner": testRestartedJoiner,
		"rejected joiner":  testRejectedJoiner, "files": testFilesSurviveFaults,
		"templates": testStatusTemplates, "commands": testStatusCommands, "advice": testAdviceAtStartup,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, plans.Command{server, "{joiners:-join", "n1:8080}"})
		})
	}
}

func testRestartedJoiner(t *testing.T, run plans.Command) {
	c := mustStartJoiners(t, plans.Plan{Run: run}, harness.Env{})
	if len(c.Nodes()) != 3 {
		t.Fatalf("the cluster has %d nodes", len(c.Nodes()))
	}

	founder, joiner := c.node(1), c.node(2)
	// Exits are reported asynchronously, and a joiner is supervised only once its own has been.
	c.do(founder.Kill, joiner.Kill, c.awaitStop(joiner))
	c.do(joiner.Restart, c.await(harness.Noticed, "n2 exited because it could not join n1"))
	c.do(founder.Restart, c.recovered)
	if !founder.IsFounder() || joiner.IsFounder() {
		t.Error("n1 is not the only founder")
	}
	if c.saw(harness.NodeCrashed, "") {
		t.Errorf("a crash was reported: %+v", c.events)
	}
}

// After its restart, the founder is reachable but never accepts a joiner.
func testRejectedJoiner(t *testing.T, run plans.Command) {
	script := "[ -e started ] && [ {name} = n1 ] && exec sleep 1000; touch started; exec " + strings.Join(run, " ")
	c := mustStartJoiners(t, plans.Plan{Run: plans.Command{"sh", "-c", script}}, harness.Env{Nodes: 2})

	founder, joiner := c.node(1), c.node(2)
	c.do(founder.Kill, joiner.Kill, founder.Restart, joiner.Restart)
	c.do(c.await(harness.NodeCrashed, "exit code 1"), c.await(harness.Noticed, "the cause is the plan"))
}

func testFilesSurviveFaults(t *testing.T, run plans.Command) {
	nativetest.NeedUnplug(testtier.System(t))
	c := mustStartJoiners(t, plans.Plan{
		Run: append(run, "-config", "conf/node"), Files: []string{"conf/node=I am {name}"}, Empty: "cat conf/node > copy",
	}, harness.Env{Nodes: 2, DisksForget: true})

	n := c.node(2)
	c.do(n.Kill, unplug(n), n.Restart, c.recovered)
	c.do(n.Kill, n.Wipe, n.Restart, c.recovered, n.Kill, unplug(n), n.Restart, c.recovered)
	if log := c.log("n2"); strings.Count(log, "config: I am n2") != 2 { // a wipe starts a new log
		t.Errorf("the log is:\n%s", log)
	}
}

func testStatusTemplates(t *testing.T, run plans.Command) {
	const status = "GET /status -> .leader"
	c := mustStartJoiners(t, plans.Plan{Run: run, Ready: status, Leader: status}, harness.Env{})
	c.do(c.awaitLeaders("n1"), c.node(2).Pause, c.node(3).Kill, c.awaitLeaders("n1"))
}

func testStatusCommands(t *testing.T, run plans.Command) {
	c := mustStartJoiners(t, plans.Plan{
		Run: run[:1], Env: []string{"ME={number}"}, Ready: "grep -qi :1F90 /proc/net/tcp /proc/net/tcp6",
		Leader: "echo n2 is only a warning >&2; [ {name} != n2 ] || exec sleep 1000; echo $ME",
	}, harness.Env{Nodes: 3})
	c.do(c.awaitLeaders("n1", "n3"), c.node(1).Kill, c.awaitLeaders("n3"))
}

// Each of these starts fails before its timeout. The advice after a timeout is tested in simulation, by TestAdviceAfterTheStartTimeout.
func testAdviceAtStartup(t *testing.T, run plans.Command) {
	server := run[0]
	for want, p := range map[string]plans.Plan{
		"correct the address in {joiners:TEXT}": {Run: plans.Command{server, "{joiners:-join n1:9}"}},
		"joining as {joiners:TEXT}":             {Run: plans.Command{"sh", "-c", "[ {name} = n1 ] && exec sleep 1000; exec " + server + " -join n1:8080"}},
		"capsize-test-missing: not found":       {Run: run[:1], Formed: "capsize-test-missing"},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			if _, err := startJoiners(t, p, harness.Env{Nodes: 2}); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want an error with %q", err, want)
			}
		})
	}
}

func TestFilesAndJoiningInContainers(t *testing.T) {
	containerstest.Need(testtier.System(t))
	p := plans.Plan{
		Run:   plans.Command{"go", "run", "./testdata/joiner", "-config", "conf/node", "{joiners:-join n1:8080}"},
		Files: []string{"conf/node=I am {name}"}, Leader: "GET /status -> .leader", Speaks: "http",
	}
	target, err := Target(p)
	if err != nil {
		t.Fatal(err)
	}
	servers, err := target.(harness.Builder).Build(t.Context(), harness.ContainerRuntime, func(string) {})
	if err != nil {
		t.Fatal(err)
	}

	c := mustStartJoiners(t, p, harness.Env{Nodes: 2, Runtime: harness.ContainerRuntime, Servers: servers, DisksForget: true})
	n := c.node(2)
	c.do(c.awaitLeaders("n1"), n.Kill, n.Wipe, n.Restart, c.recovered)
	if n.CanForget() == nil {
		c.do(n.Kill, unplug(n), n.Restart, c.recovered)
	}
	if log := c.log("n2"); !strings.Contains(log, "config: I am n2") || c.saw(harness.NodeCrashed, "") {
		t.Errorf("the events are %+v, and the log is:\n%s", c.events, log)
	}
}

func unplug(n *nodes.Node) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := n.Forget(ctx)
		return err
	}
}
