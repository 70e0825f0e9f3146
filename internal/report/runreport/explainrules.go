package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// maxRuleDetails is how many details of one rule are shown.
const maxRuleDetails = 3

// rules writes the rules that decided a verdict, each with what it measured. The conditions that were met take one entry each, and only
// if the verdict rests on them.
func (p *printer) rules(r harness.Results) {
	met := metConditions(r)
	if len(r.Rules)+len(met) == 0 {
		return
	}
	p.Line("")
	p.Line(p.Style.Bold("Rules that decided the verdict"))

	var shown []record.RuleID
	for _, result := range r.Rules {
		if !slices.Contains(shown, result.ID) {
			shown = append(shown, result.ID)
			p.Line("")
			p.rule(result.ID, r)
		}
	}
	if len(met) > 0 {
		p.Line("")
	}
	for _, text := range met {
		p.Labelled("met", text)
	}
	p.Line("")
}

func (p *printer) rule(id record.RuleID, r harness.Results) {
	p.Labelled("rule", layout.Clean(string(id), 60))
	rule := rules.ByID(id) // nil in the results of a later release
	if rule != nil {
		p.Labelled("says", rule.Doc)
	}

	results := slices.DeleteFunc(slices.Clone(r.Rules), func(result record.RuleResult) bool { return result.ID != id })
	for _, result := range results[:min(len(results), maxRuleDetails)] {
		p.Labelled("seen", p.Reword(layout.Sentence(result.Detail), r.AdviceParts...))
	}
	if more := len(results) - maxRuleDetails; more > 0 {
		p.Labelled("", fmt.Sprintf("and %s more", prose.Number(more)))
	}
	if rule != nil {
		p.Labelled("do", p.Reword(rule.Remedy.String(), rule.Remedy))
	}
}

// metConditions describes the conditions on which a verdict without a violation rests.
func metConditions(r harness.Results) []string {
	if !r.Passed() {
		return nil
	}
	var met []string
	for _, c := range r.Coverage {
		if !c.Met {
			continue
		}
		rule := rules.ByStoredName(c.Rule)
		name := cmp.Or(string(rule.ID), c.Rule)
		if rule.Condition.IsSuffix {
			name += " for " + strings.TrimSuffix(c.Rule, rule.Condition.Stored)
		}
		met = append(met, layout.Sentence(name+": "+c.Detail))
	}
	return met
}
