package harness

import (
	"iter"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/judge/rules"
)

// This file has the questions that results answer by themselves, also after they were read from disk.

// Met says of each requirement of the user, as [Needs] writes it, whether the run met it. A run without a verdict met none.
func (res *Results) Met() map[string]Validity {
	unmet := func(c CoverageRule) bool { return !c.Met }
	shows := res.Verdict != Unknown && res.Verdict != Error && !slices.ContainsFunc(res.Coverage, unmet)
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
	return slices.ContainsFunc(res.Checks, func(c Check) bool {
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
		isExcluded := func(f FaultResult) bool {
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
	first := slices.IndexFunc(res.Coverage, func(c CoverageRule) bool { return !c.Met })
	return first >= 0 && rules.ByStoredName(res.Coverage[first].Rule) == rules.ByID(rules.EnoughPower)
}

// WrongOps returns the Index of each operation that a finding proves wrong: all of them if the check names them, and
// otherwise those that its example and its proofs mark.
func (res *Results) WrongOps() map[int]bool { return facts.WrongOps(res.Findings) }

// ClientTime divides the time of the clients among their calls, in no order. A call owns the time until the next call of
// its client, and the last one the time until the load ends. A client is a process number modulo the number of clients;
// if that is not known, as for a history from elsewhere, there are no spans. The final reads do not count, and neither do
// calls that were rate limited. Most workers of an [Application] are idle, so all those of a node count as one client.
func (res *Results) ClientTime(h history.History, info RunInfo) iter.Seq[Span] {
	return facts.ClientTime(h, info, res.WrongOps())
}

// Timeline returns when each node served reads and writes, for reports. The type of its result is not part of the API. It is empty for
// a history that does not say how many clients it had.
func (res *Results) Timeline(h history.History, info RunInfo) availability.Timeline {
	return facts.Timeline(h, info, res.WrongOps())
}

// MeasureServed sets [FaultResult].Served of each fault, which the stored results of earlier releases lack.
func (res *Results) MeasureServed(h history.History, info RunInfo) {
	res.Faults = facts.WithServed(res.Faults, h, info, res.WrongOps())
}
