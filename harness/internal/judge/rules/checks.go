package rules

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/cause"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about the checks of a plan, which package harness calls invariants.

var failedPlanChecks = &Rule{
	ID:     "failed-check",
	Stage:  Detect,
	Doc:    "Each check of the plan must hold once the work has settled after the load. A failure is a violation, whatever the target promises.",
	Remedy: remedy.Textf("look at the rows or the output of the check; if it also failed before the load, fix the check"),
	Apply: func(p *Pass) {
		for _, result := range p.Info.Invariants {
			if result.Verdict == consistency.Invalid {
				p.Find(invariantFinding(result, p.Record))
			}
		}
	},
}

// invariantFinding has no guarantee, because a user's own rule always applies.
func invariantFinding(r record.InvariantResult, rec facts.Record) record.Finding {
	stillFailed := "still failed " + prose.HowLong(r.Waited) + " after the load."
	explanation := "The check " + stillFailed
	switch {
	case r.FailedBeforeLoad:
		explanation = "The check already failed before the load and before any fault, so the check itself may be wrong. It " + stillFailed
	case !slices.ContainsFunc(rec.History.Strikes, func(s history.Strike) bool { return s.Struck() }):
		explanation += " No fault was injected."
	}
	return record.Finding{
		Name: invariant.FindingName(r.Name), Summary: r.String(), Explanation: explanation, Count: 1,
		At: rec.Info.LastLoadTime() + r.Waited, Impossible: -1, Ops: []record.OpResult{}, Faults: []int{},
	}
}

var planChecksDecided = &Rule{
	ID:        "checks-decided",
	Stage:     Require,
	Doc:       "Each check of the plan must have run, and have either passed or failed.",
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
