package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/regions"
)

// namesRegion reports whether a selector is "region" or a name such as "r2". A role or one of its nodes with that name takes precedence.
func namesRegion(selector string, roles harness.Roles) bool {
	if !regions.IsSelector(selector) {
		return false
	}
	_, isRole := roles.Named(selector)
	return !isRole && !slices.Contains(roles.Nodes(), selector)
}

// isRegion is namesRegion for a running cluster, whose nodes may have any names.
func (t Targets) isRegion(cluster harness.Cluster) bool {
	return regions.IsSelector(string(t)) && namesRegion(string(t), rolesOf(cluster)) && !slices.Contains(nodeNames(cluster), string(t))
}

// supportsRegion returns an error if a fault cannot select a region.
func supportsRegion(fault string) error {
	if kind := faultname.Kind(fault); hasTrait(kind, refusesRegions) {
		return fmt.Errorf("the fault %s cannot select a region; name the nodes instead, as in %[1]s:n1+n2", kind)
	}
	return nil
}

// CheckRegions returns an error if a fault selects a region that the test does not have. A fault's Supports cannot check that, because
// a cluster does not know its regions.
func CheckRegions(fault harness.Fault, test harness.Test) error {
	selector := selectorOf(fault)
	if !regions.IsSelector(selector) {
		return nil
	}
	about := harness.AboutOf(test.Target)
	mayBeNode := about.Prototype == nil && selector != regions.Any // nothing is known about the cluster until it has started
	if mayBeNode || !namesRegion(selector, about.Roles) {
		return nil
	}

	if err := supportsRegion(fault.Name()); err != nil {
		return err
	}
	if err := needRegion(selector, len(test.Regions.Sizes)); err != nil {
		return fmt.Errorf("cannot inject %s: %w", fault.Name(), err)
	}
	return nil
}

// needRegion returns an error if a run with count regions lacks the region of a selector.
func needRegion(selector string, count int) error {
	switch {
	case count == 0:
		return errors.New("the run has no regions")
	case !regions.Exists(selector, count):
		return fmt.Errorf("unknown region %q (the regions are r1 to %s)", selector, regions.Name(count-1))
	}
	return nil
}

// region returns the nodes, running or not, of the region that the targets select. Without a name, that is a region with a minority of
// the nodes, preferably the leader's.
func (t Targets) region(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) ([]string, error) {
	all := regions.Members(ctx)
	if err := needRegion(string(t), len(all)); err != nil {
		return nil, err
	}
	if t != regions.Any {
		return all[regions.Index(string(t))], nil
	}

	size := len(slices.Concat(all...))
	minorities := slices.DeleteFunc(slices.Clone(all), func(nodes []string) bool { return 2*len(nodes) >= size })
	if len(minorities) == 0 {
		return draw(rng, all), nil
	}
	drawn := draw(rng, minorities)
	if needLeader("", cluster) != nil {
		return drawn, nil
	}

	node, err := leader(ctx, cluster, rng)
	if errors.Is(err, harness.ErrNoCandidate) {
		return drawn, nil
	}
	if err != nil {
		return nil, err
	}
	for _, nodes := range minorities {
		if slices.Contains(nodes, node.Name()) {
			return nodes, nil
		}
	}
	return drawn, nil
}

// chooseRegion is choose for targets that select a region.
func (t Targets) chooseRegion(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, most int) ([]harness.Node, error) {
	nodes, err := t.region(ctx, cluster, rng)
	if err != nil {
		return nil, err
	}
	return AllNodes.choose(ctx, within(cluster, nodes), rng, most)
}

// isolateRegion cuts a region off from the others. Nodes that are down are included, so that they restart on their region's side.
func isolateRegion(ctx context.Context, t Targets, cluster harness.Cluster, rng *rand.Rand) (cut, error) {
	nodes, err := t.region(ctx, cluster, rng)
	if err != nil {
		return cut{}, err
	}
	all := nodeNames(cluster)
	planned := apart(len(all), nodes, without(all, nodes))
	planned.affected = nodes
	return planned, nil
}
