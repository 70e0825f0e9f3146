package harness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// This file has the questions that commands and reports ask about a verdict, so that none of them has to decide again. They also work on
// results that were read from disk. Several ask whether a run was conclusive, and each says how it differs from the others.

// HasVerdict reports whether the run has a verdict without a reservation. That includes a violation, whatever else went wrong.
func (res *Results) HasVerdict() bool {
	return res.Verdict != Unknown && res.Verdict != Error && res.Inconclusive == ""
}

// Passed reports whether the run has a verdict, and no violation. It may have anomalies that nothing rules out.
func (res *Results) Passed() bool { return res.HasVerdict() && res.Verdict != Invalid }

// IsConclusive reports whether the run's metrics count. Unlike [Results.HasVerdict], it is false for a violation in a run that also failed
// or missed a condition.
func (res *Results) IsConclusive() bool {
	_, hasUnmet := res.UnmetRule()
	return res.HasVerdict() && res.Error == "" && !hasUnmet
}

// IsComplete reports whether the run did all that it was to do. Unlike [Results.IsConclusive], it does not ask what the checks decided.
func (res *Results) IsComplete() bool {
	_, hasUnmet := res.UnmetRule()
	return res.Error == "" && !res.Interrupted && !res.Unfinished && len(res.Unconfirmed) == 0 && !hasUnmet
}

// CouldShowViolation reports whether the run would have shown a violation that its plan is known to show. Its verdict may still be unknown,
// because other guarantees or required metrics are undecided.
func (res *Results) CouldShowViolation() bool {
	return res.IsComplete() && !slices.ContainsFunc(res.Checks, func(c record.Check) bool { return c.Verdict == Unknown })
}

// MayHide reports whether a replay that lacks a finding may have had it unnoticed. A replay is often cut short, so the conditions of a
// whole run do not matter. Without final reads, the finding's check may be inconclusive although it would have shown the finding.
func (res *Results) MayHide(f Finding, hadFinalReads bool) bool {
	isUndecidedInvariant := func(r record.InvariantResult) bool {
		return invariant.FindingName(r.Name) == f.Name && r.Verdict == Unknown
	}
	isUndecidedCheck := func(c record.Check) bool {
		return len(c.Undecided) > 0 || hadFinalReads && c.Verdict == Unknown && c.Name == f.Check
	}
	return len(res.Unconfirmed) > 0 || slices.ContainsFunc(res.Invariants, isUndecidedInvariant) || slices.ContainsFunc(res.Checks, isUndecidedCheck)
}

// IsUndecided reports whether the verdict is unknown because a violation may have happened unseen, and not because the run did too little.
func (res *Results) IsUndecided() bool { return res.Verdict == Unknown && !res.Vacuous }

// UnmetRule returns the first coverage rule that the run did not meet.
func (res *Results) UnmetRule() (rule record.CoverageRule, found bool) {
	at := slices.IndexFunc(res.Coverage, func(c record.CoverageRule) bool { return !c.Met })
	if at < 0 {
		return record.CoverageRule{}, false
	}
	return res.Coverage[at], true
}

// Causes classifies an unknown verdict, the cause that most needs attention first. A run that did not finish has none. The type of its
// elements is not part of the API.
func (res *Results) Causes() []cause.Cause {
	if res.Verdict != Unknown || res.Interrupted || res.Unfinished {
		return nil
	}
	if len(res.Unconfirmed) > 0 {
		return []cause.Cause{cause.Unconfirmed} // even a failure to recover may be the simulator's fault
	}

	var found []cause.Cause
	switch {
	case res.Vacuous:
	case res.hasOnlyWeakChecks():
		found = append(found, cause.FewOperations)
	default:
		found = append(found, cause.Undecided)
	}
	if len(res.Findings) > 0 && !res.Require.Given() { // with requirements, the user has accepted all other anomalies
		found = append(found, cause.Anomaly)
	}
	for _, c := range res.Coverage {
		if !c.Met {
			found = append(found, rules.ByStoredName(c.Rule).Condition.Cause)
		}
	}
	slices.SortFunc(found, func(a, b cause.Cause) int { return a.Rank() - b.Rank() })
	return slices.Compact(found)
}

// hasOnlyWeakChecks reports whether the run is unknown because a checker had too little to check, and no other checker gave up.
func (res *Results) hasOnlyWeakChecks() bool {
	isReason := func(c record.Check) bool { return c.TooWeak && c.Reason == res.Reason }
	gaveUp := func(c record.Check) bool { return c.Verdict == Unknown && !c.TooWeak }
	return slices.ContainsFunc(res.Checks, isReason) && !slices.ContainsFunc(res.Checks, gaveUp)
}

// Met says of each requirement of the user, as [Needs] writes it, whether the run met it. A run without a verdict met none.
func (res *Results) Met() map[string]Validity {
	// Unlike IsConclusive, this lets a run that failed after a violation still show that other requirements hold.
	_, hasUnmet := res.UnmetRule()
	shows := res.Verdict != Unknown && res.Verdict != Error && !hasUnmet
	all := map[string]Validity{}
	for _, g := range res.Require.Violable() {
		switch name := string(g); {
		case g == Nothing:
		case slices.ContainsFunc(res.Findings, func(f Finding) bool { return f.Breaks([]Guarantee{g}) != "" }):
			all[name] = Invalid
		case shows && (facts.IsOperational(g) || res.has(g) || !slices.Contains(res.Require.Guarantees, g)):
			all[name] = Valid
		default:
			all[name] = Unknown
		}
	}
	need := res.Require
	unmeasured, _ := facts.Metrics{Faults: res.Faults, Available: res.Available, UnreliableTiming: res.UnreliableTiming}.Unmeasured(need)
	for _, figure := range [...]Needs{{Available: need.Available}, {Recovery: need.Recovery}, {P99: need.P99}} {
		switch name := figure.String(); {
		case name == "":
		case slices.Contains(res.Missed, name):
			all[name] = Invalid
		case shows && unmeasured == "":
			all[name] = Valid
		default:
			all[name] = Unknown
		}
	}
	return all
}

// has reports whether a check has decided that the history has a guarantee.
func (res *Results) has(g Guarantee) bool {
	return slices.ContainsFunc(res.Checks, func(c record.Check) bool {
		if c.Guarantee != g && facts.HasCheck(res.Checks, g) {
			return false // another check is about it
		}
		return c.Verdict == Valid && c.Guarantee.Includes(g) || c.Weaker[g] == Valid
	})
}

// IsPromised reports whether the target promises a guarantee under the faults of this run.
func (res *Results) IsPromised(g Guarantee) bool {
	if facts.IsOperational(g) {
		return true
	}
	for _, e := range res.Exclusions {
		isExcluded := func(f record.FaultResult) bool {
			return f.State != string(history.Skipped) && facts.CoversFault(e, f.Fault, f.Effects) && len(f.SurvivingReplicas) == 0
		}
		if g != DefiniteErrors && slices.ContainsFunc(res.Faults, isExcluded) {
			return false
		}
	}
	return slices.ContainsFunc(res.Promises, func(promise Guarantee) bool { return promise.Includes(g) })
}

// BrokenPromise returns the promise that a finding breaks, or "". Among several, it prefers the guarantee that the finding's check is
// about, so that a record lost from a log breaks ordered-log rather than linearizable.
func (res *Results) BrokenPromise(f Finding) Guarantee {
	return facts.BrokenPromise(f, res.Promises, res.Checks)
}

// LacksPower reports whether the first coverage rule that the run did not meet is about its [Power]. The detail of such a rule gives
// the cause or the remedy.
func (res *Results) LacksPower() bool {
	first, found := res.UnmetRule()
	return found && rules.ByStoredName(first.Rule).ID == rules.EnoughPower
}
