package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// Wipe kills nodes and empties their disks. The heal restarts them. It needs harness.Killer and harness.DiskWiper. The
// evidence is that of [Kill]; it does not check that the disks are empty.
//
// Most systems do not promise to survive this. Even a single node that forgets its votes and acknowledged entries can
// cost a replicated log acknowledged writes. If a majority loses its disks, acknowledged writes are lost, and a run
// that finds this has not found a bug.
//
// The founder of a cluster that forms by joining is wiped only together with all of its joiners. Otherwise it would found a second
// cluster beside them, which no server can prevent.
func Wipe(targets Targets) harness.Fault { return wipe{targets} }

type wipe struct{ targets Targets }

func (w wipe) Name() string { return "wipe:" + string(w.targets) }

func (wipe) requirement() requirement { return nodeRequirement(harness.DiskWiper.CanWipe) }

func (w wipe) Supports(cluster harness.Cluster) error {
	return cmp.Or(
		needNodes[harness.Killer](w.Name(), cluster),
		checkRequirement(w, w.targets.scope(cluster)),
		w.targets.supports(w.Name(), cluster),
		w.checkFounders(cluster),
	)
}

// Inject first kills all nodes and then empties their disks, so that no node runs while another is wiped.
func (w wipe) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := w.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
	if err != nil {
		return harness.Injection{}, err
	}
	if chosen, err = replaceFounders(ctx, cluster, rng, chosen); err != nil {
		return harness.Injection{}, err
	}

	ctx, cancel := uninterrupted(ctx)
	defer cancel()
	killed, err := affect(ctx, chosen, "kill", func(n harness.Node) error { return n.(harness.Killer).Kill(ctx) }, restart)
	if err != nil {
		return harness.Injection{}, err
	}
	err = each(killed, "erase the disk of", func(n harness.Node) error { return n.(harness.DiskWiper).Wipe(ctx) })
	if err != nil {
		return harness.Injection{}, undone(ctx, err, func(ctx context.Context) error { return restart(ctx, killed) })
	}

	injection := ended(killed, "killed and wiped")
	injection.Effects.ErasesDisks = true
	return injection, nil
}

// joinersOf returns the names of the nodes that join a node's cluster. It returns nil unless the node is a founder.
func joinersOf(cluster harness.Cluster, n harness.Node) []string {
	if founder, ok := n.(interface{ IsFounder() bool }); !ok || !founder.IsFounder() {
		return nil
	}
	group := nodeNames(cluster)
	if roles := rolesOf(cluster); len(roles) > 0 {
		group = roles.Of(n.Name()).Nodes
	}
	return without(group, []string{n.Name()})
}

// checkFounders returns an error if the targets insist on a founder, by its name or as the leader, and leave out one of its joiners.
func (w wipe) checkFounders(cluster harness.Cluster) error {
	var insisted, leaderAmong []string
	if w.targets == Leader {
		leaderAmong = nodeNames(cluster)
	}
	for _, text := range w.targets.named() {
		switch term := parseTerm(text, rolesOf(cluster)); {
		case term.word == Leader:
			leaderAmong = append(leaderAmong, term.nodes...)
		case len(term.nodes) == 1:
			insisted = append(insisted, term.nodes...)
		}
	}

	for _, n := range cluster.Nodes() {
		spared := without(joinersOf(cluster, n), insisted)
		if len(spared) == 0 || !slices.Contains(slices.Concat(insisted, leaderAmong), n.Name()) {
			continue
		}
		return unsupported(w.Name(), fmt.Errorf("it selects the founder %s, which would start a second cluster after losing its disk; "+
			"wipe a joiner instead, as in wipe:%s", n.Name(), spared[0]))
	}
	return nil
}

// replaceFounders replaces each chosen founder by one of its joiners, unless all of those are chosen too.
func replaceFounders(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, chosen []harness.Node) ([]harness.Node, error) {
	var victims []string
	for _, n := range chosen {
		spared := without(joinersOf(cluster, n), names(chosen))
		if len(spared) == 0 {
			victims = append(victims, n.Name())
			continue
		}

		up, err := runningAmong(ctx, cluster, spared)
		if err != nil {
			return nil, err
		}
		if len(up) > 0 {
			victims = append(victims, up[inTurn(ctx, cluster, rng, up)[0]].Name())
		}
	}
	if len(victims) == 0 {
		return nil, fmt.Errorf("%w: only the founder is running, and it is never wiped alone", harness.ErrNoCandidate)
	}
	return nodesNamed(cluster, victims), nil
}
