package pool

import (
	"math"
	"runtime"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
)

func unlimitedMemory() int64 { return math.MaxInt64 }

// completeRuns starts and finishes n runs with the same result, all of which began now.
func completeRuns(g *governor, n int, p plans.Plan, verdict harness.Validity) {
	result := Result{Job: Job{Plan: p}, Results: harness.Results{Verdict: verdict}, Began: time.Now()}
	for range n {
		g.start(p)
		g.finish(result)
	}
}

// fill starts as many runs as the governor allows, and returns the number of runs in progress.
func fill(g *governor, p plans.Plan) int {
	for g.canStart() {
		g.start(p)
	}
	return g.running
}

func TestFinishedRunsReserveNoMemory(t *testing.T) {
	g := newGovernor(8)
	g.freeMemory = func() int64 { return 14 << 30 }
	simulated := plans.Plan{Runtime: harness.VirtualRuntime}
	completeRuns(g, 100, simulated, harness.Unknown)

	g.start(simulated)
	if !g.canStart() {
		t.Error("after 100 short runs, only one run is allowed at a time")
	}
}

func TestLimitAdaptsToInconclusiveRuns(t *testing.T) {
	raft := plans.Plan{Target: "raft"}
	g := newGovernor(0)
	g.freeMemory = unlimitedMemory
	initial := g.limit

	completeRuns(g, 1000, raft, harness.Valid)
	if g.limit != g.maxLimit || g.maxLimit <= initial {
		t.Errorf("after 1000 good runs, the limit is %d (initially %d, at most %d)", g.limit, initial, g.maxLimit)
	}

	for range 100 {
		completeRuns(g, 49, raft, harness.Valid)
		completeRuns(g, 1, raft, harness.Unknown)
	}
	if g.limit != g.maxLimit {
		t.Errorf("one inconclusive run in 50 lowered the limit to %d", g.limit)
	}

	for range 5 {
		completeRuns(g, 1, raft, harness.Valid)
		completeRuns(g, 3, raft, harness.Unknown)
	}
	if g.limit > g.maxLimit/2 {
		t.Errorf("on an overloaded host, the limit is still %d", g.limit)
	}

	completeRuns(g, 1000, raft, harness.Valid)
	for range 30 {
		completeRuns(g, 5, plans.Plan{Target: "unresponsive"}, harness.Unknown)
		completeRuns(g, 40, raft, harness.Valid)
	}
	if g.limit < g.maxLimit/2 {
		t.Errorf("a target that is always inconclusive lowered the limit to %d", g.limit)
	}
}

// Each core gets one simulated run from the start. An inconclusive simulated run is not a sign of overload.
func TestSimulatedRunsDoNotChangeTheLimit(t *testing.T) {
	g := newGovernor(0)
	g.freeMemory = unlimitedMemory
	initial := g.limit
	simulated := plans.Plan{Runtime: harness.VirtualRuntime}
	completeRuns(g, 100, simulated, harness.Unknown)

	cores := runtime.GOMAXPROCS(0)
	if running := fill(g, simulated); g.limit != initial || running != cores {
		t.Errorf("the limit changed from %d to %d, and %d runs started on %d cores", initial, g.limit, running, cores)
	}
}

func TestFixedLimitRespectsFreeMemory(t *testing.T) {
	g := newGovernor(3)
	g.freeMemory = func() int64 { return 0 }
	if running := fill(g, plans.Plan{}); running != 1 {
		t.Errorf("%d runs started without free memory, want 1", running)
	}

	g.freeMemory = unlimitedMemory
	if running := fill(g, plans.Plan{}); running != 3 {
		t.Errorf("%d runs started, want 3", running)
	}
}

func TestRuntimesHaveDifferentWeights(t *testing.T) {
	for name, weight := range map[string]int{
		harness.LocalRuntime:     1,
		harness.ContainerRuntime: 4,
		harness.NativeRuntime:    4,
		harness.VirtualRuntime:   8,
	} {
		g := newGovernor(0)
		g.freeMemory = unlimitedMemory
		g.limit = g.maxLimit
		if running := fill(g, plans.Plan{Runtime: name}); running != g.maxLimit/weight {
			t.Errorf("%s: %d runs started, want %d", name, running, g.maxLimit/weight)
		}
	}
}
