package runner_test

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
)

func TestABatchThatHasEnoughDiscardsItsOtherRuns(t *testing.T) {
	r := runnertest.New(t)
	out := t.TempDir()
	var seed uint64
	next := func() (pool.Job, bool) {
		seed++
		own := seed
		p := plans.Plan{Target: "raft", Runtime: harness.VirtualRuntime, Seed: &own, TimeLimit: 2 * time.Second, Nemesis: "none"}
		return pool.Job{Plan: p}, seed <= 2
	}
	var kept []string
	done := func(result pool.Result) { kept = append(kept, result.Dir) }

	o := runner.BatchOptions{Out: out, Jobs: 2, HasEnough: func() bool { return true }}
	if err := r.Batch(t.Context(), o, next, done); err != nil {
		t.Fatal(err)
	}
	if dirs, _ := filepath.Glob(filepath.Join(out, "2*")); len(kept) != 1 || !slices.Equal(dirs, kept) {
		t.Errorf("the results are %q, and the directories %q; want one of each", kept, dirs)
	}
}
