package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/debug/shrink"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/nemesis"
)

func violated(id string) harness.Results {
	return harness.Results{Schema: harness.ResultsSchema, Run: id, Verdict: harness.Invalid,
		Findings: []harness.Finding{{Name: "stale read", Guarantee: harness.Linearizable,
			Ops: []record.OpResult{{Outcome: history.OK, CallMS: 13_000}}}}}
}

// recorded is a run of 30 s with five faults.
func recorded() repro.KnownViolation {
	s := repro.KnownViolation{Name: "latest", Results: violated("run"), Plan: plans.Plan{Target: "raft", Nodes: 5, Concurrency: "2n",
		TimeLimit: 30 * time.Second, Seed: new(uint64(7))}}
	s.Want = repro.Violations(s.Results)[0]
	for i, fault := range []string{"kill:one", "partition:leader", "pause:one", "partition:leader", "kill:all"} {
		s.Plan.Schedule = append(s.Plan.Schedule, nemesis.Line{At: time.Duration(5*i+2) * time.Second, For: 3 * time.Second, Fault: fault})
	}
	return s
}

// shrunk returns the outcome of a complete search, with a stored run that contains the violation.
func shrunk(t *testing.T, stdout io.Writer) shrinkOutcome {
	t.Helper()
	folder, err := store.Create(t.TempDir(), time.Now(), "run")
	if err != nil {
		t.Fatal(err)
	}
	res := violated(folder.ID())
	info := harness.RunInfo{Schema: record.RunSchema, ID: folder.ID()}
	if err := errors.Join(folder.WriteJSON(store.RunFile, info), res.Save(folder)); err != nil {
		t.Fatal(err)
	}

	original := recorded()
	smallest := original.Plan
	smallest.Schedule = smallest.Schedule[:1]
	smallest.Nodes = 3
	smallest.Concurrency = "2"
	smallest.Keys = 1
	return shrinkOutcome{
		Result:   shrink.Result{Plan: smallest, Rate: stats.Rate{Hits: 19, Runs: 20}, RunDir: folder.Dir, Minimal: true},
		app:      newApp(Catalogue{}, stdout, io.Discard),
		original: original,
	}
}

func TestShrinkSavesAndPrintsTheSmallestPlan(t *testing.T) {
	for runtime, c := range map[string]struct{ frequency, program string }{
		harness.LocalRuntime:   {"in 19 of 20 runs", ""},
		harness.VirtualRuntime: {"every time with seed 7", virtualtime.BuildID()},
	} {
		var stdout strings.Builder
		o := shrunk(t, &stdout)
		o.Plan.Runtime = runtime
		if err := o.present(t.Context()); err != nil || o.app.exit != ExitValid {
			t.Fatalf("%s: exit code %d, %v", runtime, o.app.exit, err)
		}

		for _, want := range []string{"✓ 1 fault, 3 nodes, 2 clients, 1 key, ", c.frequency, "the plan cannot be reduced further"} {
			if !strings.Contains(stdout.String(), want) {
				t.Errorf("%s: the output lacks %q:\n%s", runtime, want, &stdout)
			}
		}
		folder := store.Folder{Dir: o.RunDir}
		saved, err := plans.Read(folder.Path(store.ReproFile))
		if err != nil || saved.Size() != o.Plan.Size() || *saved.Seed != *o.Plan.Seed || saved.Program != c.program {
			t.Errorf("%s: the saved plan is %+v, %v", runtime, saved, err)
		}
		if _, err := os.Stat(folder.Path(witnessFile)); err != nil {
			t.Error(err)
		}
	}
}

func TestShrinkReportsAViolationThatDidNotRecur(t *testing.T) {
	var stdout strings.Builder
	o := shrunk(t, &stdout)
	o.Result = shrink.Result{Rate: stats.Rate{Runs: 60}}
	err := o.present(t.Context())
	if err != nil || o.app.exit != ExitUnknown || !strings.Contains(stdout.String(), "did not recur") {
		t.Errorf("exit code %d, %v: %s", o.app.exit, err, &stdout)
	}
}

func TestInterruptedShrinkStillSavesItsResult(t *testing.T) {
	var stdout strings.Builder
	o := shrunk(t, &stdout)
	o.Minimal = false
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()

	err := o.present(ctx)
	if err != nil || o.app.exit != ExitInterrupted || !strings.Contains(stdout.String(), "run the same command again") {
		t.Errorf("exit code %d, %v: %s", o.app.exit, err, &stdout)
	}
	if _, err := os.Stat(store.Folder{Dir: o.RunDir}.Path(witnessFile)); err != nil {
		t.Error(err)
	}
}

func TestShrinkSaysWhatBudgetItNeeds(t *testing.T) {
	var out strings.Builder
	o := shrunk(t, &out)
	o.Result = shrink.Result{Runs: 2, RunsLeft: 9}
	o.took = time.Minute
	o.resume = cmdline.New("shrink", "latest")
	if err := o.present(t.Context()); err != nil || o.app.exit != ExitUnknown || !strings.Contains(out.String(), "shrink latest --budget 5m") {
		t.Errorf("exit code %d, error %v:\n%s", o.app.exit, err, &out)
	}
}
