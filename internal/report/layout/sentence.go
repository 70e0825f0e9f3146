package layout

import (
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

// Sentence cleans a text. It removes the full stop at the end if the text is a single sentence.
func Sentence(s string) string {
	s = strings.TrimSpace(Clean(s, MaxSentenceLength))
	if head := strings.TrimSuffix(s, "."); !strings.Contains(head, ". ") {
		return head
	}
	return s
}

// MaxNameLength is how many characters a report shows of a name with options, of a setting, or of a log line in a note.
const MaxNameLength = 300

// LowerFirst undoes [prose.UpperFirst], for a sentence that continues another.
func LowerFirst(s string) string {
	if word, _, _ := strings.Cut(s, " "); s == "" || strings.ContainsAny(word, ".:/") {
		return s
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToLower(first)) + s[size:]
}

// TargetName returns a target's name as reports show it. A name with options may be longer, because two of them often differ only at the end.
func TargetName(target string) string {
	if len(record.OptionsIn(target)) > 0 {
		return Clean(target, MaxNameLength)
	}
	return Clean(target, 60)
}

// BugNote says that some runs match a known bug.
type BugNote struct {
	Title, Page string
	Link        string // "" if the page is neither in the manual nor on the web
}

// BugNoteOf returns nil for the zero value.
func BugNoteOf(bug record.BugReference) *BugNote {
	if bug.Title == "" {
		return nil
	}
	return &BugNote{Title: Clean(bug.Title, 200), Page: Clean(bug.Page, 300), Link: AddressOfPage(bug.Page)}
}

// AddressOfPage is [WebAddress] for a text that may also be the path of a page of the manual.
func AddressOfPage(page string) string {
	if strings.HasPrefix(page, "docs/") {
		page = reference.Repository + page
	}
	return WebAddress(page)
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
