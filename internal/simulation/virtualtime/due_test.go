package virtualtime_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/workloads"
)

// harmless is a fault without an effect.
type harmless struct{}

func (harmless) Name() string                   { return "harmless" }
func (harmless) Supports(harness.Cluster) error { return nil }
func (harmless) Inject(context.Context, harness.Cluster, *rand.Rand) (harness.Injection, error) {
	return harness.Injection{Heal: func(context.Context) error { return nil }}, nil
}

// TestAFaultStrikesBeforeAnEvent kills two leaders, and strikes before their successors are elected. The strikes have no effect, so
// the elections come right after them.
func TestAFaultStrikesBeforeAnEvent(t *testing.T) {
	if !virtualtime.IsChild() {
		if err := virtualtime.Repeatable("-test.run=^$"); errors.Is(err, virtualtime.ErrNoTrace) {
			t.Skip(err)
		}
	}
	const before = 1500 * time.Microsecond
	kill := harness.Strike{At: time.Second, For: time.Second, Fault: nemesis.Kill(nemesis.Leader)}
	strike := harness.Strike{At: time.Second, For: time.Second, Fault: harmless{},
		When: harness.Trigger{After: -before, Who: "leader", What: "changes"}}
	kills, strikes := []harness.Strike{kill, kill}, []harness.Strike{strike, strike}
	kills[1].At, strikes[1].At = 5*time.Second, 5*time.Second
	test := harness.Test{
		Target: raft.Targets()[0], Workload: workloads.Register(), Runtime: harness.VirtualRuntime, Seed: 1, Nodes: 3,
		Schedule: [][]harness.Strike{kills, strikes}, TimeLimit: 9 * time.Second, Rate: 100,
	}
	results, err := run(t, test)
	if err != nil {
		t.Fatal(err)
	}
	var elections []time.Duration
	for _, e := range results.Recorded.Events {
		if e.Kind == harness.NodeLeads && e.At > 0 {
			elections = append(elections, e.At)
		}
	}
	for i, s := range results.Recorded.History.Strikes[2:] {
		if len(elections) != 2 || s.Began != elections[i]-before {
			t.Errorf("struck at %v; the elections were at %v", s.Began, elections)
		}
	}
}
