package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The time between two steps, and the limit for all cuts or all mends. Together they stay well below the time limit of
// a fault.
const (
	swizzleStep = 300 * time.Millisecond
	swizzleAll  = 4 * time.Second
)

// Swizzle cuts nodes off from all others one after another, and mends them one after another in a different order, like
// the swizzle-clog of FoundationDB and Jepsen. After each step another set of nodes can communicate. It chooses between
// a minority and all of the nodes, and both orders, at random. It needs harness.Network. The evidence is that of
// [Partition].
func Swizzle() harness.Fault { return swizzle{} }

type swizzle struct{}

func (swizzle) Name() string { return "swizzle" }

func (s swizzle) Supports(cluster harness.Cluster) error {
	return cmp.Or(need[harness.Network](s.Name(), cluster), needSize(s.Name(), 2, cluster))
}

func (s swizzle) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	network := cluster.(harness.Network)
	_, candidates := exposed(ctx, cluster, exemption.Network, "")
	order, err := swizzleOrder(ctx, candidates, rng)
	if err != nil {
		return harness.Injection{}, err
	}
	all, back := nodeNames(candidates), anotherOrder(rng, order)
	planned := isolated(all, order)
	planned.detail = fmt.Sprintf("isolated %s, then reconnected %s", prose.And(order), prose.And(back))
	pace := replay.Rand(rng.Uint64(), rng.Uint64())
	inSteps := cutter{
		cut:     func(ctx context.Context, _ []harness.Link) error { return cutOneByOne(ctx, network, all, order, pace) },
		mend:    func(ctx context.Context, _ []harness.Link) error { return mendOneByOne(ctx, network, all, back, pace) },
		traffic: network.Traffic, verb: "block", undo: "restore", kept: "blocked",
	}
	return inSteps.inject(ctx, cluster, planned)
}

// swizzleOrder chooses the nodes to cut off and their order: between a minority and all of the nodes that run.
func swizzleOrder(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) ([]string, error) {
	up, err := running(ctx, cluster)
	if err != nil {
		return nil, err
	}
	if len(up) < 2 {
		return nil, tooFewToPartition(len(up))
	}
	least := min(max((len(cluster.Nodes())-1)/2, 1), len(up))
	some := rng.Perm(len(up))[:least+rng.IntN(len(up)-least+1)]
	order := make([]string, len(some))
	for i, at := range some {
		order[i] = up[at].Name()
	}
	return order, nil
}

// isolated returns the cut after the last step: each of the given nodes is alone, and the others are together.
func isolated(all, alone []string) cut {
	var groups [][]string
	for _, name := range all {
		if slices.Contains(alone, name) {
			groups = append(groups, []string{name})
		}
	}
	if rest := without(all, alone); len(rest) > 0 {
		groups = append(groups, rest)
	}
	return apart(len(all), groups...)
}

// anotherOrder returns the names in a random order, different from the given one if there are two or more.
func anotherOrder(rng *rand.Rand, order []string) []string {
	other := shuffled(rng, order)
	if slices.Equal(other, order) {
		other = append(other[1:], other[0])
	}
	return other
}

func swizzlePace(rng *rand.Rand, steps int) time.Duration {
	return jittered(rng, min(swizzleStep, swizzleAll/time.Duration(steps)))
}

// cutOneByOne cuts nodes off in the given order. If that fails or ctx ends, it mends those it has cut off.
func cutOneByOne(ctx context.Context, network harness.Network, all, order []string, pace *rand.Rand) error {
	for i, name := range order {
		err := network.Cut(ctx, around(all, []string{name}))
		if err == nil && i+1 < len(order) && !harness.Wait(ctx, swizzlePace(pace, len(order))) {
			err, i = ctx.Err(), i+1
		}
		if err != nil {
			return undone(ctx, fmt.Errorf("isolate %s: %w", name, err), func(ctx context.Context) error {
				var failed []error
				for _, done := range order[:i] {
					failed = append(failed, network.Mend(ctx, around(all, []string{done})))
				}
				return errors.Join(failed...)
			})
		}
	}
	return nil
}

// mendOneByOne mends nodes in the given order. It continues after an error, and no longer waits between steps when ctx
// has ended.
func mendOneByOne(ctx context.Context, network harness.Network, all, order []string, pace *rand.Rand) error {
	var failed []error
	for i, name := range order {
		if i > 0 {
			harness.Wait(ctx, swizzlePace(pace, len(order)))
		}
		if err := network.Mend(ctx, around(all, []string{name})); err != nil {
			failed = append(failed, fmt.Errorf("reconnect %s: %w", name, err))
		}
	}
	return errors.Join(failed...)
}
