package inspect

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/clients/template"
)

// This file observes what a web service does with requests. The project is thrown away afterwards, so they may write.

// sendRequests fills in what a front has been seen to do.
func (in *inspection) sendRequests(ctx context.Context, f *front) {
	first := f.group[0]
	in.Progress("trying requests on " + first.Node)
	node := in.nodeAt(first, f.port)
	search := in.searchAs(in.hostFor(ctx, first, f.port))
	isHTTP := first.protocols[f.port] == "http"
	for deadline := time.Now().Add(apiTimeout); isHTTP && !search.IsUp(ctx, node); {
		if time.Now().After(deadline) || !harness.Wait(ctx, pollInterval) {
			break
		}
	}

	f.routes = len(filter(in.Samples, func(r template.Request) bool { return search.HasRoute(ctx, node, r) }))
	if !isHTTP {
		return
	}
	requests := slices.Clone(in.Samples)
	if len(requests) == 0 {
		pages := search.FindPages(ctx, []discover.Node{node}, healthPathsOf(first.Container))
		in.addDocumented(ctx, &search, first, []discover.Node{node}, &pages)
		f.hasPage = len(pages.Paths) > 0
		requests = append(requestsFor(pages.Paths...), discover.MissingPage)
	}

	f.reached = filter(in.reachedBy(ctx, &search, first, node, requests), func(s *server) bool { return !slices.Contains(f.group, s) })
}

// reachedBy returns a server, and the others that work when it gets some requests at a node.
func (in *inspection) reachedBy(ctx context.Context, search *discover.Search, s *server, node discover.Node, requests []template.Request) []*server {
	return in.follow(s, linksUsedBy(ctx, in.network, func() {
		for _, request := range requests {
			search.Send(ctx, node, request)
		}
	}))
}

func requestsFor(paths ...string) (requests []template.Request) {
	for _, path := range paths {
		requests = append(requests, discover.Page(path))
	}
	return requests
}

// addDocumented adds pages that reach a datastore, unless one of those found does. s is the server of the first node.
func (in *inspection) addDocumented(ctx context.Context, search *discover.Search, s *server, nodes []discover.Node, pages *discover.Pages) {
	isDatastore := func(other *server) bool { return other.datastore != nil }
	reachesDatastore := func(paths ...string) bool {
		return len(paths) > 0 && slices.ContainsFunc(in.reachedBy(ctx, search, s, nodes[0], requestsFor(paths...)), isDatastore)
	}
	if slices.ContainsFunc(in.servers, isDatastore) && !reachesDatastore(pages.Paths...) {
		search.AddDocumented(ctx, nodes, pages, func(path string) bool { return reachesDatastore(path) })
	}
}

// follow returns the servers to which some links lead from a server. What a datastore sends to its other clients does not count.
func (in *inspection) follow(from *server, links []harness.Link) []*server {
	found := []*server{from}
	for i := 0; i < len(found); i++ {
		if found[i].datastore != nil {
			continue
		}
		found = append(found, in.where(func(s *server) bool {
			return slices.Contains(links, harness.Link{From: found[i].Node, To: s.Node}) && !slices.Contains(found, s)
		})...)
	}
	return found
}

// trafficMeter is the part of a [harness.Network] that counts bytes.
type trafficMeter interface {
	Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error)
}

const (
	// trials is how often a link must be busier with requests than without. A health check or a heartbeat may coincide with one trial.
	trials = 3
	// A trial repeats the requests this often, unless that takes too long.
	roundsPerTrial = 8
	trialTimeout   = 2 * time.Second
	// minBytesPerRound is less than any exchange with a datastore.
	minBytesPerRound = 8
)

// linksUsedBy returns the links that carry more while send is repeated than in an equally long time without it. If the counters cannot be
// read, there are none.
func linksUsedBy(ctx context.Context, meter trafficMeter, send func()) (links []harness.Link) {
	for trial := range trials {
		began := time.Now()
		before, _ := meter.Traffic(ctx)
		rounds := 0
		for ; rounds < roundsPerTrial && time.Since(began) < trialTimeout; rounds++ {
			send()
		}
		length := time.Since(began)
		loaded, _ := meter.Traffic(ctx)
		harness.Wait(ctx, length)
		idle, _ := meter.Traffic(ctx)

		if trial == 0 {
			links = slices.Collect(maps.Keys(before))
		}
		links = filter(links, func(l harness.Link) bool {
			with, without := loaded[l].Passed-before[l].Passed, idle[l].Passed-loaded[l].Passed
			return without >= 0 && with >= 2*without+int64(max(rounds, 1))*minBytesPerRound
		})
		if len(links) == 0 {
			break
		}
	}
	return links
}

// noteProxied marks the servers that do not speak HTTP, but whose proxy already serves, as nginx does in front of PHP-FPM.
func (in *inspection) noteProxied(ctx context.Context) {
	for _, s := range in.where(func(s *server) bool { return in.isAwaitedEntry(s) && len(s.seen.Ports) > 0 }) {
		for _, proxy := range in.where(func(p *server) bool { return isProxy(p.Container) && in.isUsedBy(s, p) }) {
			if port := proxy.portOf("http"); port != 0 {
				search := in.searchAs("")
				s.isProxied = s.isProxied || search.IsUp(ctx, in.nodeAt(proxy, port))
			}
		}
	}
}
