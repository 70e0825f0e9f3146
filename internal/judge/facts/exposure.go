package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Idleness says which faults tested nothing.
type Idleness struct {
	// Effective counts the strikes that took effect, and whose damage could have been seen.
	Effective int
	All       []IdleFault
	// Due has the faults that had to take effect, and Optional the others. Both leave out what the end of the run explains.
	Due, Optional []IdleFault
	// NeverInjected names the optional faults that the user or the target chose. Stored schedules have strikes after the time limit, and a
	// replay of one must still be able to pass.
	NeverInjected []string
}

func (f *Facts) idleness() Idleness {
	var idle Idleness
	worked := map[string]bool{}
	for i, s := range f.History.Strikes {
		if s.Struck() && s.TookEffect && f.Exposures()[i].unmetPrerequisite(s) == "" {
			worked[s.Fault] = true
			idle.Effective++
		}
	}
	hasWorked := func(s history.Strike) bool { return worked[s.Fault] }
	idle.All = f.idleFaults(hasWorked)
	if f.IsUnfinished() { // a run that was killed cut its faults short
		return idle
	}

	// A failure to recover, or a failed check, explains why the remaining faults were not injected.
	hasFailed := func(check record.InvariantResult) bool { return check.FailedAt > 0 }
	wasStopped := f.Info.UnderLoad.Relieved > 0 || slices.ContainsFunc(f.Info.Invariants, hasFailed)
	isExplained := func(s history.Strike) bool {
		return hasWorked(s) || wasStopped && s.Paced && s.State == history.Planned
	}
	for _, fault := range f.idleFaults(isExplained) {
		if fault.Due && f.IsRun() {
			idle.Due = append(idle.Due, fault)
			continue
		}
		idle.Optional = append(idle.Optional, fault)
		if fault.Named && f.IsRun() {
			idle.NeverInjected = append(idle.NeverInjected, fault.Name)
		}
	}
	return idle
}

// IdleFault is a fault that was planned and never took effect.
type IdleFault struct {
	Name   string
	Reason string // of its last strike
	Named  bool   // it has a strike that is not optional, so the user or the target chose it, and not a swarm
	Due    bool   // it has such a strike within the time limit
	Tried  bool   // it has a strike that the end of the load neither prevented nor cut short
}

// String returns the name with the reason.
func (f IdleFault) String() string { return f.Name + " (" + f.Reason + ")" }

// idleFaults returns the faults of the strikes that are not ignored, in the order of their first strikes.
func (f *Facts) idleFaults(isIgnored func(history.Strike) bool) []IdleFault {
	var idle []IdleFault
	for position, s := range f.History.Strikes {
		if isIgnored(s) {
			continue
		}
		i := slices.IndexFunc(idle, func(other IdleFault) bool { return other.Name == s.Fault })
		if i < 0 {
			i = len(idle)
			idle = append(idle, IdleFault{Name: s.Fault, Reason: "the load ended before the fault was due"})
		}

		fault := &idle[i]
		if s.State != history.Planned || s.Detail != "" {
			fault.Reason = whyIdle(s, f.Exposures()[position])
			fault.Tried = fault.Tried || !s.CutShort()
		}
		switch {
		case s.RuledOut: // the verdict misses nothing
		case s.Paced && s.Struck() && f.Info.Application != nil:
			// The spread names an unused service, and a power loss that misses a dependency's files still tests its users.
			fault.Named = true
		case s.Paced: // only a host that cannot inject it is an excuse
			fault.Named = true
			fault.Due = fault.Due || !s.Optional || s.State != history.Skipped
		case !s.Optional:
			fault.Named = true
			fault.Due = fault.Due || s.State != history.Planned || s.PlannedAt < f.timeForFaults()
		}
	}
	return idle
}

// timeForFaults returns the time limit, unless a singleton driver has ended the load sooner.
func (f *Facts) timeForFaults() time.Duration {
	if f.Info.Tests != nil {
		return min(f.Info.TimeLimit, f.Info.LoadEnd)
	}
	if f.Info.IsScenario() {
		return Never
	}
	return f.Info.TimeLimit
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

// ListIdle names the first few faults, each with its reason.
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
	hasUnseenLoad   bool // the services are their own load, so the history has none of it
}

func exposuresIn(rec Record) []Exposure {
	all := Exposures(rec.History)
	for i := range all {
		all[i].hasUnseenLoad = rec.Info.Tests != nil && rec.Info.Tests.HasNoLoad
	}
	return all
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
	case e.ConcurrentOps == 0 && !e.hasUnseenLoad:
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
