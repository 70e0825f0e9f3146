package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// How long a node may take to reach a call site before the fault is injected anyway.
const (
	anySiteTimeout   = 500 * time.Millisecond
	namedSiteTimeout = 2 * time.Second
)

// AtSite returns a [Kill], [Unplug], [Pause] or [Interrupt] that hits each of its nodes at the moment when a goroutine reaches one of the call
// sites; see [harness.Sites] for their names. Without sites, the seed selects a site that does I/O. If a node reaches no site within
// 2 s (500 ms without sites), the fault hits it anyway, and the detail says so. It needs harness.Breakpointer.
func AtSite(fault harness.Fault, sites ...string) harness.Fault {
	return atSite{fault, namedSites(sites)}
}

type atSite struct {
	fault harness.Fault
	sites []string
}

// instantFault is a fault that acts on a node at one moment, which can be delayed until the node is at a call site.
type instantFault interface {
	// injectAt is Inject with a breakpoint, which may be nil.
	injectAt(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, at *breakpoint) (harness.Injection, error)
}

var errNoSites = errors.New("only the faults " + prose.And(faultname.SiteKinds) + " accept call sites, and only for a whole node")

// orSite extends the parser of a fault with :@any and :@SITE...
func orSite(parse func(string) (harness.Fault, error)) func(string) (harness.Fault, error) {
	return func(arg string) (harness.Fault, error) {
		before, sites := cutSites(arg)
		fault, err := parse(before)
		if err != nil || sites == nil {
			return fault, err
		}
		at := atSite{fault, namedSites(sites)}
		return at, at.check()
	}
}

func (a atSite) check() error {
	if _, ok := a.fault.(instantFault); !ok {
		return errNoSites
	}
	return checkSites(a.sites)
}

func (a atSite) Name() string {
	if a.sites == nil {
		return faultname.JoinSites(a.fault.Name(), []string{faultname.Any})
	}
	return faultname.JoinSites(a.fault.Name(), a.sites)
}

func (a atSite) Prepare(env *harness.Env) {
	if p, ok := a.fault.(harness.Preparer); ok {
		p.Prepare(env)
	}
}

// requirement leaves out what the fault itself needs: built-in nodes that have breakpoints support all of those faults.
func (atSite) requirement() requirement { return nodeRequirement[harness.Breakpointer](nil) }

func (a atSite) Supports(cluster harness.Cluster) error {
	if err := a.check(); err != nil {
		return fmt.Errorf("invalid fault %q: %w", a.Name(), err)
	}
	return cmp.Or(checkRequirement(a, cluster), a.fault.Supports(cluster))
}

func (a atSite) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	at := &breakpoint{names: a.sites, timeout: namedSiteTimeout, reached: map[string]string{}}
	if a.sites == nil {
		at.timeout = anySiteTimeout
	}

	injection, err := a.fault.(instantFault).injectAt(ctx, cluster, rng, at)
	if err != nil {
		return harness.Injection{}, err
	}
	injection.Detail += "; " + at.describe(injection.Nodes)
	injection.Sites = at.counts
	return injection, nil
}

// breakpoint lets the nodes of one injection run to a call site, and records where they stopped.
type breakpoint struct {
	names   []string
	timeout time.Duration

	mu      sync.Mutex
	reached map[string]string // the site of each node that has reached one
}

// then returns a function that lets a node run to a site and then calls hit. A nil breakpoint does not wait. Call it after the nodes
// have been chosen, so that a seed selects the same nodes with and without a breakpoint.
func (b *breakpoint) then(ctx context.Context, rng *rand.Rand, hit func(harness.Node) error) func(harness.Node) error {
	if b == nil {
		return hit
	}
	sites := harness.Sites{Names: b.names, Seed: rng.Uint64()}

	return func(n harness.Node) error {
		limited, cancel := context.WithTimeout(ctx, b.timeout)
		defer cancel()
		site := n.(harness.Breakpointer).RunTo(limited, sites)

		if site != "" {
			b.mu.Lock()
			b.reached[n.Name()] = site
			b.mu.Unlock()
		} else if now, _, err := processState(ctx, n); err == nil && now.State == harness.Dead {
			return nil // it exited while it was running to the site
		}
		return hit(n)
	}
}

// counts returns how many nodes were hit at each site.
func (b *breakpoint) counts() map[string]int {
	counts := map[string]int{}
	for _, site := range b.reached {
		counts[site]++
	}
	return counts
}

// describe says where the nodes were when the fault hit them.
func (b *breakpoint) describe(nodes []string) string {
	var sites []string
	nodesAt := map[string][]string{}
	for _, node := range nodes {
		site := b.reached[node]
		if nodesAt[site] == nil {
			sites = append(sites, site)
		}
		nodesAt[site] = append(nodesAt[site], node)
	}

	wanted := cmp.Or(someSites(b.names, "or"), "the selected call site")
	if len(b.names) > 2 {
		wanted = "any of the " + wanted
	}
	parts := make([]string, len(sites))
	for i, site := range sites {
		who := prose.And(nodesAt[site])
		switch {
		case site == "":
			parts[i] = fmt.Sprintf("%s did not reach %s within %s", who, wanted, prose.HowLong(b.timeout))
		case len(sites) == 1:
			parts[i] = "at " + site
		default:
			parts[i] = who + " at " + site
		}
	}
	return strings.Join(parts, "; ")
}
