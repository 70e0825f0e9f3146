package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/targets/program"
)

// testCase is a plan that is run with one seed after the other.
type testCase struct {
	nights.Cell
	plan      plans.Plan           // complete, unless each seed draws the rest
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
		if err := a.prepare(ctx, r.Plan); err != nil {
			return nil, err
		}
		if r.Published == nil {
			together = append(together, &repeated[i].Plan)
		}
	}
	if err := a.parts().OneWay(together); err != nil {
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

// fileOf returns the file that a plan is from, or "".
func fileOf(r plans.Repeated) string {
	if r.Published != nil {
		return r.Published.Bug.File
	}
	return r.File
}

func (a *app) readRepeated(ctx context.Context, args []string) ([]plans.Repeated, error) {
	canSimulate := sync.OnceValue(func() bool {
		_, err := program.CanSimulate(ctx)
		if err != nil {
			fmt.Fprintf(a.stderr, "searching in real time, because this host cannot simulate servers: %s\n", report.Printable(err.Error()))
		}
		return err == nil
	})

	var files []string
	var searches []plans.Repeated
	for _, arg := range args {
		if info, err := os.Stat(arg); err == nil && !info.IsDir() {
			files = append(files, arg)
			continue
		}
		search, err := a.parts().Broadest(arg, canSimulate)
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
	fromFiles, err := a.parts().ReadMany(files)
	return append(fromFiles, searches...), err
}

// testCase completes a plan. Its name is the command that runs it, without the seed.
func (a *app) testCase(r plans.Repeated) (testCase, error) {
	test, p, err := a.resolve(r.Plan)
	if err != nil {
		return testCase{}, err
	}
	c := testCase{plan: p, added: r.Added}
	if p.IsSwarm() {
		c.Swarm = true
		c.plan = r.Plan
		c.plan.Runtime = p.Runtime
	}
	c.Target, c.Faults = p.Target, cmp.Or(p.Nemesis, "schedule "+p.File)
	c.Virtual, c.Seed, c.Seldom = p.Runtime == harness.VirtualRuntime, *p.Seed, r.Seldom
	c.Name = strings.Replace(strings.TrimPrefix(test.Repro, "capsize run "), seedFlagOf(c.Seed), "", 1)
	c.Name = strings.Replace(c.Name, " --fault-duration ", " --duration ", 1) // stored nights have the old name of the flag
	if harness.AboutOf(test.Target).Bug != "" {
		c.Bug = p.Target // some faults may not show it
	} else if p.Expect != "" {
		c.Bug = c.Name
	}
	c.plan.FailFast = p.FailFast || c.Bug != ""
	c.plan.Expect = ""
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
	c.plan.FailFast = r.FailFast // the first violation may be another one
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
	parts := []string{cmp.Or(c.plan.Workload, "any workload") + " under " + callSites.ReplaceAllString(c.Faults, " at a call site")}
	if c.plan.Nodes > 0 {
		parts = append(parts, harness.Counted(c.plan.Nodes, "node"))
	}
	if c.plan.Regions != "" {
		parts = append(parts, "regions "+c.plan.Regions)
	}
	if c.plan.Tuning != "" {
		parts = append(parts, c.plan.Tuning)
	}
	return strings.Join(append(parts, c.plan.Runtime), "; ")
}
