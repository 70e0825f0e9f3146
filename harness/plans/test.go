package plans

import (
	"cmp"
	"errors"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/nemesis"
)

// test converts a complete plan.
func (c Parts) test(p Plan) (harness.Test, error) {
	target, err := c.TargetOf(p)
	if err != nil {
		return harness.Test{}, err
	}
	workload, err := c.Workload(p.workloadToRun())
	if err != nil {
		return harness.Test{}, err
	}
	if err := c.checkWithout(p); err != nil {
		return harness.Test{}, err
	}
	if err := c.runsIn(target, p.Runtime); err != nil {
		return harness.Test{}, err
	}
	if err := c.checkRegions(p, target); err != nil {
		return harness.Test{}, err
	}
	if p.Nodes < 1 {
		return harness.Test{}, advice.Refuse("invalid node count %d: a cluster needs at least 1 node", p.Nodes)
	}
	if most := mostNodes(p.Runtime); p.totalNodes() > most {
		do := c.set("nodes", "5")
		if p.regions().Nodes() > 0 {
			do = c.set("regions", exampleRegions)
		}
		return harness.Test{}, advice.Refuse("too many nodes (%d): the limit for this host and runtime is %d", p.totalNodes(), most).
			Tryf("%s", do)
	}
	if err := p.checkPlaces(harness.AboutOf(target).Roles); err != nil {
		return harness.Test{}, err
	}
	clients, ok := parseConcurrency(p.Concurrency, p.Nodes)
	if !ok {
		return harness.Test{}, advice.Refuse("invalid value %q for %s: must be a total number of clients (such as 10) "+
			"or a number per node (such as 2n)",
			p.Concurrency, c.key("concurrency"))
	}
	if err := c.checkClients(p, workload); err != nil {
		return harness.Test{}, err
	}
	if key := p.negativeKey(); key != "" {
		return harness.Test{}, advice.Refuse("%s must not be negative", c.key(key))
	}
	need, err := c.requirements(p, workload, harness.AboutOf(target))
	if err != nil {
		return harness.Test{}, err
	}
	tuning, err := record.ParseTuning(cmp.Or(p.Tuning, "none"))
	if err != nil {
		return harness.Test{}, advice.Refuse("%s: %v", c.key("tuning"), err)
	}
	test := harness.Test{
		Require: need, Target: target, Workload: workload, Nodes: p.totalNodes(), Concurrency: clients, Rate: p.Rate, Keys: p.Keys,
		TimeLimit: p.TimeLimit, OpTimeout: p.OpTimeout, Seed: *p.Seed, FailFast: p.FailFast, Plan: p.Nemesis,
		Runtime: p.Runtime, Image: p.Image, Env: p.Env, StartTimeout: p.StartTimeout, Tuning: tuning,
		Without: p.Without, NoContract: p.NoContract, Retention: p.Retention, Precreate: p.Precreate, Readers: p.Readers,
		Regions: p.regions(),
	}
	if err := c.addFaults(p, &test); err != nil {
		return test, err
	}
	addUpgradeLane(&test)
	return test, nil
}

// requirements parses the requirements of a plan, and refuses those that its run cannot check.
func (c Parts) requirements(p Plan, workload harness.Workload, about harness.About) (harness.Needs, error) {
	need, err := record.ParseNeeds(p.Require)
	if err == nil {
		err = need.CheckNames(harness.RunInfo{Application: about.Application, Roles: about.Roles, Kinds: workload.Kinds})
	}
	if err != nil {
		return need, advice.Refuse("%s: %v", c.key("require"), err)
	}
	for _, g := range need.Guarantees {
		if !workload.Checks(g) {
			return need, advice.Refuse("the workload %s %s", workload.Name, harness.CannotCheck(g)).
				Tryf("%s", c.set("workload", c.Checking(g)...))
		}
	}
	return need, nil
}

// mostNodes returns how many nodes a cluster can have. With fifty on two cores, none of them gets to answer.
func mostNodes(where string) int {
	const perCore, simulated = 16, 100
	if where == harness.VirtualRuntime {
		return simulated
	}
	return perCore * runtime.GOMAXPROCS(0)
}

// addFaults sets the lanes or the schedule of the test.
func (c Parts) addFaults(p Plan, test *harness.Test) (err error) {
	c.Faults = nemesis.WithRoles(c.Faults, harness.AboutOf(test.Target).Roles)
	switch {
	case p.Scenario != nil:
		return c.addScenario(p, test)
	case p.ScheduleFile != "" && p.Nemesis != "":
		return advice.Refuse("%s and %s cannot be combined, because both determine when faults are injected", c.key("schedule"), c.key("nemesis")).
			Try("remove one of them")
	case p.ScheduleFile != "":
		test.Plan = "schedule " + p.ScheduleFile
		test.Schedule, err = c.readSchedule(p.ScheduleFile)
	case p.Schedule != nil:
		test.Plan = "schedule " + p.File
		if p.File == "" {
			test.Plan = faultNames(p.Schedule)
		}
		test.Schedule, err = nemesis.ScheduleOf(c.Faults, p.Schedule)
		if err != nil && p.File != "" {
			err = planFile(p.File).locate(err)
		}
	case p.Interval > 0 && p.FaultDuration >= p.Interval:
		return advice.Refuse("the fault duration (%s) must be shorter than the interval between faults (%s)", prose.HowLong(p.FaultDuration),
			prose.HowLong(p.Interval)).Tryf("%s", c.set("interval", Short(2*p.FaultDuration)))
	case c.isStandard(p):
		test.Nemesis = []harness.Nemesis{p.standardLane(*test)}
	default:
		test.Nemesis, err = nemesis.ParsePlan(c.Faults, p.Nemesis, p.Interval, p.FaultDuration)
		if err != nil {
			return refused(err, "faults")
		}
		if p.IsSwarm() {
			test.Nemesis = nil
			test.Nemesis = nemesis.Search(*test).Nemesis
		}
	}
	if err != nil {
		return advice.Refuse("%w", err)
	}
	return nil
}

func (c Parts) readSchedule(path string) ([][]harness.Strike, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, advice.Refuse("cannot read the schedule %s: %v", path, errors.Unwrap(err))
	}
	defer func() { _ = file.Close() }()
	return nemesis.ReadSchedule(c.Faults, file, path)
}

// faultNames returns the faults of a schedule, each once.
func faultNames(lines []nemesis.Line) string {
	names := make([]string, 0, len(lines))
	for _, l := range lines {
		if !slices.Contains(names, l.Fault) {
			names = append(names, l.Fault)
		}
	}
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}

// Planned returns the plan with the strikes that the test will have. So the process that records a run in virtual time
// gets the same plan whether they come from a nemesis, a schedule or the plan of an earlier run, and its history is the
// same too.
func (p Plan) Planned(test harness.Test) (Plan, error) {
	lanes, err := harness.Plan(test)
	if err != nil || p.Scenario != nil {
		return p, err
	}
	p = p.withoutFaults()
	p.Interval, p.FaultDuration = 0, 0
	for lane, strikes := range lanes {
		for _, s := range strikes {
			p.Nemesis = ""
			p.Schedule = append(p.Schedule, nemesis.Line{At: s.At, When: s.When.String(), For: s.For, Until: s.Until.String(),
				Fault: s.Fault.Name(), Lane: lane, Seed: s.Seed, Optional: s.Optional, Paced: s.Paced,
				Leaderless: s.Leaderless, Latest: s.Latest, Strict: s.Strict})
		}
	}
	return p, nil
}

// negativeKey returns the first key that has a negative value, or "".
func (p Plan) negativeKey() string {
	for _, key := range keys {
		if value := key.In(&p); value.CanInt() && value.Int() < 0 || value.CanFloat() && value.Float() < 0 {
			return key.Name
		}
	}
	return ""
}
