package report

import (
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/prose"
)

// citedText is a text in which each number knows the run that it comes from.
type citedText []Reading

func uncited(text string) citedText { return citedText{{Text: text}} }

func (t citedText) String() string {
	var b strings.Builder
	for _, part := range t {
		b.WriteString(part.Text)
	}
	return b.String()
}

// answer says which targets stayed both correct and available.
func (c *Comparison) answer() string {
	names := map[group][]string{}
	var open []string
	for _, t := range c.Targets {
		names[t.tradeoff.group] = append(names[t.tradeoff.group], t.qualifiedName())
		if t.tradeoff.group >= noVerdict {
			open = append(open, targetName(t.Target))
		}
	}
	promised, unpromised := names[keptBoth], names[keptBothUnpromised]

	const stayed = " stayed both correct and available"
	var parts []string
	switch {
	case len(promised) > 0 && len(unpromised) > 0:
		parts = append(parts, prose.And(promised)+stayed, "so did "+prose.And(unpromised)+", but without promising it")
	case len(unpromised) > 0:
		parts = append(parts, prose.And(unpromised)+stayed+", but without promising it")
	case len(promised) > 0 && len(promised) < len(c.Targets) && len(open) == 0:
		parts = append(parts, "only "+prose.And(promised)+stayed)
	case len(promised) > 0:
		parts = append(parts, prose.And(promised)+stayed)
	case len(open) == 0:
		parts = append(parts, "no target"+stayed)
	case len(open) < len(c.Targets):
		parts = append(parts, "no target with a verdict"+stayed)
	}
	if len(open) > 0 {
		parts = append(parts, "there is no verdict for "+prose.And(open))
	}
	for _, t := range c.Targets { // without a conclusive run, a target's own sentence gives the reason
		if doubts := t.doubts(); doubts != "" && len(t.measured) > 0 {
			parts = append(parts, targetName(t.Target)+" had "+doubts)
		}
	}

	setting := c.terms().setting
	if c.For != "" {
		setting = "For " + clean(c.For, 20)
	}
	return setting + ", " + strings.Join(parts, "; ") + "."
}

// qualifiedName is the name of a target, with the faults of the use that it was spared.
func (c *Compared) qualifiedName() string {
	if len(c.Untested) == 0 {
		return targetName(c.Target)
	}
	return targetName(c.Target) + " (not tested with " + strings.Join(c.Untested, " or ") + ")"
}

// tradeoffText follows the name of a target. It says first what the target kept, and then what it paid.
func (c *Compared) tradeoffText(terms faultTerms) citedText {
	consistency, availability := c.consistencyText(), c.availabilityText(terms)
	var text citedText
	switch c.tradeoff.group {
	case keptBoth, keptBothUnpromised, keptNeither:
		text = slices.Concat(consistency, uncited(" and "), availability)
	case onlyCorrect:
		text = slices.Concat(consistency, uncited(", but "), availability)
	case onlyAvailable:
		text = slices.Concat(availability, uncited(", but "), consistency)
	case incorrectUnmeasured:
		text = append(consistency, uncited("; no run measured its availability")...)
	case noVerdict:
		text = uncited("has no verdict: " + c.whyNoVerdict())
	case didNotRun:
		text = uncited(strings.Join(append([]string{"did not run"}, c.Errors[:min(len(c.Errors), 1)]...), ": "))
	}

	if c.tradeoff.level == toleratedAnomaly {
		text = slices.Concat(text, uncited(". It also "), c.tradeoff.anomaly.text())
	}
	if c.tradeoff.group <= onlyCorrect && len(c.unpromised()) > 0 {
		text = append(text, uncited(". It "+c.unpromisedText())...)
	}
	return append(text, uncited(".")...)
}

func (c *Compared) whyNoVerdict() string {
	if len(c.measured) == 0 {
		return strings.TrimSuffix(whyInconclusive(c.runs[0].Results), ".")
	}
	if len(c.Open) == 0 {
		return "an inconclusive run may contain a violation"
	}
	return clean(prose.And(c.Open), 200) + " could not be checked"
}

func (c *Compared) consistencyText() citedText {
	_, countsLosses := c.Metrics[metricLost]
	switch a := c.tradeoff.anomaly; {
	case c.tradeoff.level >= incorrectResult:
		return a.text()
	case countsLosses && (a == nil || !losesData(a.Finding)):
		return uncited("lost nothing")
	case a == nil:
		return uncited("showed no anomaly")
	}
	return uncited("kept the required guarantees")
}

func (c *Compared) availabilityText(terms faultTerms) citedText {
	outage, hasSides := c.Metrics[metricOutage]
	noWrites := "accepted no writes "
	if c.tradeoff.level == lostWrite {
		noWrites = "left the " + terms.Others + " unable to write " // the lost writes were accepted somewhere
	}

	switch t := c.tradeoff; {
	case math.IsInf(outage.value, 1):
		return citedText{{Text: noWrites}, {Text: "until the " + terms.Fault + " healed", Folder: outage.Folder}}
	case len(t.missed) > 0:
		return uncited("missed " + clean(prose.And(t.missed), 200))
	case !hasSides:
		return citedText{{Text: "responded "}, c.Metrics[metricAvailability], {Text: " of the time"}}
	case outage.partial:
		return citedText{{Text: "served the " + terms.Others + " "}, c.Metrics[metricMajority], {Text: " of the time"}}
	case !t.available:
		return citedText{{Text: noWrites + "for "}, outage}
	case outage.value < instantMS:
		return uncited("stayed available")
	}
	return citedText{{Text: "served writes again after "}, outage}
}

// text says what a target did, as in "lost 50 writes after a power loss".
func (a *observedAnomaly) text() citedText {
	counted := func(before, noun, after string) citedText {
		count := harness.Counted(a.Count, noun)
		if a.AtLeast {
			count = "≥" + count
		}
		return citedText{{Text: before}, {Text: count, Folder: a.folder}, {Text: after + trialCircumstances[a.trial]}}
	}
	switch {
	case losesData(a.Finding):
		return counted("lost ", "write", "")
	case a.Guarantee == harness.Exclusive:
		return counted("granted ", "lock", " twice")
	case a.Guarantee == harness.Linearizable && a.StaleMS > 0:
		return counted("returned ", "stale read", "")
	}
	return citedText{
		{Text: "failed the " + clean(string(a.Guarantee), 40) + " check ("},
		{Text: clean(a.Name, 60), Folder: a.folder},
		{Text: ")" + trialCircumstances[a.trial]},
	}
}

var trialCircumstances = map[Trial]string{
	FlatOut:   " at maximum load",
	PowerLoss: " after a power loss",
	ClockSkew: " under clock skew",
	Restart:   " after a restart",
}

// criteria defines "correct" and "available" for this comparison. With explain, it also defines each guarantee.
func (c *Comparison) criteria(explain bool) string {
	var guarantees, limits []string
	for need := range strings.SplitSeq(clean(c.Require, 200), ",") {
		need = strings.TrimSpace(need)
		switch meaning := harness.Guarantee(need).Doc(); {
		case meaning != "" && explain:
			guarantees = append(guarantees, need+" ("+meaning+")")
		case meaning != "":
			guarantees = append(guarantees, need)
		case need != "" && need != string(harness.Nothing):
			limits = append(limits, need)
		}
	}
	if len(guarantees) == 0 {
		guarantees = []string{"no anomalies"}
	}
	return "Correct: " + strings.Join(guarantees, ", ") + ". Available: " + strings.Join(append([]string{c.availabilityNeed()}, limits...), ", ") + "."
}

func (c *Comparison) availabilityNeed() string {
	terms := c.terms()
	lacksSides := func(t *Compared) bool { return len(t.measured) > 0 && t.Metrics[metricOutage].Text == "" }
	switch {
	case terms == noFaultTerms, slices.ContainsFunc(c.Targets, lacksSides):
		return "clients get responses at least " + harness.Percent(minAvailability) + " of the time"
	case c.MaxOutageMS > 0:
		return "the " + terms.Others + " can write again within " + span(c.MaxOutageMS)
	}
	return "the " + terms.Others + " can write during the " + terms.Fault
}
