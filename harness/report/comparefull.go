package report

import (
	"cmp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/availability"
)

// The widths of the columns on both sides of a strip.
const stripLabelWidth, stripValueWidth = 20, 7

// printEvidence writes everything about each target, for --full.
func (c *Comparison) printEvidence(p *basePrinter) {
	p.line(p.style.dim(padLeft("time served during the "+c.terms().Fault, p.width)))
	settings := c.byPosition()
	for i, t := range settings {
		if i == 0 || t.placed.position != settings[i-1].placed.position {
			p.line(p.style.bold(t.placed.title()))
		}
		r := c.row(t)
		p.paragraph("  ", 2, p.style.bold, r.Target)
		p.paragraph("    ", 4, p.style.dim, cmp.Or(r.Version, r.Summary, "–"))
		if t.Runs > 0 {
			c.printStrips(p, t)
		}
		printFindings(p, r)
		printConfiguration(p, r.Configuration)
		p.line("")
	}
	p.paragraph("  ", 2, p.style.dim, stripLegend+"; a blank was not tried")
	p.paragraph("  ", 2, p.style.dim, c.method())
	if p.page != "" {
		p.pasted("report", clean(p.page, 300))
	}
	p.pasted("rerun", p.command(c.Command))
	c.printReopen(p)
	p.line("")
}

// printStrips draws the whole load of the run that is shown.
func (c *Comparison) printStrips(p *basePrinter, t *Compared) {
	s := t.service
	room := p.width - stripLabelWidth - stripValueWidth
	label := func(text string) string { return p.style.dim(pad("    "+text, stripLabelWidth)) }

	for of, name := range [...]string{hitSide: c.terms().Hit, otherSide: c.terms().Others} {
		if note := t.whyNoStrips(side(of)); note != "" {
			p.line(label(name) + note)
			continue
		}
		for _, kind := range availability.Kinds {
			if t.hasKind(kind) {
				served, _ := s.reading(side(of), kind)
				strip := stripText(s.strip(side(of), kind, window{0, s.loadEnd}, room))
				p.line(label(name+" "+kindNames[kind]) + strip + padLeft(served.Text, stripValueWidth))
			}
		}
	}
}

func printConfiguration(p *basePrinter, snippets []harness.Snippet) {
	for _, snippet := range snippets {
		p.paragraph("    ", 4, p.style.dim, snippet.Place+":")
		for _, line := range snippet.Lines {
			p.line("      " + line) // in one piece, so that it can be copied
		}
	}
}

func printFindings(p *basePrinter, r comparedRow) {
	paint := p.style.plain
	if r.Broken {
		paint = p.style.bad
	}
	p.paragraph("    ", 4, paint, r.Mark+" "+r.Story+".")

	figures := ""
	for _, f := range r.Figures {
		if f.Text != "–" {
			figures += upper(f.Label) + ": " + f.String() + ". "
		}
	}
	for _, text := range append([]string{r.Needs, r.trialsText(), r.Searched, figures + r.Notes}, r.setupText()...) {
		if text != "" {
			p.paragraph("    ", 4, p.style.plain, text)
		}
	}
	for _, bug := range r.Bugs {
		p.paragraph("    ", 4, p.style.plain, "Known bug: "+bug.Text)
		p.line(p.style.dim("    " + bug.Page))
	}
	for _, source := range r.sources() {
		p.line(p.style.dim("    " + source)) // on one line, so that it can be opened
	}
}
