package nightly

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/program"
)

// Test is a plan that is run with one seed after the other.
type Test struct {
	nights.Cell
	given     plans.Plan
	series    runner.Series
	failFast  bool
	added     bool                 // no plan has it
	published *nights.PublishedBug // that it tests, or that is only listed because it was never found
}

// Tests runs the build scripts of plans, and completes the plans. Their commands must have been admitted.
func Tests(ctx context.Context, r *runner.Runner, repeated []plans.Repeated) (_ []Test, err error) {
	var together []*plans.Plan
	for i, plan := range repeated {
		if repeated[i].Plan, err = r.Prepare(ctx, plan.Plan); err != nil {
			return nil, err
		}
		if plan.Published == nil {
			together = append(together, &repeated[i].Plan)
		}
	}
	if err := r.Parts.OneWay(together); err != nil {
		return nil, err
	}

	// The short run beside a swarm was planned before the inspection. Its time and its kills do not suit a project's own tests.
	repeated = slices.DeleteFunc(repeated, func(plan plans.Repeated) bool { return plan.Seldom && len(plan.Tests) > 0 })
	cases := make([]Test, len(repeated))
	for i, plan := range repeated {
		name := cmp.Or(plan.Target, plan.Run.Name())
		if plan.Published == nil {
			cases[i], err = newTest(r, plan)
		} else {
			name = plan.Published.Bug.Name
			cases[i], err = publishedCase(r, plan)
		}
		if err != nil {
			return nil, advice.Refuse("%s: %v", strings.TrimPrefix(FileOf(plan)+": "+name, ": "), err)
		}
	}
	return cases, nil
}

// sizeFaults fits the faults of each case to the failover time of its server. The names stay, because they identify the tests in the
// history of nightly runs.
func sizeFaults(ctx context.Context, r *runner.Runner, cases []Test) error {
	for i, c := range cases {
		sized, err := r.SizeFaultsOfBatch(ctx, c.given)
		if err == nil && (sized.Failover != c.given.Failover || sized.Startup != c.given.Startup) {
			sized.Seed = c.series.Plan.Seed
			cases[i].series, err = r.Series(sized)
		}
		if err != nil && c.Supplements != "" && ctx.Err() == nil { // its runs report the error, without ending the night
			cases[i].series = c.series
		} else if err != nil {
			return err
		}
	}
	return nil
}

// FileOf returns the file that a plan is from, or "".
func FileOf(plan plans.Repeated) string {
	if plan.Published != nil {
		return plan.Published.Bug.File
	}
	return plan.File
}

// Read returns the plans in files, and the broadest search of each argument that names a target. The keys
// of flags override theirs. It executes no command of a plan.
func Read(ctx context.Context, r *runner.Runner, args []string, flags plans.Plan) ([]plans.Repeated, error) {
	var files []string
	var searches []plans.Repeated
	for _, arg := range args {
		if info, err := os.Stat(arg); err == nil && !info.IsDir() {
			files = append(files, arg)
			continue
		}
		search, err := r.Parts.Broadest(arg, flags, func() bool { return canSimulate(ctx, r, arg) })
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
	fromFiles, err := r.Parts.ReadManyUnder(flags, files)
	return append(fromFiles, searches...), err
}

// canSimulate reports whether this host can simulate the server of a target. If not, it tells the user why.
func canSimulate(ctx context.Context, r *runner.Runner, name string) bool {
	var err error
	target, _ := r.Parts.Target(name)
	if datastore, ok := target.(containers.Target); ok && datastore.Package == "" {
		// An image is simulated only if the user asks for that.
		if err = datastore.Installed(); err == nil {
			err = program.CanSimulateAny()
		}
	} else {
		_, err = program.CanSimulate(ctx)
	}

	if err != nil {
		why, _ := remedy.Describe(err).Cut(remedy.Do)
		fmt.Fprintf(r.Display.Log(), "searching %s in real time: %s\n", name, layout.Printable(why.String()))
	}
	return err == nil
}

// planOf returns the plan of the run that has a seed.
func (c Test) planOf(seed uint64) plans.Plan {
	p := c.series.WithSeed(seed)
	p.FailFast = c.failFast
	p.Expect = ""
	return p
}

// newTest completes a plan. Its name is the arguments of the command that runs it, without the seed.
func newTest(r *runner.Runner, plan plans.Repeated) (Test, error) {
	series, err := r.Series(plan.Plan)
	if err != nil {
		return Test{}, err
	}

	p := series.Plan
	c := Test{given: plan.Plan, series: series, added: plan.Added}
	c.Name = series.Command.Without("seed").Arguments()
	c.Target = p.Target
	c.Virtual = p.Runtime == harness.VirtualRuntime
	c.Seed = *p.Seed
	c.Seldom = plan.Seldom
	c.Swarm = series.HasSwarms()
	c.Faults = cmp.Or(p.Nemesis, "schedule "+p.File)
	if p.Scenario != nil {
		c.Faults = "scenario " + p.File
	}
	if c.Swarm {
		c.Faults = nemesis.SwarmName
	}

	if harness.AboutOf(series.Test.Target).Bug != "" {
		c.Bug = p.Target // some faults may not show it
	} else if p.Expect != "" {
		c.Bug = c.Name
	}
	c.failFast = p.FailFast && len(series.Accepted) == 0 || c.Bug != "" // an accepted failure must not end a run before another one shows
	return c, nil
}

// publishedCase completes the plan of a published bug. On the fixed target it is an ordinary test, in which any violation is a failure.
func publishedCase(r *runner.Runner, plan plans.Repeated) (Test, error) {
	bug := plan.Published.Bug
	if bug.NotFound != "" {
		return Test{published: &bug}, nil
	}
	c, err := newTest(r, plan)
	if err != nil {
		return c, err
	}

	c.published = &bug
	c.Name = bug.CellName(plan.Published.Fixed)
	c.Runs = plan.Published.Runs
	c.Bug = bug.Name
	if plan.Published.Fixed {
		c.Bug = ""
	}
	c.failFast = plan.FailFast // the first violation may be another one
	if plan.Schedule != nil {
		c.Faults = scheduledFaults(plan.Plan)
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

// summaryOf says in a few words what a test does: "watch under admin:one:compact; 1 node; simulation".
func summaryOf(c Test) string {
	p := c.planOf(c.Seed)
	parts := []string{cmp.Or(p.Workload, "any workload") + " under " + callSites.ReplaceAllString(c.Faults, " at a call site")}
	if p.Nodes > 0 {
		parts = append(parts, prose.Counted(p.Nodes, "node"))
	}
	if p.Regions != "" {
		parts = append(parts, "regions "+p.Regions)
	}
	if p.Tuning != "" {
		parts = append(parts, p.Tuning)
	}
	return strings.Join(append(parts, p.Runtime), "; ")
}
