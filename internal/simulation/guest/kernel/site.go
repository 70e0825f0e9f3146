//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// site is a place in the server's code. See harness.Sites.
type site struct {
	name      string
	hash      uint64 // of name
	shortHash uint64 // of name without its directory
	nextStall int64  // the earliest time of the next stall here
}

// callers holds the sites of a scheduling point: the nearest place in the server, and the one that called it. The second one tells
// the callers of a wrapper apart. Either may be nil.
type callers [2]*site

var (
	sitesByName map[string]*site
	// selecting is true while a stall or a breakpoint at a site is active.
	selecting bool
)

func updateSelections() {
	selecting = false
	for i := range shared.Breakpoints {
		b := &shared.Breakpoints[i]
		selecting = selecting || b.Active && (b.Event == wire.AtSite || b.Event == wire.AtNewSite)
	}
	for i := range shared.Stalls {
		selecting = selecting || shared.Stalls[i].Active
	}
	watchSites()
}

// siteNamed returns the site with a name. short is the name without its directory.
func siteNamed(name, short string) *site {
	if sitesByName[name] == nil {
		sitesByName[name] = &site{name: name, hash: wire.SiteHash(name), shortHash: wire.SiteHash(short)}
	}
	return sitesByName[name]
}

// reach stops the node or stalls the caller if one of the sites is selected.
func reach(at callers, isIO bool) {
	for _, s := range at {
		if s == nil {
			return
		}

		isNew := markSeen(s.hash)
		stopIf(s.name, func(b *wire.Selection) bool {
			if b.Event == wire.AtNewSite {
				return isNew && isDrawn(s.hash, b)
			}
			// Without names, only I/O is worth stopping at: nothing else that a process does outlives it.
			return b.Event == wire.AtSite && (isIO || b.Count > 0) && s.isIn(b)
		})

		for i := range shared.Stalls {
			if shared.Stalls[i].Active && s.isIn(&shared.Stalls[i]) && now >= s.nextStall {
				s.stall(i)
			}
		}
	}
}

func (s *site) isIn(selection *wire.Selection) bool {
	if selection.Count > 0 {
		for _, hash := range selection.Hashes[:selection.Count] {
			if hash == s.hash || hash == s.shortHash {
				return true
			}
		}
		return false
	}

	rank := mix(s.hash, selection.Salt)
	selection.LowestRank = min(selection.LowestRank, rank)
	return rank < selection.MaxRank || rank == selection.LowestRank && now >= selection.ObserveUntil
}

// stall delays the caller. Others pass the site meanwhile, so they can overtake it, and the site then rests for a while
// so that the server can catch up.
func (s *site) stall(index int) {
	selection := &shared.Stalls[index]
	report(wire.Frame{Kind: wire.Stalled, A: int64(index), Data: bytesOf(s.name)})

	longest := selection.Longest >> (mix(s.hash, selection.Salt) % 3) // sites differ in how slow they are
	duration := 1 + int64(random()%uint64(longest+1))
	rest := int64(random() % uint64(duration))
	s.nextStall = now + duration + rest
	sleep(duration)
}

func mix(a, b uint64) uint64 {
	x := (a ^ b) * 0x9e3779b97f4a7c15
	x = (x ^ x>>32) * 0xd6e8feb86659fd93
	return x ^ x>>32
}

// bytesOf returns the bytes of a string without copying them. They must not be modified.
func bytesOf(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }
