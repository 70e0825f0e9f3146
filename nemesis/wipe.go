package nemesis

import (
	"cmp"
	"context"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
)

// Wipe kills nodes and empties their disks. The heal restarts them. It needs harness.Killer and harness.DiskWiper. The
// evidence is that of [Kill]; it does not check that the disks are empty.
//
// Most systems do not promise to survive this. Even a single node that forgets its votes and acknowledged entries can
// cost a replicated log acknowledged writes. If a majority loses its disks, acknowledged writes are lost, and a run
// that finds this has not found a bug.
func Wipe(targets Targets) harness.Fault { return wipe{targets} }

type wipe struct{ targets Targets }

func (w wipe) Name() string { return "wipe:" + string(w.targets) }

func (wipe) requirement() requirement { return nodeRequirement(harness.DiskWiper.CanWipe) }

func (w wipe) Supports(cluster harness.Cluster) error {
	return cmp.Or(
		needNodes[harness.Killer](w.Name(), cluster),
		checkRequirement(w, w.targets.scope(cluster)),
		w.targets.supports(w.Name(), cluster),
	)
}

// Inject first kills all nodes and then empties their disks, so that no node runs while another is wiped.
func (w wipe) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	killed, err := kill(w).strike(ctx, cluster, rng, nil)
	if err != nil {
		return harness.Injection{}, err
	}
	err = each(killed, "erase the disk of", func(n harness.Node) error { return n.(harness.DiskWiper).Wipe(ctx) })
	if err != nil {
		return harness.Injection{}, undone(ctx, err, func(ctx context.Context) error { return restart(ctx, killed) })
	}
	return ended(killed, "killed and wiped"), nil
}
