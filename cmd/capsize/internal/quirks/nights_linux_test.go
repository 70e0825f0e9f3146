package quirks

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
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

// The first line of each server in testdata/nights says what its commits do.
func TestANightIsRedForNewsAndOnlyForNews(t *testing.T) {
	nativetest.Need(testtier.System(t), "/usr/bin/python3")
	type night struct {
		commit, runs string
		exit         int
		says         string
	}
	for plan, series := range map[string][]night{
		"returned": {
			{"old", "5", cli.ExitViolation, "First seen in returned: lost write."},
			{"fixed", "10", cli.ExitValid, "Fixed: returned: lost write"},
			{"new", "10", cli.ExitViolation, "Returned in returned: lost write"},
		},
		"fatal": {
			{"old", "1", cli.ExitViolation, "crash (the log is empty)"},
			{"new", "1", cli.ExitViolation, "crash (two leaders in one term)"},
		},
		"accepted": {
			{"old", "3", cli.ExitValid, "accept: lost write under unplug:one: it does not sync"},
			{"new", "3", cli.ExitViolation, "No earlier run had it under kill"},
		},
		"symptoms": {
			{"old", "1", cli.ExitViolation, "First seen in raft/reads=local: stale read."},
			{"old", "1", cli.ExitValid, "1 known failure"},
			{"old", "20", cli.ExitValid, "also seen as missed own write"}, // only some seeds have that symptom
		},
		"tenant": {
			{"old", "1", cli.ExitViolation, "crash (KeyError: 'no lease for NAME', in tenant.py:<module>)"},
			{"old", "1", cli.ExitValid, "1 known failure"},
		},
	} {
		t.Run(plan, func(t *testing.T) {
			t.Parallel()
			dir := copyOf(t, "testdata/nights")
			for _, night := range series {
				if err := os.WriteFile(filepath.Join(dir, "commit"), []byte(night.commit), 0o600); err != nil {
					t.Fatal(err)
				}
				wantResult(t, dir, "nightly "+plan+".yaml --allow-command --runs "+night.runs, night.exit, night.says)
			}
		})
	}
}

func TestTheFailuresOfAKilledNightAreStillNew(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	dir := copyOf(t, "testdata/nights")
	cmd := exec.CommandContext(t.Context(), os.Args[0], "nightly", "symptoms.yaml", "--budget", "2m", "--jobs", "1", "--out", "killed")
	cmd.Dir = dir
	cmd.Env = capsizetest.ShellEnviron(t)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var history []nights.Run
	for began := time.Now(); !slices.ContainsFunc(history, nights.Run.Failed); time.Sleep(50 * time.Millisecond) {
		var err error
		if history, err = nights.Read(filepath.Join(dir, "killed/history.jsonl")); err != nil || time.Since(began) > time.Minute {
			t.Fatalf("the night has found no violation (%v)", err)
		}
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // it reports the kill

	// CI may keep only the history, and then cannot resume the night.
	dir = copyOf(t, "testdata/nights")
	if err := os.Mkdir(filepath.Join(dir, "next"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := nights.Write(filepath.Join(dir, "next/history.jsonl"), history); err != nil {
		t.Fatal(err)
	}
	const next = "nightly symptoms.yaml --runs 1 --out next"
	wantResult(t, dir, next, cli.ExitViolation, "found it, but did not finish")
	wantResult(t, dir, "merge next --out merged", cli.ExitViolation, "found it, but did not finish")
	wantResult(t, dir, next, cli.ExitValid, "1 known failure")
}

func copyInputs(t *testing.T) (dir string) {
	t.Helper()
	return copyOf(t, "testdata/inputs")
}

func copyOf(t *testing.T, inputs string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(inputs)); err != nil {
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
