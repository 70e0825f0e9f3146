package crash

import (
	"bufio"
	"cmp"
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

const (
	// maxTemplates bounds what a server can add to the history of a nightly run, even if its messages contain random words.
	maxTemplates = 100
	// maxMaskedRunes is the length at which [MaskNumbers] cuts a text.
	maxMaskedRunes = 100
	maxLine        = 16 << 10
)

// AppendWarnings adds the templates of a log that are not in a list yet, in the order of their first occurrence.
func AppendWarnings(templates []string, log io.Reader) []string {
	lines := bufio.NewReaderSize(log, maxLine)
	for isContinued := false; len(templates) < maxTemplates; {
		line, isCut, err := lines.ReadLine()
		if err != nil {
			break
		}
		if template := WarningTemplate(string(line)); !isContinued && template != "" && !slices.Contains(templates, template) {
			templates = append(templates, template)
		}
		isContinued = isCut
	}
	return templates
}

// WarningTemplate returns the template of a line, or "" unless it is a warning, an error or the first line of a panic.
func WarningTemplate(line string) string {
	line = nodelog.WithoutColors(line)
	if strings.HasPrefix(line, "{") {
		return MaskNumbers(jsonWarning(line))
	}
	if nodelog.Marker(line) != "" {
		return MaskNumbers(line)
	}
	return MaskNumbers(quoted.ReplaceAllString(textWarning(line), "$1…"))
}

var (
	// withDigits matches a word that may differ between two occurrences of one message, such as an index, an address or a time.
	withDigits = regexp.MustCompile(`[\w.:+-]*\d[\w.:+-]*`)
	// quoted matches names in quotes or brackets, but not an apostrophe.
	quoted = regexp.MustCompile(`(^|[^\w])(?:"[^"]*"|'[^']*'|\[[^]]*\])`)
)

// MaskNumbers replaces each word that contains a digit with N, and shortens the text.
func MaskNumbers(text string) string {
	masked := []rune(withDigits.ReplaceAllString(strings.TrimSpace(text), "N"))
	return string(masked[:min(len(masked), maxMaskedRunes)])
}

// jsonWarning returns the message of a structured line that is a warning, or "".
func jsonWarning(line string) string {
	if strings.Contains(line, `"level":"info"`) { // most lines need not be decoded
		return ""
	}
	var entry struct{ Level, Severity, Msg, Message string }
	_ = json.Unmarshal([]byte(line), &entry) // a field of another type does not affect the others
	if nodelog.LevelNamed(strings.ToUpper(cmp.Or(entry.Level, entry.Severity))) < nodelog.Warning {
		return ""
	}
	return cmp.Or(entry.Msg, entry.Message)
}

var (
	// ownFormat matches the start of a warning of glog or Redis, which have no word for the level.
	ownFormat = regexp.MustCompile(`^[WEF]\d{4} [^]]*\] |^\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ # `)
	logfmt    = regexp.MustCompile(`\bmsg="([^"]*)"`)
)

// textWarning returns what follows the level of a line that is a warning, or "".
func textWarning(line string) string {
	if prefix := ownFormat.FindString(line); prefix != "" {
		return line[len(prefix):]
	}

	level, message := nodelog.CutLevel(line)
	if level < nodelog.Warning {
		return ""
	}
	if match := logfmt.FindStringSubmatch(line); match != nil {
		return match[1]
	}
	return message
}
