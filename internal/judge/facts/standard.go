package facts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
)

// Standard is what a history is held to.
type Standard struct {
	Promises []consistency.Guarantee // of the target, or assumed for it
	Require  record.Needs
}

// Guarantees returns what is promised or required.
func (s Standard) Guarantees() []consistency.Guarantee {
	return slices.Concat(s.Promises, s.Require.Guarantees)
}

// Marked returns a finding that says whether it breaks a promise, and whether it breaks a requirement.
func (s Standard) Marked(f record.Finding) record.Finding {
	if f.Erased {
		return f
	}
	isAlwaysPromised := f.Guarantee == "" || IsOperational(f.Guarantee)
	f.Promised = isAlwaysPromised || f.Excluded == nil && f.Breaks(s.Promises) != ""
	f.Required = f.Breaks(s.Require.Violable()) != ""
	return f
}

// IsViolatedBy reports whether any of some findings breaks a promise or a requirement.
func (s Standard) IsViolatedBy(findings []record.Finding) bool {
	return slices.ContainsFunc(findings, func(f record.Finding) bool { return IsViolation(new(s.Marked(f))) })
}

// Undecided says what the checks have not decided of the standard's guarantees, or returns "".
func (s Standard) Undecided(checks []record.Check) string {
	if len(checks) == 0 {
		return "nothing was checked"
	}
	for _, c := range checks {
		if c.Verdict == consistency.Unknown && s.dependsOn(c, checks) {
			return cmp.Or(c.Reason, "the check was inconclusive")
		}
		for _, g := range s.Guarantees() {
			isOpen := c.Verdict == consistency.Invalid && g != c.Guarantee && c.Guarantee.Includes(g) && c.Weaker[g] == consistency.Unknown
			if !isOpen || HasCheck(checks, g) {
				continue
			}
			if why := c.WhyUnknown[g]; why != "" {
				return fmt.Sprintf("the check for %s was inconclusive: %s", g, why)
			}
			return fmt.Sprintf("the check for %s was inconclusive, but the history is not %s: %s", g, c.Guarantee, c.Reason)
		}
	}
	return ""
}

// dependsOn reports whether it matters that a check did not decide. It does not if the user has stated requirements, and other checks are
// about those.
func (s Standard) dependsOn(c record.Check, all []record.Check) bool {
	hasOthers := false
	for _, g := range s.Guarantees() {
		if g == c.Guarantee || c.Guarantee.Includes(g) && !HasCheck(all, g) {
			return true
		}
		hasOthers = hasOthers || HasCheck(all, g)
	}
	return !hasOthers || !s.Require.Given()
}

// HasCheck reports whether a guarantee has a check of its own.
func HasCheck(checks []record.Check, g consistency.Guarantee) bool {
	return slices.ContainsFunc(checks, func(c record.Check) bool { return c.Guarantee == g })
}

// BrokenPromise returns the promise that a finding breaks, or "". Among several, it prefers the guarantee of the finding's check.
func BrokenPromise(f record.Finding, promises []consistency.Guarantee, checks []record.Check) consistency.Guarantee {
	for _, c := range checks {
		if c.Name == f.Check && slices.Contains(promises, c.Guarantee) && f.Breaks([]consistency.Guarantee{c.Guarantee}) != "" {
			return c.Guarantee
		}
	}
	return f.Breaks(promises)
}
