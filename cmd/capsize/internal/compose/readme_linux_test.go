package compose

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// readmeStep is a capsize command of the README. .ci/run runs its go commands.
type readmeStep struct {
	prefix    string
	shortened string // flags that override its duration
	isNightly bool   // the system tier only checks that its flags exist
	exit      int
	pattern   string
}

var readmeSteps = []readmeStep{
	{prefix: "doctor", pattern: "✓ test your system"},
	{prefix: "init", pattern: "wrote the example"},
	{prefix: "trust", pattern: "trusted sentinel.yaml"},
	{prefix: "run sentinel", exit: exitcode.Violation, pattern: "VIOLATION sentinel: .* writes were lost .* was partitioned"},
	{prefix: "compare", shortened: "--runs 1 --budget 0 --out compared", isNightly: true, exit: exitcode.Violation, pattern: "Lost writes · served writes on both sides redis"},
	{prefix: "why", isNightly: true, pattern: "lost write .* occurs in simulation .* partition:redis.leader"},
	{prefix: "nightly", shortened: "--runs 3", isNightly: true, exit: exitcode.Violation, pattern: "lost write .* Nightly run of"},
	{prefix: "run results", isNightly: true, exit: exitcode.Violation, pattern: `VIOLATION \d+ of 10 runs of etcd@3.7.5`},
}

func TestTheCommandsOfTheREADME(t *testing.T) {
	testtier.Manual.Add(t)
	readme := capsizetest.ReadFile(t, root+"/README.md")
	commands := regexp.MustCompile(`(?m)^    (?:\$ )?(capsize [^#\n]*)`).FindAllStringSubmatch(readme, -1)
	if len(commands) != len(readmeSteps) {
		t.Fatalf("the README has %d commands, but this test knows %d", len(commands), len(readmeSteps))
	}

	w := newWorkspace(t, "", "redis")
	t.Parallel()
	for i, step := range readmeSteps {
		switch line := commands[i][1]; {
		case !strings.HasPrefix(line, "capsize "+step.prefix):
			t.Fatalf("command %d should begin with %s, but is %s", i+1, step.prefix, line)
		case step.isNightly && !testtier.IsNightly():
			w.expect(line+" --help", 0, "capsize "+strings.Fields(line)[1])
		default:
			w.expect(line+" "+step.shortened, step.exit, step.pattern)
		}

		if _, dir, isChanged := strings.Cut(commands[i][1], " && cd "); isChanged {
			w.dir += "/" + dir
			// The last command is meant for the root of a clone.
			if err := os.CopyFS(w.dir+"/results/plans", os.DirFS(root+"/results/plans")); err != nil {
				t.Fatal(err)
			}
		}
	}
}
