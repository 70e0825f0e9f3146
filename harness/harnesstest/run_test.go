package harnesstest_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// partitioned returns a test of ten seconds with registers and partitions.
func partitioned(target harness.Target) harness.Test {
	return harness.Test{
		Target: target, Workload: workloads.Register(), Rate: 200, TimeLimit: 10 * time.Second, OpTimeout: time.Second,
		Nemesis: []harness.Nemesis{nemesis.Every(3*time.Second, nemesis.Partition(nemesis.Majority))},
	}
}

// ran runs a test on a fake clock and returns its results and the errors that it reported.
func ran(t *testing.T, test harness.Test) (results harness.Results, said string) {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir()) // the runs that are kept
	synctest.Test(t, func(t *testing.T) {
		all := judged(t, func(tb testing.TB) { results = harnesstest.Run(tb, test) })
		said = strings.Join(all, "\n")
	})
	return results, said
}

// inOrder reports whether the text contains the words in this order.
func inOrder(text string, words ...string) bool {
	for _, word := range words {
		_, rest, found := strings.Cut(text, word)
		if !found {
			return false
		}
		text = rest
	}
	return true
}

func TestRunOfCleanTargetPasses(t *testing.T) {
	out := t.TempDir()
	test := partitioned(virtualRaft("raft"))
	test.Out = out
	results, said := ran(t, test)
	if said != "" || results.Verdict != harness.Valid {
		t.Fatalf("%s: %s\n%s", results.Verdict, results.Reason, said)
	}
	for _, name := range []string{"report.html", "report.md", "junit.xml", "results.json", "history.jsonl", "nodes/n1/node.log"} {
		if info, err := os.Stat(filepath.Join(results.Dir, name)); err != nil || info.Size() == 0 {
			t.Errorf("%s: %v", name, err)
		}
	}
	if filepath.Dir(results.Dir) != out {
		t.Errorf("the run is in %s, and Out is %s", results.Dir, out)
	}
	if want := "-run '^TestRunOfCleanTargetPasses$'"; !strings.Contains(results.Repro, want) ||
		!strings.Contains(results.Repro, "go test github.com/capsize-dev/capsize/harness/harnesstest") ||
		!strings.Contains(results.Repro, fmt.Sprintf("-capsize.seed=%d", results.Seed)) {
		t.Errorf("again: %s", results.Repro)
	}
}

func TestRunOfBrokenTargetFails(t *testing.T) {
	test := partitioned(virtualRaft("raft/local-reads"))
	test.Out = t.TempDir()
	// The violation comes soon after the first election, so the report shows both.
	test.Rate, test.TimeLimit = 1000, 800*time.Millisecond
	results, said := ran(t, test)
	if results.Verdict != harness.Invalid {
		t.Fatalf("%s: %s", results.Verdict, results.Reason)
	}
	if !inOrder(said, "✗ VIOLATION  ", results.Findings[0].Summary, "report", results.Dir, "report.html", "next ", "go test ",
		fmt.Sprintf("-capsize.seed=%d", results.Seed)) {
		t.Errorf("the message is:\n%s", said)
	}
	page, err := os.ReadFile(filepath.Join(results.Dir, "report.html"))
	if err != nil || !strings.Contains(string(page), "became leader") || !inOrder(string(page), "<summary>Node logs", ".raft: ") {
		t.Errorf("the report does not show the nodes' logs (%v)", err)
	}
}

func TestRunThatProvesNothingFails(t *testing.T) {
	test := partitioned(virtualRaft("raft"))
	test.Nemesis, test.TimeLimit = nil, 5*time.Millisecond
	results, said := ran(t, test)
	if results.Verdict != harness.Unknown || !inOrder(said, "UNKNOWN  ", results.Reason, "\nevidence ", "\nrerun    ") {
		t.Errorf("%s:\n%s", results.Verdict, said)
	}
}

func TestRunThatFailsEndsTheTest(t *testing.T) {
	_, said := ran(t, partitioned(unstartable{}))
	if !inOrder(said, "the run failed", "disk on fire", "rerun    go test") || strings.Contains(said, "VIOLATION") {
		t.Errorf("the cluster does not start:\n%s", said)
	}
	if _, said := ran(t, harness.Test{}); !strings.Contains(said, "a test needs a target") {
		t.Errorf("a test of nothing:\n%s", said)
	}
	test := partitioned(virtualRaft("raft"))
	test.Workload.Checker = nil
	if results, said := ran(t, test); results.Verdict == harness.Valid || said == "" {
		t.Errorf("without a checker: %s\n%s", results.Verdict, said)
	}
}

// losing is a target that promises nothing, and loses writes.
type losing struct{ harness.Target }

func (losing) About() harness.About {
	return harness.About{Promises: []harness.Guarantee{harness.Nothing}}
}

func TestWhatIsOnlyAllowedFailsUntilATestSaysWhatItNeeds(t *testing.T) {
	testtier.Slow(t)
	for need, want := range map[harness.Guarantee]string{
		"": "ALLOWED  ", harness.Nothing: "", harness.Linearizable: "\n✗ VIOLATION  ",
	} {
		test := partitioned(losing{virtualRaft("raft/local-reads")})
		test.Out = t.TempDir()
		if need != "" {
			test.Require.Guarantees = []harness.Guarantee{need}
		}
		if _, said := ran(t, test); !strings.HasPrefix(said, want) || (said == "") != (want == "") {
			t.Errorf("required %q:\n%s", need, said)
		}
	}
}

// TestFlags runs the test binary itself, as `go test` would.
func TestFlags(t *testing.T) {
	testtier.Slow(t)
	const mark = "CAPSIZE_TEST_FLAGS"
	if how := os.Getenv(mark); how != "" {
		test := partitioned(virtualRaft("raft"))
		if how == "red" {
			test.Target = virtualRaft("raft/local-reads")
		}
		synctest.Test(t, func(t *testing.T) {
			r := harnesstest.Run(t, test)
			t.Logf("seed %d, %.0f s", r.Seed, r.DurationMS/1000)
		})
		return
	}
	run := func(how string, flags ...string) (output string, kept []string, err error) {
		temp := t.TempDir()
		command := exec.Command(os.Args[0], append([]string{"-test.run=^TestFlags$", "-test.v"}, flags...)...)
		command.Env = append(os.Environ(), mark+"="+how, "TMPDIR="+temp, "TMP="+temp)
		text, err := command.CombinedOutput()
		kept, _ = filepath.Glob(filepath.Join(temp, "*", "2*", "report.html"))
		return string(text), kept, err
	}
	for _, c := range []struct {
		flags []string
		want  []string
		fails bool
	}{
		{nil, []string{"seed 0, 1"}, false},
		{[]string{"-test.count=3"}, []string{"seed 0, 1", "seed 1, 1", "seed 2, 1"}, false},
		{[]string{"-capsize.seed=7", "-capsize.time=20s", "-test.count=2"}, []string{"seed 7, 2", "seed 7, 2"}, false},
		{[]string{"-capsize.seed=many"}, []string{"must be a non-negative integer"}, true},
		{[]string{"-capsize.time=-1s"}, []string{"-capsize.time=-1s: must not be negative"}, true},
	} {
		text, kept, err := run("green", c.flags...)
		var exit *exec.ExitError
		failed := errors.As(err, &exit)
		if !inOrder(text, c.want...) || failed != c.fails || (err != nil) != failed || len(kept) > 0 {
			t.Errorf("%v: %v, kept %v; the output does not say %q:\n%s", c.flags, err, kept, c.want, text)
		}
	}
	if text, kept, err := run("red"); err == nil || len(kept) != 1 || !strings.Contains(text, kept[0]) {
		t.Errorf("%v, the run that found a violation is kept in %v:\n%s", err, kept, text)
	}
}
