package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Unplug cuts the power of nodes: they are killed, and lose their unsynced writes and their /dev/shm. The heal restarts them.
// It needs harness.Killer and harness.DiskForgetter, and uses harness.PowerSwitch if it can. The evidence is that of [Kill], and the
// detail says how much was forgotten, which is nothing if the system had synced it all.
//
// One node alone mostly loses what others still have, so unplug:all is the test.
func Unplug(targets Targets) harness.Fault { return unplug{targets: targets} }

// freezeAndUnplug is [Unplug] for a machine that hangs and is then reset. Its kernel acknowledges requests that the server never reads, so
// their senders have nothing to retransmit, and only a timeout of their own ends their wait.
func freezeAndUnplug(targets Targets) harness.Fault {
	return unplug{targets: targets, freezesFirst: true}
}

// freezeTime lets the requests of a service that polls once a second arrive.
const freezeTime = 2 * time.Second

const frozenArgument = "frozen"

type unplug struct {
	targets      Targets
	freezesFirst bool
}

// parseUnplug reads TARGETS or TARGETS:frozen.
func parseUnplug(arg string) (harness.Fault, error) {
	parseFrozen := func(text string) (bool, error) {
		if text != frozenArgument {
			return false, fmt.Errorf("unexpected argument %q: expected %s, or call sites such as @any", text, frozenArgument)
		}
		return true, nil
	}
	return onAmount(func(t Targets, isFrozen bool) harness.Fault { return unplug{t, isFrozen} }, parseFrozen)(arg)
}

func (u unplug) Name() string {
	if u.freezesFirst {
		return "unplug:" + string(u.targets) + ":" + frozenArgument
	}
	return "unplug:" + string(u.targets)
}

func (u unplug) Prepare(env *harness.Env) { env.DisksForget = true }

func (unplug) requirement() requirement { return nodeRequirement(harness.DiskForgetter.CanForget) }

func (u unplug) Supports(cluster harness.Cluster) error {
	var cannotFreeze error
	if u.freezesFirst {
		cannotFreeze = supportsPausing(u.Name(), cluster)
	}
	return cmp.Or(
		needNodes[harness.Killer](u.Name(), cluster),
		checkRequirement(u, u.targets.scope(cluster)),
		cannotFreeze,
		u.targets.supports(u.Name(), cluster),
	)
}

func (u unplug) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	return u.injectAt(ctx, cluster, rng, nil)
}

func (u unplug) injectAt(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, at *breakpoint) (harness.Injection, error) {
	end := powerOff
	if u.freezesFirst {
		end = freezeAndPowerOff
	}
	killed, err := kill{u.targets}.strike(ctx, cluster, rng, at, end)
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

	detail := fmt.Sprintf("lost power, which discarded %s of unsynced writes", prose.Size(lost.Load()))
	if u.freezesFirst {
		detail = "froze for " + prose.HowLong(freezeTime) + " and " + detail
	}
	if entries := lostEntries(killed); entries > 0 {
		detail += " and " + prose.Counted(entries, "directory change")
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

// freezeAndPowerOff cuts the power even if the pause has failed, because nothing would resume a node that it has left frozen.
func freezeAndPowerOff(ctx context.Context, n harness.Node) error {
	err := n.(harness.Pauser).Pause(ctx)
	if err == nil {
		harness.Wait(ctx, freezeTime)
	}
	return errors.Join(err, powerOff(ctx, n))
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
