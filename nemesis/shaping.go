package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// shaped is the links that a fault has shaped, and their counters before.
type shaped struct {
	harness.Shaper
	nodes  []string
	links  []harness.Link
	before map[harness.Link]harness.Traffic
}

// since returns by how much a counter has grown since, summed over the links.
func (h shaped) since(ctx context.Context, counter func(harness.Traffic) int64) (int64, error) {
	now, err := h.Traffic(ctx)
	var sum int64
	for _, l := range h.links {
		sum += max(counter(now[l])-counter(h.before[l]), 0)
	}
	return sum, err
}

// around returns all links from and to some of the nodes.
func around(all, some []string) []harness.Link {
	return slices.DeleteFunc(between(all, all), func(l harness.Link) bool {
		return !slices.Contains(some, l.From) && !slices.Contains(some, l.To)
	})
}

// shape chooses nodes and shapes all links from and to them.
func shape(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, targets Targets, s harness.Shaping,
) (hit shaped, err error) {
	all := nodeNames(cluster)
	hit.Shaper = harness.ShaperOf(ctx, cluster)
	if hit.nodes, err = chosenNames(ctx, targets, cluster, rng, len(all)); err != nil {
		return shaped{}, err
	}
	hit.links = around(all, hit.nodes)
	if hit.before, err = hit.Traffic(ctx); err != nil {
		return shaped{}, fmt.Errorf("cannot read link traffic counters: %w", err)
	}
	if err := hit.Shape(ctx, hit.links, s); err != nil {
		return shaped{}, fmt.Errorf("cannot apply traffic shaping to %s: %w", harness.Counted(len(hit.links), "link"), err)
	}
	return hit, nil
}

// lasting is a fault that shapes the links of nodes until the heal. The evidence is what was lost or delivered late.
type lasting struct {
	targets Targets
	name    string
	shaping harness.Shaping
	done    string // for Injection.Detail, after the names of the nodes: "slowed by 200 ms"
}

func (l lasting) Name() string { return l.name }

func (l lasting) Supports(cluster harness.Cluster) error {
	return supportsShaping(l.name, l.targets, cluster, l.shaping)
}

func (l lasting) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	hit, err := shape(ctx, cluster, rng, l.targets, l.shaping)
	if err != nil {
		return harness.Injection{}, err
	}
	links := harness.Counted(len(hit.links), "link")
	return harness.Injection{
		Nodes:         hit.nodes,
		Detail:        prose.And(hit.nodes) + " " + l.done,
		Prerequisites: onWrites,
		Heal: func(ctx context.Context) error {
			return onLinks(ctx, "remove traffic shaping from", hit.links, hit.Unshape)
		},
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			counter, seen := func(t harness.Traffic) int64 { return t.Delayed }, "delayed"
			if l.shaping.Loss > 0 {
				counter, seen = func(t harness.Traffic) int64 { return t.Lost }, "dropped"
			}
			n, err := hit.since(ctx, counter)
			if n == 0 {
				return harness.Evidence{Text: fmt.Sprintf("The fault %s no traffic on %s.", seen, links)}, err
			}
			return harness.Evidence{TookEffect: true, Text: fmt.Sprintf("The fault %s %s of traffic on %s.", seen, harness.Size(n), links)}, err
		},
	}, nil
}

// withAmount returns the name of a fault that takes an amount, without it if it is the usual one.
func withAmount(kind string, targets Targets, amount, usual string) string {
	if amount == usual {
		return kind + ":" + string(targets)
	}
	return kind + ":" + string(targets) + ":" + amount
}

// supportsShaping returns an error if the links of these nodes cannot be shaped like this.
func supportsShaping(name string, targets Targets, cluster harness.Cluster, s harness.Shaping) error {
	if err := need[harness.Shaper](name, cluster); err != nil {
		return err
	}
	if err := cluster.(harness.Shaper).CanShape(s); err != nil {
		return unsupported(name, err)
	}
	if err := needSize(name, 2, cluster); err != nil {
		return err
	}
	return targets.supports(name, cluster)
}
