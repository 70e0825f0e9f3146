package harness

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/invariant"
)

// judgeInvariants adds a finding for each invariant that has failed.
func (res *Results) judgeInvariants(rec Recorded) {
	res.Invariants = rec.Info.Invariants
	for _, result := range res.Invariants {
		if result.Verdict == Invalid {
			res.Findings = append(res.Findings, result.finding(rec))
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

// String describes the result in a sentence without a full stop.
func (r InvariantResult) String() string {
	subject := `the check "` + r.Name + `" `
	switch {
	case r.Verdict == Valid:
		return subject + "passed"
	case r.Verdict != Invalid:
		return subject + cmp.Or(r.Reason, "was not decided, because the run ended early")
	case r.Failure == nil:
		return subject + "failed"
	case r.Failure.RowCount > 0:
		return fmt.Sprintf("%sfailed with %s on %s", subject, Counted(r.Failure.RowCount, "row"), r.Failure.Node)
	}
	return fmt.Sprintf("%sfailed with exit code %d on %s", subject, r.Failure.ExitCode, r.Failure.Node)
}

// finding has no guarantee, because a user's own rule always applies.
func (r InvariantResult) finding(rec Recorded) Finding {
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
