package datastores

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

func runTrial(t *testing.T, c datastoretest.Trial, runtime string) {
	t.Helper()
	arguments := strings.Fields("run --json --seed 1 --rate 150 --op-timeout 3s --time-limit 6s --fault-duration 1s " + c.Run)
	out := t.TempDir()
	res := capsizetest.Run(t, append(arguments, "--runtime", runtime, "--out", out)...)
	if res.Error != "" || slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.Promised }) {
		t.Fatalf("%s with %v: %s", res.Verdict, capsizetest.Anomalies(res), res.Reason)
	}

	expected := append([]string{c.Shows}, c.Tolerates...)
	if failedOver(t, filepath.Join(out, res.Run)) {
		expected = append(expected, c.AfterFailover...)
	}
	for _, f := range res.Findings {
		if !slices.Contains(expected, f.Name) {
			t.Errorf("unexpected %s: %s", f.Name, f.Summary)
		}
	}
	if c.Shows != "" && !slices.Contains(capsizetest.Anomalies(res), c.Shows) {
		t.Errorf("found %v, but no %s: %s", capsizetest.Anomalies(res), c.Shows, res.Reason)
	}

	wantExchanges(t, res, filepath.Join(out, res.Run))
	if res.Ops.OK < 20 {
		t.Errorf("only %d operations succeeded: %s", res.Ops.OK, res.Reason)
	}
	tookEffect := slices.ContainsFunc(res.Faults, func(f record.FaultResult) bool { return f.TookEffect })
	if !tookEffect && !strings.Contains(c.Run, "--nemesis none") {
		t.Errorf("no fault took effect: %s; %q", res.Reason, res.Notes)
	}
}

// failedOver reports whether more than one node was the leader during a run.
func failedOver(t *testing.T, dir string) bool {
	t.Helper()
	run, err := harness.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	leaders := map[string]bool{}
	for _, e := range run.Events {
		if e.Kind == harness.NodeLeads {
			leaders[e.Node] = true
		}
	}
	return len(leaders) > 1
}

func TestEachDatastoresTrials(t *testing.T) {
	for _, suite := range datastoretest.All(t) {
		for _, c := range suite.Trials {
			t.Run(c.Run, func(t *testing.T) {
				testtier.Datastore(t, suite.Name)
				t.Parallel()
				if c.Installed != "" {
					nativetest.Need(testtier.Prerequisite(t), c.Installed)
					runTrial(t, c, harness.NativeRuntime)
					return
				}

				target, err := targets.ByName(strings.Fields(c.Run)[0])
				if err != nil {
					t.Fatal(err)
				}
				containerstest.Need(testtier.Prerequisite(t), target)
				runTrial(t, c, harness.ContainerRuntime)
			})
		}
	}
}
