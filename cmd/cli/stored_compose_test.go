package cli

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/store"
)

func storedPlanOf(t *testing.T, dir string) plans.Plan {
	t.Helper()
	p, err := plans.Read(filepath.Join(dir, store.ReproFile))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func isComposeRun(t *testing.T, dir string) bool {
	t.Helper()
	return storedPlanOf(t, dir).IsCompose()
}

func storedInfoOf(t *testing.T, dir string) (info harness.RunInfo) {
	t.Helper()
	info, err := harness.ReadInfo(dir)
	if err != nil {
		t.Fatal(err)
	}
	return info
}

// The plan of a stored run still gives the cluster that the run recorded, and needs no inspection.
func TestStoredComposeRuns(t *testing.T) {
	runs := slices.DeleteFunc(stored(t, "runs", "*"), func(dir string) bool { return !isComposeRun(t, dir) })
	if len(runs) == 0 {
		t.Fatal("no run of a Compose project is stored")
	}
	for _, dir := range runs {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			dir := inProjectOf(t, dir)
			repeatable(t, dir)

			test, _, err := resolve(trustingApp(), storedPlanOf(t, dir))
			if err != nil {
				t.Fatal(err)
			}
			info := storedInfoOf(t, dir)
			about := harness.AboutOf(test.Target)
			if !slices.Equal(about.Roles.Nodes(), info.Nodes) || !slices.Equal(about.Promises, info.Promises) {
				t.Errorf("the plan gives the nodes %v and the promises %v, want %v and %v", about.Roles.Nodes(), about.Promises, info.Nodes, info.Promises)
			}
		})
	}
}

// The plan that init wrote needs an inspection, so it is only checked as far as that is possible without starting the project.
func TestStoredComposePlans(t *testing.T) {
	for _, path := range stored(t, "project", plans.DefaultFile) {
		t.Run(commitOf(t, path), func(t *testing.T) {
			inProjectOf(t, path)
			a := trustingApp()
			p, err := a.gate.ReadPlan(plans.DefaultFile)
			if err == nil {
				_, err = a.runner.Parts.TargetOf(p)
			}
			if err != nil || !p.IsCompose() {
				t.Errorf("got %v for the plan:\n%s", err, p.Text())
			}
		})
	}
}

func TestStoredImageRuns(t *testing.T) {
	runs := slices.DeleteFunc(stored(t, "runs", "*"), func(dir string) bool {
		p := storedPlanOf(t, dir)
		return p.Image == "" || !p.IsProgram()
	})
	if len(runs) == 0 {
		t.Fatal("no run of a user's image is stored")
	}
	for _, dir := range runs {
		test, _, err := resolve(trustingApp(), storedPlanOf(t, dir))
		if err != nil {
			t.Fatalf("%s: %v", dir, err)
		}
		info := storedInfoOf(t, dir)
		if command := harness.AboutOf(test.Target).Command; command != info.Command || test.Runtime != info.Runtime {
			t.Errorf("%s: the plan runs %q in %s, want %q in %s", dir, command, test.Runtime, info.Command, info.Runtime)
		}
	}
}
