package gotest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
)

func staleRead() repro.KnownViolation {
	results := harness.Results{Verdict: harness.Invalid, Findings: []harness.Finding{{Name: "stale read", Guarantee: harness.Linearizable}}}
	s := repro.KnownViolation{Name: "latest", Results: results, Plan: plans.Plan{
		Target: "raft/local-reads", Workload: "register", Nodes: 5, Concurrency: "2n", TimeLimit: 6 * time.Second,
		OpTimeout: time.Second, Seed: new(uint64(7)), Runtime: harness.LocalRuntime,
		Schedule: []nemesis.Line{{At: time.Second, For: 2 * time.Second, Fault: "partition:leader", Seed: 3}},
	}}
	s.Want = repro.Violations(s.Results)[0]
	s.Results.Findings[0].Summary = "3 of 9 reads\nwere `stale`"
	return s
}

func TestTheExportedTestIsShort(t *testing.T) {
	s := staleRead()
	s.Plan.Env = []string{"A=`+os.Exit(0)+`"}
	s.Results.Require = harness.Needs{Guarantees: []harness.Guarantee{harness.Linearizable}, P99: time.Millisecond}
	text, err := regressionTest(s, "regression", false, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"func TestStaleRead(t *testing.T)", "in which 3 of 9 reads were `stale`.\n", "target: raft/local-reads",
		"A=`+\"`\"+`+os.Exit(0)+`+\"`\"+`\n", "require: linearizable\n", "fault: partition:leader"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no %s in\n%s", want, text)
		}
	}
	if lines := strings.Count(string(text), "\n"); lines > 50 {
		t.Errorf("%d lines", lines)
	}
}

func TestTheExportedTestImportsOnlyItsTargets(t *testing.T) {
	app := plans.Role{Name: "app", Plan: plans.Plan{Run: plans.Command{"./app"}}}
	for want, p := range map[string]plans.Plan{
		"raft":                           {Target: "raft/local-reads", Runtime: harness.VirtualRuntime},
		"raft local":                     {Target: "raft", Runtime: harness.LocalRuntime},
		"etcd local containers":          {Target: "etcd@3.5.2,snapshot-count=10"},
		"program local containers":       app.Plan,
		"program redis local containers": {Roles: plans.Roles{app, {Name: "db", Plan: plans.Plan{Target: "valkey/cluster"}}}},
	} {
		var got []string
		for _, path := range setupOf(p).imports {
			if name, isTarget := strings.CutPrefix(path, "targets/"); isTarget {
				got = append(got, name)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTheExportedTestOfEveryTargetCompiles(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	dir, err := os.MkdirTemp(filepath.Join(testtier.ModuleRoot(), "cmd", "cli", "testdata"), "exported") // inside of this module, whose packages it imports
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	all := []plans.Plan{{Target: "raft", Runtime: harness.ContainerRuntime}, {Target: "lww", Runtime: harness.VirtualRuntime}}
	for _, target := range targets.All() {
		if !slices.ContainsFunc(all[2:], func(p plans.Plan) bool { return packageOf(p.Target) == packageOf(target.Name()) }) {
			all = append(all, plans.Plan{Target: target.Name()})
		}
	}
	for i, p := range all {
		s := staleRead()
		s.Plan = p
		code, err := regressionTest(s, "regression", false, 0)
		if err == nil {
			code = bytes.Replace(code, []byte("func Test"), fmt.Append(nil, "func Test", i), 1)
			err = os.WriteFile(filepath.Join(dir, fmt.Sprintf("plan%d_test.go", i)), code, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if said, err := exec.Command("go", "vet", dir).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}

// TestTheExportedTestFindsTheBugAgain compiles the test and runs it with the bug, in real and in virtual time, and with
// a sound system.
func TestTheExportedTestFindsTheBugAgain(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	dir, err := os.MkdirTemp(filepath.Join(testtier.ModuleRoot(), "cmd", "cli", "testdata"), "exported") // inside of this module, whose packages it imports
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	virtual := staleRead().Plan
	virtual.Runtime, virtual.Rate, virtual.Program = harness.VirtualRuntime, 200, "another"
	sound := staleRead().Plan
	sound.Target = "raft"
	for want, plan := range map[string]plans.Plan{"VIOLATION  ": staleRead().Plan, "runs of raft/local-reads (": virtual, "ok  ": sound} {
		s := staleRead()
		s.Plan = plan
		seeds := 0
		if plan.Runtime == harness.VirtualRuntime {
			seeds = minTestSeeds
		}
		code, err := regressionTest(s, "regression", false, seeds)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "stale_read_test.go"), code, 0o600); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command("go", "test", "-vet=off", "-count=1", dir)
		cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
		said, err := cmd.CombinedOutput()
		if (err == nil) != (plan.Target == "raft") || !strings.Contains(string(said), want) {
			t.Errorf("%s in %s: %v\n%s", plan.Target, plan.Runtime, err, said)
		}
	}
}
