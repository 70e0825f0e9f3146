package layout

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The most characters that are shown of a string. The full strings are in the files of the run.
const (
	MaxValueLength    = 120
	MaxSentenceLength = 2000
	MaxLineLength     = 400 // of a log
)

// Clean makes an untrusted string safe to show on one line. Control characters, invisible characters, those that change
// the direction of text, and invalid UTF-8 become visible escapes. Strings of more than limit characters are cut, with
// the number of characters left out.
func Clean(s string, limit int) string {
	var b strings.Builder
	shown := 0
	for at := 0; at < len(s); {
		r, size := utf8.DecodeRuneInString(s[at:])
		if shown >= limit {
			left := utf8.RuneCountInString(s[at:])
			return b.String() + fmt.Sprintf("…(+%s)", prose.Number(left))
		}
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, s[at])
		case r == '\n' || r == '\t' || r == '\r':
			b.WriteByte(' ')
		case unicode.IsControl(r) || r < 0x20:
			fmt.Fprintf(&b, `\x%02x`, r)
		case invisible(r):
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
		shown++
		at += size
	}
	return b.String()
}

// Printable makes an untrusted text of several lines safe to print on a terminal.
func Printable(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = Clean(line, MaxSentenceLength)
	}
	return strings.Join(lines, "\n")
}

// invisible reports whether a character has no visible form, or is not allowed in XML.
func invisible(r rune) bool {
	return unicode.In(r, unicode.Cf, unicode.Zl, unicode.Zp, unicode.Co) || r == 0xFFFE || r == 0xFFFF
}

// Width returns how many terminal columns a cleaned string takes.
func Width(s string) int { return ansi.StringWidth(s) }

// Clip cuts a cleaned string to a number of columns. A cut string ends with an ellipsis.
func Clip(s string, width int) string { return ansi.Truncate(s, width, "…") }

// Pad clips a cleaned string or appends spaces, so that it takes exactly width columns.
func Pad(s string, width int) string {
	s = Clip(s, width)
	return s + strings.Repeat(" ", max(0, width-Width(s)))
}

// PadLeft is [Pad] with the spaces on the left.
func PadLeft(s string, width int) string {
	s = Clip(s, width)
	return strings.Repeat(" ", max(0, width-Width(s))) + s
}

// Wrap breaks a cleaned text into lines of at most width columns. It breaks words only if they are longer than a line.
func Wrap(s string, width int) []string {
	width = max(width, 8)
	var words []string
	for word := range strings.FieldsSeq(s) {
		for Width(word) > width {
			head := ansi.Truncate(word, width-1, "")
			words = append(words, head)
			word = word[len(head):]
		}
		words = append(words, word)
	}
	return WrapWords(words, width)
}

// WrapWords joins words into at least one line, and breaks none of them. The wrappers of package ansi would break a flag
// at its hyphens.
func WrapWords(words []string, width int) []string {
	lines := []string{""}
	for _, word := range words {
		switch last := &lines[len(lines)-1]; {
		case *last == "":
			*last = word
		case Width(*last)+1+Width(word) <= width:
			*last += " " + word
		default:
			lines = append(lines, word)
		}
	}
	return lines
}
