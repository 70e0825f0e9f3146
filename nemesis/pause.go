package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Pause freezes the processes of nodes until the heal. They keep their memory, connections and ports, and continue as
// if no time had passed. It needs harness.Pauser. The evidence is the state of the processes.
func Pause(targets Targets) harness.Fault { return pause{targets} }

type pause struct{ targets Targets }

func (p pause) Name() string { return "pause:" + string(p.targets) }

func (p pause) Supports(cluster harness.Cluster) error {
	return cmp.Or(supportsPausing(p.Name(), cluster), p.targets.supports(p.Name(), cluster))
}

func supportsPausing(fault string, cluster harness.Cluster) error {
	for _, n := range cluster.Nodes() {
		if able, ok := n.(interface{ CanPause() error }); ok && able.CanPause() != nil {
			return unsupported(fault, fmt.Errorf("%s: %w", n.Name(), able.CanPause()))
		}
	}
	return needNodes[harness.Pauser](fault, cluster)
}

func (p pause) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	return p.injectAt(ctx, cluster, rng, nil)
}

func (p pause) injectAt(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, at *breakpoint) (harness.Injection, error) {
	chosen, err := p.targets.chooseExposed(ctx, cluster, rng, exemption.Pause)
	if err != nil {
		return harness.Injection{}, err
	}
	pause := func(n harness.Node) error { return n.(harness.Pauser).Pause(ctx) }
	paused, err := affect(ctx, chosen, "pause", at.then(ctx, rng, pause), resume)
	if err != nil {
		return harness.Injection{}, err
	}
	injection := harness.Injection{
		Nodes:         names(paused),
		Detail:        prose.And(names(paused)) + " paused",
		Effects:       history.Effects{Pauses: true},
		Prerequisites: onWrites,
		Heal:          func(ctx context.Context) error { return resume(ctx, paused) },
	}
	if allKnown(paused) {
		injection.Evidence = func(ctx context.Context) (harness.Evidence, error) {
			return inState(ctx, paused, harness.Paused)
		}
	}
	return injection, nil
}

// resume resumes the nodes that are still paused.
func resume(ctx context.Context, victims []victim) error {
	resume := func(n harness.Node) error { return n.(harness.Pauser).Resume(ctx) }
	return heal(ctx, victims, harness.Paused, "resume", resume)
}
