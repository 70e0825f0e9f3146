package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Reset resets the open connections between the nodes and all others, once. The nodes can connect again immediately, so
// there is nothing to heal. It needs harness.Shaper. The evidence is the number of connections that were reset.
func Reset(targets Targets) harness.Fault { return reset{targets} }

type reset struct{ targets Targets }

func (r reset) Name() string { return "reset:" + string(r.targets) }

func (r reset) Supports(cluster harness.Cluster) error {
	return supportsShaping(r.Name(), r.targets, cluster, harness.Shaping{Reset: true})
}

func (r reset) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	hit, err := shape(ctx, cluster, rng, r.targets, harness.Shaping{Reset: true})
	if err != nil {
		return harness.Injection{}, err
	}
	return harness.Injection{
		Nodes:         hit.nodes,
		Detail:        "connections reset on " + prose.And(hit.nodes),
		Prerequisites: onWrites,
		Heal:          func(context.Context) error { return nil },
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			n, err := hit.since(ctx, func(t harness.Traffic) int64 { return t.Resets })
			text := fmt.Sprintf("The fault reset %s on %s.", prose.CountOrNo(int(n), "connection"), prose.Counted(len(hit.links), "link"))
			return harness.Evidence{TookEffect: n > 0, Text: text}, err
		},
	}, nil
}
