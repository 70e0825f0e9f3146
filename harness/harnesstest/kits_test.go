package harnesstest_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// TestOurFaults takes every fault that the catalogue names as an example through the kit, on the simulated store where
// that can suffer it. Outside the nightly tier, it takes only the first example of each kind.
func TestOurFaults(t *testing.T) {
	testtier.System(t)
	beyondRaft := []string{
		"throttle", "fill", "squeeze", "unplug", "eio", "clock", "stall", "flip", "truncate", "admin", "interrupt", "upgrade", "move",
		"disconnect",
	}
	for _, kind := range nemesis.All() {
		for _, name := range testtier.Sweep(kind.Examples[:1], kind.Examples) {
			fault, err := nemesis.Parse(nemesis.All(), name)
			if err != nil {
				t.Errorf("%s: %v", name, err)
				continue
			}
			var target harness.Target = virtualRaft("raft")
			if slices.Contains(beyondRaft, kind.Name) || strings.Contains(name, "@") {
				target = able{}
			}
			t.Run(name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					said := judged(t, func(tb testing.TB) { harnesstest.TestFault(tb, fault, target) })
					finds(t, name, said, "")
				})
			})
		}
	}
}

// TestOurCheckers takes the checkers through the kit, with histories of runs on a clean target and on one with a bug.
func TestOurCheckers(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates six runs")
	}
	cases := []struct {
		workload harness.Workload
		bug      string
		looks    string // the calls that observe something
	}{
		{workloads.Register(), "raft/local-reads", "read"},
		{workloads.Append(), "raft/lost-append", "read"},
		{workloads.Set(), "raft/early-ack", "read"},
	}
	for _, c := range testtier.QuickSample(3, cases) {
		valid := recorded(t, c.workload, "raft")
		blind := valid
		blind.Pairs = slices.DeleteFunc(slices.Clone(valid.Pairs), func(p history.Pair) bool {
			return p.F == c.looks || p.F == "cas"
		})
		harnesstest.TestChecker(t, c.workload.Checker, harnesstest.CheckerCases{
			Valid: []history.History{valid}, Invalid: []history.History{recorded(t, c.workload, c.bug)},
			Vacuous: []history.History{blind},
		})
	}
}

// recorded returns the history of a short run.
func recorded(t *testing.T, w harness.Workload, bug string) (h history.History) {
	t.Helper()
	out := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		results, err := harness.Run(t.Context(), harness.Test{
			Target: virtualRaft(bug), Workload: w, Out: out, Rate: 200, TimeLimit: 5 * time.Second,
			OpTimeout: time.Second,
			Nemesis:   []harness.Nemesis{nemesis.Every(2*time.Second, nemesis.Partition(nemesis.Leader))},
		})
		if err != nil {
			t.Fatal(err)
		}
		run, err := harness.Open(results.Dir)
		if err != nil {
			t.Fatal(err)
		}
		h = run.History
	})
	return h
}
