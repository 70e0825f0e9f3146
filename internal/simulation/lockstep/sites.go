//go:build linux && (amd64 || arm64)

package lockstep

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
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

// This does not compile unless a node has a breakpoint for each lane that may wait, and one for a fault at a call site.
var _ [len(wire.Control{}.Breakpoints) - nodeevent.MaxLanes - 1]struct{}

// breakpoint is a call of RunTo that is waiting.
type breakpoint struct {
	slot    int
	reached chan string // has room for one element
}

// stop is a breakpoint at which a step has ended.
type stop struct {
	*breakpoint
	where string
}

// RunTo waits until the server reaches one of the sites, or an event. It returns "" at once if too many other calls are waiting.
func (m *machine) RunTo(ctx context.Context, at harness.Sites) string {
	m.host.mu.Lock()
	s := m.server()
	b := &breakpoint{slot: slices.Index(m.breakpoints[:], nil), reached: make(chan string, 1)}
	if b.slot < 0 || s == nil && at.Event == "" {
		m.host.mu.Unlock()
		return ""
	}
	m.breakpoints[b.slot] = b
	m.shared.Breakpoints[b.slot] = breakpointAt(at)
	var exited chan struct{}
	if at.Event == "" {
		exited = s.process.exited
	}
	m.host.mu.Unlock()

	var where string
	select {
	case where = <-b.reached:
	case <-exited:
	case <-ctx.Done():
	}

	defer m.host.lock()()
	m.breakpoints[b.slot] = nil
	m.shared.Breakpoints[b.slot].Active = false
	return where
}

// rareObservation is how long a node watches which sites it executes before it takes a new one for a rare one.
const rareObservation = time.Second

func breakpointAt(at harness.Sites) wire.Selection {
	b := selectionOf(at)
	b.TextSize = copy(b.Text[:], at.Text)

	// Something rare, such as a catch-up, reaches many new sites and logs a few new lines. Selecting only some of them lets the seed
	// decide how far it gets.
	// A node always remembers its files and lines, so it need not observe those first.
	switch {
	case at.Event == nodeevent.Renames, at.Event == nodeevent.Syncs:
		b.Event = wire.AtSync
		if at.Event == nodeevent.Renames {
			b.Event = wire.AtRename
		}
		b.IsNew = at.Text == nodeevent.RareFile
		b.MaxRank = math.MaxUint64 >> (at.Seed % 2)
		b.ObserveUntil = 0
	case at.Event == nodeevent.Logs && at.Text == nodeevent.RareLine:
		b.Event = wire.AtNewPhrase
		b.MaxRank = math.MaxUint64 >> (1 + at.Seed%3)
		b.ObserveUntil = 0
	case at.Event == nodeevent.Logs:
		b.Event = wire.AtLine
	case at.Event == nodeevent.Reaches && at.Text == nodeevent.RareSite:
		b.Event = wire.AtNewSite
		b.MaxRank = math.MaxUint64 >> (3 + at.Seed%4)
		b.ObserveUntil = time.Now().Add(rareObservation).UnixNano()
	case at.Event == nodeevent.Reaches:
		b.Hashes[0] = wire.SiteHash(at.Text)
		b.Count = 1
	}
	return b
}

// stopOf returns the stop that a wire.Stopped frame reports.
func (m *machine) stopOf(frame wire.Frame) stop {
	b := m.breakpoints[uint64(frame.A)%uint64(len(m.breakpoints))]
	return stop{b, cmp.Or(string(frame.Data), "a line")} // a line need not have a phrase
}

// holdAt tells RunTo where the node has stopped. Virtual time passes only once its caller has injected the fault.
func (s *server) holdAt(stops []stop) {
	m := s.machine
	for _, at := range stops {
		if at.breakpoint != nil && m.breakpoints[at.slot] == at.breakpoint && m.shared.Breakpoints[at.slot].Active {
			m.shared.Breakpoints[at.slot].Active = false
			at.reached <- at.where
		}
	}
	s.sleep(time.Nanosecond)
}
