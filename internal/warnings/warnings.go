// Package warnings finds the warnings and errors in a server's log, and reduces each to a template without names and numbers. Two runs
// that execute the same logging statement then have the same template.
package warnings

import (
	"bufio"
	"cmp"
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/capsize-dev/capsize/internal/nodelog"
)

const (
	// maxTemplates bounds what a server can add to the history of a nightly run, even if its messages contain random words.
	maxTemplates = 100
	// MaxRunes is the length at which [Mask] cuts a text.
	MaxRunes = 100
	maxLine  = 16 << 10
	// levelWithin is the number of bytes at the start of a line in which its level is sought.
	levelWithin = 120
)

// Append adds the templates of a log that are not in a list yet, in the order of their first occurrence.
func Append(templates []string, log io.Reader) []string {
	lines := bufio.NewReaderSize(log, maxLine)
	for isContinued := false; len(templates) < maxTemplates; {
		line, isCut, err := lines.ReadLine()
		if err != nil {
			break
		}
		if template := Template(string(line)); !isContinued && template != "" && !slices.Contains(templates, template) {
			templates = append(templates, template)
		}
		isContinued = isCut
	}
	return templates
}

// Template returns the template of a line, or "" unless it is a warning, an error or the first line of a panic.
func Template(line string) string {
	line = nodelog.WithoutColors(line)
	if strings.HasPrefix(line, "{") {
		return Mask(jsonMessage(line))
	}
	if nodelog.Marker(line) != "" {
		return Mask(line)
	}
	return Mask(quoted.ReplaceAllString(textMessage(line), "$1…"))
}

var (
	// withDigits matches a word that may differ between two occurrences of one message, such as an index, an address or a time.
	withDigits = regexp.MustCompile(`[\w.:+-]*\d[\w.:+-]*`)
	// quoted matches names in quotes or brackets, but not an apostrophe.
	quoted = regexp.MustCompile(`(^|[^\w])(?:"[^"]*"|'[^']*'|\[[^]]*\])`)
)

// Mask replaces each word that contains a digit with N, and shortens the text.
func Mask(text string) string {
	masked := []rune(withDigits.ReplaceAllString(strings.TrimSpace(text), "N"))
	return string(masked[:min(len(masked), MaxRunes)])
}

var (
	severe = []string{"WARN", "WARNING", "WRN", "ERR", "ERROR", "FATAL", "FTL", "PANIC", "DPANIC", "CRIT", "CRITICAL", "SEVERE"}
	benign = []string{"INFO", "INF", "DEBUG", "DBG", "TRACE", "TRC", "NOTE", "NOTICE", "LOG", "DETAIL", "STATEMENT"}
)

// jsonMessage returns the message of a structured line that is a warning, or "".
func jsonMessage(line string) string {
	if strings.Contains(line, `"level":"info"`) { // most lines need not be decoded
		return ""
	}
	var entry struct{ Level, Severity, Msg, Message string }
	_ = json.Unmarshal([]byte(line), &entry) // a field of another type does not affect the others
	if !slices.Contains(severe, strings.ToUpper(cmp.Or(entry.Level, entry.Severity))) {
		return ""
	}
	return cmp.Or(entry.Msg, entry.Message)
}

var (
	// ownFormat matches the start of a warning of glog or Redis, which have no word for the level.
	ownFormat = regexp.MustCompile(`^[WEF]\d{4} [^]]*\] |^\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ # `)
	logfmt    = regexp.MustCompile(`\bmsg="([^"]*)"`)
)

// textMessage returns what follows the level of a line that is a warning, or "". The level is the first word that names one, and is in
// capitals, in brackets, or after "level=".
func textMessage(line string) string {
	if prefix := ownFormat.FindString(line); prefix != "" {
		return line[len(prefix):]
	}

	start := 0
	for i := range min(len(line), levelWithin) {
		if unicode.IsLetter(rune(line[i])) || line[i] == '_' {
			continue
		}
		before, word := line[:start], line[start:i]
		start = i + 1
		if strings.HasSuffix(before, "[") || strings.HasSuffix(before, "level=") {
			word = strings.ToUpper(word)
		}

		switch {
		case slices.Contains(benign, word):
			return ""
		case slices.Contains(severe, word):
			if match := logfmt.FindStringSubmatch(line); match != nil {
				return match[1]
			}
			return strings.TrimLeft(line[i:], "]:- \t")
		}
	}
	return ""
}
