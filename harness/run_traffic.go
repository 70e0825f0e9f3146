package harness

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

// trafficMeter records the traffic between the services of an [Application] and its dependencies. It is safe for concurrent use.
type trafficMeter struct {
	network Network // nil if the cluster has no counters
	roles   Roles
	origin  time.Time

	mu    sync.Mutex
	links []recovery.Link
}

func (r *run) newTrafficMeter(origin time.Time) *trafficMeter {
	m := &trafficMeter{roles: r.info.Roles, origin: origin}
	m.network, _ = r.cluster.(Network)
	isDependency := func(role Role) bool { return slices.Contains(r.info.Application.Dependencies, role.Name) }
	var others []recovery.Link
	for _, from := range m.roles {
		for _, to := range m.roles {
			route := recovery.Route{From: from.Name, To: to.Name}
			switch {
			case from.Name == to.Name:
			case isDependency(from):
				others = append(others, recovery.Link{Route: route})
			case isDependency(to):
				m.links = append(m.links, recovery.Link{Route: route, CarriesRequests: true})
			}
		}
	}
	m.links = append(m.links, others...) // if both directions stop, a finding names the first
	for i, link := range m.links {
		for _, other := range m.links {
			if link.From == other.From && areNamesakes(link.To, other.To) || link.To == other.To && areNamesakes(link.From, other.From) {
				m.links[i].Alternatives = append(m.links[i].Alternatives, other.Route)
			}
		}
	}
	return m
}

// areNamesakes reports whether two services share a word of their names, as geo-east and geo-west do. Traffic alone cannot tell a failover
// from the bypass of a cache.
func areNamesakes(a, b string) bool {
	words := func(name string) []string {
		return strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) })
	}
	return a != b && slices.ContainsFunc(words(a), func(word string) bool { return slices.Contains(words(b), word) })
}

// watch reads the counters every second, until stop is called.
func (m *trafficMeter) watch(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	if m.network != nil && len(m.links) > 0 {
		watching.Go(func() {
			last := m.read(ctx)
			for last != nil && Wait(ctx, time.Second-time.Since(m.origin)%time.Second) {
				if now := m.read(ctx); now != nil {
					m.add(last, now)
					last = now
				}
			}
		})
	}
	return func() {
		cancel()
		watching.Wait()
	}
}

// read returns the bytes that each route has carried so far, or nil if the counters cannot be read.
func (m *trafficMeter) read(ctx context.Context) map[recovery.Route]int64 {
	ctx, cancel := context.WithTimeout(ctx, evidenceLimit)
	defer cancel()
	counters, err := contain.Call(ctx, callGrace, m.network.Traffic)
	if err != nil {
		return nil
	}
	totals := map[recovery.Route]int64{}
	for link, traffic := range counters {
		totals[recovery.Route{From: m.roles.Of(link.From).Name, To: m.roles.Of(link.To).Name}] += traffic.Passed
	}
	return totals
}

// add spreads the traffic since the last reading over the seconds that have passed. There are several if a reading was late or failed.
func (m *trafficMeter) add(last, now map[recovery.Route]int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	seconds := int(time.Since(m.origin)/time.Second) - len(m.links[0].Bytes)
	for i := range m.links {
		link := &m.links[i]
		for range seconds {
			link.Bytes = append(link.Bytes, (now[link.Route]-last[link.Route])/int64(seconds))
		}
	}
}

// snapshot returns the traffic so far.
func (m *trafficMeter) snapshot() *recovery.Links {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &recovery.Links{All: slices.Clone(m.links)}
}
