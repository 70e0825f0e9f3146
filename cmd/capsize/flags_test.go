package main

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestFlagsThatNodesNeverSeeKeepTheHistory(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many runs")
	}
	if err := virtualtime.Repeatable("-test.run=^$"); err != nil {
		t.Skip(err)
	}
	// history returns the directory and the history of seed 5. Of several runs, that is the first.
	history := func(args ...string) (dir, text string) {
		out := filepath.Join(t.TempDir(), "runs")
		res := capsizetest.Run(t, slices.Concat([]string{"run", "--seed", "5", "--json", "--out", out}, args)...)
		if res.Seed != 5 || res.Verdict != harness.Invalid {
			t.Fatalf("%q: seed %d is %s (%s)", args, res.Seed, res.Verdict, res.Reason)
		}
		dir = filepath.Join(out, res.Run)
		return dir, capsizetest.ReadFile(t, filepath.Join(dir, store.HistoryFile))
	}

	// The bug is certain to be found, and the load ends before --fail-fast first checks the history.
	plain := []string{"raft/lost-append", "--runtime", "simulation", "--nodes", "3", "--concurrency", "30", "--rate", "2000",
		"--time-limit", "900ms", "--nemesis", "none", "--tuning", "disks=5ms"}
	dir, want := history(plain...)
	unseen := [][]string{
		{"--fail-fast"}, {"--env", "UNREAD=1"}, {"--require", "durable"}, {"--verbose"}, {"--check-timeout", "1m"},
		{"--runs", "2", "--jobs", "1"}, {"--runs", "2", "--jobs", "2"},
	}
	for _, flags := range testtier.QuickSample(4, unseen) {
		if _, got := history(slices.Concat(plain, flags)...); got != want {
			t.Errorf("%q changes the history", flags)
		}
	}
	if _, got := history(filepath.Join(dir, store.ReproFile)); got != want {
		t.Errorf("%s gives another history", store.ReproFile)
	}
}
