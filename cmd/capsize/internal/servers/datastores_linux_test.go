package servers

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// These tests are not in package compose, because their simulations would starve the clusters that run beside it in real time.

// simulateProject runs a datastore's Compose project under a schedule, in simulation unless the flags name another runtime.
func simulateProject(t *testing.T, p datastoretest.Project, schedule string, flags ...string) harness.Results {
	t.Helper()
	dir := project{t, t.TempDir()}
	if err := os.CopyFS(dir.dir, os.DirFS(p.Dir)); err != nil {
		t.Fatal(err)
	}
	dir.write("schedule.yaml", schedule)
	args := []string{
		"run", filepath.Join(dir.dir, "compose.yaml"), "--schedule", filepath.Join(dir.dir, "schedule.yaml"), "--out", t.TempDir(),
		"--json", "--allow-command", "--runtime", harness.VirtualRuntime, "--start-timeout", "10m", "--rate", "20", "--seed", "1",
	}
	return capsizetest.Run(t, append(args, flags...)...)
}

// TestAProjectRunsItsDatastoresAdminCommands also shows that the real servers are detected, and that their login is found.
func TestAProjectRunsItsDatastoresAdminCommands(t *testing.T) {
	for _, suite := range datastoretest.All(t) {
		t.Run(suite.Name, func(t *testing.T) {
			testtier.Datastore(t, suite.Name)
			t.Parallel()

			// A command gets no result if its fault ends first, and may fail during the election that a transfer of leadership causes.
			const seconds = 4
			var schedule strings.Builder
			for i, command := range suite.Admin {
				fmt.Fprintf(&schedule, "- {at: %ds, for: %ds, fault: 'admin:one:%s'}\n", 1+i*seconds, seconds, command)
			}
			if len(suite.Admin) == 0 {
				schedule.WriteString("- {at: 1s, for: 500ms, fault: 'pause:one'}")
			}
			timeLimit := fmt.Sprint(2+max(len(suite.Admin), 2)*seconds, "s")

			p := suite.Projects[0]
			res := simulateProject(t, p, schedule.String(), append([]string{"--time-limit", timeLimit}, p.Flags...)...)
			if res.Verdict != harness.Valid || len(res.Faults) < len(suite.Admin) {
				t.Errorf("%s with %d faults: %s%s", res.Verdict, len(res.Faults), res.Reason, res.Error)
			}
			for _, f := range res.Faults {
				if !f.TookEffect {
					t.Errorf("%s took no effect: %s%s", f.Fault, f.Evidence, f.Error)
				}
			}
		})
	}
}

// The password of this project is only in a mounted configuration file.
func TestCallsUseTheLoginOfTheirProject(t *testing.T) {
	testtier.Datastore(t, "redis")
	t.Parallel()

	redis := datastoretest.Project{Dir: filepath.Join(testtier.ModuleRoot(), "targets/redis/testdata/compose/redis")}
	res := simulateProject(t, redis, "- {at: 1s, for: 500ms, fault: 'pause:one'}", "--time-limit", "10s", "--start-timeout", "1m",
		"--speaks", "redis", "--workload", "set", "--call", "add=SADD {key} {value}", "--call", "read=SMEMBERS {key}")
	if res.Verdict != harness.Valid {
		t.Errorf("%s: %s%s", res.Verdict, res.Reason, res.Error)
	}
}

func TestAProjectsKnownBugIsRecognized(t *testing.T) {
	for _, suite := range datastoretest.All(t) {
		for _, p := range suite.Projects {
			if p.KnownBug.Title == "" {
				continue
			}
			t.Run(p.Name, func(t *testing.T) {
				testtier.Datastore(t, suite.Name)
				if p.KnownBug.IsNightly {
					testtier.Nightly(t)
				}
				t.Parallel()
				wantKnownBug(t, p)
			})
		}
	}
}

// wantKnownBug tries several seeds, because the seed decides whether a fault does the damage.
func wantKnownBug(t *testing.T, p datastoretest.Project) {
	const seeds = 10
	bug := p.KnownBug
	for seed := 1; seed <= seeds; seed++ {
		res := simulateProject(t, p, bug.Schedule, append([]string{"--seed", fmt.Sprint(seed)}, bug.Flags...)...)
		if res.Error != "" {
			t.Fatal(res.Error)
		}
		t.Logf("seed %d: %s with %q", seed, res.Verdict, capsizetest.Anomalies(res))
		if slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.KnownBug.Title == bug.Title }) {
			return
		}
	}
	t.Errorf("no finding was recognized as %q", bug.Title)
}
