package quirks

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/program"
	"github.com/capsize-dev/capsize/workloads"
)

var casesSeed = flag.Uint64("cases.seed", 1, "the seed of the runs, which also chooses the sample of workloads")

func TestMain(m *testing.M) {
	if !capsizetest.IsCapsize() {
		testtier.Overlap(8)
	}
	os.Exit(capsizetest.MainWith(m, addFlawedServers))
}

// runtime is where the server runs.
type runtime struct {
	name, runtime string
	compiled      bool // capsize gets an executable, and not its source
	canFork       bool
	delay         time.Duration // of the slow ways: in simulation, far beyond the deadline of real time
	slowFaults    time.Duration // how much longer the load lasts, because a fault can take seconds to inject
	atOnce        int           // how many runs two cores can take
}

var runtimes = []runtime{
	{name: "simulated", runtime: harness.VirtualRuntime, delay: 90 * time.Second, atOnce: 2},
	{name: "supervised", runtime: harness.VirtualRuntime, compiled: true, canFork: true, delay: 90 * time.Second, atOnce: 2},
	{name: "native", runtime: harness.NativeRuntime, compiled: true, canFork: true, delay: 15 * time.Second, atOnce: 8},
	{name: "containers", runtime: harness.ContainerRuntime, canFork: true, delay: 15 * time.Second, slowFaults: 8 * time.Second, atOnce: 3},
}

// command starts a server of testdata, for which [build] has returned the executable.
func (r runtime) command(server, executable string) plans.Command {
	if r.compiled {
		return plans.Command{executable}
	}
	return plans.Command{"go", "run", "./testdata/" + server}
}

func build(t *testing.T, server string) (executable string) {
	executable = filepath.Join(t.TempDir(), server)
	compile := exec.Command("go", "build", "-o", executable, "./testdata/"+server)
	compile.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := compile.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return executable
}

// testCase is one run.
type testCase struct {
	way      way
	runtime  runtime
	workload harness.Workload
}

func (c testCase) applies() bool {
	accesses := consistency.AccessesOf(c.workload.Checker)
	hasReads := slices.ContainsFunc(c.workload.Kinds, func(f string) bool { return accesses[f] == history.Reads || accesses[f] == history.Transacts })
	return (hasReads || !c.way.needsReads) && (c.runtime.canFork || !c.way.forks)
}

// plan restarts every node once, when most of the load is over.
func (c testCase) plan(executable string) plans.Plan {
	command := c.runtime.command("quirky", executable)
	fault := "kill:all"
	if c.way.losesPower {
		fault = "unplug:all"
	}
	return plans.Plan{
		Run: append(command, c.way.name, "{name}", c.runtime.delay.String()), Speaks: "http", Runtime: c.runtime.runtime, Nodes: 3,
		Workload: c.workload.Name, Seed: casesSeed, Rate: 100, OpTimeout: opTimeout, Failover: 100 * time.Millisecond,
		TimeLimit: 7*time.Second + c.runtime.slowFaults,
		Schedule:  []nemesis.Line{{At: 5 * time.Second, For: 500 * time.Millisecond, Fault: fault}},
	}
}

// httpWorkloads returns the workloads of the catalogue that the server's protocol has.
func httpWorkloads(t *testing.T) []harness.Workload {
	target, err := program.Target(plans.Plan{Run: plans.Command{"true"}, Speaks: "http"})
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(workloads.All(), func(w harness.Workload) bool { return w.Accepts(harness.AboutOf(target).Client) != nil })
}

// cases returns the runs of a way. The sample is one of them, in simulation, with a workload that differs from way to way.
func cases(index int, all []harness.Workload) []testCase {
	var full []testCase
	for _, r := range runtimes {
		for i := range all {
			c := testCase{ways[index], r, all[(i+index+int(*casesSeed))%len(all)]}
			if c.applies() {
				full = append(full, c)
			}
		}
	}
	return testtier.Sweep(full[:1], full)
}

func TestBrokenServersAreNeverValidAndOddOnesAlwaysAre(t *testing.T) {
	nativetest.Need(testtier.System(t))
	executable := build(t, "quirky")

	var all []testCase
	for i := range ways {
		all = append(all, cases(i, httpWorkloads(t))...)
	}

	// The runtimes take turns, so that simulations do not slow down the runs in real time.
	for _, r := range runtimes {
		t.Run(r.name, func(t *testing.T) {
			slots := make(chan struct{}, r.atOnce)
			for _, c := range slices.DeleteFunc(slices.Clone(all), func(c testCase) bool { return c.runtime != r }) {
				t.Run(c.way.name+"/"+c.workload.Name, func(t *testing.T) {
					t.Parallel()
					if r.runtime == harness.ContainerRuntime {
						containerstest.Need(testtier.System(t))
					}
					slots <- struct{}{}
					defer func() { <-slots }()
					c.check(t, run(t, c.plan(executable)))
				})
			}
		})
	}
}

func writePlan(t *testing.T, p plans.Plan) (file string) {
	file = filepath.Join(t.TempDir(), "plan.yaml")
	if err := os.WriteFile(file, p.Text(), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func run(t *testing.T, p plans.Plan) harness.Results {
	return capsizetest.Run(t, "run", writePlan(t, p), "--allow-command", "--json", "--out", t.TempDir())
}

func (c testCase) check(t *testing.T, res harness.Results) {
	breaks := func(g harness.Guarantee) bool {
		return res.Verdict == harness.Invalid && len(res.Findings) > 0 && !slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.Guarantee != g })
	}
	isRight := map[outcome]bool{
		valid:        res.Verdict == harness.Valid,
		noRecovery:   breaks(harness.Recovers),
		crash:        breaks(harness.StaysUp),
		lostData:     res.Verdict == harness.Invalid && res.Findings[0].Check != "",
		inconclusive: res.Verdict == harness.Unknown && strings.Contains(res.Reason, c.way.unsyncedIn),
	}
	t.Logf("%s: %s", res.Verdict, res.Reason)
	if !isRight[c.way.want] {
		t.Errorf("the verdict is wrong; the findings are %q, and the notes are %q", capsizetest.Anomalies(res), res.Notes)
	}
}
