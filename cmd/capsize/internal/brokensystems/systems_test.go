package brokensystems

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/virtual"
	"github.com/capsize-dev/capsize/workloads"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "-test.") {
		os.Exit(m.Run())
	}
	os.Exit(cli.Main(context.Background(), catalogue(), os.Args[1:]))
}

// period is the distance between the seeds that have the bug. Most runs of a search are thus valid, and could hide the others.
const period = 3

// system is a target with a planted bug, which it does not declare.
type system struct {
	buggy, correct harness.Target
	unsimulated    bool // it reports an unsupported system call, as the simulator does for a server program
}

// systems returns two systems for each planted bug of the catalogue.
func systems() []system {
	var all []system
	builtIn := targets.All()
	for _, buggy := range builtIn {
		if harness.AboutOf(buggy).Bug == "" {
			continue
		}
		family, _, _ := strings.Cut(buggy.Name(), "/")
		correct := builtIn[slices.IndexFunc(builtIn, func(t harness.Target) bool { return t.Name() == family })]
		all = append(all, system{buggy, correct, false}, system{buggy, correct, true})
	}
	return all
}

func (s system) Name() string {
	name := strings.ReplaceAll(s.buggy.Name(), "/", "-")
	if s.unsimulated {
		name += "-inotify"
	}
	return name
}

func (s system) About() harness.About {
	about := harness.AboutOf(s.buggy)
	about.Bug = "" // nightly would expect it
	return about
}

func (s system) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	if s.unsimulated {
		const action = "made the system call inotify_init1"
		env.Event(harness.Event{Kind: harness.Unsimulated, Node: "n1", Text: "n1 " + action, Action: action})
	}
	if env.Seed%period == 0 {
		return s.buggy.Start(ctx, env)
	}
	return s.correct.Start(ctx, env)
}

func catalogue() cli.Catalogue {
	c := cli.Catalogue{Workloads: workloads.All(), Faults: nemesis.All(), Models: workloads.Models()}
	for _, s := range systems() {
		c.Targets = append(c.Targets, virtual.InProcess(s.Name(), s))
	}
	return c
}

// The variables that tell TestOfAUser what to run, and where to store the runs.
const (
	planVariable = "CAPSIZE_TEST_PLAN"
	outVariable  = "CAPSIZE_TEST_OUT"
)

// TestOfAUser is expected to fail, so it runs only in a child process of TestBrokenSystemsAreReported.
func TestOfAUser(t *testing.T) {
	text := os.Getenv(planVariable)
	if text == "" {
		t.Skip("TestBrokenSystemsAreReported runs this test")
	}
	plan, err := plans.Parse([]byte(text), planVariable)
	if err != nil {
		t.Fatal(err)
	}
	test, _, _, err := catalogue().Parts().Resolve(plan)
	if err != nil {
		t.Fatal(err)
	}
	test.Env = append(test.Env, planVariable)
	test.Require.Guarantees = []harness.Guarantee{harness.Nothing} // or else an allowed anomaly fails the test before the bug does
	test.Out = os.Getenv(outVariable)
	harnesstest.RunSeeds(t, period, test)
}
