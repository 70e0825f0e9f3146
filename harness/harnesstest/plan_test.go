package harnesstest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// TestRunPlan runs plans with a target that only this test knows. A mistake is told as a plan file has it, and not with
// flags.
func TestRunPlan(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // the runs that are kept
	parts := plans.Parts{Targets: []harness.Target{virtualRaft("raft"), virtualRaft("raft/local-reads")}, Workloads: workloads.All(),
		Faults: nemesis.All()}
	const load = "workload: register\nseed: 3\nrate: 200\ntime_limit: 10s\nschedule: [{at: 2s, for: 2s, fault: \"partition:leader\"}]\n"
	file := filepath.Join(t.TempDir(), "plan.yaml")
	if err := os.WriteFile(file, []byte("target: raft\n"+load), 0o600); err != nil {
		t.Fatal(err)
	}
	for plan, want := range map[string]string{
		file:                                "",
		"target: raft/local-reads\n" + load: "VIOLATION",
		"target: raft\nnodes: 100000\n":     fmt.Sprintf("too many nodes (100000): the limit for this host and runtime is %d\n  do     nodes: 5", 16*runtime.GOMAXPROCS(0)),
		"target: raft\nnodes: -1\n":         "invalid node count -1: a cluster needs at least 1 node",
		"target: rafft\n":                   `did you mean "raft"?`,
		"targets: [raft]\n":                 "is not a plan for a single run",
		"nowhere.yaml":                      "cannot read the plan nowhere.yaml",
	} {
		synctest.Test(t, func(t *testing.T) {
			var results harness.Results
			said := judged(t, func(tb testing.TB) { results = harnesstest.RunPlan(tb, plan, parts) })
			finds(t, plan, said, want)
			if strings.Contains(plan, "local-reads") && results.Seed < 3 {
				t.Errorf("the plan begins with seed 3, and the run had %d", results.Seed)
			}
		})
	}
}

// The process that records a simulation runs the test function again, so the function can give that process another text.
func TestRunPlanSimulatesOnlyTheComposeProjectThatItLoaded(t *testing.T) {
	for image, want := range map[string]string{"original": "", "edited": "compose.yaml is different"} {
		t.Run(image, func(t *testing.T) {
			text := "services: {db: {image: original}}"
			if virtualtime.IsChild() {
				text = "services: {db: {image: " + image + "}}"
			} else {
				t.Setenv("TMPDIR", t.TempDir()) // the runs that are kept
			}
			file := filepath.Join(t.TempDir(), "compose.yaml")
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}

			parts := plans.Parts{Workloads: workloads.All(), Faults: nemesis.All()}
			parts.Program = func(plans.Plan) (harness.Target, error) { return virtualRaft("raft"), nil }
			plan := fmt.Sprintf("compose: %q\nruntime: simulation\nnemesis: none\nrate: 200\ntime_limit: 2s\n", file)
			if virtualtime.IsChild() {
				harnesstest.RunPlan(t, plan, parts)
				return
			}
			finds(t, image, judged(t, func(tb testing.TB) { harnesstest.RunPlan(tb, plan, parts) }), want)
		})
	}
}
