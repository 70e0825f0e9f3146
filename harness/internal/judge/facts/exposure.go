package facts

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/prose"
)

// EffectiveFaults counts, by the names of the faults, the strikes that took effect and whose damage could have been seen.
func EffectiveFaults(h history.History) map[string]int {
	counts := map[string]int{}
	exposed := Exposures(h)
	for i, s := range h.Strikes {
		if s.Struck() && s.TookEffect && exposed[i].unmetPrerequisite(s) == "" {
			counts[s.Fault]++
		}
	}
	return counts
}

// IdleFault is a fault that was planned and never took effect.
type IdleFault struct {
	Name   string
	Reason string // of its last strike
	Named  bool   // it has a strike that is not optional, so the user or the target chose it, and not a swarm
	Due    bool   // it has such a strike within the time limit
	Tried  bool   // it has a strike that the end of the load neither prevented nor cut short
}

func (f IdleFault) String() string { return f.Name + " (" + f.Reason + ")" }

// IdleFaults returns the faults that never took effect, in the order of their first strikes.
func IdleFaults(rec Record) []IdleFault {
	effective := EffectiveFaults(rec.History)
	exposed := Exposures(rec.History)
	var idle []IdleFault
	for position, s := range rec.History.Strikes {
		if effective[s.Fault] > 0 {
			continue
		}
		i := slices.IndexFunc(idle, func(f IdleFault) bool { return f.Name == s.Fault })
		if i < 0 {
			i = len(idle)
			idle = append(idle, IdleFault{Name: s.Fault, Reason: "the load ended before the fault was due"})
		}

		f := &idle[i]
		if s.State != history.Planned || s.Detail != "" {
			f.Reason = whyIdle(s, exposed[position])
			f.Tried = f.Tried || !s.CutShort()
		}
		switch {
		case s.Paced && s.Struck() && rec.Info.Application != nil:
			// The spread names an unused service, and a power loss that misses a dependency's files still tests its users.
			f.Named = true
		case s.Paced: // only a host that cannot inject it is an excuse
			f.Named = true
			f.Due = f.Due || !s.Optional || s.State != history.Skipped
		case !s.Optional:
			f.Named = true
			f.Due = f.Due || s.State != history.Planned || s.PlannedAt < rec.Info.TimeLimit
		}
	}
	return idle
}

// whyIdle says why a strike whose time had come does not count.
func whyIdle(s history.Strike, e Exposure) string {
	switch {
	case !s.Struck():
		return cmp.Or(s.Error, s.Detail, "it was not injected")
	case s.CutShort():
		return "the run ended before the fault had a measurable effect"
	case !s.TookEffect && s.Evidence != "":
		return `evidence: "` + s.Evidence + `"`
	case !s.TookEffect:
		return "no effect was observed"
	}
	return e.unmetPrerequisite(s)
}

func ListIdle(faults []IdleFault) string {
	texts := make([]string, len(faults))
	for i, f := range faults {
		texts[i] = f.String()
	}
	return prose.Listed(texts, 3)
}

// Exposure is what the load did around one strike.
type Exposure struct {
	ConcurrentOps   int
	concurrentWrite bool
	earlierWrite    bool
}

// Exposures returns the exposure of each strike.
func Exposures(h history.History) []Exposure {
	all := make([]Exposure, len(h.Strikes))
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
				e.ConcurrentOps++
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
func (e Exposure) unmetPrerequisite(s history.Strike) string {
	switch needs := s.Prerequisites; {
	case e.ConcurrentOps == 0:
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
