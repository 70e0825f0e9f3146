package shrink

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/nemesis"
)

// fakeSystem has a bug that a plan triggers with some probability, provided that the plan meets the bug's preconditions.
type fakeSystem struct {
	t           *testing.T
	probability float64
	triggers    func(plans.Plan) bool
	rng         *rand.Rand
	runs        int
}

func newFakeSystem(t *testing.T, probability float64, triggers func(plans.Plan) bool) *fakeSystem {
	return &fakeSystem{t: t, probability: probability, triggers: triggers, rng: rand.New(rand.NewPCG(1, 1))}
}

// runBatch is a BatchFunc that executes one job at a time.
func (f *fakeSystem) runBatch(ctx context.Context, out string, next func() (pool.Job, bool), done func(pool.Result)) error {
	for ctx.Err() == nil {
		job, ok := next()
		if !ok {
			return nil
		}
		done(f.run(out, job))
	}
	return ctx.Err()
}

func nthRun(p plans.Plan, n int) plans.Plan {
	p.Seed = new(*p.Seed + uint64(n))
	return p
}

// runPairs returns a BatchFunc that starts two jobs before either finishes. If reversed is set, the second finishes first.
func (f *fakeSystem) runPairs(reversed bool) BatchFunc {
	return func(_ context.Context, out string, next func() (pool.Job, bool), done func(pool.Result)) error {
		for {
			var running []pool.Job
			for range 2 {
				if job, ok := next(); ok {
					running = append(running, job)
				}
			}
			if len(running) == 0 {
				return nil
			}

			if reversed {
				slices.Reverse(running)
			}
			for _, job := range running {
				done(f.run(out, job))
			}
		}
	}
}

func (f *fakeSystem) run(out string, job pool.Job) pool.Result {
	f.runs++
	// A simulated search has thousands of misses, so skip their directories.
	if job.Plan.Runtime == harness.VirtualRuntime && !f.triggers(job.Plan) {
		return pool.Result{Job: job, Results: harness.Results{Verdict: harness.Valid}}
	}

	folder, err := store.Create(out, time.Now(), "run")
	if err != nil {
		f.t.Fatal(err)
	}
	res := harness.Results{Schema: harness.ResultsSchema, Run: folder.ID(), Verdict: harness.Valid}
	if f.triggers(job.Plan) && f.rng.Float64() < f.probability {
		res = staleRead(folder.ID())
	}
	res.Ops.Total = 1_000_000 - f.runs // each run is shorter than the previous run

	info := harness.RunInfo{Schema: record.RunSchema, ID: folder.ID(), Seed: *job.Plan.Seed}
	if err := errors.Join(folder.WriteJSON(store.RunFile, info), res.Save(folder)); err != nil {
		f.t.Fatal(err)
	}
	return pool.Result{Job: job, Dir: folder.Dir, Results: res}
}

// config returns a search that starts from a 30-second run with five faults.
func (f *fakeSystem) config(dir string) Config {
	plan := plans.Plan{Target: "raft", Nodes: 5, Concurrency: "2n", TimeLimit: 30 * time.Second, Seed: new(uint64(7))}
	for i, fault := range []string{"kill:one", "partition:leader", "pause:one", "partition:leader", "kill:all"} {
		plan.Schedule = append(plan.Schedule, nemesis.Line{At: time.Duration(5*i+2) * time.Second, For: 3 * time.Second, Fault: fault})
	}
	return Config{
		Plan:       plan,
		Results:    staleRead("run"),
		Violation:  "stale read",
		Reproduces: func(res harness.Results) bool { return len(res.Findings) > 0 },
		Dir:        dir,
		Deadline:   time.Now().Add(time.Hour),
		NthRun:     nthRun,
		RunBatch:   f.runBatch,
	}
}

func staleRead(id string) harness.Results {
	finding := harness.Finding{Name: "stale read", Guarantee: harness.Linearizable, Ops: []record.OpResult{{Outcome: history.OK, CallMS: 13_000}}}
	return harness.Results{Schema: harness.ResultsSchema, Run: id, Verdict: harness.Invalid, Findings: []harness.Finding{finding}}
}

// isolatesLeader reports whether a plan isolates the leader for a second, with at least three nodes and two clients.
func isolatesLeader(p plans.Plan) bool {
	for _, l := range p.Schedule {
		if l.Fault == "partition:leader" && l.For >= time.Second && l.At+time.Second < p.TimeLimit {
			return p.Nodes >= 3 && p.Clients() >= 2
		}
	}
	return false
}

func mustRun(t *testing.T, config Config) Result {
	t.Helper()
	result, err := Run(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestKeepsTheClusterThatTheUserHasSet(t *testing.T) {
	config := newFakeSystem(t, 1, isolatesLeader).config(t.TempDir())
	config.Plan.Tuning = "snapshots=8"
	config.Plan.Given = map[string]bool{"nodes": true}
	for range 2 { // the plan of a run that was repeated has every key
		folder := store.Folder{Dir: t.TempDir()}
		err := config.Plan.Save(folder, "")
		if err == nil {
			config.Plan, err = plans.Read(folder.Path(store.ReproFile))
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	if p := mustRun(t, config).Plan; p.Nodes != 5 || len(p.Schedule) != 1 || p.Tuning != "none" {
		t.Errorf("the result has %s and the tuning %q", p.Size(), p.Tuning)
	}
}

func TestKeepsAnotherViolationApart(t *testing.T) {
	config := newFakeSystem(t, 1, isolatesLeader).config(t.TempDir())
	config.Other = func(harness.Results) string { return "lost write" }
	first := mustRun(t, config)
	resumed := mustRun(t, config)
	if len(first.Others) != 1 || first.Others[0].Runs < 2 || !slices.Equal(first.Others, resumed.Others) {
		t.Fatalf("the others are %+v, and after resuming %+v", first.Others, resumed.Others)
	}
	if _, err := harness.ReadInfo(first.Others[0].RunDir); err != nil || !isolatesLeader(first.Plan) {
		t.Errorf("the result is %s: %v", first.Plan.Size(), err)
	}
}

func TestKeepsTheClientsThatTheWorkloadNeeds(t *testing.T) {
	const perNode = 4
	system := newFakeSystem(t, 1, func(p plans.Plan) bool {
		if p.Clients() < perNode*p.Nodes {
			t.Errorf("tried %s", p.Size())
		}
		return isolatesLeader(p)
	})
	config := system.config(t.TempDir())
	config.Plan.Concurrency = "6n"
	config.MinClients = perNode

	if p := mustRun(t, config).Plan; p.Nodes != 3 || p.Clients() != 3*perNode {
		t.Errorf("the smallest plan has %s", p.Size())
	}
}

func TestKeepsOnlyWhatTheViolationNeeds(t *testing.T) {
	for name, probability := range map[string]float64{"nearly always": 0.97, "often": 0.6} {
		t.Run(name, func(t *testing.T) {
			system := newFakeSystem(t, probability, isolatesLeader)
			dir := t.TempDir()
			result := mustRun(t, system.config(dir))

			p := result.Plan
			if len(p.Schedule) != 1 || p.Nodes != 3 || p.Clients() != 2 || p.Keys != 1 || p.TimeLimit > 3*time.Second || !isolatesLeader(p) {
				t.Errorf("the smallest plan is %+v", p)
			}
			if !result.Minimal || result.Runs != system.runs || system.runs > 800 {
				t.Errorf("after %d runs: %+v", system.runs, result)
			}
			if _, err := os.Stat(filepath.Join(dir, "run", store.ResultsFile)); err != nil {
				t.Error(err)
			}
			if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
				t.Errorf("want only the log and the result, got %v, %v", entries, err)
			}

			if again := mustRun(t, system.config(dir)); again.Runs > 0 {
				t.Errorf("repeating a finished search executed %d more runs", again.Runs)
			}
		})
	}
}

func TestKeepsOnlyTheTuningThatTheViolationNeeds(t *testing.T) {
	system := newFakeSystem(t, 1, func(p plans.Plan) bool { return strings.Contains(p.Tuning, "snapshots=8") })
	config := system.config(t.TempDir())
	config.Plan.Tuning = "disks=30ms,links=5ms,snapshots=8"
	if got := mustRun(t, config).Plan.Tuning; got != "snapshots=8" {
		t.Errorf("the remaining tuning is %q", got)
	}
}

func TestResumesAfterAKill(t *testing.T) {
	synctest.Test(t, testResumesAfterAKill)
}

func testResumesAfterAKill(t *testing.T) {
	newSystem := func() *fakeSystem {
		system := newFakeSystem(t, 0.97, isolatesLeader)
		system.rng = rand.New(rand.NewPCG(2, 1))
		return system
	}
	want := mustRun(t, newSystem().config(t.TempDir()))

	system := newSystem()
	dir := t.TempDir()
	var got Result
	for part := 1; !got.Minimal; part++ {
		if part > 20 {
			t.Fatalf("the search does not finish: %+v", got)
		}

		// Each run takes one second on the fake clock, so each part stops after about 20 runs.
		config := system.config(dir)
		config.Deadline = time.Now().Add(20*time.Second - time.Millisecond)
		config.Reproduces = func(res harness.Results) bool {
			time.Sleep(time.Second)
			return len(res.Findings) > 0
		}
		got = mustRun(t, config)

		// Leave a torn line, as if the process had been killed while writing it.
		path := filepath.Join(dir, logFile)
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, append(text, `{"plan":"f00`...), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if got.Plan.Size() != want.Plan.Size() || system.runs > 2*want.Runs {
		t.Errorf("uninterrupted: %s after %d runs; resumed: %s after %d runs", want.Plan.Size(), want.Runs, got.Plan.Size(), system.runs)
	}
}

func TestViolationThatDoesNotRecur(t *testing.T) {
	system := newFakeSystem(t, 0, func(plans.Plan) bool { return false })
	result := mustRun(t, system.config(t.TempDir()))
	if result.Rate.Hits != 0 || result.RunDir != "" || system.runs < 60 {
		t.Errorf("after %d runs: %+v", system.runs, result)
	}
}

// In simulation, a seed reproduces a violation either always or never.
func TestSearchesSeedsInSimulation(t *testing.T) {
	system := newFakeSystem(t, 1, func(p plans.Plan) bool { return isolatesLeader(p) && *p.Seed%40 == 0 })
	config := system.config(t.TempDir())
	config.Plan.Runtime = harness.VirtualRuntime

	p := mustRun(t, config).Plan
	if len(p.Schedule) != 1 || p.Nodes != 3 || p.Clients() != 2 || !system.triggers(p) {
		t.Errorf("the smallest plan is %+v", p)
	}
}

func TestTriesEverySeedOnOnlyOnePlanWithoutFaults(t *testing.T) {
	system := newFakeSystem(t, 1, isolatesLeader)
	config := system.config(t.TempDir())
	config.Plan.Runtime = harness.VirtualRuntime
	var runs []int
	config.OnTested = func(candidate plans.Smaller, rate stats.Rate, _ bool) {
		if len(candidate.Schedule) == 0 {
			runs = append(runs, rate.Runs)
		}
	}

	mustRun(t, config)
	if len(runs) < 2 || runs[0] != seedsPerPlan || slices.Max(runs[1:]) > quickPasses[0] {
		t.Errorf("the plans without faults had %v runs", runs)
	}
}

func TestRemovesTheFaultsOfARareViolationThatNeedsNone(t *testing.T) {
	system := newFakeSystem(t, 1, func(p plans.Plan) bool { return len(p.Schedule) > 0 || *p.Seed%80 == 0 })
	config := system.config(t.TempDir())
	config.Plan.Runtime = harness.VirtualRuntime
	if p := mustRun(t, config).Plan; len(p.Schedule) > 0 {
		t.Errorf("the smallest plan is %+v", p)
	}
}

// Each smaller plan needs a higher seed. All seeds above that one also trigger the bug, so both jobs of a pair can hit.
func TestResultDoesNotDependOnWhichJobFinishesFirst(t *testing.T) {
	triggers := func(p plans.Plan) bool {
		size := len(p.Schedule) + p.Nodes + p.Clients() + int(p.TimeLimit/time.Second)
		return isolatesLeader(p) && *p.Seed >= uint64(120-2*size)
	}
	var want string
	for _, order := range []string{"one job", "in order", "reversed"} {
		system := newFakeSystem(t, 1, triggers)
		config := system.config(t.TempDir())
		config.Plan.Runtime = harness.VirtualRuntime
		config.Plan.Seed = new(uint64(20))
		if order != "one job" {
			config.RunBatch = system.runPairs(order == "reversed")
		}

		for _, pass := range []string{"first", "repeated"} {
			result := mustRun(t, config)
			var info harness.RunInfo
			err := store.Folder{Dir: result.RunDir}.ReadJSON(store.RunFile, &info)
			if err != nil || info.Seed != *result.Plan.Seed {
				t.Errorf("%s, %s: the plan has seed %d, but its run has seed %d: %v", order, pass, *result.Plan.Seed, info.Seed, err)
			}

			got := string(result.Plan.Text())
			want = cmp.Or(want, got)
			if got != want {
				t.Errorf("%s, %s:\n%s\nwith one job:\n%s", order, pass, got, want)
			}
		}
	}
}

// A run that reproduces the violation may finish after Ctrl-C. The resumed search continues from that run's plan, so
// the run must still exist.
func TestResumesFromARunThatFinishedAfterAnInterrupt(t *testing.T) {
	system := newFakeSystem(t, 1, isolatesLeader)
	config := system.config(t.TempDir())
	config.Plan.Runtime = harness.VirtualRuntime

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var hits []string
	config.Reproduces = func(res harness.Results) bool {
		if len(res.Findings) == 0 {
			return false
		}
		hits = append(hits, res.Run)
		if len(hits) == 2 {
			interrupt()
		}
		return true
	}
	if result, err := Run(ctx, config); err != nil || result.Minimal {
		t.Fatalf("the interrupted search returned %+v, %v", result, err)
	}

	config.Deadline = time.Time{} // allows no further runs
	result := mustRun(t, config)
	res, err := harness.ReadResults(result.RunDir)
	if err != nil || res.Run != hits[1] {
		t.Errorf("the result is %s, want the last of %q: %v", res.Run, hits, err)
	}

	if err := os.RemoveAll(result.RunDir); err != nil {
		t.Fatal(err)
	}
	if _, err := Run(t.Context(), config); !errors.Is(err, harness.ErrRefused) {
		t.Errorf("after the run was deleted: %v", err)
	}
}

func TestEstimatesWhatAnUnfinishedSearchNeeds(t *testing.T) {
	complete := newFakeSystem(t, 1, isolatesLeader)
	if result := mustRun(t, complete.config(t.TempDir())); result.RunsLeft != 0 {
		t.Errorf("a complete search has %d runs left", result.RunsLeft)
	}

	config := newFakeSystem(t, 1, isolatesLeader).config(t.TempDir())
	config.Deadline = time.Now()
	if left := mustRun(t, config).RunsLeft; left < complete.runs || left > 4*complete.runs {
		t.Errorf("the estimate of %d runs is not enough, or far too much, for a search of %d", left, complete.runs)
	}
}

func needsPause(p plans.Plan) bool {
	return slices.ContainsFunc(p.Schedule, func(l nemesis.Line) bool { return l.Fault == "pause:one" })
}

func TestASlowSearchIsDoneWithOneFault(t *testing.T) {
	system := newFakeSystem(t, 1, needsPause)
	config := system.config(t.TempDir())
	config.StopsAtOneFault = true
	config.OnTested = func(candidate plans.Smaller, _ stats.Rate, _ bool) {
		if len(candidate.Schedule) == 1 && candidate.Clients() < 3 {
			t.Errorf("the search continued with %s", candidate.How)
		}
	}

	result, err := Run(t.Context(), config)
	if err != nil || !result.IsOneFault || !needsPause(result.Plan) || len(result.Plan.Schedule) != 1 {
		t.Errorf("got %+v, %v", result, err)
	}
}

func TestAnApplicationKeepsItsLoadAndTakesFewRuns(t *testing.T) {
	for _, runtime := range []string{harness.VirtualRuntime, harness.ContainerRuntime} {
		for injected, maxRuns := range map[int]int{1: 1, 3: 1, 4: 12} {
			system := newFakeSystem(t, 1, func(p plans.Plan) bool { return injected == 1 || needsPause(p) })
			config := system.config(t.TempDir())
			config.Plan.Runtime = runtime
			config.StopsAtOneFault = true
			config.Results.Spread = &record.FailureSpread{}
			config.Results.Findings[0].Ops = nil
			for id, line := range config.Plan.Schedule[:injected] {
				config.Results.Faults = append(config.Results.Faults, record.FaultResult{ID: id, StartMS: float64(line.At.Milliseconds()), TookEffect: true})
			}

			result, err := Run(t.Context(), config)
			if err != nil || !result.IsOneFault || result.Runs > maxRuns {
				t.Fatalf("%s, %d faults: got %+v, %v", runtime, injected, result, err)
			}
			if p := result.Plan; p.Clients() != config.Plan.Clients() || p.Schedule[0].At < config.Plan.Schedule[0].At {
				t.Errorf("%s, %d faults: the load or the baseline has shrunk:\n%s", runtime, injected, p.Text())
			}
		}
	}
}

func TestASlowSearchTriesTheFaultOfTheExampleWithTheSameLoad(t *testing.T) {
	system := newFakeSystem(t, 1, func(p plans.Plan) bool { return needsPause(p) && p.Nodes == 5 })
	config := system.config(t.TempDir())
	config.Plan.Runtime = harness.VirtualRuntime
	config.StopsAtOneFault = true
	config.Results.Findings[0].Faults = []int{2}

	result, err := Run(t.Context(), config)
	if err != nil || !result.IsOneFault || !needsPause(result.Plan) || result.Runs > quickPasses[0]+1 {
		t.Errorf("got %+v, %v", result, err)
	}
}
