package report

import (
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/correctness"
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

// and returns the text followed by others.
func (t citedText) and(others ...citedText) citedText {
	return slices.Concat(t, slices.Concat(others...))
}

// joined lists some texts, with a conjunction before the last.
func joined(items []citedText, conjunction string) (text citedText) {
	for i, item := range items {
		switch i {
		case 0:
		case len(items) - 1:
			text = text.and(uncited(conjunction))
		default:
			text = text.and(uncited(", "))
		}
		text = text.and(item)
	}
	return text
}

// but returns a clause with some shortcomings, or nil if there are none.
func but(shortcomings []string) citedText {
	if len(shortcomings) == 0 {
		return nil
	}
	return uncited(", but " + prose.And(shortcomings))
}

// tradeoffText follows the name of a target. It is one sentence about what the target gave up, what it kept, and what that costs without
// faults.
func (c *Comparison) tradeoffText(t *Compared) citedText {
	if !t.assessed.Verdict.IsDecided() {
		return uncited(t.undecidedText() + ".")
	}
	gaveUp, kept := c.balanceOf(t)

	var clauses []citedText
	if len(gaveUp) > 0 {
		clauses = append(clauses, uncited("gave up ").and(joined(gaveUp, " as well as ")))
	}
	resumed := c.resumptionText(t, len(kept) > 0)
	if text := joined(kept, " as well as ").and(resumed); len(text) > 0 {
		verb := "kept "
		if len(clauses) > 0 {
			verb = "it kept "
		}
		clauses = append(clauses, uncited(verb).and(text))
	}
	if latency, isMeasured := t.Metrics[metricWriteLatency]; isMeasured {
		clauses = append(clauses, uncited(c.terms().baseline+"a write takes ").and(citedText{latency}))
	}

	text := clauses[0]
	for _, clause := range clauses[1:] {
		text = text.and(uncited("; "), clause)
	}
	return text.and(uncited("."))
}

// resumptionText says how soon the majority side wrote again, or returns nil if it did not. It ends the list of what a target kept.
func (c *Comparison) resumptionText(t *Compared, followsOthers bool) citedText {
	if !t.serves(otherSide, availability.Writes) {
		return nil
	}
	pause := uncited(" paused for ").and(t.outageText())
	if t.Metrics[metricOutage].value < instantMS && t.changedTimeout() == "" {
		pause = uncited(" did not pause")
	}
	if followsOthers {
		return uncited(", and " + c.terms().othersWrites).and(pause)
	}
	return uncited("the " + c.terms().Sides[otherSide] + ", where writes").and(pause)
}

// balanceOf lists what a target with a verdict gave up, and what it kept. It leaves out the majority side if that wrote again.
func (c *Comparison) balanceOf(t *Compared) (gaveUp, kept []citedText) {
	switch worst := t.assessed.Worst; {
	case t.assessed.Verdict == correctness.LostData:
		gaveUp = append(gaveUp, uncited("durability (it ").and(c.violationText(t), uncited(")")))
	case worst != nil && worst.IsViolation() && (worst.Guarantee == harness.Recovers || worst.Guarantee == harness.StaysUp):
		gaveUp = append(gaveUp, uncited("availability (it ").and(c.violationText(t), uncited(")")))
	case t.Violated:
		gaveUp = append(gaveUp, uncited("consistency (it ").and(c.violationText(t), uncited(")")))
	case worst != nil:
		kept = append(kept, uncited("the required guarantees"))
	default:
		kept = append(kept, uncited("consistency"))
	}

	terms := c.terms()
	down, up := t.kindsOn(hitSide)
	var othersDown, othersUp []kindPhrase
	if math.IsInf(t.Metrics[metricOutage].value, 1) {
		othersDown, othersUp = t.kindsOn(otherSide)
	}
	return append(gaveUp, terms.onSides(down, othersDown)...), append(kept, terms.onSides(up, othersUp)...)
}

// serves reports whether a side served a kind for most of the fault. Writes that stopped for good were not served, however late that was.
func (c *Compared) serves(of side, kind availability.Kind) bool {
	if of == otherSide && kind == availability.Writes {
		outage, hasSides := c.Metrics[metricOutage]
		return hasSides && !math.IsInf(outage.value, 1)
	}
	return c.Metrics[servedMetrics[of][kind]].value >= minAvailability
}

// negligible is the fraction of a fault that a sentence about a side need not mention.
const negligible = 0.1

// kindPhrase stands for the reads or the writes of a side in a sentence.
type kindPhrase struct {
	kind      availability.Kind
	isPartial bool // the sentence is true of only most of them
	isSlow    bool // they were served, but slowly
}

// kindsOn returns the kinds that a side did not serve, and those that it did. A kind that was not tried is in neither list.
func (c *Compared) kindsOn(of side) (down, up []kindPhrase) {
	for _, kind := range availability.Kinds {
		served, wasTried := c.Metrics[servedMetrics[of][kind]]
		phrase := kindPhrase{kind: kind, isPartial: served.value > negligible && served.value < 1-negligible}
		switch {
		case !wasTried:
		case c.serves(of, kind):
			phrase.isSlow = served.isSlow
			up = append(up, phrase)
		default:
			down = append(down, phrase)
		}
	}
	return down, up
}

// kindList names the partial kinds last, so that "most" does not seem to apply to both.
func kindList(kinds []kindPhrase) string {
	var whole, partial []string
	for _, k := range kinds {
		name := kindNames[k.kind]
		if k.isSlow {
			name += " (slow)"
		}
		if k.isPartial {
			partial = append(partial, "most "+name)
		} else {
			whole = append(whole, name)
		}
	}
	return prose.And(append(whole, partial...))
}

// onSides returns phrases such as "reads and writes on the minority side".
func (terms faultTerms) onSides(hit, others []kindPhrase) (phrases []citedText) {
	if len(hit) > 0 && slices.Equal(hit, others) {
		return []citedText{uncited(kindList(hit) + " on both sides")}
	}
	for of, kinds := range [...][]kindPhrase{hitSide: hit, otherSide: others} {
		if len(kinds) > 0 {
			phrases = append(phrases, uncited(kindList(kinds)+" on the "+terms.Sides[of]))
		}
	}
	return phrases
}

// outageText is the write outage. If capsize has shortened a timeout, it is followed by the outage with the vendor's timeouts, or for a
// setting that could be chosen without that figure, by the timeout.
func (c *Compared) outageText() citedText {
	text := citedText{c.Metrics[metricOutage]}
	vendor, isMeasured := c.Metrics[metricVendorOutage]
	switch timeout := c.changedTimeout(); {
	case isMeasured:
		return text.and(uncited(" ("), citedText{vendor}, uncited(" with the vendor's timeouts)"))
	case timeout != "" && !c.Violated:
		return text.and(uncited(" at " + timeout))
	}
	return text
}

// violationText says how a target violated the requirements, and whether that is by design.
func (c *Comparison) violationText(t *Compared) citedText {
	if t.assessed.Verdict == correctness.KnownIncorrect {
		return uncited(t.assessed.Known)
	}
	worst := t.assessed.Worst
	text := anomalyText(worst, c.terms())
	if cause := t.causeOf(worst); cause != causeUnpromised {
		text = text.and(uncited(", " + cause))
	}
	if t.converged() {
		text = text.and(uncited(", and " + convergedText))
	}
	return text
}

const convergedText = "converged afterwards"

// converged reports whether a target's worst violation was temporary: it lost no write, and each of its runs with the comparison's own
// faults passed the check of convergence.
func (c *Compared) converged() bool {
	if c.assessed.Verdict != correctness.Incorrect || c.assessed.Worst.Kind != correctness.OwnFaults {
		return false
	}
	passed := func(check harness.Check) bool {
		return check.Guarantee == harness.Converges && check.Verdict == harness.Valid
	}
	return !slices.ContainsFunc(c.runs, func(in Input) bool { return !slices.ContainsFunc(in.Results.Checks, passed) })
}

// undecidedText follows the name of a target without a verdict.
func (c *Compared) undecidedText() string {
	switch {
	case c.assessed.Verdict == correctness.DidNotRun:
		return strings.Join(append([]string{"did not run"}, c.Errors[:min(len(c.Errors), 1)]...), ": ")
	case len(c.measured) == 0:
		return "has no verdict: " + strings.TrimSuffix(whyInconclusive(c.runs[0].Results), ".")
	case len(c.Open) == 0:
		return "has no verdict: an inconclusive run may contain a violation"
	}
	return "has no verdict: " + clean(prose.And(c.Open), 200) + " could not be checked"
}

// keptVerb describes a target that kept the required guarantees.
func (c *Compared) keptVerb() string {
	if c.Correct {
		return "was correct"
	}
	return "showed no violation"
}

// shortcomings says why a target that kept the required guarantees does not meet the needs of the comparison.
func (c *Comparison) shortcomings(t *Compared) (all []string) {
	if !t.Correct {
		all = append(all, t.unpromisedText())
	}
	switch outage, hasSides := t.Metrics[metricOutage]; {
	case math.IsInf(outage.value, 1):
		all = append(all, "was down until the "+c.terms().Fault+" healed")
	case c.servesInTime(t):
	case hasSides:
		all = append(all, "exceeded the limit of "+span(c.MaxOutageMS))
	default:
		all = append(all, "had timely responses only "+t.Metrics[metricAvailability].Text+" of the time")
	}
	if missed := t.tradeoff.missed; len(missed) > 0 {
		all = append(all, "missed "+clean(prose.And(missed), 200))
	}
	return all
}
