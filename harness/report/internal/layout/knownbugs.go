package layout

import (
	"net/url"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// repository is where a browser finds the pages of capsize's manual.
const repository = "https://github.com/capsize-dev/capsize/blob/main/"

// BugNote says that some runs match a known bug.
type BugNote struct {
	Title, Page string
	Link        string // "" if the page is neither in the manual nor on the web
}

// BugNoteOf returns nil for the zero value.
func BugNoteOf(bug harness.BugReference) *BugNote {
	if bug.Title == "" {
		return nil
	}
	address := bug.Page
	if strings.HasPrefix(address, "docs/") {
		address = repository + address
	}
	return &BugNote{Title: Clean(bug.Title, 200), Page: Clean(bug.Page, 300), Link: WebAddress(address)}
}

// WebAddress returns a text if it is an https address that is safe in HTML and in Markdown, and otherwise "".
func WebAddress(text string) string {
	address, err := url.Parse(text)
	if err != nil || address.Scheme != "https" || strings.ContainsAny(text, " \t") || strings.ContainsAny(address.String(), "()|<> ") {
		return ""
	}
	return address.String()
}

// KnownBug prints a note. The page stays in one piece, so that it can be copied.
func (p *Printer) KnownBug(indent string, note BugNote) {
	p.Paragraph(indent, len(indent), p.Style.Plain, "Matches a known bug: "+note.Title+".")
	p.Line(indent + note.Page)
}
