package compose

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastoretest"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/testtier"
)

const powerLoss = "- {at: 6s, for: 1s, fault: 'unplug:all'}"

// runProject runs the workspace's compose.yaml under a schedule, and stores the run in the directory "out".
func (w workspace) runProject(schedule string, flags ...string) harness.Results {
	w.t.Helper()
	w.write("schedule.yaml", schedule)
	args := []string{
		"run", filepath.Join(w.dir, "compose.yaml"), "--schedule", filepath.Join(w.dir, "schedule.yaml"), "--out", filepath.Join(w.dir, "out"),
		"--json", "--allow-command", "--rate", "20", "--seed", "1",
	}
	return capsizetest.Run(w.t, append(args, flags...)...)
}

// TestEachDatastoreRunsItsAdminCommands also shows that the real servers of each datastore are detected, and that their login is found.
func TestEachDatastoreRunsItsAdminCommands(t *testing.T) {
	for _, suite := range datastoretest.All(t) {
		t.Run(suite.Name, func(t *testing.T) {
			testtier.Datastore(t, suite.Name)
			t.Parallel()
			p := suite.Projects[0]

			// A command gets no result if the fault ends first, and may fail during the election that a transfer of leadership causes.
			const seconds = 10
			var schedule strings.Builder
			for i, command := range suite.Admin {
				fmt.Fprintf(&schedule, "- {at: %ds, for: %ds, fault: 'admin:one:%s'}\n", 1+i*seconds, seconds, command)
			}
			if len(suite.Admin) == 0 {
				schedule.WriteString("- {at: 1s, for: 500ms, fault: 'pause:one'}")
			}
			timeLimit := fmt.Sprint(2+max(len(suite.Admin), 1)*seconds, "s")

			// In simulation, the host's load cannot delay a command. The inspection always runs in real time, beside other clusters.
			runtime := harness.VirtualRuntime
			if p.IsSlow {
				runtime = harness.ContainerRuntime
			}
			flags := []string{"--runtime", runtime, "--time-limit", timeLimit, "--start-timeout", "5m"}

			res := newWorkspace(t, p.Dir, p.Target).runProject(schedule.String(), append(flags, p.Flags...)...)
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

func TestAProjectsKnownBugIsRecognized(t *testing.T) {
	for _, suite := range datastoretest.All(t) {
		for _, p := range suite.Projects {
			bug := p.KnownBug
			if bug.Title == "" {
				continue
			}
			t.Run(p.Name, func(t *testing.T) {
				testtier.Datastore(t, suite.Name)
				if bug.IsNightly {
					testtier.Nightly(t)
				}
				t.Parallel()

				// Whether a fault does the damage depends on the seed.
				w := newWorkspace(t, p.Dir, p.Target)
				for seed := 1; seed <= 10; seed++ {
					res := w.runProject(bug.Schedule, append([]string{"--seed", fmt.Sprint(seed)}, bug.Flags...)...)
					if res.Error != "" {
						t.Fatal(res.Error)
					}
					if slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.KnownBug.Title == bug.Title }) {
						return
					}
					t.Logf("seed %d: %s with %q", seed, res.Verdict, capsizetest.Anomalies(res))
				}
				t.Errorf("no finding was recognized as %q", bug.Title)
			})
		}
	}
}

// TestEachDatastore runs a project of each datastore as it is, and with one setting that makes it unsafe. It tells capsize nothing but
// the faults.
func TestEachDatastore(t *testing.T) { testEachDatastore(t, harness.ContainerRuntime) }

// TestEachDatastoreInSimulation also repeats the safe runs. The disk keeps directory changes as that of containers does, because several
// of the datastores lack a directory fsync in any configuration.
func TestEachDatastoreInSimulation(t *testing.T) {
	testEachDatastore(t, harness.VirtualRuntime, "--tuning", "journal=ordered")
}

func testEachDatastore(t *testing.T, runtime string, common ...string) {
	testtier.Nightly(t)
	var projects []datastoretest.Project
	for _, suite := range datastoretest.All(t) {
		projects = append(projects, suite.Projects...)
	}
	for _, p := range projects {
		run := func(t *testing.T, flags ...string) harness.Results {
			w := newWorkspace(t, p.Dir, p.Target)
			limits := []string{"--time-limit", p.TimeLimit.String(), "--runtime", runtime}
			res := w.runProject(cmp.Or(p.Schedule, powerLoss), slices.Concat(limits, common, p.Flags, flags)...)
			t.Logf("%s with %q: %s%s", res.Verdict, capsizetest.Anomalies(res), res.Reason, res.Error)
			if res.Divergence != "" {
				t.Errorf("the violation did not repeat: %s", res.Divergence)
			}
			if runtime == harness.VirtualRuntime && res.Verdict == harness.Valid {
				recorded := filepath.Join(w.dir, "out", "latest")
				w.expect("capsize run --allow-command --out again "+recorded+"/repro.yaml", exitcode.Valid)
				w.expect("cmp again/latest/history.jsonl "+recorded+"/history.jsonl", 0)
			}
			return res
		}

		seeds := []string{"1"}
		if runtime == harness.VirtualRuntime {
			seeds = append(seeds, "2", "3")
		}
		for i, seed := range seeds {
			if i > 0 && p.IsSlow {
				break
			}
			t.Run(p.Name+"/safe/"+seed, func(t *testing.T) {
				t.Parallel()
				if res := run(t, "--seed", seed); res.Verdict != harness.Valid {
					t.Error("the run is not valid")
				}
			})
		}
		t.Run(p.Name+"/unsafe", func(t *testing.T) {
			t.Parallel()
			// In simulation, the seed decides which unsynced writes survive, and they all may.
			for _, seed := range seeds {
				for _, f := range run(t, "--seed", seed, "--env", p.Unsafe).Findings {
					if f.Promised && regexp.MustCompile(p.Violation).MatchString(f.Name) {
						return
					}
				}
			}
			t.Errorf("no violation matches %#q", p.Violation)
		})
	}
}
