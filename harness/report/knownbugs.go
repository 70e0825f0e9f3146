package report

import (
	"net/url"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// repository is where a browser finds the pages of capsize's manual.
const repository = "https://github.com/capsize-dev/capsize/blob/main/"

// bugNote says that some runs match a known bug.
type bugNote struct {
	Title, Page string
	Link        string // "" if the page is neither in the manual nor on the web
}

// bugNoteOf returns nil for the zero value.
func bugNoteOf(bug harness.BugReference) *bugNote {
	if bug.Title == "" {
		return nil
	}
	address := bug.Page
	if strings.HasPrefix(address, "docs/") {
		address = repository + address
	}
	return &bugNote{Title: clean(bug.Title, 200), Page: clean(bug.Page, 300), Link: webAddress(address)}
}

// webAddress returns a text if it is an https address that is safe in HTML and in Markdown, and otherwise "".
func webAddress(text string) string {
	address, err := url.Parse(text)
	if err != nil || address.Scheme != "https" || strings.ContainsAny(text, " \t") || strings.ContainsAny(address.String(), "()|<> ") {
		return ""
	}
	return address.String()
}

// knownBugsOf returns the known bugs that the findings of a run match, each once.
func knownBugsOf(r harness.Results) (notes []bugNote) {
	for _, f := range r.Findings {
		if note := bugNoteOf(f.KnownBug); note != nil && !slices.Contains(notes, *note) {
			notes = append(notes, *note)
		}
	}
	return notes
}

// knownBug prints a note. The page stays in one piece, so that it can be copied.
func (p *basePrinter) knownBug(indent string, note bugNote) {
	p.paragraph(indent, len(indent), p.style.plain, "Matches a known bug: "+note.Title+".")
	p.line(indent + note.Page)
}
