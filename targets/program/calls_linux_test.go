package program

import (
	"context"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const redisTemplates = `
run: redis-server --protected-mode no
speaks: redis
calls:
  register.read: HGET registers {key}
  write: HSET registers {key} {value}
  cas: EVAL "if redis.call('hget', KEYS[1], ARGV[1]) ~= ARGV[2] then return 0 end
    redis.call('hset', KEYS[1], ARGV[1], ARGV[3]) return 1" 1 registers {key} {old} {new}
  list.read: GET list:{key}
  append: APPEND list:{key} "{value} "
  set.read: SMEMBERS set:{key}
  set.add: SADD set:{key} {value}
  remove: SREM set:{key} {value}
  contains: SISMEMBER set:{key} {value}
  counter.read: MGET counter:{key} -> [0]
  counter.add: INCRBY counter:{key} {value}
  enqueue: RPUSH queue:{key} {value}
  dequeue: LPOP queue:{key}
  acquire: EVAL "return redis.call('set', KEYS[1], ARGV[1], 'NX') and redis.call('incr', 'token')" 1 lock:{key} {holder} -> .
  release: EVAL "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0" 1 lock:{key} {holder}
nemesis: none
time_limit: 300ms
rate: 1000
`

func TestRedisTemplatesServeEveryDatatype(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server")
	for _, workload := range []string{"register", "append", "set", "member-set", "counter", "queue", "fenced-lock"} {
		t.Run(workload, func(t *testing.T) {
			results := harnesstest.RunPlan(t, redisTemplates+"workload: "+workload, templateParts)
			if results.Verdict != harness.Valid {
				t.Errorf("the verdict is %s: %s", results.Verdict, results.Reason)
			}
		})
	}
}

func TestProbesAskOneNode(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server")
	made, err := Target(plans.Plan{Run: plans.Command{"redis-server", "--protected-mode", "no"}, Speaks: "redis"})
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := made.Start(t.Context(), harness.Env{Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
	n := cluster.Nodes()[0].(*nodes.Node)

	for text, want := range map[string]string{"ECHO {name}": "n1", "ROLE -> [0]": "master", "GET leader -> .": "", "NOSUCH": ""} {
		spec := mustTarget(t, plans.Plan{Speaks: "redis", Ready: text, Admin: []string{"probe=" + text}}).clients.Spec(clients.Cluster{})
		got, _ := spec.Admin[0].Run(t.Context(), n)
		if err := spec.Ready(t.Context(), n); got != want || (err == nil) != (want != "") {
			t.Errorf("%s: got %q, and ready returns %v", text, got, err)
		}
	}
}

func TestTemplatesFindTheBugOfASimulatedServer(t *testing.T) {
	if !virtualtime.IsChild() {
		nativetest.Need(testtier.System(t), "go")
	}
	test, _, _, err := templateParts.Resolve(plans.Plan{
		Run:     plans.Command{"go", "run", "./examples/kv", "{others:{name}:8080}"},
		Calls:   []string{"read=GET /registers/{key}", "write=PUT /registers/{key} {value}"},
		EmptyIf: "404", Runtime: harness.VirtualRuntime, Rate: 100, Seed: new(uint64(1)),
		Nemesis: "partition", Interval: time.Second, FaultDuration: 700 * time.Millisecond, TimeLimit: 3 * time.Second,
	})
	if err != nil {
		t.Fatal(err)
	}
	if results := harnesstest.Search(t, 5, test); results.Verdict != harness.Invalid {
		t.Errorf("the verdict is %s: %s", results.Verdict, results.Reason)
	}
}
