package lockstep_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// quickestBugs are the two quickest entries of the scoreboard's plan, and two of NATS that need no other build than that of
// TestDatastoresRepeatExactly.
var quickestBugs = []string{"etcd#14110", "etcd#18810", "nats-lazy-fsync", "nats#7549"}

func TestTheQuickestPublishedBugsAreFound(t *testing.T) {
	testtier.Nightly(t)
	out := t.TempDir()
	invoke(t, "nightly %s --runs 2 --out %s", planOfBugs(t, quickestBugs), out)

	var night nights.Night
	if err := (store.Folder{Dir: out}).ReadJSON("nightly.json", &night); err != nil {
		t.Fatal(err)
	}
	if len(night.Scores) != len(quickestBugs) || night.Exit != 0 {
		t.Errorf("%d bugs were tested, with exit code %d: %s", len(night.Scores), night.Exit, night.Headline)
	}
	for _, s := range night.Scores {
		if s.Affected.Found == 0 {
			t.Errorf("%s was not found in %s: %+v", s.Bug.Name, s.Bug.Target, s.Affected)
		}
		if s.Bug.Fixed != "" && (s.Fixed.Runs != s.Affected.Runs || s.Fixed.Found+s.Fixed.NoVerdict > 0) {
			t.Errorf("%s was not ruled out in %s: %+v", s.Bug.Name, s.Bug.Fixed, s.Fixed)
		}
	}
}

// planOfBugs writes the scoreboard's plan with only the named entries, and returns its path.
func planOfBugs(t *testing.T, names []string) string {
	t.Helper()
	text, err := os.ReadFile("../../../results/plans/published.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var plan map[string][]map[string]any
	if err := yaml.Load(text, &plan); err != nil {
		t.Fatal(err)
	}

	plan["bugs"] = slices.DeleteFunc(plan["bugs"], func(entry map[string]any) bool {
		name, _ := entry["bug"].(string)
		return !slices.Contains(names, name)
	})
	if text, err = yaml.Dump(plan); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "plan.yaml")
	if err := os.WriteFile(path, text, 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}
