package comparereport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// Choice is the answer of a comparison for one product.
type Choice struct {
	Product string `json:"product"`
	// Target is the cheapest setting that was correct, preferably one that met the availability need. It is "" if none was correct.
	Target string `json:"target,omitempty"`
	Text   string `json:"text"` // the trade-off and the caveats of the product's best setting
	// Recommended is true if Target has also met the availability need, and has passed at least 30 simulated runs.
	Recommended bool `json:"recommended"`
}

// product has the targets that are settings of one system, in the order in which they were given.
type product struct {
	name     string
	settings []*Compared
	best     *Compared
}

// products groups the targets. The product with the best setting comes first.
func (c *Comparison) products() []*product {
	given := slices.SortedFunc(slices.Values(c.Targets), comparePositions)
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

func comparePositions(a, b *Compared) int { return a.position - b.position }

// compareSettings orders the settings of one product. Of those that kept the requirements, the cheapest comes first. A ladder says which
// that is more reliably than the measured latency, which may differ only by noise. Of the others, the safest comes first. A weaker setting
// comes first only if it did better.
func compareSettings(a, b *Compared) int {
	if a.Violated && b.Violated {
		return cmp.Or(a.weakness()-b.weakness(), b.Rung-a.Rung, compareClosest(a, b))
	}
	return cmp.Or(compareResults(a, b), a.weakness()-b.weakness(), a.Rung-b.Rung, compareLatencies(a, b))
}

func (c *Compared) weakness() int {
	if c.Weaker {
		return 1
	}
	return 0
}

// compareLatencies returns 0 for write latencies within the noise.
func compareLatencies(a, b *Compared) int {
	if a.latencyBand().overlaps(b.latencyBand()) {
		return 0
	}
	return cmp.Compare(runreport.ValueOf(a.Metrics[runreport.MetricWriteLatency]), runreport.ValueOf(b.Metrics[runreport.MetricWriteLatency]))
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

func (c *Comparison) choices() (all []Choice) {
	for _, p := range c.products() {
		sentences := []string{p.best.Tradeoff}
		for _, number := range p.best.footnotes {
			sentences = append(sentences, c.footnotes[number-1])
		}
		choice := Choice{Product: p.name, Text: strings.Join(sentences, " ")}
		if p.best.Correct {
			choice.Target = p.best.Target
			choice.Recommended = p.best.isRecommended()
		}
		all = append(all, choice)
	}
	return all
}

// isCandidate reports whether a setting was correct and met the availability need.
func (c *Compared) isCandidate() bool { return c.Correct && c.tradeoff.available }

func (c *Compared) isRecommended() bool { return c.isCandidate() && c.isWellSearched() }
