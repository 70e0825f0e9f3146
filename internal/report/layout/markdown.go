package layout

import (
	"bytes"
	"strings"
)

// MarkdownLimit is the maximum length of the Markdown in bytes. CI services cut or reject longer summaries.
const MarkdownLimit = 200_000

// Markdown collects blocks of text up to a limit. The first block that does not fit, and all after it, are left out.
type Markdown struct {
	Out   bytes.Buffer
	Limit int
	full  bool
}

const cutNote = "\n*This summary was truncated. See the HTML report for the rest.*\n"

// Block adds a paragraph or another block, which must be escaped already.
func (m *Markdown) Block(text string) {
	if m.full || m.Out.Len()+len(text)+2+len(cutNote) > m.Limit {
		if !m.full {
			m.Out.WriteString(cutNote)
		}
		m.full = true
		return
	}
	if m.Out.Len() > 0 {
		m.Out.WriteByte('\n')
	}
	m.Out.WriteString(text + "\n")
}

// Heading adds a heading of the second level.
func (m *Markdown) Heading(text string) { m.Block("## " + text) }

// Fence adds preformatted text. It uses more backticks than occur in the text.
func (m *Markdown) Fence(text string) {
	marks := "```"
	for strings.Contains(text, marks) {
		marks += "`"
	}
	m.Block(marks + "text\n" + strings.TrimRight(text, "\n") + "\n" + marks)
}

// Table adds a table, and escapes its rows. align has the delimiter of each column, separated by spaces.
func (m *Markdown) Table(head []string, align string, rows [][]string) {
	var b strings.Builder
	b.WriteString("| " + strings.Join(head, " | ") + " |\n| " + strings.Join(strings.Fields(align), " | ") + " |")
	for _, row := range rows {
		b.WriteString("\n|")
		for _, cell := range row {
			b.WriteString(" " + EscapeMarkdown(cell) + " |")
		}
	}
	m.Block(b.String())
}

// EscapeMarkdown escapes a cleaned text for Markdown and HTML. It also escapes @, so that no user is mentioned.
func EscapeMarkdown(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch r {
		case '<':
			b.WriteString("&lt;")
		case '>':
			b.WriteString("&gt;")
		case '&':
			b.WriteString("&amp;")
		case '@':
			b.WriteString("&#64;")
		case '\\', '`', '*', '_', '[', ']', '#', '|', '~', '!':
			b.WriteByte('\\')
			b.WriteRune(r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// MarkdownLink links a cleaned text to the result of [WebAddress], unless that is "".
func MarkdownLink(text, address string) string {
	if address == "" {
		return EscapeMarkdown(text)
	}
	return "[" + EscapeMarkdown(text) + "](" + address + ")"
}
