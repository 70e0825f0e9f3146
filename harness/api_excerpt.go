package harness

import (
	"strings"
	"unicode"

	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// lineBytes is how much of a line an event quotes at most.
const lineBytes = 300

// Excerpt returns the part of a node's log that says why its process ended: a panic, a failed assertion or a sanitizer's report
// with its stack, or else the last lines.
func Excerpt(log string) string { return quoted(nodelog.Explain(nodelog.WithoutColors(log))) }

// quoted joins lines, without the colors and control characters that a terminal would obey.
func quoted(lines []string) string {
	short := make([]string, len(lines))
	for i, line := range lines {
		short[i] = strings.ToValidUTF8(nodelog.Shorten(nodelog.WithoutColors(line), lineBytes), "")
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, strings.Join(short, "\n"))
}
