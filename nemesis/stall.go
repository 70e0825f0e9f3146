package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Stall delays the goroutines that reach some call sites, each time by up to longest, while the rest of the process keeps running.
// If longest is 0, the seed chooses it. Without sites, the seed selects them; see [harness.Sites] for their names. It needs
// harness.Staller. The evidence is how often goroutines stalled, and where.
//
// A stall also applies to processes that start later, so [AllNodes] and named nodes include the nodes that are down.
func Stall(targets Targets, longest time.Duration, sites ...string) harness.Fault {
	return stall{targets, max(longest, 0), namedSites(sites)}
}

type stall struct {
	targets Targets
	longest time.Duration
	sites   []string
}

// stallDelays are the longest delays from which the seed chooses.
var stallDelays = []time.Duration{2 * time.Millisecond, 20 * time.Millisecond, 200 * time.Millisecond}

// stallFraction returns the fraction of all call sites that stall: 1/8 up to 2 ms, 1/32 at 20 ms, and 1/100 at 200 ms or more. It
// falls as the delay grows so that the server keeps serving requests.
func stallFraction(longest time.Duration) float64 {
	const highest, lowest, exponent = 1.0 / 8, 1.0 / 100, -0.6

	fraction := highest * math.Pow(float64(longest)/float64(2*time.Millisecond), exponent)
	return min(max(fraction, lowest), highest)
}

func (s stall) Name() string {
	return faultname.JoinSites(withAmount("stall", s.targets, s.longest.String(), "0s"), s.sites)
}

func (stall) requirement() requirement { return nodeRequirement[harness.Staller](nil) }

func (s stall) Supports(cluster harness.Cluster) error {
	if err := checkSites(s.sites); err != nil {
		return fmt.Errorf("invalid fault %q: %w", s.Name(), err)
	}
	return cmp.Or(checkRequirement(s, cluster), s.targets.supports(s.Name(), cluster))
}

func (s stall) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	// Both are drawn first and in every case, so that naming the sites or the nodes keeps each site's delay.
	at := harness.Sites{Names: s.sites, Seed: rng.Uint64()}
	longest := cmp.Or(s.longest, stallDelays[rng.IntN(len(stallDelays))])

	where := someSites(s.sites, "and")
	if s.sites == nil {
		at.Fraction = stallFraction(longest)
		where = fmt.Sprintf("1 in %.0f call sites", 1/at.Fraction)
	}

	chosen, err := s.choose(ctx, cluster, rng)
	if err != nil {
		return harness.Injection{}, err
	}
	var active stallings
	for _, n := range chosen {
		active = append(active, n.(harness.Staller).Stall(at, longest))
	}

	return harness.Injection{
		Nodes:         names(chosen),
		Detail:        fmt.Sprintf("%s stalled for up to %s at %s", prose.And(names(chosen)), prose.HowLong(longest), where),
		Effects:       history.Effects{Stalls: true},
		Sites:         active.counts,
		Prerequisites: onWrites,
		Heal:          active.stop,
		Evidence:      func(context.Context) (harness.Evidence, error) { return s.evidence(active.counts()), nil },
	}, nil
}

// choose returns the nodes to stall.
func (s stall) choose(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) ([]harness.Node, error) {
	if fixed := s.targets.fixedNodes(cluster); fixed != nil {
		return fixed, nil
	}
	return s.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
}

// evidence says how often goroutines stalled at the busiest sites, and which of the named sites were never reached.
func (s stall) evidence(counts map[string]int) harness.Evidence {
	const listed = 3

	sites := slices.Sorted(maps.Keys(counts))
	slices.SortStableFunc(sites, func(a, b string) int { return cmp.Compare(counts[b], counts[a]) })
	total := 0
	var busiest []string
	for i, site := range sites {
		total += counts[site]
		if i < listed {
			busiest = append(busiest, fmt.Sprintf("%s (%s)", site, prose.Times(counts[site])))
		}
	}

	var sentences []string
	switch {
	case len(sites) > listed:
		sentences = append(sentences, fmt.Sprintf("Goroutines stalled %s at %s, most often at %s.",
			prose.Times(total), prose.Counted(len(sites), "call site"), prose.And(busiest)))
	case len(sites) > 0:
		sentences = append(sentences, "Goroutines stalled at "+prose.And(busiest)+".")
	case s.sites == nil:
		sentences = append(sentences, "No goroutine reached a selected call site.")
	}

	missed := slices.DeleteFunc(slices.Clone(s.sites), func(name string) bool {
		return slices.ContainsFunc(sites, func(site string) bool { return faultname.MatchesSite(name, site) })
	})
	if len(missed) > 0 {
		sentences = append(sentences, "No goroutine reached "+strings.Join(missed, " or ")+".")
	}
	return harness.Evidence{TookEffect: total > 0, Text: strings.Join(sentences, " ")}
}

// stallings holds the stalls of one injection, one for each node.
type stallings []harness.Stalling

// counts returns how often goroutines have stalled at each site, summed over the nodes.
func (all stallings) counts() map[string]int {
	sums := map[string]int{}
	for _, stalling := range all {
		for site, n := range stalling.Counts() {
			if n > 0 {
				sums[site] += n
			}
		}
	}
	return sums
}

func (all stallings) stop(context.Context) error {
	for _, stalling := range all {
		stalling.Stop()
	}
	return nil
}

// parseStall reads NODES[:LONGEST][@SITE...].
func parseStall(arg string) (harness.Fault, error) {
	before, sites := cutSites(arg)
	if err := checkSites(namedSites(sites)); err != nil {
		return nil, err
	}
	return onAmount(func(t Targets, longest time.Duration) harness.Fault { return Stall(t, longest, sites...) }, parseDelay)(before)
}
