package layout

import (
	"fmt"
	"slices"
)

// Section is a part of a report that has only labelled rows, so that no format needs code of its own for it.
type Section struct {
	Title string
	Rows  []Fact
}

// Fact is a labelled sentence. Both texts are cleaned.
type Fact struct {
	Label string
	Text  string
	Link  string // the address of a page with the details, or ""; only the page of a nightly run shows it
}

// NonEmptyFacts removes the facts without a text from a list.
func NonEmptyFacts(list []Fact) []Fact {
	return slices.DeleteFunc(list, func(f Fact) bool { return f.Text == "" })
}

// Section writes a title and at most limit rows, or nothing if the section is empty.
func (p *Printer) Section(s Section, limit int) {
	if len(s.Rows) == 0 {
		return
	}
	p.Line("  " + s.Title + ":")
	for _, row := range s.Rows[:min(len(s.Rows), limit)] {
		p.Paragraph("    ", 4, p.Style.Plain, row.Label+": "+row.Text)
	}
	if len(s.Rows) > limit {
		p.Line(fmt.Sprintf("    and %d more", len(s.Rows)-limit))
	}
}

// Section adds a heading and a table of two columns.
func (m *Markdown) Section(s Section) {
	var rows [][]string
	for _, row := range s.Rows {
		rows = append(rows, []string{row.Label, row.Text})
	}
	m.Heading(s.Title)
	m.Table([]string{"", ""}, "--- ---", rows)
}
