package applications

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

const root = "../../../.."

// project is a copy of an application, in which a shell has capsize.
type project struct {
	t   *testing.T
	dir string
	env []string
}

func newProject(t *testing.T, source string) project {
	t.Helper()
	containerstest.Need(testtier.System(t))
	testtier.Checkout(t, root)
	p := project{t: t, dir: t.TempDir(), env: capsizetest.ShellEnviron(t)}
	if err := os.CopyFS(p.dir, os.DirFS(source)); err != nil {
		t.Fatal(err)
	}
	return p
}

// run returns the output of a command line, and ends the test unless it has an exit code.
func (p project) run(line string, exit int) string {
	p.t.Helper()
	shell := exec.CommandContext(p.t.Context(), "sh", "-ec", line)
	shell.Dir = p.dir
	shell.Env = p.env
	output, err := shell.CombinedOutput()
	p.t.Logf("$ %s\n%s", line, output)
	if got := shell.ProcessState.ExitCode(); got != exit {
		p.t.Fatalf("got exit code %d (%v), want %d", got, err, exit)
	}
	return string(output)
}

func (p project) latestResults() harness.Results {
	p.t.Helper()
	res, err := harness.ReadResults(filepath.Join(p.dir, "results/runs/latest"))
	if err != nil {
		p.t.Fatal(err)
	}
	return res
}
