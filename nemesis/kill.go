package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Kill kills the processes of nodes without warning, all at the same time. The heal restarts them with the data on
// their disks. It needs harness.Killer. The evidence is that the processes are dead before the heal and have other ids
// after it.
func Kill(targets Targets) harness.Fault { return kill{targets} }

type kill struct{ targets Targets }

func (k kill) Name() string { return "kill:" + string(k.targets) }

func (k kill) Supports(cluster harness.Cluster) error {
	return cmp.Or(needNodes[harness.Killer](k.Name(), cluster), k.targets.supports(k.Name(), cluster))
}

func (k kill) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	return k.injectAt(ctx, cluster, rng, nil)
}

func (k kill) injectAt(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, at *breakpoint) (harness.Injection, error) {
	killed, err := k.strike(ctx, cluster, rng, at, killNode)
	if err != nil {
		return harness.Injection{}, err
	}
	return ended(killed, "killed"), nil
}

func killNode(ctx context.Context, n harness.Node) error { return n.(harness.Killer).Kill(ctx) }

// strike chooses nodes and kills them with end, at the breakpoint if there is one.
func (k kill) strike(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, at *breakpoint,
	end func(context.Context, harness.Node) error,
) ([]victim, error) {
	chosen, err := k.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
	if err != nil {
		return nil, err
	}
	kill := func(n harness.Node) error { return end(ctx, n) }
	return affect(ctx, chosen, "kill", at.then(ctx, rng, kill), restart)
}

// ended returns the injection for nodes that stay dead until the heal restarts them.
func ended(victims []victim, how string) harness.Injection {
	injection := harness.Injection{
		Nodes:         names(victims),
		Detail:        prose.And(names(victims)) + " " + how,
		Effects:       history.Effects{Restarts: true},
		Prerequisites: onStoredData,
		Heal:          func(ctx context.Context) error { return restart(ctx, victims) },
	}
	if allKnown(victims) {
		injection.Evidence = func(ctx context.Context) (harness.Evidence, error) {
			return inState(ctx, victims, harness.Dead)
		}
		injection.EvidenceAfterHeal = func(ctx context.Context) (harness.Evidence, error) { return otherProcess(ctx, victims) }
	}
	return injection
}

// restart restarts the nodes that are still dead.
func restart(ctx context.Context, victims []victim) error {
	restart := func(n harness.Node) error { return n.(harness.Killer).Restart(ctx) }
	return heal(ctx, victims, harness.Dead, "restart", restart)
}

// otherProcess returns the evidence that no node has the same process as before.
func otherProcess(ctx context.Context, victims []victim) (harness.Evidence, error) {
	proof := harness.Evidence{TookEffect: true}
	var changes, sentences []string
	for _, victim := range victims {
		v, _, err := processState(ctx, victim.Node)
		if err != nil {
			return harness.Evidence{}, err
		}
		if v.PID == victim.before.PID {
			proof.TookEffect = false
			sentences = append(sentences, fmt.Sprintf("Node %s still had pid %d after the heal.", victim.Name(), v.PID))
			continue
		}
		changes = append(changes, fmt.Sprintf("from %d to %d on %s", victim.before.PID, v.PID, victim.Name()))
	}

	if len(changes) > 0 {
		sentences = append(sentences, "The restart changed the pid "+prose.And(changes)+".")
	}
	proof.Text = strings.Join(sentences, " ")
	return proof, nil
}
