package sitetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/workloads"
)

// asCapsize is the environment variable that makes the test binary act as the command line.
const asCapsize = "CAPSIZE_SITETEST_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(asCapsize) != "" || virtualtime.IsChild() {
		catalogue := cli.Catalogue{Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All(), Models: workloads.Models()}
		os.Exit(cli.Main(context.Background(), catalogue, os.Args[1:]))
	}
	os.Exit(m.Run())
}

// capsize runs the command line, and returns its exit code and everything that it printed.
func capsize(t *testing.T, args ...string) (exit int, output string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), asCapsize+"=1")

	printed, err := cmd.CombinedOutput()
	if exited := new(exec.ExitError); err != nil && !errors.As(err, &exited) {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(printed)
}

// server is a program in testdata, with the flags of capsize that suit it.
type server struct {
	name  string
	flags string
}

var (
	race      = server{"race", "--interval 200ms --fault-duration 140ms --time-limit 2s --rate 500 --keys 1 --concurrency 5"}
	stateFile = server{"statefile", "--interval 400ms --fault-duration 20ms --time-limit 2s --rate 100 --keys 2 --concurrency 3"}
)

// The number of seeds within which a bug must be found, and the number of seeds that must pass where no bug can be found.
const (
	seedsToFind = 40
	seedsToPass = 4
)

// run tests the server until a seed fails. It returns the directory of the failed run, if any, and the output.
func (s server) run(t *testing.T, wantExit int, faults string, serverArgs ...string) (failed, output string) {
	t.Helper()
	seeds := seedsToPass
	if wantExit == cli.ExitViolation {
		seeds = seedsToFind
	}

	out := t.TempDir()
	exit, output := capsize(t, slices.Concat(
		[]string{"run", "--runtime", "simulation", "--speaks", "http", "--nemesis", faults, "--out", out},
		[]string{"--seed", "1", "--runs", fmt.Sprint(seeds), "--fail-fast"},
		strings.Fields(s.flags),
		[]string{"--", "go", "run", "./testdata/" + s.name},
		serverArgs,
	)...)
	if exit != wantExit {
		t.Fatalf("%s %v with %s: exit code %d, want %d:\n%s", s.name, serverArgs, faults, exit, wantExit, output)
	}
	return filepath.Join(out, "latest-failed"), output
}

// site returns the call site of the first line of the server that contains a text.
func (s server) site(t *testing.T, text string) string {
	t.Helper()
	source, err := os.ReadFile(filepath.Join("testdata", s.name, "main.go"))
	before, _, found := strings.Cut(string(source), text)
	if !found {
		t.Fatalf("%s does not contain %q: %v", s.name, text, err)
	}
	return fmt.Sprintf("%s/main.go:%d", s.name, strings.Count(before, "\n")+1)
}

// hitSites returns the call sites at which the faults of a run acted, or nil if there is no such run.
func hitSites(dir string) []string {
	res, _ := harness.ReadResults(dir)
	var sites []string
	for _, f := range res.Faults {
		for site := range f.Sites {
			sites = append(sites, site)
		}
	}
	slices.Sort(sites)
	return slices.Compact(sites)
}

func TestStallFindsARaceAndShrinkNamesItsLine(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	race.run(t, cli.ExitValid, "none")
	race.run(t, cli.ExitValid, "stall:all:2ms", "-fixed")

	failed, output := race.run(t, cli.ExitViolation, "stall:all:2ms")
	if !strings.Contains(strings.Join(strings.Fields(output), " "), "shrink the run") {
		t.Errorf("the report does not suggest shrinking:\n%s", output)
	}

	// A complete search takes about a thousand runs, but the sites come first. Each call resumes the search.
	guilty := race.site(t, "// BUG")
	shrunk := t.TempDir()
	run := filepath.Join(shrunk, "run")
	for budget := time.Second; !strings.Contains(output, "sites   "+guilty) || len(hitSites(run)) != 1; budget *= 2 {
		if budget > time.Minute {
			t.Fatalf("shrink did not reduce the sites %q to %s:\n%s", hitSites(run), guilty, output)
		}
		_, output = capsize(t, "shrink", failed, "--allow-command", "--out", shrunk, "--budget", budget.String())
	}

	for _, name := range []string{"report.md", "report.html"} {
		report, err := os.ReadFile(filepath.Join(run, name))
		_, list, _ := strings.Cut(string(report), "injected at these call sites:")
		if !strings.Contains(list, guilty) {
			t.Errorf("%s does not list %s: %v", name, guilty, err)
		}
	}
}

func TestKillAtASiteFindsATruncatedFile(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	stateFile.run(t, cli.ExitValid, "kill:one")
	stateFile.run(t, cli.ExitValid, "kill:one:@any", "-fixed")
	stateFile.run(t, cli.ExitViolation, "kill:one:@any")

	// A kill happens before the site's I/O, so the file is intact at the line that truncates it.
	stateFile.run(t, cli.ExitValid, "kill:one:@"+stateFile.site(t, "os.Create"))
	guilty := stateFile.site(t, "// BUG")
	failed, _ := stateFile.run(t, cli.ExitViolation, "kill:one:@"+guilty)
	if sites := hitSites(failed); !slices.Equal(sites, []string{guilty}) {
		t.Errorf("the run records the sites %q, want %s", sites, guilty)
	}
}
