package program

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/redis"
)

// ordersPlan is the orders service in front of a role db that is paused once. The pause blocks each client in one operation, and only an
// append can take effect twice. Half of the operations are reads, so n clients miss the bug once in 2^n runs.
func ordersPlan(db, flags string) string {
	return `
roles:
  db: ` + db + `
  app: {run: "go run ./examples/orders ` + flags + ` {db}:6379", nodes: 2, speaks: http}
workload: append
schedule: [{at: 1s, for: 800ms, fault: "pause:db"}]
time_limit: 3s
concurrency: 24
rate: 200
seed: 1
`
}

const redisCommand = "redis-server --protected-mode no --appendonly yes"

func runRoles(t *testing.T, text string) (harness.Results, error) {
	t.Helper()
	test, _ := mustResolveRoles(t, text)
	test.Out = t.TempDir()
	return harness.Run(t.Context(), test)
}

func TestARetryInFrontOfRedisIsCaught(t *testing.T) {
	nativetest.Need(testtier.System(t), "go", "redis-server")
	for flags, want := range map[string]harness.Validity{"-retry": harness.Invalid, "": harness.Valid} {
		t.Run("orders "+flags, func(t *testing.T) {
			t.Parallel()
			results, err := runRoles(t, ordersPlan("{run: "+redisCommand+", port: 6379}", flags))
			if err != nil || results.Verdict != want {
				t.Fatalf("the verdict is %s (%s), want %s: %v", results.Verdict, results.Reason, want, err)
			}
			if !slices.Equal(results.Nodes, []string{"db", "app1", "app2"}) {
				t.Errorf("the nodes are %v", results.Nodes)
			}
		})
	}
}

func TestARetryInFrontOfAnImageIsCaught(t *testing.T) {
	containerstest.Need(testtier.System(t), redis.Targets()[0])
	results, err := runRoles(t, ordersPlan("{image: 'redis:8.2.9', entrypoint: "+redisCommand+", port: 6379}", "-retry"))
	if err != nil || results.Verdict != harness.Invalid {
		t.Fatalf("the verdict is %s (%s): %v", results.Verdict, results.Reason, err)
	}
}

func TestRolesInSimulation(t *testing.T) {
	if !virtualtime.IsChild() {
		nativetest.Need(testtier.System(t), "go")
	}
	test, _ := mustResolveRoles(t, `
roles:
  backup: {run: go run ./examples/kv, port: 8080}
  app: {run: "go run ./examples/kv {backup:{name}:8080},{others:{name}:8080}", nodes: 2, speaks: http}
runtime: simulation
schedule: [{at: 1s, for: 1s, fault: "partition:app1"}]
time_limit: 3s
seed: 1`)
	results := harnesstest.Search(t, 5, test)
	if results.Verdict != harness.Invalid || !slices.Equal(results.Nodes, []string{"backup", "app1", "app2"}) {
		t.Errorf("the verdict on %v is %s: %s", results.Nodes, results.Verdict, results.Reason)
	}
}

// startRoles starts the cluster of a plan, and stops it at the end of the test.
func startRoles(t *testing.T, text string, env harness.Env) (harness.Cluster, error) {
	t.Helper()
	test, _ := mustResolveRoles(t, text)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	env.Runtime = test.Runtime
	cluster, err := test.Target.Start(ctx, env)
	if err == nil {
		t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
	}
	return cluster, err
}

func TestABuiltInTargetKeepsItsLeaderAndItsRecovery(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server", "redis-cli")
	t.Parallel()
	// The application exits unless the primary is ready before it, and has the address that {ip} says.
	cluster, err := startRoles(t, `
roles:
  db: {target: redis}
  app:
    run: redis-cli -h db1 ping | grep PONG && exec redis-server --protected-mode no --bind {ip}
    nodes: 1
    speaks: redis`, harness.Env{})
	if err != nil {
		t.Fatal(err)
	}

	leaders, err := cluster.(harness.Leaders).Leaders(t.Context())
	if err != nil || !slices.Contains(leaders, "db1") {
		t.Errorf("the leaders are %v: %v", leaders, err)
	}
	replica := cluster.Nodes()[2]
	if role := replica.(harness.RoleMember).Role(); role.Name != "db" || !role.HasLeader || role.ServesClients {
		t.Errorf("%s has the role %+v", replica.Name(), role)
	}

	if err := replica.(harness.Killer).Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := cluster.(harness.Recoverer).Recovered(t.Context()); err == nil || !strings.Contains(err.Error(), "role db: ") {
		t.Errorf("recovery without db3: %v", err)
	}
	if err := replica.(harness.Killer).Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := cluster.(harness.Recoverer).Recovered(ctx); err != nil {
		t.Errorf("recovery with db3: %v", err)
	}
}

func TestARoleThatFormsByJoining(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server", "redis-cli")
	t.Parallel()
	// The founder is the first node of its role, not of the cluster. Only nodes that have their file listen on the port.
	cluster, err := startRoles(t, `
roles:
  app: {run: `+redisCommand+`, speaks: redis}
  db:
    run: redis-server redis.conf {joiners:--replicaof db1 7000}
    nodes: 2
    files: {redis.conf: "port 7000\nprotected-mode no\n"}
    ready: redis-cli -p 7000 ping
    leader: if redis-cli -p 7000 role | grep -q master; then echo {name}; fi`, harness.Env{})
	if err != nil {
		t.Fatal(err)
	}

	leaders, err := cluster.(harness.Leaders).Leaders(t.Context())
	if err != nil || !slices.Contains(leaders, "db1") || slices.Contains(leaders, "db2") {
		t.Errorf("the leaders are %v: %v", leaders, err)
	}
}

func TestTheCrashOfARoleWithoutClientsIsAnEvent(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server", "redis-cli")
	t.Parallel()
	crashes := make(chan harness.Event, 10)
	record := func(e harness.Event) {
		if e.Kind == harness.NodeCrashed {
			crashes <- e
		}
	}
	// The worker exits when the test kills its database.
	cluster, err := startRoles(t, `
roles:
  db: {run: `+redisCommand+`, speaks: redis}
  worker: {run: "redis-cli -h {db} blpop jobs 0; exit 3"}`, harness.Env{Event: record})
	if err != nil {
		t.Fatal(err)
	}

	if err := cluster.Nodes()[0].(harness.Killer).Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	select {
	case e := <-crashes:
		if e.Node != "worker" || e.Text != "exit code 3" {
			t.Errorf("the crash is %+v", e)
		}
	case <-time.After(time.Minute):
		t.Error("no crash was reported")
	}
}

func TestARoleThatStartsTooEarlyGetsAdvice(t *testing.T) {
	nativetest.Need(testtier.System(t))
	t.Parallel()
	_, err := startRoles(t, `
roles:
  app: {run: "echo cannot reach {db}; exit 1", speaks: http}
  db: {run: sleep 600}`, harness.Env{})
	for _, want := range []string{"role app: ", "cannot reach db", "move the role db above the role app"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
