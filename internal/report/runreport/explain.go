package runreport

import (
	"fmt"
	"io"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Explain writes the violations for the terminal. For each it shows what its name means, a drawing of the operations
// that prove it, why no order of them is legal, the active faults, the nodes that answered, and the weaker guarantees
// that still held. It ends with the rules that decided the verdict. means returns the meaning of a name, or "". The width of lines is limited as in [Text].
func Explain(w io.Writer, in figure.Input, means func(name string) string, options layout.TextOptions) error {
	p := newPrinter(options)
	in = withoutSoleLeaders(in)
	r := withUnconfirmed(in.Results)
	o := layout.OutcomeOf(r)
	p.Paragraph("", 0, p.Style.Verdict(o), o.Glyph+" "+explainedHead(r))
	if text := title(in); text != "" {
		p.Line("  " + p.Style.Dim(layout.Clip(text, p.Width-2)))
	}
	leaders := figure.LeadershipsOf(in.Events, in.Info.Roles)
	for i, a := range r.Findings {
		p.Line("")
		p.violation(i+1, a, r, leaders, means(a.Name))
		if i == 0 {
			p.exchanges(in)
		}
	}
	p.Line("")
	if len(r.Findings) == 0 {
		p.Labelled("checked", checkedText(in))
	}
	if kept := keptText(r); kept != "" {
		p.Labelled("still met", kept)
	}
	for _, c := range r.Checks {
		if c.Verdict == harness.Unknown || len(c.Undecided) > 0 {
			p.Labelled("undecided", layout.Sentence(c.Reason))
		}
	}
	if r.Verdict == harness.Unknown && r.Vacuous {
		p.Labelled("undecided", layout.Sentence(r.Reason))
	}
	for _, step := range failingKindSteps(in) {
		p.Labelled("errors", step.Text)
	}
	for _, note := range r.Notes {
		p.Labelled("note", noteText(note))
	}
	p.rules(r)
	p.Exit(o)
	_, err := w.Write(p.Out.Bytes())
	return err
}

func explainedHead(r harness.Results) string {
	held := 0
	for _, f := range r.Findings {
		if f.Promised || f.Required {
			held++
		}
	}
	switch n := len(r.Findings); {
	case n == 0 && r.Verdict == harness.Valid:
		return "no violation was found"
	case n == 0 && r.Vacuous:
		return "no violation was found, but the history is inconclusive"
	case n == 0:
		return "no violation was found, but the check is incomplete"
	case held == 0 && r.Verdict == harness.Unknown:
		return kindsOf(n, "finding") + ", but no confirmed violation of a promise"
	case held == 0:
		return kindsOf(n, "finding") + ", but no promise was violated"
	case held == n:
		return kindsOf(n, "violation")
	default:
		return fmt.Sprintf("%s, and %s that the promises allow", kindsOf(held, "violation"), kindsOf(n-held, "finding"))
	}
}

// kindsOf counts findings, of which there is one for each name.
func kindsOf(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d kinds of %s", n, what)
}

// violation writes one violation.
func (p *printer) violation(number int, a harness.Finding, r harness.Results, leaders []figure.Leadership, means string) {
	name := fmt.Sprintf("%d. %s", number, layout.Clean(a.Name, 60))
	if a.Key != "" {
		name += " on key " + layout.Clean(a.Key, 40)
	}
	p.Paragraph("", 0, p.Style.Bold, name)
	if means != "" {
		p.Paragraph("   ", 3, p.Style.Plain, means)
	}
	p.Line("")
	p.drawing(a, r, leaders)
	if text := layout.Sentence(a.Explanation); text != "" {
		p.Labelled("why", text)
	}
	if text := whenText(a, r.Faults); text != "" {
		p.Labelled("when", text)
	}
	if text := answeredText(a); text != "" {
		p.Labelled("nodes", text)
	}
	if a.Count > 1 {
		p.Labelled("also", prose.Counted(a.Count-1, "more occurrence"))
	}
}

// answeredText lists the endpoints of the completed operations of a violation, in the order of the first calls.
func answeredText(a harness.Finding) string {
	var nodes []string
	for _, op := range a.Ops {
		if node := figure.EndpointOf(op, 40).String(); op.Node != "" && op.ReturnMS != nil && !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}
	return prose.Listed(nodes, 12)
}
