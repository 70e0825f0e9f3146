package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// role is one entry of a plan's roles. It is a program, which may be an image, or else a built-in target.
type role struct {
	harness.Role
	plan    plans.Plan // with the placeholders of roles filled
	uses    []string   // the roles that those placeholders name
	here    string     // the working directory
	program *target
	// usesAddresses means that its plan has {ip}, for its own nodes or for those of another role.
	usesAddresses bool
	builtIn       containers.Target // if program is nil
	server        builtInServer     // builtIn, with its upgrade if it has one
}

// builtInServer is a built-in target that can be a role.
type builtInServer interface {
	harness.Target
	harness.Installable
	harness.ImageBuilder
	Role(name string, nodeNames []string, env harness.Env) (nodes.Role, error)
}

// The keys of a role that is a built-in target, and the keys of a role that also mean something at the top level.
var (
	builtInKeys = []string{"target", "nodes", "image", "env", "upgrade_to"}
	sharedKeys  = []string{"target", "nodes", "env", "show"}
)

// keysExcept returns the keys of a role that a plan sets, without the allowed ones.
func keysExcept(p plans.Plan, allowed []string) []string {
	return slices.DeleteFunc(p.KeysForRoles(), func(key string) bool { return slices.Contains(allowed, key) })
}

// newRole describes a role of the plan whole. The placeholders of roles stand for the nodes of all.
func newRole(whole plans.Plan, given plans.Role, all harness.Roles) (role, error) {
	p := given.Plan
	isBuiltIn := p.Target != ""
	if err := checkRoleKeys(p); err != nil {
		return role{}, err
	}

	here, err := os.Getwd()
	if err != nil {
		return role{}, err
	}

	r := role{here: here}
	r.Role, _ = all.Named(given.Name)
	p.Nodes = len(r.Nodes)
	p.Runtime = whole.Runtime
	p.Scenario = whole.Scenario // for the files that its commands need
	p.Env = variablesOf(slices.Concat(whole.Env, p.Env))
	p.Show = slices.Concat(whole.Show, p.Show)
	p.Checks = slices.DeleteFunc(slices.Clone(whole.Checks), func(c plans.Check) bool { // for the files that they need
		return !slices.ContainsFunc(r.Nodes, func(node string) bool { return c.RunsOn(node, r.Name) })
	})
	if r.ServesClients {
		p.Workload = whole.Workload
		p.ResolvedWorkload = whole.ResolvedWorkload
		p.Promises = whole.Promises
		p.NoContract = whole.NoContract
	}

	of := newRolePlaceholders(all)
	r.plan = of.fillPlan(p)
	r.uses = of.used
	r.usesAddresses = of.usedAddresses || strings.Contains(strings.Join(r.plan.Env, " "), "{ip}")
	if of.usedAddresses && p.Runtime == harness.ContainerRuntime {
		return r, errNoAddresses
	}

	if err := of.checkSpelling(strings.Join(slices.Concat(r.plan.Run, r.plan.Entrypoint, r.plan.Env), "\n")); err != nil {
		return r, err
	}

	if isBuiltIn {
		return r, r.readBuiltIn(given.Target)
	}

	if r.program, err = newTarget(r.plan, r.Role); err != nil {
		return r, err
	}
	r.HasLeader = r.program.clients.HasLeader()
	return r, nil
}

func checkRoleKeys(p plans.Plan) error {
	switch extra := keysExcept(p, builtInKeys); {
	case p.Nodes < 0:
		return advice.Refuse("invalid node count %d: a role needs at least 1 node", p.Nodes)
	case p.Target != "" && len(extra) > 0:
		return advice.Refuse("the key %q does not apply to the built-in target %s", extra[0], p.Target).
			Try(`remove "` + extra[0] + `" or "target" from the role; a built-in target takes only nodes, image, env and upgrade_to`)
	case p.Target == "" && p.Image == "" && len(p.Run) == 0:
		return advice.Refuse("the role has no server").Try("add run: COMMAND, image: IMAGE or target: TARGET to the role")
	case p.Formed != "" && p.Port == 0 && !(plans.Role{Plan: p}).Speaks():
		return advice.Refuse(`the "formed" script waits until the nodes listen, but the role has no port`).Try("add port: PORT to the role")
	}
	return nil
}

// variablesOf writes NAME as NAME={env:NAME}.
func variablesOf(env []string) []string {
	for i, variable := range env {
		if !strings.Contains(variable, "=") {
			env[i] = variable + "={env:" + variable + "}"
		}
	}
	return env
}

func (r *role) readBuiltIn(found harness.Target) error {
	var isServer bool
	if r.builtIn, isServer = found.(containers.Target); !isServer {
		return advice.Refuse("the target %s cannot be a role, because it is not a server that other programs can connect to", r.plan.Target).
			Tryf("use a datastore such as etcd, redis or postgres: %s", cmdline.New("list", "targets"))
	}
	r.HasLeader = r.builtIn.Spec.Leader != nil
	r.server = r.builtIn
	if r.plan.UpgradeTo != "" {
		upgrading, err := r.builtIn.WithUpgrade(r.plan.UpgradeTo)
		if err != nil {
			return err
		}
		r.server = upgrading.(builtInServer)
	}

	variables := strings.Join(r.plan.Env, "\n")
	if r.plan.Runtime == harness.ContainerRuntime && strings.Contains(variables, "{ip}") {
		return errNoAddresses
	}
	return placeholder.Check(variables)
}

func (r role) target() harness.Target {
	if r.program != nil {
		return r.program
	}
	return r.server
}

// builtInNodes is the default size of a built-in target whose Spec has none. It is the smallest that survives a failure.
const builtInNodes = 3

// defaultNodes returns the size of the role if the plan does not give one.
func (r role) defaultNodes() int {
	if r.program != nil {
		return r.program.About().Recommended.Nodes
	}
	return cmp.Or(r.builtIn.Spec.Nodes, builtInNodes)
}

// nodesRole describes the role's nodes in the runtime of env.
func (r role) nodesRole(env harness.Env) (nodes.Role, error) {
	if r.program != nil {
		env.Nodes = len(r.Nodes)
		all := env.Servers
		env.Servers = harness.Servers{}
		for own, inCluster := range keysOf(r.Name) {
			env.Servers[own] = all[inCluster]
		}
		spec, err := r.program.specFor(env)
		return nodes.Role{Name: r.Name, Nodes: r.Nodes, Spec: spec, ServesClients: r.ServesClients}, err
	}

	env.Image = r.plan.Image
	made, err := r.server.Role(r.Name, r.Nodes, env)
	made.Spec.Processes = withVariables(made.Spec.Processes, r.plan.Env, r.here)
	return made, err
}

// withVariables adds environment variables, which may have placeholders, to the processes of a built-in target.
func withVariables(processes func(nodes.Member) []nodes.Process, variables []string, here string) func(nodes.Member) []nodes.Process {
	return func(m nodes.Member) []nodes.Process {
		all := processes(m)
		for i := range all {
			env := map[string]string{}
			maps.Copy(env, all[i].Env)
			for _, variable := range variables {
				name, value, _ := strings.Cut(variable, "=")
				env[name] = placeholder.Values{Member: m, Here: here}.Fill(value)
			}
			all[i].Env = env
		}
		return all
	}
}

// settleTime is how long a server without a port must run before it counts as ready, and how long a port that Docker publishes must
// keep a connection open.
const settleTime = 250 * time.Millisecond

// silent returns the protocol of a role that does not speak.
func silent(runtime string) nodes.Protocol {
	return nodes.Protocol{Spec: func(a nodes.Access) nodes.Spec {
		if a.Port == 0 {
			return nodes.Spec{Ready: keepsRunning}
		}
		return nodes.Spec{Ready: func(ctx context.Context, n *nodes.Node) error { return accepts(ctx, n, a.Port, runtime) }}
	}}
}

// keepsRunning gives a server the time to reject its arguments.
func keepsRunning(ctx context.Context, n *nodes.Node) error {
	harness.Wait(ctx, settleTime)
	now, err := n.ProcessState(ctx)
	if err == nil && now.State != harness.Running {
		return fmt.Errorf("the server is %s", now.State)
	}
	return err
}

// accepts returns nil if a server listens on the port. Docker accepts every connection, and closes it if the server does not listen.
func accepts(ctx context.Context, n *nodes.Node, port int, runtime string) error {
	conn, err := n.DialPort(ctx, port)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if runtime != harness.ContainerRuntime {
		return nil
	}

	if err := conn.SetReadDeadline(time.Now().Add(settleTime)); err != nil {
		return err
	}
	if _, err := conn.Read(make([]byte, 1)); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("cannot connect to port %d of %s: connection refused or closed at once: %w", port, n.Name(), err)
	}
	return nil
}
