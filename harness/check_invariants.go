package harness

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/invariant"
)

// judgeInvariants adds a finding for each invariant that has failed.
func (res *Results) judgeInvariants(rec facts.Record) {
	res.Invariants = rec.Info.Invariants
	for _, result := range res.Invariants {
		if result.Verdict == Invalid {
			res.Findings = append(res.Findings, invariantFinding(result, rec))
		}
	}
	if doubt := res.invariantDoubt(); doubt != "" {
		res.Coverage = append(res.Coverage, CoverageRule{Rule: "every check of the plan was decided", Detail: doubt})
	}
}

// invariantDoubt says why an invariant is undecided, or returns "".
func (res *Results) invariantDoubt() (doubt string) {
	for _, result := range res.Invariants {
		switch {
		case result.Verdict == Valid || result.Verdict == Invalid:
		case result.Reason != "": // it may be why the others were not reached
			return result.String()
		default:
			doubt = cmp.Or(doubt, result.String())
		}
	}
	return doubt
}

// invariantFinding has no guarantee, because a user's own rule always applies.
func invariantFinding(r InvariantResult, rec facts.Record) Finding {
	stillFailed := "still failed " + HowLong(r.Waited) + " after the load."
	explanation := "The check " + stillFailed
	switch {
	case r.FailedBeforeLoad:
		explanation = "The check already failed before the load and before any fault, so the check itself may be wrong. It " + stillFailed
	case !slices.ContainsFunc(rec.History.Strikes, func(s history.Strike) bool { return s.Struck() }):
		explanation += " No fault was injected."
	}
	return Finding{
		Name: invariant.FindingName(r.Name), Summary: r.String(), Explanation: explanation, Count: 1,
		At: rec.Info.LastLoadTime() + r.Waited, Impossible: -1, Ops: []OpResult{}, Faults: []int{},
	}
}
