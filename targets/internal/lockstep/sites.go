//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

// observation is how long a node watches which sites it executes before it relies on having seen most of them.
const observation = 100 * time.Millisecond

func selectionOf(at harness.Sites) wire.Selection {
	selection := wire.Selection{
		Active:       true,
		Salt:         at.Seed,
		MaxRank:      uint64(min(at.Fraction, 1)*math.MaxUint32) << 32,
		LowestRank:   math.MaxUint64,
		ObserveUntil: time.Now().Add(observation).UnixNano(),
	}
	for _, name := range at.Names[:min(len(at.Names), len(selection.Hashes))] {
		selection.Hashes[selection.Count] = wire.SiteHash(name)
		selection.Count++
	}
	return selection
}

// stalling is an active stall.
type stalling struct {
	machine *machine
	counts  map[string]int
}

// Stall starts a stall. It has no effect if the node has too many already.
func (m *machine) Stall(at harness.Sites, longest time.Duration) harness.Stalling {
	defer m.host.lock()()
	s := &stalling{machine: m, counts: map[string]int{}}
	if slot := slices.Index(m.stalls[:], nil); slot >= 0 {
		m.stalls[slot] = s
		m.shared.Stalls[slot] = selectionOf(at)
		m.shared.Stalls[slot].Longest = int64(longest)
	}
	return s
}

func (s *stalling) Counts() map[string]int {
	defer s.machine.host.lock()()
	return maps.Clone(s.counts)
}

func (s *stalling) Stop() {
	m := s.machine
	defer m.host.lock()()
	if slot := slices.Index(m.stalls[:], s); slot >= 0 {
		m.stalls[slot] = nil
		m.shared.Stalls[slot].Active = false
	}
}

func (m *machine) countStall(frame wire.Frame) {
	if slot := uint64(frame.A); slot < uint64(len(m.stalls)) && m.stalls[slot] != nil {
		m.stalls[slot].counts[string(frame.Data)]++
	}
}

// RunTo waits until the server reaches one of the sites. It returns "" at once if another call is already waiting.
func (m *machine) RunTo(ctx context.Context, at harness.Sites) string {
	reached := make(chan string, 1)

	m.host.mu.Lock()
	s := m.server()
	if s == nil || m.breakpoint != nil {
		m.host.mu.Unlock()
		return ""
	}
	m.breakpoint = reached
	m.shared.Breakpoint = selectionOf(at)
	exited := s.process.exited
	m.host.mu.Unlock()

	var site string
	select {
	case site = <-reached:
	case <-exited:
	case <-ctx.Done():
	}

	defer m.host.lock()()
	m.breakpoint = nil
	m.shared.Breakpoint.Active = false
	return site
}
