package comparereport

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// answer is the headline. It names the choice if there are requirements, and otherwise counts the consistent settings.
func (c *Comparison) answer() string {
	switch {
	case !c.hasRequirements():
		return c.terms().Setting + ", " + c.consistencyText() + "."
	case c.For != "":
		return "For " + layout.Clean(c.For, 20) + ", " + c.choiceText() + "."
	}
	return prose.UpperFirst(c.choiceText()) + "."
}

// hasRequirements reports whether the user has said what a setting must keep. Otherwise the reports give no verdicts.
func (c *Comparison) hasRequirements() bool {
	return c.For != "" || c.Require != "" && c.Require != string(harness.Nothing)
}

func (c *Comparison) consistencyText() string {
	var count [len(dataLabels)]int
	for _, t := range c.Targets {
		count[t.placed.data]++
	}
	switch {
	case count[dataUndecided] == len(c.Targets):
		return "no setting has a result"
	case count[dataConsistent] == 0 && count[dataUndecided] > 0:
		return "no setting was shown to be consistent"
	case count[dataConsistent] == 0:
		return "no setting stayed consistent"
	}
	return prose.Number(count[dataConsistent]) + " of " + prose.Counted(len(c.Targets), "setting") + " stayed consistent"
}

func (c *Comparison) choiceText() string {
	recommended := c.bestSettings((*Compared).isRecommended)
	candidates := c.bestSettings((*Compared).isCandidate)
	closest := c.bestSettings(func(t *Compared) bool { return t.assessed.Verdict.IsKept() })
	switch {
	case len(recommended) > 0:
		return "choose " + alternatives(recommended)
	case len(candidates) > 0:
		return "the best candidate is " + alternatives(candidates)
	case len(closest) > 0:
		return "no setting qualifies, but " + layout.TargetName(closest[0].Target) + " comes closest"
	case slices.ContainsFunc(c.Targets, func(t *Compared) bool { return !t.Violated }):
		return "no setting is known to meet the requirements"
	}
	return "no setting met the requirements"
}

// bugWarning qualifies a headline that recommends a setting with a known bug. It is "" otherwise.
func (c *Comparison) bugWarning() string {
	hasBugs := func(t *Compared) bool { return t.isRecommended() && len(t.dataBugs()) > 0 }
	affected := c.bestSettings(hasBugs)
	if len(affected) == 0 || !c.hasRequirements() {
		return ""
	}
	return "Known bugs can affect the data of " + prose.And(namesOf(affected)) + ", under conditions that these runs did not meet."
}

// alternatives names few enough settings for one line.
func alternatives(settings []*Compared) string {
	const most = 3
	names := namesOf(settings)
	if len(names) > most {
		names = append(names[:most-1], prose.Counted(len(names)-most+1, "other"))
	}
	return prose.Or(names)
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

// criteria states the requirements, or returns "". With explain, it also defines each guarantee.
func (c *Comparison) criteria(explain bool) string {
	var all []string
	for need := range strings.SplitSeq(layout.Clean(c.Require, 200), ",") {
		need = strings.TrimSpace(need)
		switch meaning := harness.Guarantee(need).Doc(); {
		case need == "" || need == string(harness.Nothing):
		case explain && meaning != "":
			all = append(all, need+" ("+meaning+")")
		default:
			all = append(all, need)
		}
	}
	if c.MaxOutageMS > 0 {
		all = append(all, "a write outage of at most "+layout.Span(c.MaxOutageMS))
	}
	if len(all) == 0 {
		return ""
	}
	return "Required: " + prose.And(all) + "."
}
