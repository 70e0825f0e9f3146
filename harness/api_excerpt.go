package harness

import (
	"slices"
	"strings"
	"unicode"

	"github.com/capsize-dev/capsize/internal/nodelog"
)

// How much of a log an event quotes at most.
const (
	tailLines = 10
	lineBytes = 300
)

// Excerpt returns the part of a node's log that says why its process ended: a panic, a failed assertion or a data race
// with its stack, or else the last lines.
func Excerpt(log string) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	if i := slices.IndexFunc(lines, isTrouble); i >= 0 {
		return quoted(lines[i:min(len(lines), i+nodelog.StackLines)])
	}
	return quoted(lines[max(0, len(lines)-tailLines):])
}

func isTrouble(line string) bool { return nodelog.Marker(line) != "" }

// quoted joins lines, without the control characters that a terminal would obey.
func quoted(lines []string) string {
	short := make([]string, len(lines))
	for i, line := range lines {
		short[i] = strings.ToValidUTF8(nodelog.Shorten(line, lineBytes), "")
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, strings.Join(short, "\n"))
}
