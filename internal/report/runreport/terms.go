package runreport

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

// maxTerms keeps the links to one line.
const maxTerms = 5

// term is a link to an entry of the reference.
type term struct{ Name, Address string }

// termsOf returns the entries that explain a verdict other than valid: those of the first finding, its guarantee and the deciding rules.
func termsOf(r harness.Results) (terms []term) {
	add := func(label, name string, page reference.File) {
		if t := (term{label + layout.Clean(name, 40), page.Address(layout.Clean(name, 40))}); !slices.Contains(terms, t) && len(terms) < maxTerms {
			terms = append(terms, t)
		}
	}
	if len(r.Findings) > 0 {
		f := r.Findings[0]
		if kind, _, _ := strings.Cut(f.Name, ` "`); kind != "" && f.Check != impact.Check { // the user has named the rest
			add("", kind, reference.Anomalies)
		}
		if f.Guarantee.Doc() != "" {
			add("", string(f.Guarantee), reference.Guarantees)
		}
	}
	for _, result := range r.Rules {
		if rule := rules.ByID(result.ID); rule != nil && rule.Stage != rules.Remark && r.Verdict != harness.Valid {
			add("the rule ", string(rule.ID), reference.Rules)
		}
	}
	return terms
}

func writeTerms(m *layout.Markdown, terms []term) {
	var links []string
	for _, t := range terms {
		links = append(links, layout.MarkdownLink(t.Name, t.Address))
	}
	if len(links) > 0 {
		m.Block("Definitions: " + strings.Join(links, ", ") + ".")
	}
}
