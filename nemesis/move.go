package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Move kills nodes, and the heal restarts them at other IP addresses, as when a container is recreated or a pod is rescheduled. They keep
// their names and their disks. Until the heal, their names do not resolve. It needs the nodes of package targets/nodes, and is not
// supported for nodes that are configured by address. The evidence is that of [Kill], and the addresses of the nodes' interfaces.
//
// A cluster often survives the move of one node, which calls its peers itself, so move:all is the harder test.
func Move(targets Targets) harness.Fault { return move{targets} }

type move struct{ targets Targets }

func (m move) Name() string { return "move:" + string(m.targets) }

func (move) Prepare(env *harness.Env) { env.NodesMove = true }

func (move) requirement() requirement {
	return nodeRequirement(func(n harness.MovableNode) error {
		_, err := n.Mover()
		return err
	})
}

func (m move) Supports(cluster harness.Cluster) error {
	return cmp.Or(
		needNodes[harness.Killer](m.Name(), cluster),
		checkRequirement(m, m.targets.scope(cluster)),
		m.targets.supports(m.Name(), cluster),
	)
}

func (m move) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	killed, err := kill(m).strike(ctx, cluster, rng, nil, killNode)
	if err != nil {
		return harness.Injection{}, err
	}
	heal := func(ctx context.Context) error { return arriveAndRestart(ctx, killed) }

	// An address that has changed stays changed, so the end of the load must not keep the fault from being recorded.
	ctx, cancel := uninterrupted(ctx)
	defer cancel()
	before, err := addressesOf(ctx, killed)
	if err == nil {
		err = eachMover(killed, "change the address of", func(m harness.NodeMover) error { return m.Depart(ctx) })
	}
	if err != nil {
		return harness.Injection{}, undone(ctx, err, heal)
	}

	injection := ended(killed, "killed and moved to a new address")
	injection.Effects.Moves = true
	injection.Heal = heal
	injection.EvidenceAfterHeal = func(ctx context.Context) (harness.Evidence, error) { return otherAddress(ctx, killed, before) }
	return injection, nil
}

// arriveAndRestart publishes all names before any node restarts, because a server may resolve those of its peers only at its start.
func arriveAndRestart(ctx context.Context, victims []victim) error {
	err := eachMover(victims, "publish the address of", func(m harness.NodeMover) error { return m.Arrive(ctx) })
	return errors.Join(err, restart(ctx, victims))
}

func eachMover(victims []victim, verb string, do func(harness.NodeMover) error) error {
	return each(victims, verb, func(n harness.Node) error {
		mover, err := n.(harness.MovableNode).Mover()
		if err != nil {
			return err
		}
		return do(mover)
	})
}

func addressesOf(ctx context.Context, victims []victim) ([]netip.Addr, error) {
	nodes := make([]harness.Node, len(victims))
	for i, v := range victims {
		nodes[i] = v.Node
	}
	return asked(nodes, "address", func(n harness.Node) (netip.Addr, error) {
		mover, err := n.(harness.MovableNode).Mover()
		if err != nil {
			return netip.Addr{}, err
		}
		return mover.Address(ctx)
	})
}

// otherAddress returns the evidence that every node has another process and another address than before.
func otherAddress(ctx context.Context, victims []victim, before []netip.Addr) (harness.Evidence, error) {
	proof, err := otherProcess(ctx, victims)
	if err != nil {
		return harness.Evidence{}, err
	}
	after, err := addressesOf(ctx, victims)
	if err != nil {
		return harness.Evidence{}, err
	}

	var changes []string
	sentences := []string{proof.Text}
	for i, v := range victims {
		if after[i] == before[i] {
			proof.TookEffect = false
			sentences = append(sentences, fmt.Sprintf("Node %s still had the address %s after the heal.", v.Name(), after[i]))
			continue
		}
		changes = append(changes, fmt.Sprintf("from %s to %s on %s", before[i], after[i], v.Name()))
	}
	if len(changes) > 0 {
		sentences = append(sentences, "The address changed "+prose.And(changes)+".")
	}
	proof.Text = strings.Join(sentences, " ")
	return proof, nil
}
