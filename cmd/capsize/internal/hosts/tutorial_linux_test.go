package hosts

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

const (
	root    = "../../../.."
	example = "targets/program/examples/relay"
)

// step is a command of the tutorial, with the output that the page shows.
type step struct{ command, shown string }

func readSteps(t *testing.T) []step {
	var steps []step
	for _, block := range regexp.MustCompile("(?s)```console(\n.*?)```").FindAllStringSubmatch(capsizetest.ReadFile(t, root+"/docs/tutorial.md"), -1) {
		for _, text := range strings.Split(block[1], "\n$ ")[1:] {
			command, shown, _ := strings.Cut(text, "\n")
			steps = append(steps, step{command, shown})
		}
	}
	return steps
}

func TestTutorial(t *testing.T) {
	testtier.Checkout(t, root)
	testtier.Manual.Add(t)
	nativetest.Need(testtier.System(t), "bash", "go", "sed")
	followTutorial(t, "")
}

// TestTutorialThroughDocker makes the change that the tutorial describes for a machine without Linux.
func TestTutorialThroughDocker(t *testing.T) {
	testtier.Checkout(t, root)
	containerstest.Need(testtier.Nightly(t))
	followTutorial(t, `export CAPSIZE_IN_DOCKER=1; `)
}

// followTutorial runs each command after a script that prepares the shell.
func followTutorial(t *testing.T, prelude string) {
	t.Parallel()

	// Each pattern must match both the page and the real output.
	expected := []struct {
		command string
		exit    int
		pattern string
	}{
		{"capsize init", 0, ""},
		{"cat", 0, regexp.QuoteMeta(strings.TrimSpace(capsizetest.ReadFile(t, filepath.Join(root, example, "capsize.yaml"))))},
		{"capsize trust", 0, ""},
		{"capsize run", 1, `VIOLATION  relay: .* stale`},
		{"capsize run", 1, `repeating its seed gave the same history`},
		{"capsize why", 0, `partition:n1: needed`},
		{"capsize shrink", 0, `✓ 1 fault, `},
		{"capsize export", 0, `wrote stale.zip`},
		{"sed", 0, ""},
		{"capsize repro", 0, `✓ 0 of 20 futures`},
		{"capsize repro", 0, `✓ the violation recurred in 0 of 20 runs`},
		{"capsize run", 0, `✓ VALID`},
	}
	steps := readSteps(t)
	if len(steps) != len(expected) {
		t.Fatalf("the tutorial has %d commands, but this test knows %d", len(steps), len(expected))
	}

	dir := t.TempDir()
	env := capsizetest.ShellEnviron(t)
	for i, s := range steps {
		want := expected[i]
		pattern := regexp.MustCompile(want.pattern)
		if !strings.HasPrefix(s.command, want.command) || !pattern.MatchString(s.shown) {
			t.Fatalf("step %d should run %s and show %#q, but is:\n$ %s\n%s", i+1, want.command, pattern, s.command, s.shown)
		}

		shell := exec.CommandContext(t.Context(), "bash", "-ec", prelude+s.command)
		shell.Dir = dir
		shell.Env = env
		output, err := shell.CombinedOutput()
		if shell.ProcessState.ExitCode() != want.exit || !pattern.Match(output) {
			t.Fatalf("$ %s\n%s\ngot %v, want exit code %d and %#q", s.command, output, err, want.exit, pattern)
		}
		if _, name, isChanged := strings.Cut(s.command, " && cd "); isChanged {
			dir = filepath.Join(dir, name)
		}
	}
}
