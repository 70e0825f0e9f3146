package plans_test

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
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
