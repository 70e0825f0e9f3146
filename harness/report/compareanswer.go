package report

import (
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/internal/prose"
)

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
	switch {
	case len(open) == len(c.Targets):
	case c.For != "":
		clauses = c.useClauses(len(open) > 0)
	default:
		clauses = c.tradeoffClauses(len(open) > 0)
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

// bestSettings returns the best setting of each product, if it meets a condition.
func (c *Comparison) bestSettings(meets func(*Compared) bool) (all []*Compared) {
	for _, p := range c.products() {
		if meets(p.best) {
			all = append(all, p.best)
		}
	}
	return all
}

// chosen returns the best setting of each product, if it was correct and met the availability need.
func (c *Comparison) chosen() []*Compared {
	return c.bestSettings(func(t *Compared) bool { return t.Correct && t.tradeoff.available })
}

// tradeoffClauses names the correct settings with what they gave up, and a setting that made the opposite choice.
func (c *Comparison) tradeoffClauses(someAreOpen bool) (clauses []string) {
	closest := c.products()[0].best
	switch chosen := c.chosen(); {
	case len(chosen) > 0:
		clauses = append(clauses, qualifiedNames(chosen, " and ")+" "+correctText(chosen)+c.minorityText(chosen))
	case closest.Violated:
		clauses = append(clauses, noneText(someAreOpen))
	default:
		clauses = append(clauses, closest.qualifiedName()+" "+c.closestText(closest))
	}

	if t := c.mostAvailable(); t != nil {
		served := "served reads on both sides"
		if t.serves(hitSide, availability.Writes) {
			served = "served both sides"
		}
		harm := "returned incorrect results"
		switch {
		case t.LostWrites > 0:
			harm = "lost writes"
		case t.converged():
			harm += ", and " + convergedText
		}
		clauses = append(clauses, targetName(t.Target)+" "+served+", but "+harm)
	}
	return clauses
}

// mostAvailable returns a target that served both sides at the price of a violation, preferably with writes, or nil.
func (c *Comparison) mostAvailable() *Compared {
	for _, kind := range []availability.Kind{availability.Writes, availability.Reads} {
		for _, p := range c.products() {
			for _, t := range p.settings {
				if t.cellOf(ownFaults).Violations > 0 && t.serves(hitSide, kind) && t.serves(otherSide, kind) {
					return t
				}
			}
		}
	}
	return nil
}

// minorityText says what none of some targets served on the affected side, or returns "".
func (c *Comparison) minorityText(targets []*Compared) string {
	shared, _ := targets[0].kindsOn(hitSide)
	for _, t := range targets[1:] {
		down, _ := t.kindsOn(hitSide)
		shared = slices.DeleteFunc(shared, func(kind kindPhrase) bool { return !slices.Contains(down, kind) })
	}
	if len(shared) == 0 {
		return ""
	}
	return ", but gave up " + kindList(shared) + " on the " + c.terms().Sides[hitSide]
}

// useClauses recommends settings. Only the runs of a use have enough faults for that, and only together with a search.
func (c *Comparison) useClauses(someAreOpen bool) (clauses []string) {
	chosen := c.chosen()
	if len(chosen) == 0 {
		return []string{c.closestClause(someAreOpen)}
	}

	searched := slices.DeleteFunc(slices.Clone(chosen), func(t *Compared) bool { return !t.isWellSearched() })
	if len(searched) > 0 {
		pronoun := "it"
		if len(searched) > 1 {
			pronoun = "they"
		}
		clauses = append(clauses, "choose "+qualifiedNames(searched, " or ")+": "+pronoun+" "+correctText(searched))
	}
	for _, t := range chosen {
		if !t.isWellSearched() {
			clauses = append(clauses, t.qualifiedName()+" "+correctText([]*Compared{t})+", but "+t.searchShortcoming())
		}
	}
	// What separates these from the chosen ones is the vendor's documentation, and not the runs.
	unpromised := c.bestSettings(func(t *Compared) bool { return t.assessed.Verdict.IsKept() && !t.Correct && t.tradeoff.available })
	if len(unpromised) > 0 {
		reason := "do not promise every required guarantee"
		if len(unpromised) == 1 {
			reason = unpromised[0].unpromisedText()
		}
		clauses = append(clauses, qualifiedNames(unpromised, " and ")+" showed no violation either, but "+reason)
	}
	return clauses
}

func (c *Comparison) closestClause(someAreOpen bool) string {
	closest := c.products()[0].best
	name := closest.qualifiedName()
	switch {
	case !closest.Violated:
		return "the closest is " + name + ": it " + c.closestText(closest)
	case len(c.Targets) == 1:
		return noneText(someAreOpen) + ": " + name + " " + c.violationText(closest).String()
	}
	return noneText(someAreOpen) + "; the closest is " + name + ", which " + c.violationText(closest).String()
}

func noneText(someAreOpen bool) string {
	if someAreOpen {
		return "no setting with a verdict was correct"
	}
	return "no setting was correct"
}

// closestText describes a target that kept the required guarantees, but has shortcomings.
func (c *Comparison) closestText(t *Compared) string {
	text := uncited(t.keptVerb())
	if outage, hasSides := t.Metrics[metricOutage]; hasSides && !math.IsInf(outage.value, 1) {
		text = text.and(uncited(", with a write outage of "), t.outageText())
	}
	return text.and(but(c.shortcomings(t))).String()
}

// correctText follows the names of correct targets, and gives their outages.
func correctText(targets []*Compared) string {
	verb, price := "was correct", ", with a write outage of "
	if len(targets) > 1 {
		verb, price = "were correct", ", with write outages of "
	}
	var outages []string
	for _, t := range targets {
		if _, hasSides := t.Metrics[metricOutage]; !hasSides {
			return verb
		}
		outages = append(outages, t.outageText().String())
	}
	return verb + price + prose.And(outages)
}

func qualifiedNames(targets []*Compared, conjunction string) string {
	var names []citedText
	for _, t := range targets {
		names = append(names, uncited(t.qualifiedName()))
	}
	return joined(names, conjunction).String()
}

// qualifiedName is the name of a target, with its known bugs and the faults of the use that it was spared.
func (c *Compared) qualifiedName() string {
	var qualifications []string
	if len(c.dataBugs()) > 0 && !c.Violated {
		qualifications = append(qualifications, c.bugCount())
	}
	if len(c.Untested) > 0 {
		qualifications = append(qualifications, "not tested with "+strings.Join(c.Untested, " or "))
	}
	if len(qualifications) == 0 {
		return targetName(c.Target)
	}
	return targetName(c.Target) + " (" + strings.Join(qualifications, "; ") + ")"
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
		text = "Correct: promises " + prose.And(guarantees) + ", and kept that in these runs."
	}
	if len(limits) > 0 {
		text += " Limit: " + prose.And(limits) + "."
	}
	return text
}
