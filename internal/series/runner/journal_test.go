package runner_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// powerLosses returns the plan of a single node that leaves out a step when it stores its state.
func powerLosses(omitted string, seed uint64) plans.Plan {
	p := replicated("-omit", omitted)
	p.Nodes = 1
	p.Workload = "set"
	p.TimeLimit = 3 * time.Second
	p.Rate = 20
	p.Failover = 10 * time.Millisecond
	p.Seed = &seed
	for _, at := range []time.Duration{time.Second, 2 * time.Second} {
		p.Schedule = append(p.Schedule, nemesis.Line{At: at, For: 100 * time.Millisecond, Fault: "unplug:all"})
	}
	return p
}

// firstLoss returns the results of the first seed that loses writes.
func firstLoss(t *testing.T, omitted, tuning string) harness.Results {
	r := runnertest.New(t)
	servers := build(t, r, powerLosses(omitted, 0))
	for seed := range uint64(10) {
		p := powerLosses(omitted, seed)
		p.Tuning = tuning
		res := r.Simulate(t.Context(), pool.Job{Plan: p, Servers: servers, SkipReports: true}, t.TempDir()).Results
		if res.Verdict == harness.Invalid && res.Findings[0].Guarantee == harness.Durable {
			return res
		}
	}
	t.Fatal("no seed lost a write")
	return harness.Results{}
}

func TestALossAfterAPowerFailureIsReplayedWithAnOrderedJournal(t *testing.T) {
	for _, c := range []struct{ omitted, tuning, outcome, note string }{
		{"directory-sync", "", replay.Disappears, "probably depends on a missing directory fsync"},
		{"sync", "", replay.Remains, "does not depend on a missing directory fsync"},
		{"sync", "journal=ordered", "", "waited"},
	} {
		res := firstLoss(t, c.omitted, c.tuning)
		if res.JournalReplay.Outcome != c.outcome || !strings.Contains(strings.Join(res.Notes, "\n"), c.note) {
			t.Errorf("%+v: the replay is %+v, and the notes are %q", c, res.JournalReplay, res.Notes)
		}

		stored, err := harness.Open(res.Dir)
		again := harness.Judge(t.Context(), stored, workloads.Set().Checker, harness.Budget{})
		if err != nil || again.JournalReplay != res.JournalReplay || !slices.Equal(again.Notes, res.Notes) {
			t.Errorf("%+v: from disk, the replay is %+v, and the notes are %q (%v)", c, again.JournalReplay, again.Notes, err)
		}
	}
}

func TestASearchReplaysOnlyItsFirstLosses(t *testing.T) {
	testtier.Nightly(t)
	r := runnertest.New(t)
	build(t, r, powerLosses("sync", 0))

	outcomes := map[string]int{}
	var seed uint64
	next := func() (pool.Job, bool) {
		seed++
		return pool.Job{Plan: powerLosses("sync", seed), SkipReports: true}, outcomes[replay.Skipped] == 0 && seed <= 30
	}
	done := func(result pool.Result) { outcomes[result.Results.JournalReplay.Outcome]++ }
	if err := r.Batch(t.Context(), runner.BatchOptions{Out: t.TempDir(), Jobs: 1}, next, done); err != nil {
		t.Fatal(err)
	}
	if outcomes[replay.Remains] != 5 || outcomes[replay.Skipped] != 1 {
		t.Errorf("the outcomes are %v; want five losses that remain, and then one that is skipped", outcomes)
	}
}
