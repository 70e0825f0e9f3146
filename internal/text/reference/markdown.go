package reference

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

const generatedNotice = "<!-- Generated from the declarations by: go test ./cmd/cli -run TestManual -update -->\n\n"

// Markdown returns the text of the page.
func (p Page) Markdown() string {
	var page strings.Builder
	fmt.Fprintf(&page, "# %s\n\n%s%s\n\n", p.Title, generatedNotice, p.Intro)
	for _, s := range p.Sections {
		if len(s.Entries) > 0 {
			s.write(&page)
		}
	}
	return strings.TrimRight(page.String(), "\n") + "\n"
}

func (s Section) write(page *strings.Builder) {
	level := "##"
	if s.Title != "" {
		fmt.Fprintf(page, "## %s\n\n", s.Title)
		level = "###"
	}
	if s.Intro != "" {
		fmt.Fprintf(page, "%s\n\n", s.Intro)
	}
	if s.IsTable {
		s.writeTable(page)
		return
	}
	for _, e := range s.Entries {
		fmt.Fprintf(page, "%s %s\n\n", level, e.Name)
		e.write(page)
	}
}

func (e Entry) write(page *strings.Builder) {
	for _, block := range e.Text {
		if block.IsVerbatim {
			fmt.Fprintf(page, "```text\n%s\n```\n\n", block.Text)
		} else {
			fmt.Fprintf(page, "%s\n\n", escape(block.Text))
		}
	}
	facts := e.StatedFacts()
	for _, fact := range facts {
		fmt.Fprintf(page, "- **%s:** %s\n", prose.UpperFirst(fact.Label), escape(fact.Text))
	}
	if len(facts) > 0 {
		page.WriteString("\n")
	}
}

// StatedFacts returns the facts that have a text.
func (e Entry) StatedFacts() []Fact {
	return slices.DeleteFunc(slices.Clone(e.Facts), func(f Fact) bool { return f.Text == "" })
}

// writeTable has a column for each label that any entry states.
func (s Section) writeTable(page *strings.Builder) {
	var labels []string
	for _, e := range s.Entries {
		for _, fact := range e.StatedFacts() {
			if !slices.Contains(labels, fact.Label) {
				labels = append(labels, fact.Label)
			}
		}
	}
	writeRow := func(cells []string) { fmt.Fprintf(page, "| %s |\n", strings.Join(cells, " | ")) }
	writeRow(append([]string{s.Kind}, labels...))
	writeRow(slices.Repeat([]string{"---"}, 1+len(labels)))

	for _, e := range s.Entries {
		cells := make([]string, 1+len(labels))
		cells[0] = Code(append([]string{e.Name}, e.OtherNames...)...)
		for _, fact := range e.StatedFacts() {
			cells[1+slices.Index(labels, fact.Label)] = strings.ReplaceAll(escape(fact.Text), "|", `\|`)
		}
		writeRow(cells)
	}
	page.WriteString("\n")
}

// escape keeps the text between code spans from being read as emphasis or HTML.
func escape(text string) string {
	parts := strings.Split(text, "`")
	for i := 0; i < len(parts); i += 2 {
		parts[i] = strings.NewReplacer("*", `\*`, "<", "&lt;").Replace(parts[i])
	}
	return strings.Join(parts, "`")
}

// Index returns the page that lists the others.
func Index(pages []Page) Page {
	intro := "These pages are for looking things up. `capsize explain TERM` prints the same entries in a terminal, as in " +
		"`capsize explain write skew`.\n\n| page | lists |\n| --- | --- |"
	for _, p := range pages {
		intro += fmt.Sprintf("\n| [%s](%s) | %s |", p.Title, p.File, p.Summary)
	}
	return Page{File: "README.md", Title: "Reference", Intro: intro}
}
