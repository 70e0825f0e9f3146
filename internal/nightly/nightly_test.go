package nightly

import (
	"maps"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestMain(m *testing.M) { runnertest.Main(m) }

func TestAFailureIsNewOnlyInItsFirstNight(t *testing.T) {
	testtier.Slow(t)
	r := runnertest.New(t)
	plan := plans.Plan{
		Target: "lww", Workload: "register-once", Nemesis: "partition", Require: "durable", Runtime: harness.VirtualRuntime,
		Rate: 100, TimeLimit: 10 * time.Second, Seed: new(uint64(1)),
	}
	tests, err := Tests(t.Context(), r, []plans.Repeated{{Plan: plan}})
	if err != nil {
		t.Fatal(err)
	}

	// Nearly every seed loses an update, and lww has no other anomaly that breaks the requirement.
	o := Options{Out: t.TempDir(), Budget: time.Hour, Runs: 4, FailOn: FailOnNew}
	verdicts := nightdir.Verdicts{}
	for _, want := range []int{exitcode.Violation, exitcode.Valid} {
		night, err := Run(t.Context(), r, tests, o)
		if err != nil || !night.Finished || night.Exit != want || len(night.New)+len(night.Known) != 1 {
			t.Fatalf("exit code %d, want %d: %s (%v)", night.Exit, want, night.Headline, err)
		}
		verdicts[night.Name] = nightdir.VerdictOf(night)
	}

	merged := t.TempDir()
	if _, err := Merge([]string{o.Out}, merged); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{o.Out, merged} {
		if stored, err := nightdir.ReadVerdicts(dir); err != nil || !maps.Equal(stored, verdicts) {
			t.Errorf("%s has the verdicts %v, want %v (%v)", dir, stored, verdicts, err)
		}
	}
}
