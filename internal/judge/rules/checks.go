package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about the checks of a plan, which package harness calls invariants.

var failedPlanChecks = &Rule{
	ID:    "failed-check",
	Stage: Detect,
	Doc: "Each check of the plan must hold once the work has settled, after each of the default faults and after the load. A failure " +
		"that lasts without load is a violation, whatever the target promises. The finding names the faults since the check last passed. " +
		"A check that needs more than " + prose.HowLong(invariant.SettlingTime) + " without load to pass has recovered late, and gets a note.",
	Remedy: remedy.Textf("look at the rows or the output of the check; if it also failed before the load, fix the check"),
	Findings: []Finding{{
		Name:    "failed check",
		Means:   "A check of the plan kept failing after the work had settled.",
		Example: "A worker is killed between two statements, and the query for orders that shipped twice returns rows.",
	}},
	Apply: func(p *Pass) {
		mayBeSlow := false
		for _, result := range p.Info.Invariants {
			if result.RecoveredAt > 0 {
				p.Note("%s", lateRecoveryOf(result, p.History.Strikes))
			}
			if result.Verdict == consistency.Invalid {
				p.Find(invariantFinding(result, p.Record))
				mayBeSlow = mayBeSlow || result.FailedAt > 0 && !hasAlwaysFailed(result)
			}
		}
		if mayBeSlow && p.Info.Runtime != record.VirtualRuntime {
			p.Note("if a slower timer repairs what the check found, %s", adviseLongerWait(p))
		}
	},
}

func hasAlwaysFailed(r record.InvariantResult) bool { return r.FailedBeforeLoad && r.PassedAt == 0 }

func adviseLongerWait(p *Pass) string {
	if !p.Info.CanSimulate {
		return p.Advise("set %s to its interval", remedy.Set("failover"))
	}
	return p.Advise("set %s to its interval, or use %s, which waits %s",
		remedy.Set("failover"), remedy.Set("runtime", record.VirtualRuntime), prose.HowLong(invariant.SimulatedRepairTime))
}

func lateRecoveryOf(r record.InvariantResult, strikes []history.Strike) string {
	subject := `the check "` + r.Name + `" `
	earlier := injectedBefore(r.RecoveredAt, strikes)
	if len(earlier) == 0 {
		return subject + "was slow even without a fault: it passed only " + prose.HowLong(r.RecoveredAt) + " after the load began"
	}
	last := earlier[len(earlier)-1]
	return subject + "recovered late: it passed " + prose.HowLong(r.RecoveredAt-last.End) + " after " + last.Fault + " healed"
}

// injectedBefore returns the faults that began before a time, in that order.
func injectedBefore(at time.Duration, strikes []history.Strike) []history.Strike {
	earlier := slices.DeleteFunc(slices.Clone(strikes), func(s history.Strike) bool { return !s.Struck() || s.Began >= at })
	slices.SortStableFunc(earlier, func(a, b history.Strike) int { return cmp.Compare(a.Began, b.Began) })
	return earlier
}

// suspectsOf returns the faults between an invariant's last pass and its failure. If it passed after the last one, the damage came late.
func suspectsOf(r record.InvariantResult, strikes []history.Strike) []history.Strike {
	earlier := injectedBefore(r.FailedAt, strikes)
	if len(earlier) == 0 || hasAlwaysFailed(r) {
		return nil
	}
	if first := slices.IndexFunc(earlier, func(s history.Strike) bool { return s.Began >= r.PassedAt }); first >= 0 {
		return earlier[first:]
	}
	return earlier[len(earlier)-1:]
}

// invariantFinding has no guarantee, because a user's own rule always applies.
func invariantFinding(r record.InvariantResult, rec facts.Record) record.Finding {
	f := record.Finding{
		Name: invariant.FindingName(r.Name), Summary: r.String(), Count: 1,
		At: cmp.Or(r.FailedAt, rec.Info.LastLoadTime()+r.Waited), Impossible: -1, Ops: []record.OpResult{}, Faults: []int{},
	}
	suspects := suspectsOf(r, rec.History.Strikes)
	var names []string
	for _, s := range suspects {
		f.Faults = append(f.Faults, s.ID)
		names = append(names, s.Fault+" at "+prose.At(s.Start))
	}

	hadFaults := slices.ContainsFunc(rec.History.Strikes, history.Strike.Struck)
	stillFailed := "still failed " + prose.HowLong(r.Waited) + " after the load"
	switch {
	case hasAlwaysFailed(r):
		f.Explanation = "The check already failed before the load and before any fault, so the check itself may be wrong. It " + stillFailed + "."
	case len(suspects) == 1:
		f.Explanation = "The check first failed after " + names[0] + ", and " + stillFailed + " had stopped."
	case len(suspects) > 1:
		f.Explanation = "The check " + stillFailed + " had stopped. It had last passed before " + prose.Listed(names, 3) + "."
	case r.FailedAt > 0 && hadFaults: // pending work may have hidden when it really broke
		f.Explanation = "The check " + stillFailed + " had stopped. It also failed under load before the first fault, so no fault is named."
	case r.FailedAt > 0:
		f.Explanation = "The check failed before any fault was injected, and " + stillFailed + " had stopped."
	case !hadFaults:
		f.Explanation = "The check " + stillFailed + ". No fault was injected."
	default: // earlier releases did not record when it began to fail
		f.Explanation = "The check " + stillFailed + "."
	}
	return f
}

var planChecksDecided = &Rule{
	ID:    "checks-decided",
	Stage: Require,
	Doc: "Each check of the plan must have run, and have either passed or failed. It has not passed if a call in its {acknowledged:NAME} " +
		"had no acknowledged value. Neither has it if a lasting failure ended with a restart, unless the check has also improved without one.",
	Remedy:    remedy.Textf("fix the check's query or command, or give the work more time to settle"),
	Condition: &Condition{Stored: "every check of the plan was decided", Weight: Requested, Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		undecided := slices.DeleteFunc(slices.Clone(p.Info.Invariants), func(r record.InvariantResult) bool {
			return r.Verdict == consistency.Valid || r.Verdict == consistency.Invalid
		})
		if len(undecided) == 0 {
			return
		}
		// A check with a reason of its own may be why the others were not reached.
		shown := max(slices.IndexFunc(undecided, func(r record.InvariantResult) bool { return r.Reason != "" }), 0)
		p.Doubt("%s", undecided[shown])
	},
}
