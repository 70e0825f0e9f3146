package console

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/capsize-dev/capsize/internal/report/layout"
)

// Shorten makes one line of a text, with at most so many characters.
func Shorten(text string, limit int) string {
	runes := []rune(strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return ' '
		}
		return r
	}, text))
	if len(runes) <= limit {
		return string(runes)
	}
	return string(runes[:limit-1]) + "…"
}

// Wrap breaks a text between words into lines of at most width characters. It does not break long words.
func Wrap(text string, width int) []string { return layout.WrapWords(strings.Fields(text), width) }

// quotedWord matches what lies between two single spaces, and extends over any text in quotes. An apostrophe inside a word starts no such
// text. Wrapping therefore changes no input that a message quotes.
var quotedWord = regexp.MustCompile(`(?:'[^']*'|"(?:\\.|[^"\\])*"|[^ ])(?:"(?:\\.|[^"\\])*"|[^ ]|  +)*`)

// Hanging wraps a text that follows a label, and aligns the further lines with the first.
func Hanging(label, text string, width int) string {
	if len([]rune(label+text)) <= width {
		return label + text
	}
	indent := len([]rune(label))
	lines := layout.WrapWords(quotedWord.FindAllString(text, -1), width-indent)
	return label + strings.Join(lines, "\n"+strings.Repeat(" ", indent))
}

// OneLine returns a text from anywhere as one printable line.
func OneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) }), " ")
}
