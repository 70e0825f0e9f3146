package nemesis_test

import (
	"context"
	"path"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

var (
	_ harness.Staller      = (*node)(nil)
	_ harness.Breakpointer = (*node)(nil)
)

// executed are the call sites that a fake node reaches.
var executed = []string{"kv/kv.go:71", "kv/kv.go:80", "wal/wal.go:812", "wal/wal.go:900"}

// siteDelay is how long a fake node takes to reach a site.
const siteDelay = 30 * time.Millisecond

func selected(at harness.Sites) []string {
	return slices.DeleteFunc(slices.Clone(executed), func(site string) bool {
		return at.Names != nil && !slices.Contains(at.Names, site) && !slices.Contains(at.Names, path.Base(site))
	})
}

type stalling struct {
	node    *node
	at      harness.Sites
	longest time.Duration
	counts  map[string]int
}

func (s *stalling) Counts() map[string]int { return s.counts }

func (s *stalling) Stop() {
	s.node.stalls = slices.DeleteFunc(s.node.stalls, func(other *stalling) bool { return other == s })
}

func (n *node) Stall(at harness.Sites, longest time.Duration) harness.Stalling {
	s := &stalling{n, at, longest, map[string]int{}}
	if !n.numb {
		n.stalls = append(n.stalls, s)
	}
	return s
}

// passSites reaches every site once.
func (n *node) passSites() {
	for _, s := range n.stalls {
		for _, site := range selected(s.at) {
			s.counts[site]++
		}
	}
}

func (n *node) RunTo(ctx context.Context, at harness.Sites) string {
	n.ranTo = append(n.ranTo, at)
	if slices.Contains(at.Names, "exit.go:1") {
		n.crash("exit status 2")
		return ""
	}

	sites := selected(at)
	if len(sites) == 0 || n.numb {
		<-ctx.Done()
		return ""
	}
	time.Sleep(siteDelay)
	return sites[0]
}
