package shell

import (
	"regexp"
	"strings"
	"unicode"
)

// spacedStart matches the start of a placeholder of a server's command whose text may be several arguments.
var spacedStart = regexp.MustCompile(`^\{(joiners|founder|added|all-spaced|others-spaced):`)

// JoinPlaceholders returns the words of a server's command with each placeholder that a shell has split, such as
// {joiners:-join n1:11000}, as one word again. The words stay apart wherever joining them would change the server's arguments.
func JoinPlaceholders(words []string) []string {
	var joined []string
	for i := 0; i < len(words); {
		count := 1
		if i > 0 && !IsScript(words, i) {
			count = placeholderLength(words[i:])
		}
		if count == 1 { // the next words may be the rest of a placeholder that cannot be joined
			count = openLength(words[i:])
			joined = append(joined, words[i:i+count]...)
		} else {
			joined = append(joined, strings.Join(words[i:i+count], " "))
		}
		i += count
	}
	return joined
}

var scriptFlag = regexp.MustCompile(`^-[a-z]*c$`)

// IsScript reports whether the word at an index is the script of a shell, as in sh -c SCRIPT.
func IsScript(words []string, i int) bool {
	return i >= 2 && scriptFlag.MatchString(words[i-1]) && strings.HasSuffix(words[i-2], "sh")
}

// openLength returns how many words it takes to close the braces that the first word opens, or 1 if they are never closed.
func openLength(words []string) int {
	depth := 0
	for i, word := range words {
		depth += strings.Count(word, "{") - strings.Count(word, "}")
		if depth <= 0 {
			return i + 1
		}
	}
	return 1
}

// placeholderLength returns how many of the first words can be written as one: they consist of whole placeholders for several
// arguments, and have no white space of their own.
func placeholderLength(words []string) int {
	words = words[:openLength(words)]
	if strings.ContainsFunc(strings.Join(words, ""), unicode.IsSpace) {
		return 1
	}

	text := strings.Join(words, " ")
	depth := 0
	for i, r := range text {
		if depth == 0 && !spacedStart.MatchString(text[i:]) {
			return 1
		}
		switch r {
		case '{':
			depth++
		case '}':
			depth--
		}
	}
	return len(words)
}
