package harness

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// effects counts, by the names of the faults, the strikes that took effect and whose damage could have been seen.
func effects(h history.History) map[string]int {
	counts := map[string]int{}
	exposed := exposures(h)
	for i, s := range h.Strikes {
		if s.Struck() && s.TookEffect && exposed[i].unmetPrerequisite(s) == "" {
			counts[s.Fault]++
		}
	}
	return counts
}

// idleFault is a fault that was planned and never took effect.
type idleFault struct {
	name   string
	reason string // of its last strike
	named  bool   // it has a strike that is not optional, so the user or the target chose it, and not a swarm
	due    bool   // it has such a strike within the time limit
	tried  bool   // it has a strike that the end of the load neither prevented nor cut short
}

func (f idleFault) String() string { return f.name + " (" + f.reason + ")" }

// idleFaults returns the faults that never took effect, in the order of their first strikes.
func idleFaults(rec Case) []idleFault {
	effective := effects(rec.History)
	exposed := exposures(rec.History)
	var idle []idleFault
	for position, s := range rec.History.Strikes {
		if effective[s.Fault] > 0 {
			continue
		}
		i := slices.IndexFunc(idle, func(f idleFault) bool { return f.name == s.Fault })
		if i < 0 {
			i = len(idle)
			idle = append(idle, idleFault{name: s.Fault, reason: "the load ended before the fault was due"})
		}

		f := &idle[i]
		if s.State != history.Planned || s.Detail != "" {
			f.reason = whyIdle(s, exposed[position])
			f.tried = f.tried || !s.CutShort()
		}
		switch {
		case s.Paced && s.Struck() && rec.Info.Application != nil:
			// The spread names an unused service, and a power loss that misses a dependency's files still tests its users.
			f.named = true
		case s.Paced: // only a host that cannot inject it is an excuse
			f.named = true
			f.due = f.due || !s.Optional || s.State != history.Skipped
		case !s.Optional:
			f.named = true
			f.due = f.due || s.State != history.Planned || s.PlannedAt < rec.Info.TimeLimit
		}
	}
	return idle
}

// whyIdle says why a strike whose time had come does not count.
func whyIdle(s history.Strike, e exposure) string {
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

func listIdle(faults []idleFault) string {
	texts := make([]string, len(faults))
	for i, f := range faults {
		texts[i] = f.String()
	}
	return Listed(texts, 3)
}

// judgeIdleFaults keeps a run from being plainly valid if it did not test one of its faults.
//
// A fault that was due and never took effect makes the run inconclusive. A fault that is scheduled only after the time limit
// qualifies the verdict instead: stored schedules have such strikes, and a replay of one must still be able to pass.
func (res *Results) judgeIdleFaults(rec Case) {
	if res.Unfinished { // a run that was killed cut its faults short
		return
	}
	if rec.Info.UnderLoad.Relieved > 0 { // the failure to recover explains why the remaining faults were not injected
		isOmitted := func(s history.Strike) bool { return s.Paced && s.State == history.Planned }
		rec.History.Strikes = slices.DeleteFunc(slices.Clone(rec.History.Strikes), isOmitted)
	}
	var due []idleFault
	for _, f := range idleFaults(rec) {
		if f.due && rec.Info.Schema != "" {
			due = append(due, f)
			continue
		}
		if f.tried || !rec.Info.StoppedAtViolation {
			res.Notes = append(res.Notes, "a fault never took effect: "+f.String())
		}
		if f.named && rec.Info.Schema != "" {
			res.NeverInjected = append(res.NeverInjected, f.name)
		}
	}

	res.judgeReach(rec, due)
	res.noteSparedOutage(rec)

	// If none took effect at all, a rule says so already.
	if len(due) > 0 && len(effects(rec.History)) > 0 {
		res.requireSensitivity(CoverageRule{Rule: rulename.EveryFault, Detail: "a fault never took effect: " + listIdle(due)})
	}
}

// noteSparedOutage says that the standard faults left out the power loss of all nodes, which alone shows a cluster that never syncs.
func (res *Results) noteSparedOutage(rec Case) {
	isPaced := func(s history.Strike) bool { return s.Paced }
	hitsAll := func(s history.Strike) bool { return s.Effects.LosesUnsynced && len(s.Nodes) == len(rec.Info.Nodes) }
	strikes := rec.History.Strikes
	if rec.Info.ManualRecovery == "" || len(res.Findings) > 0 || !slices.ContainsFunc(strikes, isPaced) || slices.ContainsFunc(strikes, hitsAll) {
		return
	}
	res.Notes = append(res.Notes, "the nodes never lost power together, because the cluster may then need an operator; "+
		res.advise("to test that, use %s", remedy.Set("nemesis", "unplug:all")))
}
