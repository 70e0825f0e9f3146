package report

import (
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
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

// answer names the settings that were correct and met the availability need, or else the one that came closest.
func (c *Comparison) answer() string {
	var open, doubts []string
	for _, t := range c.Targets {
		if !t.assessed.Verdict.IsDecided() {
			open = append(open, targetName(t.Target))
		}
		// Without a conclusive run, a target's own sentence gives the reason.
		if reasons := t.doubts(); reasons != "" && len(t.measured) > 0 {
			doubts = append(doubts, targetName(t.Target)+" had "+reasons)
		}
	}

	var clauses []string
	if len(open) < len(c.Targets) {
		clauses = append(clauses, c.verdictClause(len(open) > 0))
	}
	if len(open) > 0 {
		clauses = append(clauses, "there is no verdict for "+prose.And(open))
	}
	return c.scope() + ", " + strings.Join(append(clauses, doubts...), "; ") + "."
}

// scope says what the answer is about.
func (c *Comparison) scope() string {
	switch {
	case c.For != "":
		return "For " + clean(c.For, 20)
	case c.restsOnSearch():
		return c.terms().setting + " and in a simulated search"
	}
	return c.terms().setting
}

func (c *Comparison) verdictClause(someAreOpen bool) string {
	products := c.products()
	var chosen []*Compared
	for _, p := range products {
		if p.best.Correct && p.best.tradeoff.available {
			chosen = append(chosen, p.best)
		}
	}
	if len(chosen) > 0 {
		return c.choiceClause(chosen)
	}

	closest := products[0].best
	name := closest.qualifiedName()
	none := "no setting was correct"
	if someAreOpen {
		none = "no setting with a verdict was correct"
	}
	switch {
	case c.For == "" && closest.Violated:
		return none
	case c.For == "":
		return name + " " + c.keptText(closest, false).String()
	case closest.Violated && len(c.Targets) == 1:
		return none + ": " + name + " " + c.resultText(closest).String()
	case closest.Violated:
		return none + "; the closest is " + name + ", which " + c.resultText(closest).String()
	}
	return "the closest is " + name + ": it " + c.keptText(closest, false).String()
}

// choiceClause names correct targets with their outages. Only the runs of a use have enough faults to support a recommendation.
func (c *Comparison) choiceClause(chosen []*Compared) string {
	var names, outages []string
	for _, t := range chosen {
		names = append(names, t.qualifiedName())
		if outage, hasSides := t.Metrics[metricOutage]; hasSides {
			outages = append(outages, outage.Text)
		}
	}

	pronoun, verb, price := "it", " was correct", ", with a write outage of "
	if len(chosen) > 1 {
		pronoun, verb, price = "they", " were correct", ", with write outages of "
	}
	clause := prose.And(names) + verb
	if c.For != "" {
		clause = "choose " + strings.Join(names, " or ") + ": " + pronoun + verb
	}
	if len(outages) == len(chosen) {
		clause += price + prose.And(outages)
	}
	return clause
}

// qualifiedName is the name of a target, with the faults of the use that it was spared.
func (c *Compared) qualifiedName() string {
	if len(c.Untested) == 0 {
		return targetName(c.Target)
	}
	return targetName(c.Target) + " (not tested with " + strings.Join(c.Untested, " or ") + ")"
}

// tradeoffText follows the name of a target. It says what the target kept and what that cost, or else what it violated.
func (c *Comparison) tradeoffText(t *Compared) citedText {
	if !t.assessed.Verdict.IsKept() {
		return append(c.resultText(t), uncited(".")...)
	}
	text := c.keptText(t, true)
	if a := t.assessed.Worst; a != nil {
		text = slices.Concat(text, uncited(". It "), anomalyText(a, c.terms()), uncited(", which the requirements allow"))
	}
	return append(text, uncited(".")...)
}

// resultText says why a target is not among those that kept the requirements.
func (c *Comparison) resultText(t *Compared) citedText {
	switch t.assessed.Verdict {
	case correctness.DidNotRun:
		return uncited(strings.Join(append([]string{"did not run"}, t.Errors[:min(len(t.Errors), 1)]...), ": "))
	case correctness.NoVerdict:
		return uncited("has no verdict: " + t.whyNoVerdict())
	case correctness.KnownIncorrect:
		return uncited("showed no violation here, but " + t.assessed.Known)
	}
	return anomalyText(t.assessed.Worst, c.terms())
}

// keptText describes a target that kept the required guarantees: its price, and its shortcomings. A headline has no room for the
// latency, or for the timeout on which the outage depends.
func (c *Comparison) keptText(t *Compared, inFull bool) citedText {
	text := uncited("was correct")
	var shortcomings []string
	if !t.Correct {
		text = uncited("showed no violation")
		shortcomings = append(shortcomings, t.unpromisedText())
	}

	joiner := ", with "
	if latency, isMeasured := t.Metrics[metricWriteLatency]; isMeasured && inFull {
		text = append(text, Reading{Text: joiner + "a write latency of "}, latency)
		joiner = " and "
	}
	switch outage, hasSides := t.Metrics[metricOutage]; {
	case math.IsInf(outage.value, 1):
		shortcomings = append(shortcomings, "was down until the "+c.terms().Fault+" healed")
	case hasSides:
		text = append(text, Reading{Text: joiner + "a write outage of "}, outage)
		if timeout := t.changedTimeout(); timeout != "" && inFull {
			text = append(text, Reading{Text: " at " + timeout})
		}
		if !c.servesInTime(t) {
			shortcomings = append(shortcomings, "exceeded the limit of "+span(c.MaxOutageMS))
		}
	case !c.servesInTime(t):
		shortcomings = append(shortcomings, "responded only "+t.Metrics[metricAvailability].Text+" of the time")
	}

	if missed := t.tradeoff.missed; len(missed) > 0 {
		shortcomings = append(shortcomings, "missed "+clean(prose.And(missed), 200))
	}
	if len(shortcomings) > 0 {
		text = append(text, uncited(", but "+prose.And(shortcomings))...)
	}
	return text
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

// criteria defines "correct" for this comparison, and states its limits. With explain, it also defines each guarantee.
func (c *Comparison) criteria(explain bool) string {
	var guarantees, limits []string
	if c.MaxOutageMS > 0 {
		limits = append(limits, "a write outage of "+span(c.MaxOutageMS))
	}
	for need := range strings.SplitSeq(clean(c.Require, 200), ",") {
		need = strings.TrimSpace(need)
		switch meaning := harness.Guarantee(need).Doc(); {
		case need == "" || need == string(harness.Nothing):
		case meaning == "":
			limits = append(limits, need)
		case explain:
			guarantees = append(guarantees, need+" ("+meaning+")")
		default:
			guarantees = append(guarantees, need)
		}
	}

	text := "Correct: no run had an anomaly, as promised."
	if len(guarantees) > 0 {
		text = "Correct: promises " + prose.And(guarantees) + ", and no run showed otherwise."
	}
	if len(limits) > 0 {
		text += " Limit: " + prose.And(limits) + "."
	}
	return text
}
