package nemesis

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
)

type faultClassKey struct{}

// exposed returns the part of a cluster among which a fault of some class may select. A node that is exempt stays if the selector names
// it or its role. The context tells the steps of the selection that this has been decided.
//
// [Targets.choose] assumes the class exemption.Kill, so only the faults of other classes call this.
func exposed(ctx context.Context, cluster harness.Cluster, class exemption.Set, selector string) (context.Context, harness.Cluster) {
	hasExemptions := func(n harness.Node) bool { return exemptionsOf(n) != 0 }
	if !slices.ContainsFunc(cluster.Nodes(), hasExemptions) || ctx.Value(faultClassKey{}) != nil {
		return ctx, cluster
	}

	roles := slices.Clone(rolesOf(cluster))
	named := strings.FieldsFunc(selector, func(r rune) bool { return strings.ContainsRune("+,|.", r) })
	nodes := slices.DeleteFunc(slices.Clone(cluster.Nodes()), func(n harness.Node) bool {
		return exemptionsOf(n).Has(class) && !slices.Contains(named, n.Name()) && !slices.Contains(named, roles.Of(n.Name()).Name)
	})
	for i := range roles {
		roles[i].Nodes = among(roles[i].Nodes, names(nodes))
	}
	roles = slices.DeleteFunc(roles, func(r harness.Role) bool { return len(r.Nodes) == 0 })
	return context.WithValue(ctx, faultClassKey{}, class), newView(cluster, nodes, roles)
}

// chooseExposed is choose for a fault of any class.
func (t Targets) chooseExposed(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, class exemption.Set) ([]harness.Node, error) {
	ctx, cluster = exposed(ctx, cluster, class, string(t))
	return t.choose(ctx, cluster, rng, len(cluster.Nodes()))
}

func exemptionsOf(n harness.Node) exemption.Set {
	if holder, mayBeExempt := n.(exemption.Holder); mayBeExempt {
		return holder.Exemptions()
	}
	return 0
}
