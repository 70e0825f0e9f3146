package program

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

func TestAGoTestFindsTheBugOfASimulatedServer(t *testing.T) {
	if !virtualtime.IsChild() {
		nativetest.Need(testtier.System(t), "go")
	}
	parts := plans.Parts{Workloads: workloads.All(), Faults: nemesis.All(), Program: Target}
	test, _, _, err := parts.Resolve(plans.Plan{
		Run: plans.Command{"go", "run", "./examples/kv", "{others:{name}:8080}"}, Speaks: "http", Runtime: harness.VirtualRuntime,
		Nemesis: "partition", Interval: time.Second, FaultDuration: 700 * time.Millisecond, TimeLimit: 3 * time.Second, Rate: 100,
		Seed: new(uint64(1)),
	})
	if err != nil {
		t.Fatal(err)
	}
	if results := harnesstest.Search(t, 5, test); results.Verdict != harness.Invalid {
		t.Errorf("the verdict is %s: %s", results.Verdict, results.Reason)
	}
}

func TestWhatContainersWithOnlyTheServerCannotDo(t *testing.T) {
	kv := plans.Command{"go", "run", "./kv"}
	for name, p := range map[string]plans.Plan{
		"another command": {Run: plans.Command{os.Args[0]}, Speaks: "http"},
		"client":          {Run: kv, Client: plans.Command{os.Args[0]}},
		"empty":           {Run: kv, Speaks: "http", Empty: "true"},
		"formed":          {Run: kv, Speaks: "http", Formed: "true"},
	} {
		for runtime, refused := range map[string]bool{"": false, harness.VirtualRuntime: false, harness.ContainerRuntime: true} {
			p.Runtime = runtime
			if _, err := Target(p); errors.Is(err, harness.ErrRefused) != refused {
				t.Errorf("%s in the runtime %q: %v", name, runtime, err)
			}
		}
	}
}

func TestSimulatedNodesSeeNamedFilesButNoPrograms(t *testing.T) {
	config := filepath.Join(t.TempDir(), "db.conf")
	if err := os.WriteFile(config, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	arguments := []string{"--config=" + config, config, "sh", "/", "/tmp", "/data/db", "/dev/null", "http://etc:80", "/missing", "files.go"}
	if got := filesNamedBy(arguments).files; !slices.Equal(got, []string{config}) {
		t.Errorf("the nodes see %q, want only %s", got, config)
	}
}
