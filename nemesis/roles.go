package nemesis

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// This file selects nodes in a cluster with roles. A role is treated as a cluster of its own, to which the usual selectors apply.

// InRole returns the targets that a selector, such as [Leader], chooses among the nodes of a role: "db.leader".
func InRole(role string, selector Targets) Targets { return Targets(role + "." + string(selector)) }

// view is a part of a cluster, for selecting nodes. It has none of the cluster's optional interfaces.
type view struct {
	harness.Cluster
	nodes []harness.Node
	roles harness.Roles
}

func (v view) Nodes() []harness.Node    { return v.nodes }
func (v view) viewRoles() harness.Roles { return v.roles }

// ledView is a view that knows its leaders.
type ledView struct {
	view
	led harness.Leaders
}

func (v ledView) Leaders(ctx context.Context) ([]string, error) {
	all, err := v.led.Leaders(ctx)
	return among(all, nodeNames(v)), err
}

// newView returns the cluster as if it had only these nodes, in these roles.
func newView(cluster harness.Cluster, nodes []harness.Node, roles harness.Roles) harness.Cluster {
	v := view{cluster, nodes, roles}
	all := rolesOf(cluster)
	mayLead := func(n harness.Node) bool { return len(all) == 0 || all.Of(n.Name()).HasLeader }
	if led, ok := cluster.(harness.Leaders); ok && slices.ContainsFunc(nodes, mayLead) {
		return ledView{v, led}
	}
	return v
}

func rolesOf(cluster harness.Cluster) harness.Roles {
	if v, ok := cluster.(interface{ viewRoles() harness.Roles }); ok {
		return v.viewRoles()
	}
	return harness.RolesOf(cluster.Nodes())
}

// within returns the named nodes as a cluster without roles.
func within(cluster harness.Cluster, names []string) harness.Cluster {
	return newView(cluster, nodesNamed(cluster, names), nil)
}

// nodesNamed returns nodes in the order of the cluster.
func nodesNamed(cluster harness.Cluster, names []string) []harness.Node {
	return slices.DeleteFunc(slices.Clone(cluster.Nodes()), func(n harness.Node) bool { return !slices.Contains(names, n.Name()) })
}

// among returns the names of all that are also in some.
func among(all, some []string) []string { return without(all, without(all, some)) }

// term is one selector in a cluster with roles: a node (app2), a role (app), or a role and a word (db.leader).
type term struct {
	role  harness.Role // the zero value for a node
	nodes []string     // among which it selects
	word  string       // "" unless a word follows the role
}

// parseTerm reads a term. What is not a role is taken for a node.
func parseTerm(text string, roles harness.Roles) term {
	name, word, _ := strings.Cut(text, ".")
	if role, ok := roles.Named(name); ok {
		return term{role, role.Nodes, word}
	}
	return term{nodes: []string{text}}
}

func (t term) choose(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, most int) ([]string, error) {
	selector := Targets(t.word)
	if selector == "" {
		selector = One
	}
	return chosenNames(ctx, selector, within(cluster, t.nodes), rng, most)
}

// chooseByRole is choose for a cluster with roles.
func (t Targets) chooseByRole(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, most int) ([]harness.Node, error) {
	roles := rolesOf(cluster)
	if t == Minority || t == Majority {
		if role, ok := drawRole(rng, roles, Shape(t).least()); ok {
			t = InRole(role.Name, t)
		}
	}
	if t.named() == nil {
		return t.choose(ctx, within(cluster, nodeNames(cluster)), rng, most)
	}

	var chosen []string
	var missing error
	for _, text := range t.named() {
		names, err := parseTerm(text, roles).choose(ctx, cluster, rng, most-len(chosen))
		if err != nil && !errors.Is(err, harness.ErrNoCandidate) {
			return nil, err
		}
		missing = err
		chosen = append(chosen, without(names, chosen)...)
		if len(chosen) >= most {
			break
		}
	}
	if len(chosen) == 0 {
		return nil, missing
	}
	return nodesNamed(cluster, chosen), nil
}

// replicated reports whether the nodes of a role probably talk to each other. A role that serves clients and has no leader is assumed
// to keep its state in the other roles.
func replicated(role harness.Role) bool { return role.HasLeader || !role.ServesClients }

// drawRole chooses the role for a selector that counts nodes, because a quorum is one of a role and not of the whole cluster. It
// prefers replicated roles, and reports false if no role has enough nodes.
func drawRole(rng *rand.Rand, roles harness.Roles, least int) (harness.Role, bool) {
	large := slices.DeleteFunc(slices.Clone(roles), func(r harness.Role) bool { return len(r.Nodes) < least })
	if slices.ContainsFunc(large, replicated) {
		large = slices.DeleteFunc(large, func(r harness.Role) bool { return !replicated(r) })
	}
	if len(large) == 0 {
		return harness.Role{}, false
	}
	return draw(rng, large), true
}

// scope returns the part of a cluster in which the targets may select. Only its nodes have to support the fault.
func (t Targets) scope(cluster harness.Cluster) harness.Cluster {
	roles := rolesOf(cluster)
	if len(roles) == 0 || t.named() == nil || t.isRegion(cluster) || checkTargets(t, roles) != nil {
		return cluster
	}
	var names []string
	for _, text := range t.named() {
		names = append(names, parseTerm(text, roles).nodes...)
	}
	return within(cluster, names)
}

// fixedNodes returns the nodes, running or not, of targets that leave nothing to choose. It returns nil for other targets.
func (t Targets) fixedNodes(cluster harness.Cluster) []harness.Node {
	if t == AllNodes {
		return cluster.Nodes()
	}
	if t.isRegion(cluster) {
		return nil
	}
	var names []string
	for _, text := range t.named() {
		term := parseTerm(text, rolesOf(cluster))
		if len(term.nodes) > 1 && term.word != string(AllNodes) {
			return nil
		}
		names = append(names, term.nodes...)
	}
	if names == nil {
		return nil
	}
	return nodesNamed(cluster, names)
}

// serving returns the part of a cluster to which clients connect.
func serving(cluster harness.Cluster) harness.Cluster {
	roles := rolesOf(cluster)
	if len(roles) == 0 {
		return cluster
	}
	roles = slices.DeleteFunc(slices.Clone(roles), func(r harness.Role) bool { return !r.ServesClients })
	return newView(cluster, nodesNamed(cluster, roles.Nodes()), roles)
}
