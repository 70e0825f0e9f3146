package report

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/correctness"
	"github.com/capsize-dev/capsize/internal/prose"
)

// productAdvice has the sentences about a product. Each part but the subject is empty or begins with a space.
type productAdvice struct {
	subject    string    // the setting that the trade-off is about
	tradeoff   citedText // follows the subject
	others     citedText // about the product's other settings
	assessment citedText // whether the setting can be recommended
}

func (a productAdvice) inPicture() citedText { return slices.Concat(a.tradeoff, a.others) }

func (a productAdvice) String() string {
	return a.subject + slices.Concat(a.tradeoff, a.assessment, a.others).String()
}

// adviceFor describes the best setting of a product. If all were refuted, it describes the first, which is what most people run.
func (c *Comparison) adviceFor(p *product) productAdvice {
	described := p.best
	if described.Violated && p.settings[0].Violated {
		described = p.settings[0]
	}
	a := productAdvice{subject: targetName(described.Target), tradeoff: uncited(" ").and(c.tradeoffText(described))}
	if described.assessed.Verdict.IsKept() {
		a.assessment = c.assessmentText(described)
	}

	if base := p.ladderBase(); base != nil && base != described && base.Violated {
		a.others = a.others.and(uncited(" "+p.nameOf(base)+" "), c.violationText(base), uncited("."))
	}
	if p.best.Violated && len(p.settings) > 1 {
		a.others = a.others.and(c.refutation(p, described))
	}
	if twins := p.twinsOf(described); len(twins) > 0 {
		a.others = a.others.and(uncited(" The runs do not separate it from " + prose.And(namesOf(twins)) + "."))
	}
	for _, t := range p.settings {
		if t.Weaker && t != described {
			a.others = a.others.and(c.weakerText(t, described))
		}
	}
	return a
}

// nameOf returns the name of a setting at the beginning of a sentence.
func (p *product) nameOf(t *Compared) string {
	if t.Target == p.name {
		return "The default"
	}
	return targetName(t.Target)
}

// twinsOf returns the other settings that kept the requirements with the same results.
func (p *product) twinsOf(t *Compared) []*Compared {
	return slices.DeleteFunc(slices.Clone(p.settings), func(other *Compared) bool {
		return t.Violated || !slices.Contains(t.Equal, other.Target)
	})
}

// refutation is the sentence about a product none of whose settings is known to have kept the requirements.
func (c *Comparison) refutation(p *product, described *Compared) citedText {
	text := uncited(" No setting was correct")
	if slices.ContainsFunc(p.settings, func(t *Compared) bool { return !t.Violated }) {
		text = uncited(" No setting with a verdict was correct")
	}
	if safest := p.best; safest != described && safest.Rung > 0 {
		text = text.and(uncited(": even "+targetName(safest.Target)+" "), c.violationText(safest))
	}
	return text.and(uncited("."))
}

// weakerText says what a weaker setting has bought, compared with a safer one, and at what price.
func (c *Comparison) weakerText(weaker, safer *Compared) citedText {
	if !weaker.assessed.Verdict.IsDecided() {
		return nil
	}
	servesReads := func(t *Compared) bool {
		return t.serves(hitSide, availability.Reads) && t.serves(otherSide, availability.Reads)
	}

	text := uncited(" " + targetName(weaker.Target) + " ")
	conjunction := ", and "
	switch {
	case !servesReads(weaker):
		text = text.and(uncited("did not serve reads on both sides"))
	case servesReads(safer):
		text = text.and(uncited("also served reads on both sides"))
	default:
		text = text.and(uncited("served reads on both sides"))
		conjunction = ", but "
	}

	switch worst := weaker.assessed.Worst; {
	case weaker.Violated:
		text = text.and(uncited(conjunction), c.violationText(weaker))
	case worst != nil:
		text = text.and(uncited(conjunction), anomalyText(worst, c.terms()), uncited(", which the requirements allow"))
	}
	return text.and(uncited("."))
}

// assessmentText says whether a setting that kept the requirements can be recommended, and otherwise why not.
func (c *Comparison) assessmentText(t *Compared) citedText {
	shortcomings := c.shortcomings(t)
	if !t.isWellSearched() {
		shortcomings = append(shortcomings, t.searchShortcoming())
	}

	text := uncited(" It " + t.keptVerb())
	if t.isWellSearched() {
		text = text.and(uncited(", also in " + harness.Counted(len(t.Search.Passed), "simulated run")))
	}
	text = text.and(but(shortcomings), uncited("."))
	if worst := t.assessed.Worst; worst != nil {
		text = text.and(uncited(" It "), anomalyText(worst, c.terms()), uncited(", which the requirements allow."))
	}
	return text.and(c.lastingText(t, "Its"))
}

// lastingText has a sentence for each lasting fault that stopped the healthy majority. owner is the possessive that begins it.
func (c *Comparison) lastingText(t *Compared, owner string) (text citedText) {
	var outages []citedText
	for _, kind := range correctness.Kinds {
		if trial := t.trialOf(Trial(kind)); kind.IsLasting() && trial.hasLongOutage {
			_, cause := Trial(kind).words(c.terms())
			outages = append(outages, uncited("for ").and(citedText{trial.outage}, uncited(cause)))
		}
	}
	if len(outages) == 0 {
		return nil
	}
	return uncited(" "+owner+" healthy majority served no writes ").and(joined(outages, " and "), uncited("."))
}

// caveats returns what a reader of the answer must know about the settings that it names: their worst known bug, and their long outages.
func (c *Comparison) caveats() (all []citedText) {
	for _, t := range c.chosen() {
		if bugs := t.dataBugs(); len(bugs) > 0 {
			all = append(all, uncited("Known bug, not met in these runs: "+bugs[0].text()))
		}
		if text := c.lastingText(t, targetName(t.Target)+"'s"); text != nil {
			text[0].Text = text[0].Text[1:]
			all = append(all, text)
		}
	}
	return all
}
