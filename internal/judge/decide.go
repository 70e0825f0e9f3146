package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Case is everything that the verdict follows from.
type Case struct {
	Target    string // "" for an imported history
	ByDefault bool   // the promises are assumed, because the plan states none
	facts.Standard

	Checks []record.Check
	// Findings are marked and ordered as [rules.State.Ranked] returns them.
	Findings   []record.Finding
	Accounting record.Accounting
	// Doubts are the unmet conditions, the most important first.
	Doubts           []Doubt
	UnreliableTiming string

	Error       string // why the run itself failed
	WasCanceled bool   // the user did not wait for the judge
}

// Doubt is an unmet condition.
type Doubt struct {
	Weight rules.Weight
	Detail string
}

// Decision is a verdict with its reason. The fields mean the same as those of harness.Results.
type Decision struct {
	Verdict      consistency.Validity
	Reason       string
	Inconclusive string
	Vacuous      bool
	// Interrupted is true if the verdict is unknown because the check was canceled.
	Interrupted bool
}

// Decide returns the verdict. A violation counts whatever else went wrong. Without one, a run with a doubt is unknown, unless a finding
// stands by itself.
func Decide(c Case) Decision {
	hasFinding := len(c.Findings) > 0
	switch {
	case hasFinding && facts.IsViolation(&c.Findings[0]):
		return Decision{Verdict: consistency.Invalid, Reason: c.violationReason()}
	case c.Error != "":
		return Decision{Verdict: consistency.Error, Reason: "the run failed: " + c.Error}
	case len(c.Doubts) > 0 && c.findingStandsAlone():
		return Decision{Verdict: consistency.Allowed, Reason: c.allowedReason(), Inconclusive: c.doubtText()}
	case len(c.Doubts) > 0:
		return c.unknown()
	case hasFinding:
		return Decision{Verdict: consistency.Allowed, Reason: c.allowedReason()}
	case len(c.Checks) == 0:
		return Decision{Reason: c.Undecided(nil)}
	}
	return Decision{Verdict: consistency.Valid, Reason: c.validReason()}
}

// findingStandsAlone reports whether the first finding, which is no violation, is the verdict of a run that is otherwise inconclusive.
//
// A loss of data is, and so is any anomaly of a target without promises. Other anomalies are routine for their targets, like a loss after
// the wipe of a majority, and must not hide that the promises went untested. With requirements, the verdict would say that they hold.
func (c Case) findingStandsAlone() bool {
	if len(c.Findings) == 0 || c.Findings[0].Erased || c.Require.Given() {
		return false
	}
	return c.Findings[0].Guarantee == consistency.Durable || slices.Contains(c.Promises, consistency.Nothing)
}

// doubtText returns the first doubt, or the unreliable timing that may have caused it.
func (c Case) doubtText() string {
	first := c.Doubts[0]
	if first.Weight == rules.Coverage || first.Weight == rules.Sensitivity {
		return cmp.Or(c.UnreliableTiming, first.Detail)
	}
	return first.Detail
}

// unknown returns the decision for a run with a doubt. The reason begins with what the run did prove.
func (c Case) unknown() Decision {
	weight := c.Doubts[0].Weight
	why := c.doubtText()
	d := Decision{Verdict: consistency.Unknown, Vacuous: weight != rules.Open}
	switch {
	case weight == rules.Open || weight == rules.Requested:
		d.Reason = why
	case len(c.Findings) > 0:
		d.Reason = c.Findings[0].Summary + "; otherwise the run is inconclusive: " + why
	default:
		d.Reason = "the run is inconclusive: " + why
		d.Inconclusive = why
	}

	if c.WasCanceled && len(c.Checks) > 0 && c.Checks[0].Verdict == consistency.Unknown {
		d.Interrupted = true
		d.Reason = "the check was interrupted: " + c.Checks[0].Reason
	}
	return d
}

// validReason returns the reason of the first valid check, with the responses that were not checked.
func (c Case) validReason() string {
	decided := max(slices.IndexFunc(c.Checks, func(check record.Check) bool { return check.Verdict == consistency.Valid }), 0)
	reason := c.Checks[decided].Reason
	for _, g := range c.Accounting.Reasons {
		reason += "; " + g.String()
	}
	return reason
}

func (c Case) violationReason() string {
	f := c.Findings[0]
	switch {
	case f.Guarantee == "" || facts.IsOperational(f.Guarantee):
		return f.Summary
	case c.Target == "" && !f.Required:
		return fmt.Sprintf("%s, which violates the %s guarantee", f.Summary, f.Breaks(c.Promises))
	case f.Required:
		return fmt.Sprintf("%s, which violates the %s requirement", f.Summary, f.Breaks(c.Require.Violable()))
	case c.ByDefault:
		return fmt.Sprintf("%s, which violates %s, the guarantee assumed for %s by default", f.Summary, f.Breaks(c.Promises), c.Target)
	}
	return f.Summary + ", although " + promiseText(c.Target, facts.BrokenPromise(f, c.Promises, c.Checks))
}

// promiseText completes a sentence about a broken promise: "etcd promises durable". A vendor's promise is about its own configuration, so
// a run with options says that they may have voided it.
func promiseText(target string, g consistency.Guarantee) string {
	if len(record.OptionsIn(target)) == 0 {
		return fmt.Sprintf("%s promises %s", target, g)
	}
	name, pairs := record.SplitOptions(target)
	return fmt.Sprintf("%s promises %s, unless this run's options void that promise (%s)", name, g, strings.Join(pairs, ", "))
}

func (c Case) allowedReason() string {
	f := c.Findings[0]
	switch {
	case f.Erased:
		return f.Summary + ", after the disks of a majority of nodes were wiped"
	case f.Guarantee == consistency.DetectsDamage:
		return f.Summary + ", but detects-damage is neither promised nor required"
	case f.Excluded != nil:
		return fmt.Sprintf("%s, but the promises of %s do not cover %s", f.Summary, c.Target, f.Excluded)
	case c.Target == "":
		return fmt.Sprintf("%s, which %s does not rule out", f.Summary, c.Require)
	case slices.Contains(c.Promises, consistency.Nothing):
		return fmt.Sprintf("%s, but %s makes no promise about its data", f.Summary, c.Target)
	}
	return fmt.Sprintf("%s, but %s promises only %s", f.Summary, c.Target, strings.Join(prose.Words(c.Promises), ", "))
}
