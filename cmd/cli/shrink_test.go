package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/harness/virtualtime"
	"github.com/capsize-dev/capsize/nemesis"
)

// bug is a system in which a plan shows a violation at some rate if it has everything that the violation needs.
type bug struct {
	rate  float64
	needs func(plans.Plan) bool
	rng   *rand.Rand
	runs  int
	t     *testing.T
}

// make makes runs of the system, as app.batch does.
func (b *bug) make(ctx context.Context, o batchOptions, next func() (job, bool), done func(jobResult)) error {
	for ctx.Err() == nil {
		j, ok := next()
		if !ok {
			return nil
		}
		b.runs++
		if j.plan.Runtime == harness.VirtualRuntime && !b.needs(j.plan) { // there are thousands, so they get no directory
			done(jobResult{job: j, results: harness.Results{Verdict: harness.Valid}})
			continue
		}
		folder, err := store.Create(o.out, time.Now(), "run")
		if err != nil {
			b.t.Fatal(err)
		}
		res := harness.Results{Schema: harness.ResultsSchema, Run: folder.ID(), Verdict: harness.Valid}
		if b.needs(j.plan) && b.rng.Float64() < b.rate {
			res = violated(folder.ID())
		}
		res.Ops.Total = 1_000_000 - b.runs // each run is shorter than the one before
		info := harness.RunInfo{Schema: harness.RunSchema, ID: folder.ID(), Seed: *j.plan.Seed}
		if err := folder.WriteJSON(store.RunFile, info); err != nil {
			b.t.Fatal(err)
		}
		if err := res.Save(folder); err != nil {
			b.t.Fatal(err)
		}
		done(jobResult{job: j, dir: folder.Dir, results: res})
	}
	return ctx.Err()
}

func violated(id string) harness.Results {
	return harness.Results{Schema: harness.ResultsSchema, Run: id, Verdict: harness.Invalid,
		Findings: []harness.Finding{{Name: "stale read", Guarantee: harness.Linearizable,
			Ops: []harness.OpResult{{Outcome: history.OK, CallMS: 13_000}}}}}
}

// recorded is a run of 30 s with five faults.
func recorded() knownViolation {
	s := knownViolation{name: "latest", results: violated("run"), plan: plans.Plan{Target: "raft", Nodes: 5, Concurrency: "2n",
		TimeLimit: 30 * time.Second, Seed: new(uint64(7))}}
	s.want = violations(s.results)[0]
	for i, fault := range []string{"kill:one", "partition:leader", "pause:one", "partition:leader", "kill:all"} {
		s.plan.Schedule = append(s.plan.Schedule, nemesis.Line{At: time.Duration(5*i+2) * time.Second, For: 3 * time.Second, Fault: fault})
	}
	return s
}

func newShrinker(b *bug, dir string, stdout io.Writer) *shrinker {
	return &shrinker{app: &app{console: console{stdout: stdout, stderr: io.Discard}}, knownViolation: recorded(), dir: dir, make: b.make,
		deadline: time.Now().Add(time.Hour), attempts: map[string][]attempt{}, refused: map[string]bool{}}
}

// needsPartition is a bug that needs a leader that is cut off for a second, three nodes and two clients.
func needsPartition(p plans.Plan) bool {
	for _, l := range p.Schedule {
		if l.Fault == "partition:leader" && l.For >= time.Second && l.At+time.Second < p.TimeLimit {
			return p.Nodes >= 3 && p.Clients() >= 2
		}
	}
	return false
}

func TestShrinkLeavesWhatTheViolationNeeds(t *testing.T) {
	for name, rate := range map[string]float64{"nearly always": 0.97, "often": 0.6} {
		t.Run(name, func(t *testing.T) {
			b := &bug{rate: rate, needs: needsPartition, rng: rand.New(rand.NewPCG(1, 1)), t: t}
			var out strings.Builder
			dir := t.TempDir()
			s := newShrinker(b, dir, &out)
			if err := s.search(t.Context()); err != nil {
				t.Fatal(err)
			}
			small, err := plans.Read(filepath.Join(dir, "run", store.ReproFile))
			if err != nil {
				t.Fatal(err)
			}
			if len(small.Schedule) != 1 || small.Nodes != 3 || small.Clients() != 2 || small.Keys != 1 ||
				small.TimeLimit > 3*time.Second || !needsPartition(small) {
				t.Errorf("%+v", small)
			}
			if !strings.Contains(out.String(), "✓ 1 fault, 3 nodes, 2 clients, 1 key, ") || s.exit != ExitValid || b.runs > 800 {
				t.Errorf("%d runs, exit code %d: %s", b.runs, s.exit, out.String())
			}
			for _, file := range []string{witnessFile, store.ResultsFile} {
				if _, err := os.Stat(filepath.Join(dir, "run", file)); err != nil {
					t.Error(err)
				}
			}
			left, err := os.ReadDir(dir)
			if err != nil || len(left) != 2 {
				t.Errorf("what is left: %v, %v", left, err)
			}
			again := *b
			if err := newShrinker(&again, dir, &out).search(t.Context()); err != nil || again.runs > b.runs {
				t.Errorf("once more: %d further runs, %v", again.runs-b.runs, err)
			}
		})
	}
}

func TestShrinkLeavesTheSettingsThatTheViolationNeeds(t *testing.T) {
	needs := func(p plans.Plan) bool { return strings.Contains(p.Tuning, "snapshots=8") }
	b := &bug{rate: 1, needs: needs, rng: rand.New(rand.NewPCG(1, 1)), t: t}
	dir := t.TempDir()
	s := newShrinker(b, dir, io.Discard)
	s.plan.Tuning = "disks=30ms,links=5ms,snapshots=8"
	if err := s.search(t.Context()); err != nil {
		t.Fatal(err)
	}
	if small, err := plans.Read(filepath.Join(dir, "run", store.ReproFile)); err != nil || small.Tuning != "snapshots=8" {
		t.Errorf("left are the settings %q, error %v", small.Tuning, err)
	}
}

func TestShrinkGoesOnAfterAKill(t *testing.T) {
	b := &bug{rate: 0.97, needs: needsPartition, rng: rand.New(rand.NewPCG(2, 1)), t: t}
	var whole, killed bytes.Buffer
	if err := newShrinker(b, t.TempDir(), &whole).search(t.Context()); err != nil {
		t.Fatal(err)
	}
	dir, atOnce := t.TempDir(), b.runs
	b.runs, b.rng = 0, rand.New(rand.NewPCG(2, 1))
	for part := 1; !strings.Contains(killed.String(), "the plan cannot be reduced further"); part++ {
		if part > 20 {
			t.Fatalf("it does not come to an end: %s", killed.String())
		}
		killed.Reset()
		s, until := newShrinker(b, dir, &killed), b.runs+20
		s.make = func(ctx context.Context, o batchOptions, next func() (job, bool), done func(jobResult)) error {
			return b.make(ctx, o, next, func(e jobResult) {
				if done(e); b.runs >= until {
					s.deadline = time.Now() // the next one makes no run
				}
			})
		}
		if err := s.search(t.Context()); err != nil {
			t.Fatal(err)
		}
		log := filepath.Join(dir, attemptsFile) // as if it had been killed while it wrote a line
		text, err := os.ReadFile(log)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(log, append(text, `{"plan":"f00`...), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	one, _, _ := strings.Cut(whole.String(), ":")
	if !strings.HasPrefix(killed.String(), one) || b.runs > 2*atOnce {
		t.Errorf("at once, in %d runs: %s\nin parts, in %d runs: %s", atOnce, whole.String(), b.runs, killed.String())
	}
}

func TestAViolationThatDoesNotRecur(t *testing.T) {
	b := &bug{needs: func(plans.Plan) bool { return false }, t: t}
	var out strings.Builder
	s := newShrinker(b, t.TempDir(), &out)
	if err := s.search(t.Context()); err != nil || s.exit != ExitUnknown || !strings.Contains(out.String(), "did not recur") ||
		b.runs < 60 {
		t.Errorf("%d runs, exit code %d, %v: %s", b.runs, s.exit, err, out.String())
	}
}

// In virtual time, a seed shows a violation always or never.
func TestShrinkSearchesSeedsInVirtualTime(t *testing.T) {
	b := &bug{rate: 1, rng: rand.New(rand.NewPCG(1, 1)), t: t, needs: func(p plans.Plan) bool {
		return needsPartition(p) && *p.Seed%40 == 0
	}}
	var out strings.Builder
	dir := t.TempDir()
	s := newShrinker(b, dir, &out)
	s.plan.Runtime = harness.VirtualRuntime
	if err := s.search(t.Context()); err != nil {
		t.Fatal(err)
	}
	small, err := plans.Read(filepath.Join(dir, "run", store.ReproFile))
	if err != nil || len(small.Schedule) != 1 || small.Nodes != 3 || small.Clients() != 2 || !b.needs(small) ||
		small.Program != virtualtime.BuildID() || !strings.Contains(out.String(), "every time with seed ") {
		t.Errorf("%+v, %v: %s", small, err, out.String())
	}
}

// inPairs makes runs as two jobs do: both start before either ends. The second one ends first if reversed is set.
func (b *bug) inPairs(reversed bool) func(context.Context, batchOptions, func() (job, bool), func(jobResult)) error {
	return func(ctx context.Context, o batchOptions, next func() (job, bool), done func(jobResult)) error {
		for {
			var running []job
			for range 2 {
				if j, ok := next(); ok {
					running = append(running, j)
				}
			}
			if len(running) == 0 {
				return nil
			}
			if reversed {
				slices.Reverse(running)
			}
			pop := func() (job, bool) {
				if len(running) == 0 {
					return job{}, false
				}
				j := running[0]
				running = running[1:]
				return j, true
			}
			if err := b.make(ctx, o, pop, done); err != nil {
				return err
			}
		}
	}
}

// checkShrunk checks that the result of a shrink is a run of the plan beside it, and returns that plan.
func checkShrunk(t *testing.T, dir string) plans.Plan {
	t.Helper()
	run := store.Folder{Dir: filepath.Join(dir, shrunkRun)}
	small, err := plans.Read(run.Path(store.ReproFile))
	if err != nil {
		t.Fatal(err)
	}
	var info harness.RunInfo
	if err := run.ReadJSON(store.RunFile, &info); err != nil || info.Seed != *small.Seed {
		t.Errorf("the plan has seed %d, and the run has %d: %v", *small.Seed, info.Seed, err)
	}
	return small
}

// Each smaller plan needs a higher seed, and all seeds above that show the violation too, so both jobs find it.
func TestShrinkDoesNotDependOnWhichJobEndsFirst(t *testing.T) {
	needs := func(p plans.Plan) bool {
		size := len(p.Schedule) + p.Nodes + p.Clients() + int(p.TimeLimit/time.Second)
		return needsPartition(p) && *p.Seed >= uint64(120-2*size)
	}
	var want string
	for _, order := range []string{"one job", "in order", "reversed"} {
		b := &bug{rate: 1, rng: rand.New(rand.NewPCG(1, 1)), t: t, needs: needs}
		dir := t.TempDir()
		for _, pass := range []string{"first", "repeated"} {
			s := newShrinker(b, dir, io.Discard)
			s.plan.Runtime = harness.VirtualRuntime
			s.plan.Seed = new(uint64(20))
			if order != "one job" {
				s.make = b.inPairs(order == "reversed")
			}
			if err := s.search(t.Context()); err != nil {
				t.Fatalf("%s, %s: %v", order, pass, err)
			}
			got := string(checkShrunk(t, dir).Text())
			if want = cmp.Or(want, got); got != want {
				t.Errorf("%s, %s:\n%s\nwith one job:\n%s", order, pass, got, want)
			}
		}
	}
}

// A run that shows the violation may end after Ctrl-C. The next shrink continues from its plan, and needs its run.
func TestShrinkContinuesFromARunThatEndedAfterAnInterrupt(t *testing.T) {
	b := &bug{rate: 1, rng: rand.New(rand.NewPCG(1, 1)), t: t, needs: needsPartition}
	dir := t.TempDir()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	s := newShrinker(b, dir, io.Discard)
	s.plan.Runtime = harness.VirtualRuntime
	var hits []string
	s.make = func(ctx context.Context, o batchOptions, next func() (job, bool), done func(jobResult)) error {
		return b.make(ctx, o, next, func(e jobResult) {
			done(e)
			if len(e.results.Findings) > 0 {
				hits = append(hits, e.results.Run)
			}
			if len(hits) == 2 {
				interrupt()
			}
		})
	}
	if err := s.search(ctx); err != nil || s.exit != ExitInterrupted {
		t.Fatalf("exit code %d, %v", s.exit, err)
	}

	s = newShrinker(b, dir, io.Discard)
	s.plan.Runtime = harness.VirtualRuntime
	s.deadline = time.Time{} // it makes no run
	if err := s.search(t.Context()); err != nil {
		t.Fatal(err)
	}
	res, err := harness.ReadResults(store.Folder{Dir: filepath.Join(dir, shrunkRun)})
	if err != nil || res.Run != hits[1] {
		t.Errorf("the result is %s, want the last of %q: %v", res.Run, hits, err)
	}

	if err := os.RemoveAll(filepath.Join(dir, shrunkRun)); err != nil {
		t.Fatal(err)
	}
	if err := s.search(t.Context()); !errors.Is(err, harness.ErrRefused) {
		t.Errorf("without the run: %v", err)
	}
}

func TestSeedsRepeatOnlyWithTheSameProgram(t *testing.T) {
	for program, want := range map[string]struct {
		runs  int
		seeds []uint64
	}{virtualtime.BuildID(): {1, []uint64{7}}, "another": {200, []uint64{7, 8}}, "": {200, []uint64{7, 8}}} {
		r := repetition{app: &app{console: console{stderr: io.Discard}}, knownViolation: recorded(), repro: repro{runs: defaultAttempts}}
		r.plan.Program = program
		r.chooseSeeds()
		for _, seed := range want.seeds {
			if j, ok := r.next(); !ok || *j.plan.Seed != seed {
				t.Errorf("%q: seed %d, expected %d", program, *j.plan.Seed, seed)
			}
		}
		if _, more := r.next(); more != (want.runs > len(want.seeds)) {
			t.Errorf("%q: more runs: %v", program, more)
		}
	}
}
