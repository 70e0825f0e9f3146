package harnesstest_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// inRegions returns a test of Raft in three regions. The load is light, so that few operations wait for others.
func inRegions(roundTrip time.Duration) harness.Test {
	return harness.Test{
		Target: virtualRaft("raft"), Workload: workloads.Register(), Rate: 5, Keys: 2, TimeLimit: time.Minute, Seed: 1,
		Regions: harness.Regions{Sizes: []int{1, 1, 1}, RoundTrip: roundTrip},
	}
}

func TestRegionsCostRoundTripsButNoAvailability(t *testing.T) {
	const roundTripMS = 160
	results, said := ran(t, inRegions(roundTripMS*time.Millisecond))
	if said != "" || len(results.Regions) != 3 || *results.Available < 0.99 {
		t.Fatalf("regions %+v, summary %s\n%s", results.Regions, results.Reason, said)
	}
	for _, region := range results.Regions {
		want := 2.0 // to the leader, and from there to a quorum
		if region.Leader {
			want = 1
		}
		// A write also waits for the replication request that is in flight.
		if got := region.Writes.P50 / roundTripMS; got < want || got > want+1 {
			t.Errorf("a write in %s takes %.2f round trips, want %v to %v", region.Name, got, want, want+1)
		}
	}
}

func TestTheRegionDelayOutlastsFaults(t *testing.T) {
	test := inRegions(70 * time.Millisecond)
	var err error
	test.Nemesis, err = nemesis.ParsePlan(nemesis.All(), "slow:all,loss:all,throttle:all,reset:all,partition:region,kill:r2", 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	results, said := ran(t, test)
	if said != "" {
		t.Fatal(said)
	}
	for _, p := range results.Recorded.History.Pairs {
		if p.Outcome == history.OK && p.Latency() < test.Regions.RoundTrip {
			t.Fatalf("the %s at %s took only %s", p.F, p.Call, p.Latency())
		}
	}
}

// rewired is a target whose clusters are replaced.
type rewired struct {
	harness.Target
	wrap func(harness.Cluster) harness.Cluster
}

func (r rewired) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	cluster, err := r.Target.Start(ctx, env)
	if err != nil {
		return nil, err
	}
	return r.wrap(cluster), nil
}

// undelayed is a cluster whose Shape does nothing.
type undelayed struct {
	harness.Cluster
	harness.Shaper
}

func (undelayed) Shape(context.Context, []harness.Link, harness.Shaping) error { return nil }

func TestRegionsWithoutDelayAreNotValid(t *testing.T) {
	for want, wrap := range map[string]func(harness.Cluster) harness.Cluster{
		"inconclusive: 0% of the traffic between the regions": func(c harness.Cluster) harness.Cluster { return undelayed{c, c.(harness.Shaper)} },
		"its network cannot delay traffic":                    func(c harness.Cluster) harness.Cluster { return struct{ harness.Cluster }{c} },
	} {
		test := inRegions(70 * time.Millisecond)
		test.Target = rewired{test.Target, wrap}
		if results, said := ran(t, test); said == "" || !strings.Contains(results.Reason+said, want) {
			t.Errorf("got %s\n%s\nwant %q", results.Reason, said, want)
		}
	}
}
