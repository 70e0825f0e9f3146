package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// innerShapes are the shapes that, after a role, cut only the links between the nodes of that role.
var innerShapes = []string{string(MajoritiesRing), string(Bridge), string(OneWay), string(Mixed)}

// planByRole is plan for a cluster with several roles, or for a shape that names a role.
func (s Shape) planByRole(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (cut, error) {
	roles := rolesOf(cluster)
	switch s {
	case Mixed:
		return planMixedByRole(ctx, cluster, rng)
	case OneWay:
		return s.planPlain(ctx, cluster, rng)
	case Minority, Majority, Bridge, MajoritiesRing:
		role, ok := drawRole(rng, roles, s.least())
		if !ok {
			return s.planPlain(ctx, cluster, rng)
		}
		s = Shape(InRole(role.Name, Targets(s)))
	}

	if groups := s.groups(); groups != nil {
		return planGroups(ctx, cluster, rng, groups)
	}
	if t := parseTerm(string(s), roles); slices.Contains(innerShapes, t.word) {
		return Shape(t.word).plan(ctx, within(cluster, t.nodes), rng)
	}
	planned, err := isolate(ctx, Targets(s), cluster, rng)
	if err == nil {
		planned.affected = planned.sides[0]
	}
	return planned, err
}

// planMixedByRole picks a shape that cuts links which are likely to be in use. The first fault of a run isolates a leader, or else
// the role that serves clients.
func planMixedByRole(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (cut, error) {
	able := []Shape{One, OneWay}
	var first Shape
	for _, role := range rolesOf(cluster) {
		whole := Shape(InRole(role.Name, AllNodes))
		able = append(able, whole)
		if replicated(role) && len(role.Nodes) > 1 {
			able = append(able, Shape(InRole(role.Name, Targets(Mixed))))
		}
		if role.ServesClients {
			first = whole
		}
	}
	if Shape(Leader).supports("", cluster) == nil {
		able = append(able, Leader)
		first = Leader
	}

	shape := draw(rng, able)
	if len(harness.Victims(ctx)) == 0 && first != "" {
		shape = first
	}
	planned, err := shape.plan(ctx, cluster, rng)
	if errors.Is(err, harness.ErrNoCandidate) {
		shape = One
		planned, err = shape.plan(ctx, cluster, rng)
	}
	return planned.chosenAs(shape), err
}

// planGroups cuts groups of terms apart. A role stands for those of its nodes that no other term selects, so that db.leader|db cuts the
// leader off from its followers.
func planGroups(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, groups [][]string) (cut, error) {
	roles, all := rolesOf(cluster), nodeNames(cluster)
	sides := make([][]string, len(groups))
	for _, pass := range []groupPass{namedNodes, selectedNodes, wholeRoles} {
		for i, group := range groups {
			for _, text := range group {
				t := parseTerm(text, roles)
				if passOf(t) != pass {
					continue
				}
				nodes, err := t.nodes, error(nil)
				if pass == selectedNodes {
					nodes, err = t.choose(ctx, cluster, rng, len(all))
				}
				if err != nil {
					return cut{}, err
				}
				sides[i] = append(sides[i], without(nodes, slices.Concat(sides...))...)
			}
		}
	}

	for i, side := range sides {
		if len(side) == 0 {
			return cut{}, fmt.Errorf("%w: no node is left for the group %s", harness.ErrNoCandidate, Groups(groups[i]))
		}
		sides[i] = among(all, side)
	}
	planned := apart(len(all), sides...)
	planned.affected = affectedBy(sides, roles)
	return planned, nil
}

// groupPass is the order in which the terms of a partition claim their nodes: the most specific ones first.
type groupPass int

const (
	namedNodes groupPass = iota
	selectedNodes
	wholeRoles
)

func passOf(t term) groupPass {
	switch {
	case t.role.Name == "":
		return namedNodes
	case t.word == "" || t.word == string(AllNodes):
		return wholeRoles
	}
	return selectedNodes
}

// affectedBy returns the nodes of all sides, except the majority of each role that the partition splits.
func affectedBy(sides [][]string, roles harness.Roles) []string {
	var affected []string
	for _, side := range sides {
		for _, node := range side {
			peers := roles.Of(node).Nodes
			together := len(among(peers, side))
			isSplit := together < len(among(peers, slices.Concat(sides...)))
			if !isSplit || 2*together <= len(peers) {
				affected = append(affected, node)
			}
		}
	}
	return affected
}
