package lww

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/virtual"
	"github.com/capsize-dev/capsize/workloads"
)

func TestMain(m *testing.M) {
	local.Main(map[string]local.Service{Service: Serve})
	testtier.Compute(m)
}

func TestTarget(t *testing.T) {
	testtier.System(t)
	harnesstest.TestTarget(t, target{name: "lww"})
}

func TestSimulatedTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { harnesstest.TestTarget(t, virtual.InProcess("lww", target{name: "lww"})) })
}

// TestNodesAgreeAfterwards: whatever happens to the nodes and the links, in the end all nodes have every acknowledged
// write.
func TestNodesAgreeAfterwards(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates a long run of each workload")
	}
	t.Parallel()
	eachWorkload(t, func(t *testing.T, test harness.Test) {
		test.Target = target{name: "lww"}
		test.Nemesis = append(test.Nemesis, nemesis.Every(4*time.Second, nemesis.Kill(nemesis.One)),
			nemesis.Every(5*time.Second, nemesis.Pause(nemesis.One)))
		harnesstest.RunSeeds(t, 3, test)
	})
}

// TestNodesThatGiveUpNeverAgree: without a second attempt, what was written during a cut stays where it is.
func TestNodesThatGiveUpNeverAgree(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates a long run of each workload")
	}
	t.Parallel()
	eachWorkload(t, func(t *testing.T, test harness.Test) {
		test.Target = target{name: "lww/send-once", once: true}
		res := harnesstest.Search(t, 5, test)
		if res.Verdict != harness.Invalid || res.Findings[0].Guarantee != harness.Converges {
			t.Errorf("%s: %s", res.Verdict, res.Reason)
		}
	})
}

// eachWorkload makes a test of each workload, with cuts. Whether the history is linearizable does not matter.
func eachWorkload(t *testing.T, do func(*testing.T, harness.Test)) {
	for _, w := range testtier.QuickSample(3, []harness.Workload{workloads.Register(), workloads.Set(), workloads.Counter()}) {
		t.Run(w.Name, func(t *testing.T) {
			do(t, harness.Test{
				Workload: w, Nodes: 3, Rate: 100, TimeLimit: 10 * time.Second, OpTimeout: 500 * time.Millisecond,
				Nemesis: []harness.Nemesis{nemesis.Every(3*time.Second, nemesis.Partition(nemesis.One))},
				Require: harness.Needs{Guarantees: []harness.Guarantee{harness.Converges}}, Budget: harness.Budget{Time: time.Second},
			})
		})
	}
}

// TestBothSidesAnswer: during a cut the clients of both sides have answers, and some are wrong.
func TestBothSidesAnswer(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	faults, err := nemesis.ScheduleOf(nemesis.All(), []nemesis.Line{{At: time.Second, For: 3 * time.Second, Fault: "partition:one"}})
	if err != nil {
		t.Fatal(err)
	}
	res := harnesstest.Run(t, harness.Test{
		Target: target{name: "lww"}, Workload: workloads.Register(), Nodes: 3, Concurrency: 6, TimeLimit: 5 * time.Second, Schedule: faults,
		Seed: 1, Require: harness.Needs{Guarantees: []harness.Guarantee{harness.Nothing}},
	})
	if res.Verdict != harness.Allowed {
		t.Fatalf("%s: %s", res.Verdict, res.Reason)
	}
	if f := res.Faults[0]; f.NoAnswer.Hit == nil || *f.NoAnswer.Hit > 0.1 || *f.NoAnswer.Others > 0.1 {
		t.Errorf("clients had no answer: %+v", f.NoAnswer)
	}
}
