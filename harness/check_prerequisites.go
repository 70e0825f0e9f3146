package harness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// exposure is what the load did around one strike.
type exposure struct {
	concurrentOps   int
	concurrentWrite bool
	earlierWrite    bool
}

// exposures returns the exposure of each strike.
func exposures(h history.History) []exposure {
	all := make([]exposure, len(h.Strikes))
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if !p.InLoad() {
			continue
		}
		end := p.Return
		if p.End < 0 {
			end = p.Call // without a completion it counts where it began
		}

		writes := p.Stores()
		for j := range h.Strikes {
			s, e := &h.Strikes[j], &all[j]
			if s.Overlaps(p.Call, end) {
				e.concurrentOps++
				e.concurrentWrite = e.concurrentWrite || writes
			}
			e.earlierWrite = e.earlierWrite || writes && p.Outcome == history.OK && p.Return <= s.Start
		}
	}

	// A workload that only reads tests data that was there from the start.
	if !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return p.Stores() }) {
		for j := range all {
			all[j].concurrentWrite = true
			all[j].earlierWrite = true
		}
	}
	return all
}

// unmetPrerequisite says why the damage of a strike could not have been seen, or returns "".
func (e exposure) unmetPrerequisite(s history.Strike) string {
	switch needs := s.Prerequisites; {
	case e.concurrentOps == 0:
		return "no operation was in progress while the fault was active"
	case needs.EarlierWrite && !e.earlierWrite:
		return "no write had been acknowledged yet, so there was nothing to lose"
	case needs.ConcurrentWrite && !e.concurrentWrite:
		return "no write was attempted while the fault was active"
	case needs.Restart && s.Restarted == 0:
		return "its nodes were not restarted afterwards, so their memory may hide the damage"
	}
	return ""
}
