package harnesstest

import (
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// The testing package parses these flags before the first test.
var (
	seedFlag = flag.String("capsize.seed", "", "use this seed for every capsize run, overriding the seed set in the test")
	timeFlag = flag.Duration("capsize.time", 0, "duration of the load phase of every capsize run (0 keeps each test's own time limit)")
)

// Run runs a test and fails t unless the verdict is valid. If something went wrong that the target does not promise, t
// fails too, until the test says in Require what it needs.
//
// The message shows the violation, the active faults, the path of the report and the command to repeat the run. If the
// run itself failed, because the cluster did not start or the disk is full, Run ends t. Unless the test sets Out, the
// run's folder is in t.ArtifactDir with `go test -artifacts`, and otherwise in a temporary folder that is kept if t
// fails. Unless it sets Log, the run logs to t.
//
// With `go test -count=N`, each repetition adds one to the seed.
func Run(t testing.TB, test harness.Test) harness.Results {
	t.Helper()
	return runResolved(t, plans.Plan{}, test)
}

// runResolved is [Run] for a test that may have been resolved from a plan.
func runResolved(t testing.TB, p plans.Plan, test harness.Test) harness.Results {
	t.Helper()
	test.Seed += repetition(t)
	if test.Runtime == harness.VirtualRuntime {
		return search{seeds: 1, open: asItIs, plan: p}.run(t, test)
	}
	red := false
	complete(t, &test, &red)
	results, err := harness.Run(t.Context(), test)
	if results.Dir != "" {
		logReportError(t, runreport.Write(results))
	}
	tell(t, test, results, err, &red)
	return results
}

// complete sets what neither the test nor the user has set. The folder of the run is kept if red is true at the end.
func complete(t testing.TB, test *harness.Test, red *bool) {
	t.Helper()
	if err := applyFlags(test, *seedFlag, *timeFlag); err != nil {
		t.Fatalf("%v", err)
	}
	if test.Out == "" {
		test.Out = folder(t, red)
	}
	if test.Log == nil {
		test.Log = slog.New(slog.NewTextHandler(t.Output(), nil))
	}
	test.GoTest = importPath() + " " + t.Name()
	if test.Repro == "" {
		test.Repro = again(t, *test)
	}
}

func logReportError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Logf("could not write the report (the verdict is not affected): %v", err)
	}
}

// tell sets red and fails t, unless the run is good.
func tell(t testing.TB, test harness.Test, results harness.Results, err error, red *bool) {
	t.Helper()
	problem := ""
	switch {
	case results.Verdict == harness.Invalid:
		problem = violation(results)
	case err != nil:
	case results.Verdict == harness.Unknown:
		problem = fmt.Sprintf("UNKNOWN  %s\n%s", results.Reason, where(results.Dir, test.Repro))
	case results.Verdict == harness.Allowed && !test.Require.Given():
		problem = fmt.Sprintf("ALLOWED  %s\ndo       state your requirements in harness.Test.Require or in the plan's require key; "+
			"requiring %q accepts this finding\n%s", results.Reason, harness.Nothing, where(results.Dir, test.Repro))
	case len(results.Missed) > 0:
		problem = fmt.Sprintf("TOO SLOW %s\n%s", strings.Join(results.Missed, ", "), where(results.Dir, test.Repro))
	}
	*red = problem != "" || err != nil
	if problem != "" {
		t.Errorf("%s", problem)
	} else if err == nil && test.Runtime == harness.VirtualRuntime {
		t.Log("the simulated system saw only the environment variables listed in harness.Test.Env")
	}
	if err != nil {
		t.Fatalf("the run failed, so there is no verdict on the system under test: %v\n%s", err, where(results.Dir, test.Repro))
	}
}

// violation returns what the command line prints of a run with a violation.
func violation(results harness.Results) string {
	in, _ := runreport.Gather(results) // what is missing was logged
	var text strings.Builder
	_ = runreport.Text(&text, in, layout.TextOptions{Width: 100, Page: filepath.Join(results.Dir, store.ReportFile)})
	return "\n" + text.String()
}

// folder returns the folder for the run of a test. Without -artifacts it is removed after the test, unless that is red.
func folder(t testing.TB, red *bool) string {
	t.Helper()
	if f := flag.Lookup("test.artifacts"); f != nil && f.Value.String() == "true" {
		return t.ArtifactDir()
	}
	dir, err := os.MkdirTemp("", "capsize-test-")
	if err != nil {
		t.Fatalf("create a directory for the run: %v", err)
	}
	t.Cleanup(func() {
		switch {
		case *red: // the message of the failure names it
		case t.Failed():
			t.Logf("the run directory is under %s", dir)
		default:
			_ = os.RemoveAll(dir)
		}
	})
	return dir
}

// repetitions has, by name, the last test that called Run, and how many others of that name did before.
var (
	repetitionsLock sync.Mutex
	repetitions     = map[string]repeated{}
)

type repeated struct {
	t      testing.TB
	before uint64
}

// repetition returns how often a test was run before, as with -count.
func repetition(t testing.TB) uint64 {
	repetitionsLock.Lock()
	defer repetitionsLock.Unlock()
	last, known := repetitions[t.Name()]
	if known && last.t != t {
		last.before++
	}
	last.t = t
	repetitions[t.Name()] = last
	return last.before
}

// applyFlags sets the seed and the time limit from the flags.
func applyFlags(test *harness.Test, seed string, length time.Duration) error {
	if length < 0 {
		return fmt.Errorf("invalid duration -capsize.time=%s: must not be negative", length)
	}
	if length > 0 {
		test.TimeLimit = length
	}
	if seed == "" {
		return nil
	}
	var err error
	if test.Seed, err = strconv.ParseUint(seed, 10, 64); err != nil {
		return fmt.Errorf("invalid seed -capsize.seed=%s: must be a non-negative integer", seed)
	}
	return nil
}

// where returns the path of the report and the command to repeat the run.
func where(dir, repro string) string {
	if dir == "" {
		return "rerun    " + repro
	}
	evidence := filepath.Join(dir, store.ReportFile) + "   (history.jsonl and run.json are in the same directory)"
	return fmt.Sprintf("evidence %s\nrerun    %s\nrecheck  %s", evidence, repro, cmdline.New("check", dir))
}

// again returns the command that repeats a run. It names the variables that came from outside of the test, so that a
// shell without them stops with an error. Their values may be secrets.
func again(t testing.TB, test harness.Test) string {
	set := ""
	for _, name := range test.Env {
		if _, found := os.LookupEnv(name); found {
			set += name + `="${` + name + `?}" `
		}
	}
	return fmt.Sprintf("%sgo test %s -run '%s' -capsize.seed=%d", set, importPath(), investigate.TestPattern(t.Name()), test.Seed)
}

// importPath returns the import path of the package under test, or "." if it is not known.
func importPath() string {
	build, ok := debug.ReadBuildInfo()
	if !ok || !strings.HasSuffix(build.Path, ".test") {
		return "."
	}
	return strings.TrimSuffix(build.Path, ".test")
}
