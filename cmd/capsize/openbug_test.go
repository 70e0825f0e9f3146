package main

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestLateVotes runs the plan of docs/evidence/hashicorp-raft.md, whose times fit every program: they depend on what happens in
// each run.
func TestLateVotes(t *testing.T) {
	testtier.Checkout(t, root)
	testtier.Nightly(t)
	const plan = "../../results/gallery/raft-as-published/repro.yaml"
	search := func(plan, runs string) harness.Results {
		return capsizetest.Run(t, "run", plan, "--runs", runs, "--seed", "1", "--fail-fast", "--json", "--out", t.TempDir())
	}
	if res := search(plan, "400"); res.Verdict != harness.Invalid {
		t.Errorf("the library as it is: %s, %s", res.Verdict, res.Reason)
	}
	if res := search(withWorkarounds(t, plan), "50"); res.Verdict != harness.Valid {
		t.Errorf("with heartbeats in its main loop: %s, %s", res.Verdict, res.Reason)
	}
}

// TestStaleCommit runs the plan of docs/evidence/hashicorp-raft.md in which a follower commits entries that it never compared.
func TestStaleCommit(t *testing.T) {
	testtier.Nightly(t)
	const plan = "../../results/plans/raft-stale-commit.yaml"
	run := func(plan string, seed int) harness.Results {
		return capsizetest.Run(t, "run", plan, "--seed", strconv.Itoa(seed), "--json", "--out", t.TempDir())
	}

	// About half of the seeds give a client a wrong response, so this ends after a few runs.
	const seeds = 30
	removedApplied := func(f harness.Finding) bool { return f.Name == "removed entry" }
	seenByClient := func(f harness.Finding) bool { return f.Guarantee != harness.SameEntries && len(f.Ops) > 0 }
	found := false
	for seed := 1; seed <= seeds && !found; seed++ {
		res := run(plan, seed)
		found = res.Verdict == harness.Invalid && slices.ContainsFunc(res.Findings, removedApplied) &&
			slices.ContainsFunc(res.Findings, seenByClient)
	}
	if !found {
		t.Errorf("in %d runs of the library as it is, no client read a stale entry", seeds)
	}

	res := capsizetest.Run(t, "run", withWorkarounds(t, plan), "--runs", "10", "--seed", "1", "--json", "--out", t.TempDir())
	if res.Verdict != harness.Valid {
		t.Errorf("with the commit index limited: %s, %s", res.Verdict, res.Reason)
	}
}

// withWorkarounds returns the path of a copy of a plan that has the target raft instead of raft/as-published.
func withWorkarounds(t *testing.T, plan string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "sound.yaml")
	text := strings.Replace(capsizetest.ReadFile(t, plan), "raft/as-published", "raft", 1)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
