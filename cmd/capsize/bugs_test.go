package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets"
)

// seeds makes TestPlantedBugs print its table, with that many seeds for each bug.
var seeds = flag.Int("seeds", 0, "run the whole table of planted bugs with this many seeds each")

// only restricts TestPlantedBugs and TestDetection to some of the bugs.
var only = flag.String("bugs", "", "only the bugs whose names match this regular expression")

// where is the runtime of these runs.
var where = flag.String("runtime", harness.VirtualRuntime, "where the nodes of planted bugs run: simulation or local")

func TestMain(m *testing.M) {
	if os.Getenv(capsizetest.Variable) == rigged {
		riggedMain()
	}
	if capsizetest.IsCapsize() {
		main()
	}
	testtier.Overlap(4)
	testtier.Compute(m)
}

// catch is a planted bug with the workload and faults that find it.
type catch struct {
	target string
	args   []string // besides the target, the seed, and how to report
	harness.Recommendation
}

func (c catch) name() string { return c.target + " " + c.Workload }

// otherWorkloads also find a planted bug, with the faults that it recommends.
var otherWorkloads = map[string][]string{
	"raft/double-apply": {"queue", "unordered-queue", "counter"},
	"raft/split-brain":  {"lock"},
	"raft/local-reads":  {"member-set"},
}

// catches returns each planted bug with the workload that it recommends, and with otherWorkloads.
func catches() []catch {
	var all []catch
	for _, target := range targets.All() {
		d, ok := target.(harness.Describer)
		if !ok || d.About().Bug == "" {
			continue
		}
		c := catch{target: target.Name(), Recommendation: d.About().Recommended}
		all = append(all, c)
		for _, workload := range otherWorkloads[c.target] {
			c.Workload, c.args = workload, []string{"--workload", workload}
			all = append(all, c)
		}
	}
	return all
}

// run runs the planted bug until it is found.
func (c catch) run(t *testing.T, seed int, flags ...string) harness.Results {
	t.Helper()
	args := []string{"run", c.target, "--fail-fast", "--json", "--seed", strconv.Itoa(seed), "--out", t.TempDir(),
		"--runtime", *where}
	return capsizetest.Run(t, slices.Concat(args, c.args, flags)...)
}

// maxSeeds is how many seeds are tried until one finds the bug. The first almost always does, but its history changes with capsize.
const maxSeeds = 6

// quickBugs are the planted bugs that the default tier looks for: a stale read, a lost write and a repeated write.
var quickBugs = []string{"raft/local-reads", "raft/early-ack", "raft/double-apply"}

// TestPlantedBugs checks that capsize finds each planted bug with the settings that it recommends, and in the nightly tier
// some also with other workloads. With -seeds it prints the figures for docs/evidence/performance.md instead, which also has runs
// of the clean target with the same flags.
func TestPlantedBugs(t *testing.T) {
	if len(catches()) < 8 {
		t.Fatalf("the catalogue holds only %d planted bugs", len(catches()))
	}
	if *seeds > 0 {
		table(t)
		return
	}
	if testing.Short() {
		t.Skip("simulates a run of each planted bug")
	}
	t.Parallel()
	for _, c := range catches() {
		t.Run(strings.TrimPrefix(c.name(), "raft/"), func(t *testing.T) {
			if c.args != nil {
				testtier.Nightly(t)
			}
			if !slices.Contains(quickBugs, c.target) {
				testtier.Slow(t)
			}
			var tried []string
			for seed := 1; seed <= maxSeeds; seed++ {
				// The timeout does not change the history. After a violation, deciding the weaker guarantees can take much longer.
				res := c.run(t, seed, "--check-timeout", "3s")
				if res.Verdict == harness.Invalid {
					return
				}
				tried = append(tried, fmt.Sprintf("seed %d: %s, %s", seed, res.Verdict, res.Reason))
			}
			t.Errorf("it was not caught:\n%s", strings.Join(tried, "\n"))
		})
	}
}

// TestABugIsFoundInLocalProcesses is the counterpart of TestTwoRunsAtOnceDoNotMeet, in which correct local clusters pass.
func TestABugIsFoundInLocalProcesses(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a Raft cluster")
	}
	t.Parallel()
	res := capsizetest.Run(t, "run", "raft/lost-append", "--runtime", "local", "--nodes", "3", "--fail-fast", "--seed", "1",
		"--json", "--out", t.TempDir())
	if res.Verdict != harness.Invalid {
		t.Errorf("%s: %s", res.Verdict, res.Reason)
	}
}

// TestKnownBugsArePlanned checks that a night looks for each planted bug, and for each anomaly of the gallery.
func TestKnownBugsArePlanned(t *testing.T) {
	testtier.Checkout(t, root)
	const expectation = "\nexpect: violation\n"
	planned := strings.FieldsFunc(capsizetest.ReadFile(t, "../../results/plans/bugs.yaml"), func(r rune) bool { return strings.ContainsRune(" ,[]\n", r) })
	for _, c := range catches() {
		if !slices.Contains(planned, c.target) {
			t.Errorf("%s is missing in results/plans/bugs.yaml", c.target)
		}
	}
	for _, e := range exhibits() {
		plan := capsizetest.ReadFile(t, filepath.Join(gallery, e.name, "repro.yaml"))
		if strings.Contains(plan, expectation) != (e.shows != "") {
			t.Errorf("%s shows %q, and its plan expects a violation: %v", e.name, e.shows, strings.Contains(plan, expectation))
		}
	}
}

// keep copies a run with an unexpected verdict to a folder that is not removed after the test.
func keep(t *testing.T, out string, res harness.Results) {
	dir := filepath.Join(os.TempDir(), "capsize-unexpected", res.Run)
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(out, res.Run))); err != nil {
		t.Logf("keep %s: %v", res.Run, err)
		return
	}
	t.Logf("kept in %s", dir)
}

// needed is how many of ten seeds must find a bug.
const needed = 0.9

func table(t *testing.T) {
	wanted, err := regexp.Compile(*only)
	if err != nil {
		t.Fatalf("-bugs: %v", err)
	}
	var out bytes.Buffer
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "planted bug\tfound by\tcaught\tmedian time\tclean target")
	for _, c := range catches() {
		if !wanted.MatchString(c.name()) {
			continue
		}
		var times []float64
		clean := 0
		for seed := 1; seed <= *seeds; seed++ {
			res := c.run(t, seed)
			t.Logf("%s, seed %d: %s after %.1f s, %s", c.name(), seed, res.Verdict, res.DurationMS/1000, res.Reason)
			if res.Verdict == harness.Invalid {
				times = append(times, res.DurationMS/1000)
			}
			out := t.TempDir()
			sound := capsizetest.Run(t, c.cleanArgs(out, seed)...)
			if sound.Verdict == c.clean() {
				clean++
			} else {
				keep(t, out, sound)
				t.Errorf("the clean target of %s, seed %d: %s, %s", c.name(), seed, sound.Verdict, sound.Reason)
			}
		}
		if float64(len(times)) < needed*float64(*seeds) {
			t.Errorf("%s was caught in %d of %d seeds", c.name(), len(times), *seeds)
		}
		slices.Sort(times)
		fmt.Fprintf(w, "%s\t%s, %s\t%d/%d\t%s\t%d/%d %s\n", c.target, c.Workload, c.Nemesis, len(times), *seeds,
			median(times), clean, *seeds, c.clean())
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	fmt.Println(out.String())
}

func median(sorted []float64) string {
	if len(sorted) == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f s", sorted[len(sorted)/2])
}

// clean is the verdict on the target without the bug: lww gives wrong answers during a cut, which it may.
func (c catch) clean() harness.Validity {
	if strings.HasPrefix(c.target, "lww/") {
		return harness.Allowed
	}
	return harness.Valid
}

// cleanArgs returns the arguments that run the clean target as a planted bug recommends.
func (c catch) cleanArgs(out string, seed int) []string {
	r, name := c.Recommendation, strings.Split(c.target, "/")[0]
	args := []string{"run", name, "--json", "--seed", strconv.Itoa(seed), "--out", out, "--runtime", *where,
		"--workload", r.Workload, "--nemesis", r.Nemesis}
	add := func(flag string, set bool, value any) {
		if set {
			args = append(args, flag, fmt.Sprint(value))
		}
	}
	add("--nodes", r.Nodes > 0, r.Nodes)
	add("--concurrency", r.Concurrency != "", r.Concurrency)
	add("--rate", r.Rate > 0, r.Rate)
	add("--keys", r.Keys > 0, r.Keys)
	add("--time-limit", r.TimeLimit > 0, r.TimeLimit)
	add("--op-timeout", r.OpTimeout > 0, r.OpTimeout)
	add("--interval", r.Interval > 0, r.Interval)
	add("--fault-duration", r.Duration > 0, r.Duration)
	return args
}
