package plans_test

import (
	"maps"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/workloads"
)

func TestASimulatedSwarmUsesMoreQueues(t *testing.T) {
	parts := plans.Parts{Targets: raft.Targets(), Workloads: workloads.All(), Faults: nemesis.All()}
	for name, c := range map[string]struct {
		plan plans.Plan
		keys int
	}{
		"queues":       {plans.Plan{Workload: "unordered-queue", Nemesis: "swarm"}, 20},
		"given keys":   {plans.Plan{Workload: "queue", Nemesis: "swarm", Keys: 3}, 3},
		"other faults": {plans.Plan{Workload: "queue", Nemesis: "kill"}, 0},
		"registers":    {plans.Plan{Workload: "register", Nemesis: "swarm"}, 0},
	} {
		test, _, _, err := parts.Resolve(c.plan.Under(plans.Plan{Target: "raft", Runtime: harness.VirtualRuntime, Seed: new(uint64(1))}))
		if err != nil || test.Keys != c.keys {
			t.Errorf("%s: got %d keys, want %d: %v", name, test.Keys, c.keys, err)
		}
	}
}

func TestASwarmChoosesOnlyWhatCanReachAVerdict(t *testing.T) {
	parts := plans.Parts{Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All()}
	resolve := func(p plans.Plan, seed uint64) harness.Test {
		test, _, _, err := parts.Resolve(p.Under(plans.Plan{Nemesis: "swarm", Runtime: harness.VirtualRuntime, Seed: &seed}))
		if err != nil {
			t.Fatal(err)
		}
		return test
	}

	timeouts := map[time.Duration]bool{}
	for seed := range uint64(40) {
		if test := resolve(plans.Plan{Target: "nats-kv", Workload: "lease"}, seed); test.Rate < float64(test.Concurrency) {
			t.Errorf("seed %d: at %v ops/s, the leases of %d clients expire before they are released", seed, test.Rate, test.Concurrency)
		}
		if test := resolve(plans.Plan{Target: "postgres/sync", Workload: "list-append", Tuning: "links=20ms"}, seed); test.OpTimeout < time.Second {
			t.Errorf("seed %d: no transaction fits into %s", seed, test.OpTimeout)
		}
		if test := resolve(plans.Plan{Target: "etcd", Tuning: "links=200ms"}, seed); test.OpTimeout < 1200*time.Millisecond {
			t.Errorf("seed %d: no request crosses the links within %s", seed, test.OpTimeout)
		}
		timeouts[resolve(plans.Plan{Target: "etcd", Workload: "register"}, seed).OpTimeout] = true
	}
	if !timeouts[250*time.Millisecond] {
		t.Errorf("the shortest timeout is never chosen: %v", timeouts)
	}

	given := plans.Plan{Target: "nats-kv", Workload: "lease", Rate: 1, OpTimeout: time.Millisecond}
	if test := resolve(given, 1); test.Rate != given.Rate || test.OpTimeout != given.OpTimeout {
		t.Errorf("the user's values became %v ops/s and %s", test.Rate, test.OpTimeout)
	}
}

func TestASwarmChoosesItsDataUnlessTheTuningIsGiven(t *testing.T) {
	parts := plans.Parts{Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All()}
	resolve := func(p plans.Plan, seed uint64) (harness.Test, plans.Plan) {
		test, complete, _, err := parts.Resolve(p.Under(plans.Plan{Nemesis: "swarm", Runtime: harness.VirtualRuntime, Seed: &seed}))
		if err == nil {
			complete, err = complete.Planned(test) // this also refuses a parameter that does not suit the workload
		}
		if err != nil {
			t.Fatalf("%s, seed %d: %v", p.Target, seed, err)
		}
		return test, complete
	}

	for _, target := range []string{"raft", "etcd", "redis", "nats-kv", "postgres/sync"} {
		chosen := map[string]bool{}
		for seed := range uint64(40) {
			test, recorded := resolve(plans.Plan{Target: target}, seed)
			for name := range test.Tuning {
				chosen[name] = true
			}
			if replay, _ := resolve(recorded, seed); !maps.Equal(replay.Tuning, test.Tuning) {
				t.Errorf("%s, seed %d: the run has %s, and its replay %s", target, seed, test.Tuning, replay.Tuning)
			}
		}
		if !chosen[plankey.OpsPerKey] || !chosen[plankey.ValueSize] {
			t.Errorf("%s: only %v were chosen", target, chosen)
		}
	}

	for seed := range uint64(20) {
		for _, given := range []string{"none", "snapshots=8", "ops-per-key=3,value-size=10"} {
			if test, _ := resolve(plans.Plan{Target: "raft", Workload: "register", Tuning: given}, seed); test.Tuning.String() != given {
				t.Errorf("seed %d: the tuning %s became %s", seed, given, test.Tuning)
			}
		}
		unlimited := plans.Plan{Target: "etcd", Workload: "register", Given: map[string]bool{"rate": true}}
		if test, _ := resolve(unlimited, seed); test.Tuning[plankey.ValueSize] != "" {
			t.Errorf("seed %d: a load without a rate has %s", seed, test.Tuning)
		}
	}
}
