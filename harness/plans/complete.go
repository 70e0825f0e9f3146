package plans

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/envfile"
)

// Resolve fills what a plan leaves open, with what its target recommends and a random seed, and converts it to a test.
// It also returns the usual plan, which the target has if nothing is said. What a plan file says is usual for a
// schedule in that file, because a command that repeats the run names the file.
func (c Parts) Resolve(p Plan) (test harness.Test, complete, usual Plan, err error) {
	if complete, usual, err = c.complete(p); err == nil {
		test, err = c.test(complete)
	}
	return test, complete, usual, err
}

// simulatedServerRate is the default rate of a real server in simulation. Its cost follows the number of operations, and without a
// limit it would serve thousands per virtual second.
const simulatedServerRate = 100

func (c Parts) complete(p Plan) (complete, usual Plan, err error) {
	if err := p.checkKeep(); err != nil {
		return p, p, err
	}
	p.Program = "" // it is about an earlier run
	p.Accept = nil
	p.learnSecrets()
	p = p.withSnapshot()
	p.Roles = c.withExactTargets(p.Roles)
	regionNodes := 0
	if len(p.Roles) == 0 && !p.IsCompose() { // roles have their own sizes
		regionNodes = p.regions().Nodes()
	}
	p.Nodes = cmp.Or(p.Nodes, regionNodes)
	target, err := c.TargetOf(p)
	if err != nil {
		return p, p, err
	}
	p.Target = target.Name()
	p.Options = nil // they are now in the name
	p.Roles = p.Roles.withSizesOf(target)
	if p.Seed == nil {
		p.Seed = new(rand.Uint64N(1_000_000)) //nolint:forbidigo // the only random choice without a seed; it is the seed, and is printed
	}
	r := harness.AboutOf(target).Recommended
	usual = Plan{
		Target: p.Target, Workload: r.Workload, Nemesis: r.Nemesis, Nodes: r.Nodes, Concurrency: r.Concurrency, Rate: r.Rate,
		Keys: r.Keys, TimeLimit: r.TimeLimit, OpTimeout: r.OpTimeout, Interval: r.Interval, FaultDuration: r.Duration,
	}
	usual = p.sizedForFailover(usual)
	usual.Runtime = c.usualRuntime(p, target)
	p.Runtime = cmp.Or(p.Runtime, usual.Runtime)
	if p.IsSwarm() {
		usual = c.drawn(p, target, *p.Seed).Under(usual)
		// The target recommends these for its own faults.
		usual.Interval = 0
		usual.FaultDuration = 0
	}
	if _, isServer := target.(harness.Builder); isServer && p.Runtime == harness.VirtualRuntime {
		usual.Rate = cmp.Or(usual.Rate, simulatedServerRate)
	}
	usual = usual.Under(fallback)
	usual.Nodes = cmp.Or(regionNodes, usual.Nodes)
	if isApplication(target) {
		usual = c.withApplicationDefaults(p, usual)
	}
	p, usual = c.withStandardFaults(p, usual, target)
	if p.Scenario != nil {
		usual = c.withScenarioDefaults(p, usual, target)
	}
	usual.OpTimeout += p.regions().Allowance()
	usual.Concurrency = c.usualConcurrency(p, usual)
	usual.Keys = cmp.Or(usual.Keys, c.swarmKeys(p.Under(usual)))
	if p.IsSwarm() {
		usual = c.withinReach(usual, p.Under(usual))
		usual = c.withDrawnData(usual, p.Under(usual), target)
	}
	p = p.Under(usual)
	if p, err = p.withInheritedVariables(); err != nil {
		return p, p, err
	}
	if p.Env, err = c.environ(p); err != nil {
		return p, p, err
	}
	if p.ListsFaults() && p.File != "" && !slices.Contains(p.Compose, p.File) { // a Compose file has no keys of a plan
		file, err := Read(p.File)
		if err != nil && p.Scenario != nil { // the command that repeats a run has to name a plan for one run
			return p, p, advice.Refuse("a plan with a scenario cannot list several targets, workloads or settings").
				Try("write a plan for each, and name them all")
		} else if err != nil {
			return p, p, err
		}
		usual = file.Under(usual)
	}
	return p, usual, nil
}

// environ returns the variables of a plan as they are recorded. One that is given by name may be a secret, so it never
// gets its value here. For a program it becomes a placeholder.
func (c Parts) environ(p Plan) ([]string, error) {
	variables := slices.Clone(p.Env)
	for i, name := range variables {
		if _, set := envfile.Lookup(name); !set && name != "" && !strings.Contains(name, "=") {
			return nil, advice.Refuse("the environment variable %s is not set", name).
				Try("export " + name + "=VALUE")
		}
		if p.IsProgram() {
			variables[i] = withPlaceholder(name)
		}
	}
	all, err := envfile.NormalizeList(variables)
	if err != nil {
		return nil, advice.Refuse("%w", err)
	}
	return all, nil
}

// withPlaceholder writes NAME as NAME={env:NAME}. It does not change NAME=VALUE.
func withPlaceholder(variable string) string {
	if strings.Contains(variable, "=") {
		return variable
	}
	return variable + "={env:" + variable + "}"
}
