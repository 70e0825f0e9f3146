package layout

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/harness"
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

// LowerFirst undoes [UpperFirst], for a sentence that continues another.
func LowerFirst(s string) string {
	if word, _, _ := strings.Cut(s, " "); s == "" || strings.ContainsAny(word, ".:/") {
		return s
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToLower(first)) + s[size:]
}

// UpperFirst begins a sentence with a capital letter, unless it begins with the name of a node or a file, such as "n1" or "a.edn:3:46:".
func UpperFirst(s string) string {
	if word, _, _ := strings.Cut(s, " "); s == "" || strings.ContainsAny(strings.TrimRight(word, ".:"), ".:/0123456789") {
		return s
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(first)) + s[size:]
}

// TargetName returns a target's name as reports show it. A name with options may be longer, because two of them often differ only at the end.
func TargetName(target string) string {
	if len(harness.OptionsIn(target)) > 0 {
		return Clean(target, MaxNameLength)
	}
	return Clean(target, 60)
}
