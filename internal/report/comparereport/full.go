package comparereport

import (
	"cmp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The widths of the columns on both sides of a strip.
const stripLabelWidth, stripValueWidth = 20, 7

// printEvidence writes everything about each target, for --full.
func (c *Comparison) printEvidence(p *layout.Printer) {
	p.Line(p.Style.Dim(layout.PadLeft("time served during the "+c.terms().Fault, p.Width)))
	settings := c.byPosition()
	for i, t := range settings {
		if i == 0 || t.placed.position != settings[i-1].placed.position {
			p.Line(p.Style.Bold(t.placed.title()))
		}
		r := c.row(t)
		p.Paragraph("  ", 2, p.Style.Bold, r.Target)
		p.Paragraph("    ", 4, p.Style.Dim, cmp.Or(r.Version, r.Summary, "–"))
		if t.Runs > 0 {
			c.printStrips(p, t)
		}
		printFindings(p, r)
		printConfiguration(p, r.Configuration)
		p.Line("")
	}
	p.Paragraph("  ", 2, p.Style.Dim, stripLegend+"; a blank was not tried")
	p.Paragraph("  ", 2, p.Style.Dim, c.method())
	if p.Page != "" {
		p.Pasteable("report", layout.Clean(p.Page, 300))
	}
	p.Pasteable("rerun", p.Command(c.Command))
	c.printReopen(p)
	p.Line("")
}

// printStrips draws the whole load of the run that is shown.
func (c *Comparison) printStrips(p *layout.Printer, t *Compared) {
	s := t.service
	room := p.Width - stripLabelWidth - stripValueWidth
	label := func(text string) string { return p.Style.Dim(layout.Pad("    "+text, stripLabelWidth)) }

	for of, name := range [...]string{runreport.HitSide: c.terms().Hit, runreport.OtherSide: c.terms().Others} {
		if note := t.whyNoStrips(runreport.Side(of)); note != "" {
			p.Line(label(name) + note)
			continue
		}
		for _, kind := range availability.Kinds {
			if t.hasKind(kind) {
				served, _ := s.Reading(runreport.Side(of), kind)
				strip := stripText(s.Strip(runreport.Side(of), kind, runreport.Window{From: 0, To: s.LoadEnd}, room))
				p.Line(label(name+" "+runreport.KindNames[kind]) + strip + layout.PadLeft(served.Text, stripValueWidth))
			}
		}
	}
}

func printConfiguration(p *layout.Printer, snippets []harness.Snippet) {
	for _, snippet := range snippets {
		p.Paragraph("    ", 4, p.Style.Dim, snippet.Place+":")
		for _, line := range snippet.Lines {
			p.Line("      " + line) // in one piece, so that it can be copied
		}
	}
}

func printFindings(p *layout.Printer, r comparedRow) {
	paint := p.Style.Plain
	if r.Broken {
		paint = p.Style.Bad
	}
	p.Paragraph("    ", 4, paint, r.Mark+" "+r.Story+".")

	figures := ""
	for _, f := range r.Figures {
		if f.Text != "–" {
			figures += prose.UpperFirst(f.Label) + ": " + f.String() + ". "
		}
	}
	for _, text := range append([]string{r.Needs, r.trialsText(), r.Searched, figures + r.Notes}, r.setupText()...) {
		if text != "" {
			p.Paragraph("    ", 4, p.Style.Plain, text)
		}
	}
	for _, bug := range r.Bugs {
		p.Paragraph("    ", 4, p.Style.Plain, "Known bug: "+bug.Text)
		p.Line(p.Style.Dim("    " + bug.Page))
	}
	for _, source := range r.sources() {
		p.Line(p.Style.Dim("    " + source)) // on one line, so that it can be opened
	}
}
