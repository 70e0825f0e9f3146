package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/internal/prose"
)

// decide combines the findings, the checks and the coverage into the verdict. A broken promise counts whatever else
// went wrong. Without one, the verdict is Unknown if the run was not able to show any, unless a finding stands by itself.
func (res *Results) decide() {
	broken := res.holdTo()
	res.Vacuous = false
	res.Inconclusive = ""
	missing := slices.IndexFunc(res.Coverage, func(c CoverageRule) bool { return !c.Met })
	open := cmp.Or(accountingDoubt(&res.Accounting), res.pagination(), res.undecided(), res.unmeasured(), res.Unmeasured)
	switch {
	case broken:
		res.Verdict, res.Reason = Invalid, res.broken(res.Findings[0])
	case res.Error != "":
		res.Verdict, res.Reason = Error, "the run failed: "+res.Error
	case len(res.Unconfirmed) > 0:
		res.Verdict, res.Reason = Unknown, res.unconfirmedReason()
	case res.Unfinished:
		res.Verdict = Unknown
		res.Reason = fmt.Sprintf("the run was killed or is still in progress; no violation was found in the "+
			"%s recorded so far", HowLong(millis.Duration(res.DurationMS)))
	case res.Interrupted:
		res.Verdict = Unknown
		res.Reason = fmt.Sprintf("the run was interrupted after %s; no violation was found up to that point",
			HowLong(millis.Duration(res.DurationMS)))
	case res.invariantDoubt() != "":
		res.Verdict, res.Reason = Unknown, res.invariantDoubt()
		res.Vacuous = true
	case open != "":
		res.Verdict, res.Reason = Unknown, open
	case missing >= 0:
		res.markInconclusive(res.Coverage[missing])
	case len(res.Findings) > 0:
		res.Verdict, res.Reason = Allowed, res.allowed(res.Findings[0])
	default:
		decided := slices.IndexFunc(res.Checks, func(c Check) bool { return c.Verdict == Valid })
		res.Verdict, res.Reason = Valid, qualify(&res.Accounting, res.Checks[max(decided, 0)].Reason)
	}
	if res.Verdict == Unknown && res.findingStandsAlone() {
		res.keepFinding()
	}
}

// findingStandsAlone reports whether the first finding, which is no violation, is the verdict of a run that is otherwise inconclusive.
//
// A loss of data is, and so is any anomaly of a target without promises. Other anomalies are routine for their targets, like a loss after
// the wipe of a majority, and must not hide that the promises went untested. With requirements, the verdict would say that they hold.
func (res *Results) findingStandsAlone() bool {
	if len(res.Findings) == 0 || res.Findings[0].Erased || res.Require.Given() {
		return false
	}
	return res.Findings[0].Guarantee == Durable || slices.Contains(res.Promises, Nothing)
}

// keepFinding replaces the verdict Unknown with that of the first finding, and keeps the doubt as a note.
func (res *Results) keepFinding() {
	first := res.Findings[0]
	res.Inconclusive = strings.TrimPrefix(res.Reason, first.Summary+"; "+otherwiseInconclusive)
	if note := otherwiseInconclusive + res.Inconclusive; !slices.Contains(res.Notes, note) {
		res.Notes = append(res.Notes, note)
	}
	res.Verdict = Allowed
	res.Reason = res.allowed(first)
	res.Vacuous = false
}

const otherwiseInconclusive = "otherwise the run is inconclusive: "

// markInconclusive sets the verdict of a run that did not meet a coverage rule. The reason begins with what the run did prove.
func (res *Results) markInconclusive(unmet CoverageRule) {
	res.Verdict = Unknown
	res.Vacuous = true

	why := unmet.Detail
	if res.UnreliableTiming != "" && unmet.Rule != onlyOurKills {
		why = res.UnreliableTiming
	}
	if len(res.Findings) > 0 {
		res.Reason = res.Findings[0].Summary + "; " + otherwiseInconclusive + why
		return
	}
	res.Reason = "the run is inconclusive: " + why
	res.Inconclusive = why
}

// add adds what a check found.
func (res *Results) add(check Check, anomalies []Anomaly, strikes []history.Strike) {
	res.Checks = append(res.Checks, check)
	if len(res.Promises) == 0 {
		res.Promises = []Guarantee{check.Guarantee}
	}
	for _, a := range anomalies {
		same := slices.IndexFunc(res.Findings, func(f Finding) bool { return f.Name == a.Name && f.Check != check.Name })
		if same < 0 {
			res.Findings = append(res.Findings, findingOf(a, check, strikes))
			continue
		}
		f := &res.Findings[same] // another check has shown it
		f.Also = slices.Concat(f.Also, []Guarantee{a.Guarantee}, a.Also)
	}
}

// holdTo marks the findings that break a promise or a requirement, and puts them first. It reports whether there are
// any.
func (res *Results) holdTo() bool {
	for i := range res.Findings {
		f := &res.Findings[i]
		if f.Erased {
			continue
		}
		f.Promised = f.Guarantee == "" || facts.IsOperational(f.Guarantee) || f.Excluded == nil && f.Breaks(res.Promises) != ""
		f.Required = f.Breaks(res.Require.Violable()) != ""
	}

	slices.SortStableFunc(res.Findings, func(a, b Finding) int { return cmp.Or(classOf(&a)-classOf(&b), a.Rank-b.Rank) })
	for i := range res.Findings {
		res.Findings[i].Rank = i
	}
	if res.Recorded != nil && res.Recorded.facts().IsRun() {
		slices.SortStableFunc(res.Findings, func(a, b Finding) int {
			return cmp.Or(classOf(&a)-classOf(&b), cmp.Compare(cmp.Or(a.At, facts.Never), cmp.Or(b.At, facts.Never)))
		})
	}
	return len(res.Findings) > 0 && facts.IsViolation(&res.Findings[0])
}

// classOf sorts findings: first what breaks a promise or a requirement, and of that, lost data.
func classOf(f *Finding) int {
	class := 0
	if !facts.IsViolation(f) {
		class = 2
	}
	if f.Guarantee != Durable {
		class++
	}
	return class
}

// undecided says what could not be decided of the guarantees that the history is held to, or returns "".
func (res *Results) undecided() string {
	if len(res.Checks) == 0 {
		return "nothing was checked"
	}
	held := slices.Concat(res.Promises, res.Require.Guarantees)
	for _, c := range res.Checks {
		if c.Verdict == Unknown && res.matters(c, held) {
			return cmp.Or(c.Reason, "the check was inconclusive")
		}
		for _, g := range held {
			if c.Verdict == Invalid && g != c.Guarantee && c.Guarantee.Includes(g) && c.Weaker[g] == Unknown && !res.checked(g) {
				if why := c.WhyUnknown[g]; why != "" {
					return fmt.Sprintf("the check for %s was inconclusive: %s", g, why)
				}
				return fmt.Sprintf("the check for %s was inconclusive, but the history is not %s: %s", g, c.Guarantee, c.Reason)
			}
		}
	}
	return ""
}

// matters reports whether it matters that a check did not decide. It does not if the user has said what they need, and
// other checks are about that.
func (res *Results) matters(c Check, held []Guarantee) bool {
	others := false
	for _, g := range held {
		if g == c.Guarantee || c.Guarantee.Includes(g) && !res.checked(g) {
			return true
		}
		others = others || res.checked(g)
	}
	return !others || !res.Require.Given()
}

// checked reports whether a guarantee has a check of its own.
func (res *Results) checked(g Guarantee) bool {
	return slices.ContainsFunc(res.Checks, func(c Check) bool { return c.Guarantee == g })
}

// broken returns the reason for an invalid verdict.
func (res *Results) broken(f Finding) string {
	switch {
	case f.Guarantee == "" || facts.IsOperational(f.Guarantee):
		return f.Summary
	case res.Target == "" && !f.Required:
		return fmt.Sprintf("%s, which violates the %s guarantee", f.Summary, f.Breaks(res.Promises))
	case f.Required:
		return fmt.Sprintf("%s, which violates the %s requirement", f.Summary, f.Breaks(res.Require.Violable()))
	case res.ByDefault:
		return fmt.Sprintf("%s, which violates %s, the guarantee assumed for %s by default", f.Summary, f.Breaks(res.Promises), res.Target)
	}
	return f.Summary + ", although " + res.promiseText(res.BrokenPromise(f))
}

// allowed returns the reason for a verdict of Allowed.
func (res *Results) allowed(f Finding) string {
	switch {
	case f.Erased:
		return f.Summary + ", after the disks of a majority of nodes were wiped"
	case f.Guarantee == DetectsDamage:
		return f.Summary + ", but detects-damage is neither promised nor required"
	case f.Excluded != nil:
		return fmt.Sprintf("%s, but the promises of %s do not cover %s", f.Summary, res.Target, f.Excluded)
	case res.Target == "":
		return fmt.Sprintf("%s, which %s does not rule out", f.Summary, res.Require)
	case slices.Contains(res.Promises, Nothing):
		return fmt.Sprintf("%s, but %s makes no promise about its data", f.Summary, res.Target)
	}
	return fmt.Sprintf("%s, but %s promises only %s", f.Summary, res.Target, strings.Join(prose.Words(res.Promises), ", "))
}

// BrokenPromise returns the promise that a finding breaks, or "". Among several, it prefers the guarantee that the finding's check is
// about, so that a record lost from a log breaks ordered-log rather than linearizable.
func (res *Results) BrokenPromise(f Finding) Guarantee {
	for _, c := range res.Checks {
		if c.Name == f.Check && slices.Contains(res.Promises, c.Guarantee) && f.Breaks([]Guarantee{c.Guarantee}) != "" {
			return c.Guarantee
		}
	}
	return f.Breaks(res.Promises)
}

// narrowedTo makes an inconclusive check valid, if it has verified all of its guarantees that are promised or required.
func narrowedTo(c Check, info RunInfo) Check {
	held := slices.DeleteFunc(slices.Concat(info.Promises, info.Require.Guarantees), func(g Guarantee) bool { return !c.Guarantee.Includes(g) })
	isOpen := func(g Guarantee) bool { return c.Weaker[g] != Valid }
	// Without promises, the check's own guarantee is promised. Without WhyUnknown, the doubt may concern the whole history.
	if c.Verdict != Unknown || len(info.Promises) == 0 || len(c.WhyUnknown) == 0 || len(held) == 0 || slices.ContainsFunc(held, isOpen) {
		return c
	}

	slices.Sort(held)
	held = slices.Compact(held)
	c.Reason = fmt.Sprintf("the history of %s satisfies %s; the check for %s was inconclusive: %s",
		Counted(c.Ops, "operation"), strings.Join(prose.Words(held), ", "), c.Guarantee, c.Reason)
	c.Verdict = Valid
	c.Guarantee = held[0]
	return c
}

// promiseText completes a sentence about a broken promise: "etcd promises durable". A vendor's promise is about its own
// configuration, so a run with options says that they may have voided it.
func (res *Results) promiseText(g Guarantee) string {
	if len(OptionsIn(res.Target)) == 0 {
		return fmt.Sprintf("%s promises %s", res.Target, g)
	}
	name, pairs := SplitOptions(res.Target)
	return fmt.Sprintf("%s promises %s, unless this run's options void that promise (%s)", name, g, strings.Join(pairs, ", "))
}
