package inspect

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Layout says how the members of a project use each other. It follows from the plan and the project's files alone, so that an inspection,
// its runs and their replays agree.
type Layout struct {
	references
	choices    Choices
	datastores []nodes.Protocol
	members    []*project.Container
	front      []*project.Container // those that handle the clients' requests, which a proxy may pass on to them
}

// Layout needs choices with the members and the nodes of Connect.
func (c Choices) Layout(datastores []nodes.Protocol) Layout {
	l := Layout{references: referencesIn(c.project), choices: c, datastores: datastores}
	l.members = c.containers(c.Members)
	l.front = c.containers(c.Connect)
	if behind := l.behind(l.front); isProxy(l.front[0]) && len(behind) > 0 {
		l.front = behind
	}
	return l
}

func (c Choices) containers(nodeNames []string) (all []*project.Container) {
	for _, node := range nodeNames {
		all = append(all, c.project.Container(node))
	}
	return all
}

// behind returns the members to which some proxies pass requests on.
func (l Layout) behind(proxies []*project.Container) []*project.Container {
	candidates := filter(l.members, func(c *project.Container) bool { return !isProxy(c) })
	candidates = prefer(candidates, func(c *project.Container) bool { return l.anyUses(proxies, c) })
	return prefer(candidates, func(c *project.Container) bool { return !l.anyUses(candidates, c) })
}

// prefer returns the elements that match, or all if none does.
func prefer[T any](all []T, matches func(T) bool) []T {
	if matching := filter(all, matches); len(matching) > 0 {
		return matching
	}
	return all
}

// IsApplication reports whether clients that do not speak the protocol of a known datastore reach a service with dependencies. Servers
// that replicate among themselves are a datastore, whatever else they use.
func (l Layout) IsApplication(p plans.Plan) bool {
	isProduct := len(p.Client) > 0 && isDatastoreImage(l.front[0], l.datastores)
	return !isProduct && p.Leader == "" && !l.hasPeers() && l.hasBackend()
}

// hasPeers reports whether the front servers are configured with each other's names.
func (l Layout) hasPeers() bool {
	for _, c := range l.front {
		for _, other := range l.members {
			areConnected := slices.Contains(l.choices.Connect, c.Node) && slices.Contains(l.choices.Connect, other.Node)
			if (areAlike(c, other) || areConnected) && (l.names(c, other) || l.names(other, c)) {
				return true
			}
		}
	}
	return false
}

// hasBackend reports whether the front servers need another member.
func (l Layout) hasBackend() bool {
	return slices.ContainsFunc(l.members, func(c *project.Container) bool {
		switch {
		case slices.Contains(l.front, c), areAlike(c, l.front[0]), isProxy(c), isNamed(c, project.ToolProducts):
			return false
		case l.anyUses(l.front, c):
			return true
		case l.usesAny(c, l.front): // a sidecar
			return false
		}
		// Its address may be in the application's code.
		return l.anyUses(l.members, c) || isDatastoreImage(c, l.datastores) || l.hasOwnVolume(c)
	})
}

func (l Layout) hasOwnVolume(c *project.Container) bool {
	return slices.ContainsFunc(c.Mounts, func(own project.Mount) bool {
		users := filter(l.members, func(other *project.Container) bool {
			return slices.ContainsFunc(other.Mounts, func(m project.Mount) bool { return m.Store == own.Store })
		})
		return own.Store.Kind == project.Volume && len(users) == 1
	})
}

// Dependencies returns the names of those roles of an application that other services use, or may use.
func (l Layout) Dependencies(roles harness.Roles) (names []string) {
	// Every request notices a failure of the service behind a proxy, which says nothing about how well the requests test what it needs.
	isBackend := func(role harness.Role) bool { return !slices.Contains(l.front, l.project.Container(role.Nodes[0])) }
	for _, role := range prefer(l.used(roles[1:]), isBackend) {
		names = append(names, role.Name)
	}
	return names
}

// Upstreams returns the names of the roles that other services use, but that are no dependencies: the service behind a proxy, and an
// entry point that a worker calls.
func (l Layout) Upstreams(roles harness.Roles) (names []string) {
	isCalled := func(c *project.Container) bool {
		return slices.ContainsFunc(l.members, func(user *project.Container) bool { return !areAlike(user, c) && l.names(user, c) })
	}
	if entry := roles[0]; slices.ContainsFunc(l.choices.containers(entry.Nodes), isCalled) {
		names = append(names, entry.Name)
	}

	dependencies := l.Dependencies(roles)
	for _, role := range l.used(roles[1:]) {
		if !slices.Contains(dependencies, role.Name) {
			names = append(names, role.Name)
		}
	}
	return names
}

// used returns the roles that are not workers.
func (l Layout) used(roles harness.Roles) harness.Roles {
	return filter(roles, func(role harness.Role) bool {
		return slices.ContainsFunc(l.choices.containers(role.Nodes), l.mayBeUsed)
	})
}

// mayBeUsed is false only for a member that nobody refers to. That is a frontend or a dashboard if it uses the entry point. It is a worker if
// it has no port, and uses others or is the application's own program.
func (l Layout) mayBeUsed(c *project.Container) bool {
	if !l.anyUses(l.members, c) && l.usesAny(c, l.front) && !isDatastoreImage(c, l.datastores) {
		return false
	}
	if l.choices.ListenerOf(c.Node).Port != 0 {
		return true
	}
	if l.anyUses(l.members, c) || len(c.Ports) > 0 {
		return true
	}
	if isDatastoreImage(c, l.datastores) && !runsOnlyClients(c) {
		return true
	}
	return !l.usesAny(c, l.members) && !shareImage(c, l.front[0])
}
