package program

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/simulation/lockstep"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// testsTarget is a Compose project whose own tests are the workload, and whose members are known.
type testsTarget struct {
	composeProject
	roles harness.Roles
}

// withOwnTests returns the target of a plan with the key "tests".
func (c composeProject) withOwnTests() (harness.Target, error) {
	if key := c.plan.ClientKey(); key != "" {
		return nil, advice.Refuse(`%q cannot be used with "tests", which replace capsize's own clients and checks`, key).
			Try("remove one of them from the plan or the command line")
	}
	if len(c.choices.Members) == 0 {
		return c, nil
	}
	t := &testsTarget{composeProject: c, roles: c.choices.TestRoles()}
	return t, c.checkNodeCount(t.roles)
}

// SecretVariables returns the environment variables whose values a run must keep out of its output.
func (t *testsTarget) SecretVariables() []string { return secret.NamesInEnv(t.plan.Env) }

// About recommends a run that is long enough for drivers which take tens of seconds.
func (t *testsTarget) About() harness.About {
	about := t.composeProject.About()
	about.Tests = t.choices.Tests
	about.Roles = t.roles
	about.Prototype = nodes.Spec{}.Prototype
	about.Failover = t.plan.Failover
	about.KnownBugs = t.choices.KnownBugs(builtin.Protocols())
	if slices.Contains(about.Runtimes, harness.VirtualRuntime) {
		about.Settings = lockstep.Settings
	}
	about.Recommended = harness.Recommendation{
		Workload: testcommand.Workload, Nemesis: t.defaultFaults(), Nodes: len(t.roles[0].Nodes),
		Concurrency: "4", Rate: 4, TimeLimit: time.Minute, OpTimeout: 5 * time.Minute, Interval: 5 * time.Second, Duration: 2 * time.Second,
	}
	return about
}

// defaultFaults leaves out the faults that would find no node to hit.
func (t *testsTarget) defaultFaults() string {
	exposedTo := func(class exemption.Set) int {
		return len(slices.DeleteFunc(slices.Clone(t.choices.Members), func(node string) bool { return t.choices.SparedBy(node).Has(class) }))
	}
	var faults []string
	if exposedTo(exemption.Network) > 1 {
		faults = append(faults, testcommand.NetworkFaults)
	}
	if exposedTo(exemption.Pause) > 0 {
		faults = append(faults, testcommand.ProcessFaults)
	}
	return cmp.Or(strings.Join(faults, "+"), "none")
}

// Build gets the images, and looks for executables that cannot report their assertions.
func (t *testsTarget) Build(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	p := t.loaded.Clone()
	servers, err := prepareImages(ctx, p, cmp.Or(runtime, harness.ContainerRuntime), progress)
	if err != nil {
		return nil, err
	}
	for _, c := range p.Containers {
		server := servers[c.Node]
		tested := append(programPaths(c), "/opt/antithesis")
		if server.WithoutAssertions, err = findCompiledOut(ctx, c, tested...); err != nil {
			return nil, err
		}
		if server.ToolWithoutAssertions, err = findCompiledOut(ctx, c, "/usr/local/bin"); err != nil {
			return nil, err
		}
		if server.ToolWithoutAssertions == server.WithoutAssertions {
			server.ToolWithoutAssertions = ""
		}
		if server.WithoutAssertions+server.ToolWithoutAssertions != "" {
			servers = withServer(servers, c.Node, server)
		}
	}
	return servers, nil
}

func withServer(servers harness.Servers, node string, server harness.Executable) harness.Servers {
	if servers == nil {
		servers = harness.Servers{}
	}
	servers[node] = server
	return servers
}

// Start starts the project as Compose would, and returns when it is ready for its tests.
func (t *testsTarget) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	env.Runtime = cmp.Or(env.Runtime, harness.ContainerRuntime)
	host, env := hostFor(env)
	p, err := t.place(ctx, env)
	if err != nil {
		return nil, err
	}

	secrets := secret.New(t.SecretVariables()...)
	roles := rolesWithoutClients(p, t.roles, secrets)
	if err := t.observeDependencies(p, t.roles, roles); err != nil {
		return nil, err
	}
	cluster, err := nodes.StartRoles(ctx, host, env, roles)
	return cluster, secrets.Error(explainRefusal(err))
}
