package nemesis

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// Roll is one step of a rolling restart. It is [Stop], but takes the nodes in turn whatever other faults have hit, so that as many strikes
// as there are nodes restart each of them once.
func Roll(targets Targets) harness.Fault { return roll{stop{targets}} }

type roll struct{ stop stop }

func (r roll) Name() string { return "roll:" + string(r.stop.targets) }

// TakesOwnTurns makes harness.Victims count only the earlier strikes with this fault's name.
func (roll) TakesOwnTurns() {}

func (r roll) InjectionTimeout() time.Duration { return r.stop.InjectionTimeout() }

func (r roll) requirement() requirement { return r.stop.requirement() }

func (r roll) Supports(cluster harness.Cluster) error { return r.stop.supportsAs(r.Name(), cluster) }

func (r roll) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	return r.stop.Inject(ctx, cluster, rng)
}
