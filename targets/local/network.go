package local

import (
	"fmt"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
)

// network holds the links of a cluster and the proxies that carry them.
type network struct {
	links   map[harness.Link]*link
	proxies []*proxy
}

// newNetwork starts a proxy for each ordered pair of nodes. address returns the current address of a node.
func newNetwork(names []string, address func(string) (string, bool), seeds rand.Source) (*network, error) {
	w := &network{links: map[harness.Link]*link{}}
	for _, from := range names {
		for _, to := range names {
			if from != to {
				l := harness.Link{From: from, To: to}
				w.links[l] = newLink(l, rand.New(rand.NewPCG(seeds.Uint64(), seeds.Uint64())))
			}
		}
	}
	for _, from := range names {
		for _, to := range names {
			if from == to {
				continue
			}
			there, back := w.links[harness.Link{From: from, To: to}], w.links[harness.Link{From: to, To: from}]
			p, err := newProxy(there, back, func() (string, bool) { return address(to) })
			if err != nil {
				w.close()
				return nil, fmt.Errorf("cannot start the proxy for the link from %s to %s: %w", from, to, err)
			}
			w.proxies = append(w.proxies, p)
		}
	}
	return w, nil
}

// peers returns the addresses at which a node reaches the other nodes.
func (w *network) peers(name string) map[string]string {
	peers := map[string]string{}
	for _, p := range w.proxies {
		if p.there.From == name {
			peers[p.there.To] = p.listener.Addr().String()
		}
	}
	return peers
}

// on calls do for each link, or for none if one of them does not exist.
func (w *network) on(links []harness.Link, do func(*link)) error {
	for _, l := range links {
		if w.links[l] == nil {
			return fmt.Errorf("no link from %q to %q", l.From, l.To)
		}
	}
	for _, l := range links {
		do(w.links[l])
	}
	return nil
}

func (w *network) shape(links []harness.Link, s harness.Shaping) error {
	return w.on(links, func(l *link) {
		if !s.Reset || s.Delay > 0 || s.Jitter > 0 {
			l.shape(s.Delay, s.Jitter)
		}
		for _, p := range w.proxies {
			if s.Reset && (p.there == l || p.back == l) {
				l.resets.Add(int64(p.reset()))
			}
		}
	})
}

func (w *network) traffic() map[harness.Link]harness.Traffic {
	all := make(map[harness.Link]harness.Traffic, len(w.links))
	for name, l := range w.links {
		all[name] = l.traffic()
	}
	return all
}

func (w *network) close() {
	for _, p := range w.proxies {
		p.close()
	}
}
