package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/cmd/cli/internal/runner"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/program"
)

// testCase is a plan that is run with one seed after the other.
type testCase struct {
	nights.Cell
	given     plans.Plan
	series    runner.Series
	failFast  bool
	added     bool                 // no plan has it
	published *nights.PublishedBug // that it tests, or that is only listed because it was never found
}

// readCases reads the arguments of nightly: plans for many runs, and names of targets.
func (a *app) readCases(ctx context.Context, args []string) ([]testCase, error) {
	repeated, err := a.readRepeated(ctx, orOwnPlan(args))
	if err != nil {
		return nil, err
	}
	var together []*plans.Plan
	for i, r := range repeated {
		if err := a.admit(r.Plan, fileOf(r)); err != nil {
			return nil, err
		}
		if err := a.runner().Prepare(ctx, r.Plan); err != nil {
			return nil, err
		}
		if r.Published == nil {
			together = append(together, &repeated[i].Plan)
		}
	}
	if err := a.runner().Parts.OneWay(together); err != nil {
		return nil, err
	}

	cases := make([]testCase, len(repeated))
	for i, r := range repeated {
		name := cmp.Or(r.Target, r.Run.Name())
		if r.Published == nil {
			cases[i], err = a.testCase(r)
		} else {
			name = r.Published.Bug.Name
			cases[i], err = a.publishedCase(r)
		}
		if err != nil {
			return nil, advice.Refuse("%s: %v", strings.TrimPrefix(fileOf(r)+": "+name, ": "), err)
		}
	}
	return cases, nil
}

// sizeFaults fits the faults of each case to the failover time of its server. The names stay, because they identify the tests in the
// history of nightly runs.
func (a *app) sizeFaults(ctx context.Context, cases []testCase) error {
	for i, c := range cases {
		sized, err := a.runner().SizeFaultsOfBatch(ctx, c.given)
		if err == nil && sized.Failover != c.given.Failover {
			sized.Seed = c.series.Plan.Seed
			cases[i].series, err = a.runner().Series(sized)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// fileOf returns the file that a plan is from, or "".
func fileOf(r plans.Repeated) string {
	if r.Published != nil {
		return r.Published.Bug.File
	}
	return r.File
}

func (a *app) readRepeated(ctx context.Context, args []string) ([]plans.Repeated, error) {
	var files []string
	var searches []plans.Repeated
	for _, arg := range args {
		if info, err := os.Stat(arg); err == nil && !info.IsDir() {
			files = append(files, arg)
			continue
		}
		search, err := a.runner().Parts.Broadest(arg, func() bool { return a.canSimulate(ctx, arg) })
		switch {
		case err == nil:
			searches = append(searches, search...)
		case plans.IsFile(arg):
			files = append(files, arg) // for the error that it is missing
		default:
			return nil, err
		}
	}
	if len(files) == 0 && len(args) > 0 {
		return searches, nil
	}
	fromFiles, err := a.runner().Parts.ReadMany(files)
	return append(fromFiles, searches...), err
}

// canSimulate reports whether this host can simulate the server of a target. If not, it tells the user why.
func (a *app) canSimulate(ctx context.Context, name string) bool {
	var err error
	target, _ := a.runner().Parts.Target(name)
	if datastore, ok := target.(containers.Target); ok && datastore.Package == "" {
		_, err = datastore.Build(ctx, harness.VirtualRuntime, func(string) {}) // it only looks for the installed server
	} else {
		_, err = program.CanSimulate(ctx)
	}

	if err != nil {
		why, _ := remedy.CutAdvice(err.Error())
		fmt.Fprintf(a.stderr, "searching %s in real time: %s\n", name, report.Printable(why))
	}
	return err == nil
}

// planOf returns the plan of the run that has a seed.
func (c testCase) planOf(seed uint64) plans.Plan {
	p := c.series.WithSeed(seed)
	p.FailFast = c.failFast
	p.Expect = ""
	return p
}

// testCase completes a plan. Its name is the arguments of the command that runs it, without the seed.
func (a *app) testCase(r plans.Repeated) (testCase, error) {
	series, err := a.runner().Series(r.Plan)
	if err != nil {
		return testCase{}, err
	}

	p := series.Plan
	c := testCase{given: r.Plan, series: series, added: r.Added}
	c.Name = series.Command.Without("seed").Renaming("fault-duration", "duration").Arguments() // as in the stored nightly runs
	c.Target = p.Target
	c.Virtual = p.Runtime == harness.VirtualRuntime
	c.Seed = *p.Seed
	c.Seldom = r.Seldom
	c.Swarm = series.HasSwarms()
	c.Faults = cmp.Or(p.Nemesis, "schedule "+p.File)
	if c.Swarm {
		c.Faults = nemesis.SwarmName
	}

	if harness.AboutOf(series.Test.Target).Bug != "" {
		c.Bug = p.Target // some faults may not show it
	} else if p.Expect != "" {
		c.Bug = c.Name
	}
	c.failFast = p.FailFast || c.Bug != ""
	return c, nil
}

// publishedCase completes the plan of a published bug. On the fixed target it is an ordinary test, in which any violation is a failure.
func (a *app) publishedCase(r plans.Repeated) (testCase, error) {
	bug := r.Published.Bug
	if bug.NotFound != "" {
		return testCase{published: &bug}, nil
	}
	c, err := a.testCase(r)
	if err != nil {
		return c, err
	}

	c.published = &bug
	c.Name = bug.CellName(r.Published.Fixed)
	c.Runs = r.Published.Runs
	c.Bug = bug.Name
	if r.Published.Fixed {
		c.Bug = ""
	}
	c.failFast = r.FailFast // the first violation may be another one
	if r.Schedule != nil {
		c.Faults = scheduledFaults(r.Plan)
	}
	bug.FoundBy = summaryOf(c)
	return c, nil
}

func scheduledFaults(p plans.Plan) string {
	var names []string
	for _, line := range p.Schedule {
		if !slices.Contains(names, line.Fault) {
			names = append(names, line.Fault)
		}
	}
	return strings.Join(names, ", ")
}

var callSites = regexp.MustCompile(`:?@[^\s,]+`)

// summaryOf says in a few words what a test does: "watch under admin:one:compact; 1 node; virtual".
func summaryOf(c testCase) string {
	p := c.planOf(c.Seed)
	parts := []string{cmp.Or(p.Workload, "any workload") + " under " + callSites.ReplaceAllString(c.Faults, " at a call site")}
	if p.Nodes > 0 {
		parts = append(parts, harness.Counted(p.Nodes, "node"))
	}
	if p.Regions != "" {
		parts = append(parts, "regions "+p.Regions)
	}
	if p.Tuning != "" {
		parts = append(parts, p.Tuning)
	}
	return strings.Join(append(parts, p.Runtime), "; ")
}
