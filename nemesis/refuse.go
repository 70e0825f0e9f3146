package nemesis

import (
	"cmp"
	"context"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
)

// Refuse cuts links between nodes like [Partition], but the sender gets an error immediately: connections are reset and
// new ones refused, as by a firewall that rejects packets. It needs harness.Refuser. The evidence is the number of
// bytes refused. If the cluster implements harness.Prober, probes on these links must be lost too.
func Refuse(shape Shape) harness.Fault { return refuse{shape} }

type refuse struct{ shape Shape }

func (r refuse) Name() string { return "refuse:" + string(r.shape) }

func (refuse) requirement() requirement { return clusterRequirement[harness.Refuser]() }

func (r refuse) Supports(cluster harness.Cluster) error {
	return cmp.Or(checkRequirement(r, cluster), r.shape.supports(r.Name(), cluster))
}

func (r refuse) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	refuser := cluster.(harness.Refuser)
	planned, err := r.shape.plan(ctx, cluster, rng)
	if err != nil {
		return harness.Injection{}, err
	}
	refused := cutter{refuser.Refuse, refuser.Admit, refuser.Traffic, "refuse connections on", "restore", "refused"}
	injection, err := refused.inject(ctx, cluster, planned)
	injection.Effects.Partitions = true
	return injection, err
}
