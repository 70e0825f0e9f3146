package report

import (
	"fmt"

	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

const rulesIntro = "capsize applies these rules in the order of this page. `capsize explain RUN` shows those that decided a run, with the values " +
	"that they measured. A run is a violation if a finding breaks a promise or a requirement. Otherwise it is an error if capsize or the " +
	"environment failed, and unknown if it misses a condition. Any other finding gives the verdict `△`, and a run without one is valid."

// Reference describes the rules of the verdict, and the findings that they name.
func Reference() (page reference.Page, findings reference.Section) {
	stages := []struct {
		stage        rules.Stage
		title, intro string
	}{
		{rules.Screen, "Evidence that is set aside", "These rules keep inconclusive responses, exits and faults from reaching the checker."},
		{rules.Detect, "Findings", "These rules report what went wrong."},
		{rules.Excuse, "Excuses", "These rules say why a finding does not count. An excused failure to recover makes the run inconclusive."},
		{rules.Require, "Conditions for a valid verdict", "A run that misses one of these conditions is inconclusive."},
		{rules.Remark, "Notes", "These rules never change the verdict."},
	}
	page = reference.Page{File: reference.Rules, Title: "Rules of verdicts", Summary: "the conditions and thresholds behind a verdict", Intro: rulesIntro}
	for _, s := range stages {
		section := reference.Section{Title: s.title, Intro: s.intro, Kind: "rule"}
		for _, rule := range rules.All {
			if rule.Stage == s.stage {
				section.Entries = append(section.Entries, ruleEntry(rule))
			}
		}
		page.Sections = append(page.Sections, section)
	}

	findings = reference.Section{Title: "Other findings", Intro: "These findings are not about the values in a history.", Kind: "finding"}
	for _, rule := range rules.All {
		for _, f := range rule.Findings {
			findings.Entries = append(findings.Entries, reference.Entry{Name: f.Name, Text: reference.Paragraphs(f.Means), Facts: []reference.Fact{
				{Label: "example", Text: f.Example},
				{Label: "rule", Text: fmt.Sprintf("[%s](%s#%[1]s)", rule.ID, reference.Rules)},
			}})
		}
	}
	return page, findings
}

func ruleEntry(rule *rules.Rule) reference.Entry {
	text := rule.Doc
	if rule.Only != nil {
		text += " This rule applies only to " + rule.Only.Name + "."
	}
	if rule.OfRandomLoad {
		text += " It does not apply to a scenario."
	}
	if rule.Condition != nil && rule.Condition.Weight == rules.Sensitivity {
		text += " In a run with findings and without requirements, it is only a note."
	}
	remedy := reference.Fact{Label: "remedy", Text: rule.Remedy.String()}
	return reference.Entry{Name: string(rule.ID), Text: reference.Paragraphs(text), Facts: []reference.Fact{remedy}}
}
