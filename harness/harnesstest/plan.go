package harnesstest

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/buildscript"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

// RunPlan runs a plan as [Run] runs a test. The plan is the name of a file, such as the repro.yaml of a run, or its
// text, which has several lines. The parts are those that the plan may name: those of capsize, or your own.
//
//	harnesstest.RunPlan(t, "testdata/stale-read.yaml", plans.Parts{
//		Targets: []harness.Target{mydb.Target{}}, Workloads: workloads.All(), Faults: nemesis.All(),
//	})
//
// If the plan is that of a run in virtual time, its seed gave this history only to the program that made it, so RunPlan searches
// [plans.OtherSeeds] seeds as [RunSeeds] does, or as many as begin within a minute.
func RunPlan(t testing.TB, plan string, parts plans.Parts) harness.Results {
	t.Helper()
	p, test := resolve(t, plan, parts)
	if p.Program != "" {
		return search{seeds: plans.OtherSeeds, within: time.Minute, open: asItIs, plan: p}.run(t, test)
	}
	return runResolved(t, p, test)
}

// RunPlanSeeds is [RunPlan] in virtual time, with the given number of consecutive seeds.
// `capsize export RUN --to gotest` writes such a test.
func RunPlanSeeds(t testing.TB, seeds int, plan string, parts plans.Parts) harness.Results {
	t.Helper()
	p, test := resolve(t, plan, parts)
	return search{seeds: seeds, open: asItIs, plan: p}.run(t, test)
}

// resolve reads a plan, runs its build script, and converts it to a test.
func resolve(t testing.TB, plan string, parts plans.Parts) (plans.Plan, harness.Test) {
	t.Helper()
	p, err := plans.Parse([]byte(plan), "the plan")
	if !strings.Contains(plan, "\n") {
		p, err = plans.Read(plan)
	}
	if p.Seed == nil {
		p.Seed = new(uint64) // as in Run, no test depends on chance
	}
	// Without Parts.Program, the caller has not allowed commands. A process that records a simulation uses its parent's build.
	if err == nil && parts.Program != nil && !virtualtime.IsChild() {
		err = buildscript.Run(t.Context(), p.Build, t.Output())
	}
	if err == nil {
		var found plans.Inspection
		found, err = parts.Inspect(t.Context(), p, func(string) {})
		p = found.ApplyTo(p)
	}
	var test harness.Test
	if err == nil {
		test, _, _, err = parts.Resolve(p)
	}
	if err == nil {
		err = parts.Serves(test)
	}
	if err != nil {
		t.Fatalf("%v", err)
	}
	return p, test
}
