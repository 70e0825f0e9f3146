package program

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/compose/inspect"
	"github.com/capsize-dev/capsize/internal/compose/starterplan"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
	"github.com/capsize-dev/capsize/internal/text/listening"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// recognizeApplication sets the application and its roles, unless the clients connect to a datastore.
func (t *composeTarget) recognizeApplication() {
	declared := t.serving.clients.About().Application
	speaksToDatastore := t.serving.clients.Protocol().Family != nil
	if declared == nil && (speaksToDatastore || len(t.roles) == 1) {
		return
	}
	layout := t.choices.Layout(builtin.Protocols())
	isService := !speaksToDatastore && layout.IsApplication(t.plan)
	if declared == nil && !isService {
		return
	}

	roles := t.choices.ServiceRoles()
	if t.namesFormerRole(roles) {
		roles = t.choices.Roles()
	}
	roles[0].HasLeader = t.roles[0].HasLeader && !isService
	t.roles = roles

	t.application = new(*cmp.Or(declared, &harness.Application{}))
	t.application.Dependencies = layout.Dependencies(roles)
	t.application.Upstreams = layout.Upstreams(roles)
	t.serving.clients.IsApplication = true
}

// nameInFault matches the words of a fault or a trigger, among which are the names of roles.
var nameInFault = regexp.MustCompile(`[\w-]+`)

// namesFormerRole reports whether the plan's faults name a role that the project has only if it is grouped like a datastore, as earlier
// releases did.
func (t *composeTarget) namesFormerRole(services harness.Roles) bool {
	texts := []string{t.plan.Nemesis}
	if info, err := os.Stat(t.plan.ScheduleFile); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
		file, _ := inputfile.Read(t.plan.ScheduleFile, inputfile.MaxSize) // the plan reports a schedule that cannot be read
		texts = append(texts, string(file))
	}
	for _, line := range t.plan.Schedule {
		texts = append(texts, line.Fault, line.When, line.Until)
	}
	return slices.ContainsFunc(nameInFault.FindAllString(strings.Join(texts, " "), -1), func(name string) bool {
		_, wasRole := t.roles.Named(name)
		_, isRole := services.Named(name)
		return wasRole && !isRole
	})
}

// leaderProtocol returns the protocol in which a replicated dependency is asked for its leader.
func leaderProtocol(name string) (nodes.Protocol, error) {
	all := slices.DeleteFunc(slices.Clone(builtin.Protocols()), func(p nodes.Protocol) bool { return !inspect.ReportsLeader(p) })
	return prose.Find("protocol", name, all, func(p nodes.Protocol) string { return p.Name })
}

func checkListeners(listeners []inspect.Listener) error {
	for _, l := range listeners {
		if l.Protocol == "" {
			continue
		}
		if _, err := leaderProtocol(l.Protocol); err != nil {
			return advice.Refuse("cannot ask %s for its leader: %v", l.Node, err).Tryf("remove /%s from %s", l.Protocol, remedy.Set("members"))
		}
	}
	return nil
}

// observeDependencies makes the roles without clients wait for their ports and report their leaders, as far as the plan knows those.
// roles begins with one for each of the members.
func (c composeProject) observeDependencies(p *project.Project, members harness.Roles, roles []nodes.Role) error {
	for i, member := range members {
		role := &roles[i]
		if slices.ContainsFunc(role.Nodes, func(node string) bool { return c.choices.ListenerOf(node).Port == 0 }) {
			continue
		}
		role.Spec.Ready = c.opensItsPort
		if !member.HasLeader {
			continue
		}
		if err := c.reportLeaders(p, role); err != nil {
			return err
		}
	}
	return nil
}

func (c composeProject) opensItsPort(ctx context.Context, n *nodes.Node) error {
	listeners, err := n.Listeners(ctx)
	if port := c.choices.ListenerOf(n.Name()).Port; err == nil && !slices.Contains(listening.Reachable(listeners), port) {
		return fmt.Errorf("it does not listen on port %d", port)
	}
	return err
}

// reportLeaders takes only the requests about replication from a datastore's protocol, so nothing is written beside the application's data.
func (c composeProject) reportLeaders(p *project.Project, role *nodes.Role) error {
	first := c.choices.ListenerOf(role.Nodes[0])
	protocol, err := leaderProtocol(first.Protocol)
	if err != nil {
		return err
	}
	for _, node := range role.Nodes {
		p.Container(node).ClientPort = c.choices.ListenerOf(node).Port
	}

	login := inspect.LoginOf(p, protocol.Family, role.Nodes)
	own := protocol.Spec(nodes.Access{Port: first.Port, User: login.User, Password: login.Password, Database: login.Database})
	role.Spec.Ports = append([]int{first.Port}, own.Ports...)
	role.Spec.Leader = own.Leader
	if len(c.choices.Tests) > 0 { // the version says which known bugs are fixed
		role.Spec.Version = own.Version
	}
	role.Spec.Leaders = func(ctx context.Context, n *nodes.Node) ([]string, error) {
		if own.Leaders != nil {
			if names, err := own.Leaders(ctx, n); err != nil || len(names) > 0 {
				return names, err
			}
		}
		// A primary counts even if it has no replica left, because the application may still be served.
		name, err := own.Leader(ctx, n)
		return strings.Fields(name), err
	}

	switch {
	case own.Rejoined != nil:
		role.Spec.Rejoined = own.Rejoined
	case own.Form != nil: // Current would write to the tables that Form creates
		role.Spec.Rejoined = followsOneLeader(own)
	default:
		role.Spec.Rejoined = own.Current
	}
	return nil
}

// followsOneLeader returns a [nodes.Spec].Rejoined that only asks each node for its leader.
func followsOneLeader(spec nodes.Spec) func(context.Context, *nodes.Cluster) error {
	return func(ctx context.Context, c *nodes.Cluster) error {
		var first string
		for _, n := range c.Members() {
			leader, err := spec.Leader(ctx, n)
			if err != nil {
				return fmt.Errorf("%s: %w", n.Name(), err)
			}
			first = cmp.Or(first, leader)
			if leader != first {
				return fmt.Errorf("%s and %s are both primaries", first, leader)
			}
		}
		return nil
	}
}

// StarterPlan implements [starterplan.Source] from the project's files.
func (c composeProject) StarterPlan() *starterplan.Plan {
	if !c.choices.MayHaveApplication(builtin.Protocols()) {
		return nil
	}
	return &starterplan.Plan{Database: c.choices.SQLService(builtin.Protocols())}
}

// StarterPlan implements [starterplan.Source].
func (t *composeTarget) StarterPlan() *starterplan.Plan {
	if t.application == nil || t.serving.clients.About().Recommended.Workload != template.OnlyRequests {
		return nil
	}
	return &starterplan.Plan{Calls: t.plan.Calls, Database: t.choices.SQLService(builtin.Protocols())}
}
