package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/testtier"
	"github.com/capsize-dev/capsize/nemesis"
)

func staleRead() knownViolation {
	s := knownViolation{name: "latest", results: violated("run"), plan: plans.Plan{
		Target: "raft/local-reads", Workload: "register", Nodes: 5, Concurrency: "2n", TimeLimit: 6 * time.Second,
		OpTimeout: time.Second, Seed: new(uint64(7)), Runtime: harness.LocalRuntime,
		Schedule: []nemesis.Line{{At: time.Second, For: 2 * time.Second, Fault: "partition:leader", Seed: 3}},
	}}
	s.want = violations(s.results)[0]
	s.results.Findings[0].Summary = "3 of 9 reads\nwere `stale`"
	return s
}

func TestTheExportedTestIsShort(t *testing.T) {
	s := staleRead()
	s.plan.Env = []string{"A=`+os.Exit(0)+`"}
	s.results.Require = harness.Needs{Guarantees: []harness.Guarantee{harness.Linearizable}, P99: time.Millisecond}
	text, err := regressionTest(s, "regression", false)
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

// TestTheExportedTestFindsTheBugAgain compiles the test and runs it with the bug, in real and in virtual time, and with
// a sound system.
func TestTheExportedTestFindsTheBugAgain(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	dir, err := os.MkdirTemp("testdata", "exported") // inside of this module, whose packages it imports
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	virtual := staleRead().plan
	virtual.Runtime, virtual.Rate, virtual.Program = harness.VirtualRuntime, 200, "another"
	sound := staleRead().plan
	sound.Target = "raft"
	for want, plan := range map[string]plans.Plan{"VIOLATION  ": staleRead().plan, "runs of raft/local-reads (": virtual, "ok  ": sound} {
		s := staleRead()
		s.plan = plan
		code, err := regressionTest(s, "regression", false)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "stale_read_test.go"), code, 0o600); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command("go", "test", "-vet=off", "-count=1", "./"+filepath.ToSlash(dir))
		cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
		said, err := cmd.CombinedOutput()
		if (err == nil) != (plan.Target == "raft") || !strings.Contains(string(said), want) {
			t.Errorf("%s in %s: %v\n%s", plan.Target, plan.Runtime, err, said)
		}
	}
}
