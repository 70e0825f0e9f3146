package cli

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func quietApp() *app { return newApp(everything(), io.Discard, io.Discard) }

func registerJob(target string, limit time.Duration) pool.Job {
	return pool.Job{Name: target, Plan: plans.Plan{Target: target, Workload: "register", Nemesis: "partition:leader", Seed: new(uint64(1)),
		TimeLimit: limit, Interval: limit / 4, FaultDuration: limit / 8}}
}

func TestBatch(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	jobs := []pool.Job{registerJob("simulated", 3*time.Second), registerJob("simulated/local-reads", 8*time.Second),
		registerJob("unstartable", time.Second), registerJob("nothing", time.Second)}
	jobs[0].Plan.Nemesis = "none" // on a busy machine, a short run under faults may be inconclusive
	got := map[string]pool.Result{}
	next := func() (pool.Job, bool) {
		if len(jobs) == 0 {
			return pool.Job{}, false
		}
		j := jobs[0]
		jobs = jobs[1:]
		return j, true
	}
	out := t.TempDir()
	err := quietApp().runner.Batch(t.Context(), runner.BatchOptions{Out: out, Jobs: 3}, next, func(e pool.Result) { got[e.Name] = e })
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]struct {
		verdict harness.Validity
		exit    int
	}{"simulated": {harness.Valid, ExitValid}, "simulated/local-reads": {harness.Invalid, ExitViolation},
		"unstartable": {harness.Error, ExitEnvironment}} {
		e := got[name]
		if e.Err != nil || e.Results.Verdict != want.verdict || e.Exit != want.exit || filepath.Dir(e.Dir) != out {
			t.Errorf("%s: %s, exit code %d, folder %q, error %v", name, e.Results.Verdict, e.Exit, e.Dir, e.Err)
		}
	}
	if e := got["nothing"]; e.Exit != ExitUsage || e.Err == nil || !strings.Contains(e.Err.Error(), "unknown target") {
		t.Errorf("a plan that makes no sense: exit code %d, %v", e.Exit, e.Err)
	}
}

// TestBatchInterrupted checks that the runs of an interrupted batch are judged.
func TestBatchInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	out, started, results := t.TempDir(), 0, []pool.Result{}
	next := func() (pool.Job, bool) {
		if started++; started == 2 {
			go func() {
				for {
					files, _ := filepath.Glob(filepath.Join(out, "2*", "history.jsonl"))
					if len(files) == 2 {
						interrupt()
						return
					}
					time.Sleep(10 * time.Millisecond)
				}
			}()
		}
		return registerJob("simulated", time.Hour), true
	}
	err := quietApp().runner.Batch(ctx, runner.BatchOptions{Out: out, Jobs: 2}, next, func(e pool.Result) { results = append(results, e) })
	if !errors.Is(err, context.Canceled) || started != 2 || len(results) != 2 {
		t.Fatalf("%v after %d runs, with %d results", err, started, len(results))
	}
	for _, e := range results {
		if e.Err != nil || !e.Results.Interrupted || e.Exit != ExitInterrupted {
			t.Errorf("interrupted: %v, exit code %d, %v", e.Results.Interrupted, e.Exit, e.Err)
		}
	}
}

// With --runs, the check flags must reach both simulated runs and worker processes.
func TestManyRunsRespectTheCheckTimeout(t *testing.T) {
	if testing.Short() {
		t.Skip("starts worker processes for several runs")
	}
	t.Parallel()
	for _, target := range []string{"raft --runtime simulation", "simulated"} {
		args := "run " + target + " --workload register --nemesis none --nodes 3 --rate 400 --time-limit 1s --runs 2 --json --check-timeout 1ns"
		cmd := exec.CommandContext(t.Context(), "capsize", strings.Fields(args)...) // TestMain puts it on the PATH
		cmd.Dir = t.TempDir()
		stdout, runErr := cmd.Output()

		var res harness.Results
		if err := json.Unmarshal(stdout, &res); err != nil {
			t.Fatalf("%s: %v, %v", target, runErr, err)
		}
		if cmd.ProcessState.ExitCode() != ExitUnknown || len(res.Checks) == 0 || res.Checks[0].Verdict != harness.Unknown {
			t.Errorf("%s: the check did not time out: %v, %+v", target, runErr, res.Checks)
		}
	}
}

// capsize run --runs deletes most run directories, so this test executes the same batch directly to compare every seed.
func TestSimulatedHistoriesDoNotDependOnJobs(t *testing.T) {
	if err := virtualtime.Repeatable("-test.run=^$"); err != nil {
		t.Skip(err)
	}
	const runs = 4
	a := quietApp()
	given := plans.Plan{Target: "raft", Runtime: harness.VirtualRuntime, Nodes: 3, TimeLimit: 2 * time.Second, Seed: new(uint64(1))}
	series, err := a.runner.Series(given)
	if err != nil {
		t.Fatal(err)
	}

	// record returns the run directory of each seed.
	record := func(jobs int) map[uint64]string {
		var seed uint64
		next := func() (pool.Job, bool) {
			if seed == runs {
				return pool.Job{}, false
			}
			seed++
			return pool.Job{Plan: series.WithSeed(seed)}, true
		}
		dirs := map[uint64]string{}
		err := a.runner.Batch(t.Context(), runner.BatchOptions{Out: t.TempDir(), Jobs: jobs}, next, func(r pool.Result) {
			if r.Err != nil || r.Results.Ops.Total == 0 {
				t.Errorf("seed %d recorded %d operations: %v", *r.Plan.Seed, r.Results.Ops.Total, r.Err)
			}
			dirs[*r.Plan.Seed] = r.Dir
		})
		if err != nil || len(dirs) != runs {
			t.Fatalf("%d runs with %d jobs: %v", len(dirs), jobs, err)
		}
		return dirs
	}

	serial := record(1)
	for seed, dir := range record(2) {
		if !repro.SameHistory(dir, serial[seed]) {
			t.Errorf("seed %d has different histories with --jobs 1 and --jobs 2", seed)
		}
	}
}
