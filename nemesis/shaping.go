package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// shaped is the links that a fault has shaped, and their counters before.
type shaped struct {
	harness.Shaper
	nodes  []string
	sides  [][]string // nil unless only the links between them are shaped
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

// isLink reports whether targets such as "api|db" name the links between two sides, as a [Shape] does.
func (t Targets) isLink() bool { return strings.Contains(string(t), "|") }

// linksOf chooses nodes with all links from and to them, or the links between two sides.
func linksOf(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, targets Targets) (hit shaped, err error) {
	if targets.isLink() {
		planned, err := Shape(targets).plan(ctx, cluster, rng)
		return shaped{nodes: slices.Concat(planned.sides...), sides: planned.sides, links: planned.links}, err
	}
	ctx, cluster = exposed(ctx, cluster, exemption.Network, string(targets))
	all := nodeNames(cluster)
	hit.nodes, err = chosenNames(ctx, targets, cluster, rng, len(all))
	hit.links = around(all, hit.nodes)
	return hit, err
}

// shape shapes the [linksOf] some targets.
func shape(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, targets Targets, s harness.Shaping,
) (hit shaped, err error) {
	if hit, err = linksOf(ctx, cluster, rng, targets); err != nil {
		return shaped{}, err
	}
	hit.Shaper = harness.ShaperOf(ctx, cluster)
	if hit.before, err = hit.Traffic(ctx); err != nil {
		return shaped{}, fmt.Errorf("cannot read link traffic counters: %w", err)
	}
	if err := hit.Shape(ctx, hit.links, s); err != nil {
		return shaped{}, fmt.Errorf("cannot apply traffic shaping to %s: %w", prose.Counted(len(hit.links), "link"), err)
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
	links := prose.Counted(len(hit.links), "link")
	subject := prose.And(hit.nodes)
	if hit.sides != nil {
		subject = "the links between " + subject
	}
	return harness.Injection{
		Nodes:         hit.nodes,
		Sides:         hit.sides,
		Detail:        subject + " " + l.done,
		Effects:       history.Effects{LosesPackets: l.shaping.Loss > 0},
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
			return harness.Evidence{TookEffect: true, Text: fmt.Sprintf("The fault %s %s of traffic on %s.", seen, prose.Size(n), links)}, err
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
	if targets.isLink() {
		return Shape(targets).supports(name, cluster)
	}
	return targets.supports(name, cluster)
}

// onLinksOrNodes is [onAmount] for a fault that also takes the two ends of a link, as in slow:api|db:200ms.
func onLinksOrNodes[A any](fault func(Targets, A) harness.Fault, parse func(string) (A, error)) func(string) (harness.Fault, error) {
	return func(arg string) (harness.Fault, error) {
		selector, _, _ := strings.Cut(arg, ":")
		if !Targets(selector).isLink() {
			return onAmount(fault, parse)(arg)
		}
		if ends := strings.Split(selector, "|"); len(ends) != 2 || !isNodeName(ends[0]) || !isNodeName(ends[1]) {
			return nil, fmt.Errorf("invalid link %q: expected two nodes or services, such as api|db", selector)
		}
		onLink := func(_ Targets, amount A) harness.Fault { return fault(Targets(selector), amount) }
		return onAmount(onLink, parse)(strings.TrimPrefix(arg, selector))
	}
}
