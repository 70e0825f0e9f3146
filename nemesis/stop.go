package nemesis

import (
	"cmp"
	"context"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Stop asks the processes of nodes to exit, as an operator would. The heal restarts them with the data on their disks.
// The detail names the nodes that did not exit in time and were killed.
// It needs harness.Stopper, and harness.Killer for the restart. The evidence is that of [Kill].
func Stop(targets Targets) harness.Fault { return stop{targets} }

type stop struct{ targets Targets }

func (s stop) Name() string { return "stop:" + string(s.targets) }

func (stop) requirement() requirement { return nodeRequirement[harness.Stopper](nil) }

func (s stop) Supports(cluster harness.Cluster) error { return s.supportsAs(s.Name(), cluster) }

func (s stop) supportsAs(fault string, cluster harness.Cluster) error {
	return cmp.Or(
		s.requirement().checkCluster(fault, cluster),
		needNodes[harness.Killer](fault, cluster),
		s.targets.supports(fault, cluster),
	)
}

// InjectionTimeout leaves a service the grace period of its Compose file.
func (stop) InjectionTimeout() time.Duration { return longestGracePeriod }

// longestGracePeriod is far above the periods that projects commonly set. A service that ignores its stop signal for longer fails the run.
const longestGracePeriod = 15 * time.Minute

func (s stop) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := s.targets.chooseExposed(ctx, cluster, rng, exemption.Stop)
	if err != nil {
		return harness.Injection{}, err
	}
	terminate := func(n harness.Node) error { return n.(harness.Stopper).Terminate(ctx) }
	stopped, err := affect(ctx, chosen, "stop", terminate, restart)
	if err != nil {
		return harness.Injection{}, err
	}
	injection := ended(stopped, "stopped")
	injection.Effects.Stops = true
	injection.Detail = describeStop(ctx, stopped)
	return injection, nil
}

// describeStop says which nodes exited after their stop signal, and which had to be killed.
func describeStop(ctx context.Context, victims []victim) string {
	var exited, killed, parts []string
	for _, v := range victims {
		if now, _, err := processState(ctx, v.Node); err == nil && now.Forced {
			killed = append(killed, v.Name())
		} else {
			exited = append(exited, v.Name())
		}
	}

	if len(killed) > 0 {
		parts = append(parts, prose.And(killed)+" killed after the graceful shutdown timed out")
	}
	if len(exited) > 0 {
		parts = append(parts, prose.And(exited)+" stopped")
	}
	return strings.Join(parts, ", ")
}
