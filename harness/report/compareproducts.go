package report

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/correctness"
)

// Choice is the answer of a comparison for one product.
type Choice struct {
	Product string `json:"product"`
	// Target is the cheapest setting that was correct, preferably one that met the availability need. It is "" if none was correct.
	Target string `json:"target,omitempty"`
	Text   string `json:"text"`
}

// product has the targets that are settings of one system, in the order in which they were given.
type product struct {
	name     string
	settings []*Compared
	best     *Compared
}

// products groups the targets. The product with the best setting comes first.
func (c *Comparison) products() []*product {
	given := slices.SortedFunc(slices.Values(c.Targets), func(a, b *Compared) int { return a.position - b.position })
	var all []*product
	byName := map[string]*product{}
	for _, t := range given {
		name := cmp.Or(t.Product, t.Target)
		if byName[name] == nil {
			byName[name] = &product{name: name}
			all = append(all, byName[name])
		}
		byName[name].settings = append(byName[name].settings, t)
	}

	for _, p := range all {
		p.best = slices.MinFunc(p.settings, compareSettings)
	}
	slices.SortStableFunc(all, func(a, b *product) int { return compareClosest(a.best, b.best) })
	return all
}

// compareSettings orders the settings of one product. Of those that kept the requirements, the cheapest comes first. A ladder says which
// that is more reliably than the measured latency, which may differ only by noise. Of the others, the safest comes first.
func compareSettings(a, b *Compared) int {
	if a.Violated && b.Violated {
		return cmp.Or(b.Rung-a.Rung, compareClosest(a, b))
	}
	return cmp.Or(compareResults(a, b), a.Rung-b.Rung, cmp.Compare(a.Metrics[metricWriteLatency].value, b.Metrics[metricWriteLatency].value))
}

// compareClosest orders targets by how close they came to the requirements.
func compareClosest(a, b *Compared) int {
	if a.Violated && b.Violated {
		return cmp.Or(a.violatedFaults()-b.violatedFaults(), compareTargets(a, b))
	}
	return compareTargets(a, b)
}

// violatedFaults counts the kinds of run with a violation, except for the search.
func (c *Compared) violatedFaults() (count int) {
	for kind, x := range c.assessed.Cells {
		if kind != correctness.Swarm && x.Violations > 0 {
			count++
		}
	}
	return count
}

// ladderBase returns the target whose ladder has added the others, or nil.
func (p *product) ladderBase() *Compared {
	if first := slices.IndexFunc(p.settings, func(t *Compared) bool { return t.Rung == 1 }); first > 0 {
		return p.settings[first-1]
	}
	return nil
}

// nameOf returns the name of a setting, within a sentence or at its beginning.
func (p *product) nameOf(t *Compared, article string) string {
	if t.Target == p.name {
		return article + " default"
	}
	return targetName(t.Target)
}

// adviceFor returns the sentences about a product. They follow the subject, which is the name of the product or of its only setting.
func (c *Comparison) adviceFor(p *product) (subject string, text citedText) {
	best := p.best
	switch {
	case len(p.settings) == 1:
		return targetName(best.Target), slices.Concat(uncited(" "), c.tradeoffText(best))
	case best.Violated:
		return targetName(p.name), c.refutation(p)
	case best.Correct:
		text = slices.Concat(uncited(": use "+p.nameOf(best, "the")+". It "), c.tradeoffText(best))
	default:
		text = slices.Concat(uncited(": "+p.nameOf(best, "the")+" "), c.tradeoffText(best))
	}

	if base := p.ladderBase(); base != nil && base.Violated {
		text = slices.Concat(text, uncited(" "+p.nameOf(base, "The")+" "), c.resultText(base), uncited("."))
	}
	return targetName(p.name), text
}

// refutation describes a product none of whose settings is known to have kept the requirements.
func (c *Comparison) refutation(p *product) citedText {
	lead := ": no setting was correct. "
	if slices.ContainsFunc(p.settings, func(t *Compared) bool { return !t.Violated }) {
		lead = ": no setting with a verdict was correct. "
	}
	if p.best.Rung > 0 && p.best.assessed.Verdict != correctness.KnownIncorrect {
		lead += "Even "
	}
	return slices.Concat(uncited(lead+p.nameOf(p.best, "The")+" "), c.resultText(p.best), uncited("."))
}

func (c *Comparison) choices() (all []Choice) {
	for _, p := range c.products() {
		subject, text := c.adviceFor(p)
		choice := Choice{Product: p.name, Text: subject + text.String()}
		if p.best.Correct {
			choice.Target = p.best.Target
		}
		all = append(all, choice)
	}
	return all
}
