package quirks

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/internal/testtier"
	"github.com/capsize-dev/capsize/targets/native/nativetest"
)

func TestAKnownCrashDoesNotHideANewOne(t *testing.T) {
	nativetest.Need(testtier.System(t), "/usr/bin/python3")
	t.Parallel()
	dir := copyInputs(t)
	for _, night := range []struct {
		bug  string
		exit int
		says string
	}{
		{"old", cli.ExitViolation, "crash (KeyError: 'the session has expired', in twobugs.py:<module>) in 3 of 3 runs"},
		{"new", cli.ExitViolation, "crash (AssertionError: the commit index went backwards"},
	} {
		if err := os.WriteFile(filepath.Join(dir, "bug"), []byte(night.bug), 0o600); err != nil {
			t.Fatal(err)
		}
		wantResult(t, dir, "nightly twobugs.yaml --runs 2 --allow-command", night.exit, night.says)
	}

	// A bisection for one crash is not misled by the other.
	const bisect = "run twobugs.yaml --allow-command --bisect"
	wantResult(t, dir, bisect, cli.ExitValid, "", "crash (KeyError: 'the session has expired', in twobugs.py:<module>)")
	wantResult(t, dir, bisect, cli.ExitViolation, "", "crash (AssertionError: the commit index went backwards, in twobugs.py:<module>)")
}

// The simulator cannot find the bug of counter.yaml, as TestSmallServersInOtherLanguages shows.
func TestANightFindsARaceBetweenThreadsWithRealProcesses(t *testing.T) {
	nativetest.Need(testtier.System(t), "cc")
	t.Parallel()
	wantResult(t, copyInputs(t), "nightly counter.yaml --runs 2 --allow-command", cli.ExitViolation, "First seen in counter")
}

func copyInputs(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/inputs")); err != nil {
		t.Fatal(err)
	}
	return dir
}

// wantResult runs a command of capsize in a directory. args follow the words of the command.
func wantResult(t *testing.T, dir, command string, exit int, says string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(strings.Fields(command), args...)...)
	cmd.Dir = dir
	cmd.Env = append(capsizetest.ShellEnviron(t), "PATH=/usr/bin:"+os.Getenv("PATH")) // nodes cannot see a Python in a home directory

	out, err := cmd.CombinedOutput()
	if said := strings.Join(strings.Fields(string(out)), " "); cmd.ProcessState.ExitCode() != exit || !strings.Contains(said, says) {
		t.Errorf("want exit code %d and %q, got %v:\n%s", exit, says, err, out)
	}
}
