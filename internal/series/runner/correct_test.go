package runner_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var casesSeed = flag.Uint64("cases.seed", 1, "the seed from which TestCorrectSystemsAreNotAccused chooses its cases")

func TestMain(m *testing.M) { runnertest.Main(m) }

var raftPlan = plans.Plan{
	Target: "raft", Runtime: harness.VirtualRuntime, Nodes: 5, Regions: "2+2+1:10ms", Rate: 40, OpTimeout: time.Second,
}

// replicated returns the plan of the server in testdata, which is correct unless it has flags.
func replicated(flags ...string) plans.Plan {
	command := append([]string{"go", "run", "./testdata/replicated"}, flags...)
	return plans.Plan{
		Run: append(command, "{name}", "{all:{name}}"), Speaks: "http", Admin: []string{"rewrite=POST /rewrite"},
		Runtime: harness.VirtualRuntime, Nodes: 3, Rate: 40, OpTimeout: time.Second,
	}
}

// build returns the executables of a plan.
func build(t *testing.T, r *runner.Runner, p plans.Plan) harness.Servers {
	t.Helper()
	if p.IsProgram() {
		nativetest.Need(testtier.System(t))
	}
	run, err := r.Resolve(p)
	if err != nil {
		t.Fatal(err)
	}
	servers, err := harness.Build(t.Context(), run.Test)
	if err != nil {
		t.Fatal(err)
	}
	return servers
}

// The cases come from the catalogue, so a new fault, selector or workload is included by itself.
func TestCorrectSystemsAreNotAccused(t *testing.T) {
	if testing.Short() {
		t.Skip("this test makes many simulated runs; run it without -short")
	}
	serverPlan := replicated()
	serverPlan.Regions = "1+1+1:10ms"
	systems := map[string]plans.Plan{"raft": raftPlan, "replicated": serverPlan}

	var outcomes tally
	for name, system := range systems {
		t.Run(name, func(t *testing.T) {
			r := runnertest.New(t)
			servers := build(t, r, system)
			cases := correctCases(r, system, rand.New(rand.NewPCG(*casesSeed, 0)))
			cases = cases[:testtier.Sweep(sampleSize, len(cases))]

			for _, c := range cases {
				t.Run(fmt.Sprintf("%s,%s,seed=%d", c.workload, strings.Join(c.faults, ","), c.seed), func(t *testing.T) {
					t.Parallel()
					r := runnertest.New(t)
					outcomes.add(t, name, c, r.Simulate(t.Context(), pool.Job{Plan: c.plan(system), Servers: servers}, keptOnFailure(t)))
				})
			}
		})
	}
	outcomes.check(t)
}

// Otherwise the suite could pass because its short runs find nothing at all.
func TestTheCasesOfCorrectSystemsFindAPlantedBug(t *testing.T) {
	if testing.Short() {
		t.Skip("this test makes simulated runs; run it without -short")
	}
	r := runnertest.New(t)
	buggy := raftPlan
	buggy.Target = "raft/local-reads"
	for _, c := range correctCases(r, buggy, rand.New(rand.NewPCG(*casesSeed, 0)))[:sampleSize] {
		if r.Simulate(t.Context(), pool.Job{Plan: c.plan(buggy), SkipReports: true}, t.TempDir()).Results.Verdict == harness.Invalid {
			return
		}
	}
	t.Error("no case found the stale reads")
}

// sampleSize is the number of cases of each system outside the nightly tier.
const sampleSize = 6

// keptOnFailure returns a directory for a run. The same seed gives another history in another build, so the evidence must stay.
func keptOnFailure(t *testing.T) string {
	dir, err := os.MkdirTemp("", "capsize-correct-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if !t.Failed() {
			_ = os.RemoveAll(dir)
		}
	})
	return dir
}

// tally counts the outcomes of the cases.
type tally struct {
	mu      sync.Mutex
	cases   int
	refused int
	runs    map[string]int // by system, by workload and by kind of fault
	decided map[string]int // those with a verdict
}

// add fails t if the run accuses the system, or failed.
func (c *tally) add(t *testing.T, system string, tested correctCase, result pool.Result) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cases++
	if result.Refused() {
		t.Logf("refused: %v", result.Err)
		c.refused++
		return
	}

	res := result.Results
	t.Logf("%s: %s", res.Verdict, res.Reason)
	if result.Err != nil || res.Verdict == harness.Invalid || res.Verdict == harness.Error || len(res.Unconfirmed) > 0 {
		t.Errorf("a correct system has the verdict %s (error: %v); see %s", res.Verdict, result.Err, res.Dir)
	}
	for _, f := range res.Findings {
		// Only a permitted loss excuses an anomaly. That it breaks no promise is not enough.
		if !f.Erased && f.Excluded == nil {
			t.Errorf("a correct system has the finding %q; see %s", f.Summary, res.Dir)
		}
	}

	if c.runs == nil {
		c.runs = map[string]int{}
		c.decided = map[string]int{}
	}
	topics := []string{"the system " + system, "the workload " + tested.workload}
	for _, fault := range tested.faults {
		topics = append(topics, "the fault "+faultname.Kind(fault))
	}
	for _, topic := range topics {
		c.runs[topic]++
		if result.HasVerdict() {
			c.decided[topic]++
		}
	}
}

// check fails t if so many runs were inconclusive that the absence of accusations means little.
func (c *tally) check(t *testing.T) {
	if 4*c.refused > c.cases {
		t.Errorf("%d of %d cases were refused", c.refused, c.cases)
	}
	for _, topic := range slices.Sorted(maps.Keys(c.runs)) {
		runs, decided := c.runs[topic], c.decided[topic]
		t.Logf("%s: %d of %d runs were conclusive", topic, decided, runs)
		// A fault may have no effect on one of the systems: raft never reads the wall clock.
		if runs >= sampleSize/2 && 3*decided < runs {
			t.Errorf("too few runs were conclusive with %s", topic)
		}
	}
}
