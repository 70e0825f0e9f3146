package harness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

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
	for _, figure := range [...]Needs{{Available: need.Available}, {Recovery: need.Recovery}, {P99: need.P99}} {
		switch name := figure.String(); {
		case name == "":
		case slices.Contains(res.Missed, name):
			all[name] = Invalid
		case shows && res.unmeasured() == "":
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
		if c.Guarantee != g && res.checked(g) {
			return false // another check is about it
		}
		return c.Verdict == Valid && c.Guarantee.Includes(g) || c.Weaker[g] == Valid
	})
}
