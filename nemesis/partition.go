package nemesis

import (
	"cmp"
	"context"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
)

// Partition cuts links between nodes. Data sent on a cut link is held, and no connection is reset. It needs
// harness.Network. The evidence is the number of bytes held on the cut links. If the cluster implements harness.Prober,
// probes on these links must be lost too.
func Partition(shape Shape) harness.Fault { return partition{shape} }

type partition struct{ shape Shape }

func (p partition) Name() string { return "partition:" + string(p.shape) }

func (p partition) Supports(cluster harness.Cluster) error {
	return cmp.Or(need[harness.Network](p.Name(), cluster), p.shape.supports(p.Name(), cluster))
}

func (p partition) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	network := cluster.(harness.Network)
	planned, err := p.shape.plan(ctx, cluster, rng)
	if err != nil {
		return harness.Injection{}, err
	}
	held := cutter{network.Cut, network.Mend, network.Traffic, "block", "restore", "blocked"}
	injection, err := held.inject(ctx, cluster, planned)
	injection.Effects.Partitions = true
	return injection, err
}
