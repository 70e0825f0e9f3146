package report

import (
	"bytes"
	"io"
	"strings"
)

// markdownLimit is the maximum length of the Markdown in bytes. CI services cut or reject longer summaries.
const markdownLimit = 200_000

// Markdown writes a summary for CI services: the headline, and what a terminal shows of the run.
func Markdown(w io.Writer, in Input) error {
	o := OutcomeOf(in.Results)
	m := markdown{limit: markdownLimit}
	m.block("# " + o.Glyph + " " + o.Word + ": " + escaped(headline(in)))
	m.grid(spreadOf(in.Results))
	m.fence(fullText(in))
	for _, o := range extrasOf(&in).Offers {
		m.block(o.Introduction)
		m.fence(o.Lines)
	}
	_, err := w.Write(m.out.Bytes())
	return err
}

// markdown collects blocks of text up to a limit. The first block that does not fit, and all after it, are left out.
type markdown struct {
	out   bytes.Buffer
	limit int
	full  bool
}

const cutNote = "\n*This summary was truncated. See the HTML report for the rest.*\n"

func (m *markdown) block(text string) {
	if m.full || m.out.Len()+len(text)+2+len(cutNote) > m.limit {
		if !m.full {
			m.out.WriteString(cutNote)
		}
		m.full = true
		return
	}
	if m.out.Len() > 0 {
		m.out.WriteByte('\n')
	}
	m.out.WriteString(text + "\n")
}

func (m *markdown) heading(text string) { m.block("## " + text) }

// fence adds preformatted text. It uses more backticks than occur in the text.
func (m *markdown) fence(text string) {
	marks := "```"
	for strings.Contains(text, marks) {
		marks += "`"
	}
	m.block(marks + "text\n" + strings.TrimRight(text, "\n") + "\n" + marks)
}

func (m *markdown) table(head []string, align string, rows [][]string) {
	var b strings.Builder
	b.WriteString("| " + strings.Join(head, " | ") + " |\n| " + strings.Join(strings.Fields(align), " | ") + " |")
	for _, row := range rows {
		b.WriteString("\n|")
		for _, cell := range row {
			b.WriteString(" " + escaped(cell) + " |")
		}
	}
	m.block(b.String())
}

// escaped escapes a cleaned text for Markdown and HTML. It also escapes @, so that no user is mentioned.
func escaped(s string) string {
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

// markdownLink links a cleaned text to the result of [webAddress], unless that is "".
func markdownLink(text, address string) string {
	if address == "" {
		return escaped(text)
	}
	return "[" + escaped(text) + "](" + address + ")"
}
