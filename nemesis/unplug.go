package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
)

// Unplug cuts the power of nodes: they are killed, and lose their unsynced writes and their /dev/shm. The heal restarts them.
// It needs harness.Killer and harness.DiskForgetter, and uses harness.PowerSwitch if it can. The evidence is that of [Kill], and the
// detail says how much was forgotten, which is nothing if the system had synced it all.
//
// One node alone mostly loses what others still have, so unplug:all is the test.
func Unplug(targets Targets) harness.Fault { return unplug{targets} }

type unplug struct{ targets Targets }

func (u unplug) Name() string { return "unplug:" + string(u.targets) }

func (u unplug) Prepare(env *harness.Env) { env.DisksForget = true }

func (unplug) requirement() requirement { return nodeRequirement(harness.DiskForgetter.CanForget) }

func (u unplug) Supports(cluster harness.Cluster) error {
	return cmp.Or(
		needNodes[harness.Killer](u.Name(), cluster),
		checkRequirement(u, u.targets.scope(cluster)),
		u.targets.supports(u.Name(), cluster),
	)
}

func (u unplug) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	return u.injectAt(ctx, cluster, rng, nil)
}

func (u unplug) injectAt(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, at *breakpoint) (harness.Injection, error) {
	killed, err := kill(u).strike(ctx, cluster, rng, at, powerOff)
	if err != nil {
		return harness.Injection{}, err
	}

	ctx, cancel := uninterrupted(ctx)
	defer cancel()
	var lost atomic.Int64
	err = each(killed, "discard the unsynced writes of", func(n harness.Node) error {
		bytes, err := n.(harness.DiskForgetter).Forget(ctx)
		lost.Add(bytes)
		return err
	})
	if err != nil {
		return harness.Injection{}, undone(ctx, err, func(ctx context.Context) error { return restart(ctx, killed) })
	}

	detail := fmt.Sprintf("lost power, which discarded %s of unsynced writes", harness.Size(lost.Load()))
	if entries := lostEntries(killed); entries > 0 {
		detail += " and " + harness.Counted(entries, "directory change")
	}
	injection := ended(killed, detail)
	injection.Effects.LosesUnsynced = true
	injection.Effects.DiscardedNothing = !slices.ContainsFunc(killed, mayHaveLostChanges)
	return injection, nil
}

func powerOff(ctx context.Context, n harness.Node) error {
	ctx, cancel := uninterrupted(ctx)
	defer cancel()
	if power, ok := n.(harness.PowerSwitch); ok {
		return power.PowerOff(ctx)
	}
	return killNode(ctx, n)
}

// mayHaveLostChanges does not go by the bytes that Forget has counted, because a disk can also lose a rename or a truncation.
func mayHaveLostChanges(v victim) bool {
	disk, canTell := v.Node.(interface{ DiscardedNothing() bool })
	return !canTell || !disk.DiscardedNothing()
}

// lostEntries returns how many changes to directories the nodes have just lost. Only simulated nodes count them.
func lostEntries(victims []victim) (total int) {
	for _, v := range victims {
		if counter, ok := v.Node.(interface{ LostEntries() int }); ok {
			total += counter.LostEntries()
		}
	}
	return total
}
