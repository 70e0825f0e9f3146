package datastores

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// These simulations load a CPU each, so they do not run beside the trials.
func TestEachDatastoresAnomalies(t *testing.T) {
	for _, suite := range datastoretest.All(t) {
		for i, a := range suite.Anomalies {
			run := func(name string, test func(*testing.T, datastoretest.Anomaly)) {
				t.Run(fmt.Sprintf("%s/%d/%s", suite.Name, i+1, name), func(t *testing.T) {
					testtier.Datastore(t, suite.Name)
					if !a.IsQuick {
						testtier.Nightly(t)
					}
					t.Parallel()
					test(t, a)
				})
			}
			if a.Target != "" {
				run("anomaly", wantAnomaly)
			}
			run("control", wantValidControl)
		}
	}
}

// simulate returns the results of a target under an anomaly's faults, and the directory of the run.
func simulate(t *testing.T, a datastoretest.Anomaly, target string, seed int) (harness.Results, string) {
	t.Helper()
	out := t.TempDir()
	arguments := []string{"run", target, "--json", "--runtime", harness.VirtualRuntime, "--seed", fmt.Sprint(seed), "--out", out}
	if a.Schedule != "" {
		schedule := filepath.Join(t.TempDir(), "schedule.yaml")
		if err := os.WriteFile(schedule, []byte(a.Schedule), 0o600); err != nil {
			t.Fatal(err)
		}
		arguments = append(arguments, "--schedule", schedule)
	}

	res := capsizetest.Run(t, append(arguments, a.Flags...)...)
	t.Logf("%s with seed %d is %s: %s", target, seed, res.Verdict, res.Reason)
	if res.Error != "" || res.Divergence != "" {
		t.Fatal(res.Error, res.Divergence)
	}
	return res, filepath.Join(out, res.Run)
}

// wantAnomaly tries several seeds, because the seed decides whether a fault does the damage.
func wantAnomaly(t *testing.T, a datastoretest.Anomaly) {
	const seeds = 3
	isIt := func(f harness.Finding) bool {
		return f.Name == a.Shows && (a.KnownBug == "" || f.KnownBug.Title == a.KnownBug)
	}
	for seed := 1; seed <= seeds; seed++ {
		res, dir := simulate(t, a, a.Target, seed)
		if !slices.ContainsFunc(res.Findings, isIt) {
			continue
		}
		if !strings.Contains(logsOf(t, dir), a.Log) {
			t.Errorf("no server has logged %q", a.Log)
		}
		wantExchanges(t, res, dir)
		return
	}
	t.Errorf("no run shows a %s", a.Shows)
}

// wantExchanges checks that the datastore's client has noted the messages of a proof.
func wantExchanges(t *testing.T, res harness.Results, dir string) {
	t.Helper()
	isAnswered := func(op record.OpResult) bool { return op.Outcome == history.OK }
	hasProof := func(f harness.Finding) bool { return slices.ContainsFunc(f.Ops, isAnswered) }
	if !slices.ContainsFunc(res.Findings, hasProof) {
		return
	}
	wire := capsizetest.ReadFile(t, filepath.Join(dir, store.WireFile))
	if !strings.Contains(wire, `"sent":`) || !strings.Contains(wire, `"received":`) {
		t.Errorf("the proofs have no request with a response:\n%s", wire)
	}
}

func wantValidControl(t *testing.T, a datastoretest.Anomaly) {
	a.Schedule = cmp.Or(a.ControlSchedule, a.Schedule)
	if res, _ := simulate(t, a, a.Control, 1); !capsizetest.IsValidExcept(res, a.Tolerates) {
		t.Errorf("the control has the findings %q", capsizetest.Anomalies(res))
	}
}

func logsOf(t *testing.T, dir string) string {
	t.Helper()
	var logs strings.Builder
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".log" {
			logs.WriteString(capsizetest.ReadFile(t, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return logs.String()
}
