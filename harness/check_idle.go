package harness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// judgeIdleFaults keeps a run from being plainly valid if it did not test one of its faults.
//
// A fault that was due and never took effect makes the run inconclusive. A fault that is scheduled only after the time limit
// qualifies the verdict instead: stored schedules have such strikes, and a replay of one must still be able to pass.
func (res *Results) judgeIdleFaults(rec facts.Record) {
	if res.Unfinished { // a run that was killed cut its faults short
		return
	}
	if rec.Info.UnderLoad.Relieved > 0 { // the failure to recover explains why the remaining faults were not injected
		isOmitted := func(s history.Strike) bool { return s.Paced && s.State == history.Planned }
		rec.History.Strikes = slices.DeleteFunc(slices.Clone(rec.History.Strikes), isOmitted)
	}
	var due []facts.IdleFault
	for _, f := range facts.IdleFaults(rec) {
		if f.Due && rec.Info.Schema != "" {
			due = append(due, f)
			continue
		}
		if f.Tried || !rec.Info.StoppedAtViolation {
			res.Notes = append(res.Notes, "a fault never took effect: "+f.String())
		}
		if f.Named && rec.Info.Schema != "" {
			res.NeverInjected = append(res.NeverInjected, f.Name)
		}
	}

	res.judgeReach(rec, due)
	res.noteSparedOutage(rec)

	// If none took effect at all, a rule says so already.
	if len(due) > 0 && len(facts.EffectiveFaults(rec.History)) > 0 {
		res.requireSensitivity(CoverageRule{Rule: rulename.EveryFault, Detail: "a fault never took effect: " + facts.ListIdle(due)})
	}
}

// noteSparedOutage says that the standard faults left out the power loss of all nodes, which alone shows a cluster that never syncs.
func (res *Results) noteSparedOutage(rec facts.Record) {
	isPaced := func(s history.Strike) bool { return s.Paced }
	hitsAll := func(s history.Strike) bool { return s.Effects.LosesUnsynced && len(s.Nodes) == len(rec.Info.Nodes) }
	strikes := rec.History.Strikes
	if rec.Info.ManualRecovery == "" || len(res.Findings) > 0 || !slices.ContainsFunc(strikes, isPaced) || slices.ContainsFunc(strikes, hitsAll) {
		return
	}
	res.Notes = append(res.Notes, "the nodes never lost power together, because the cluster may then need an operator; "+
		res.advise("to test that, use %s", remedy.Set("nemesis", "unplug:all")))
}
