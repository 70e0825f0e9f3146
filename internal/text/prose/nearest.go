package prose

import (
	"cmp"
	"fmt"
	"strings"
)

// NoSuch returns the error for a word that is not among those that are known. It names the nearest one, or all.
func NoSuch(what, word string, known []string) error {
	return fmt.Errorf("%s %q%s", what, word, cmp.Or(DidYouMean(word, known), ExpectedOneOf(known)))
}

// ExpectedOneOf returns " (expected one of: a, b)".
func ExpectedOneOf(names []string) string {
	return " (expected one of: " + strings.Join(names, ", ") + ")"
}

// Find returns the element with a name. Its error has the nearest name, or a few names in full.
func Find[T any](kind, name string, all []T, nameOf func(T) string) (found T, err error) {
	names := make([]string, len(all))
	for i, element := range all {
		if names[i] = nameOf(element); names[i] == name {
			return element, nil
		}
	}
	hint := DidYouMean(name, names)
	if hint == "" && len(names) < 10 {
		hint = ExpectedOneOf(names)
	}
	return found, fmt.Errorf("unknown %s %q%s", kind, name, hint)
}

// DidYouMean returns ` (did you mean "x"?)` if a name is similar to the word, and "" otherwise.
func DidYouMean(word string, names []string) string {
	if near := Nearest(word, names); near != "" {
		return fmt.Sprintf(" (did you mean %q?)", near)
	}
	return ""
}

// Nearest returns the candidate with the smallest Damerau-Levenshtein distance to a mistyped word, ignoring case; the
// first if there are several. It returns "" if more than a third of the letters would have to change. A prefix of at
// least three letters counts as one error.
func Nearest(word string, among []string) string {
	word = strings.ToLower(word)
	best, least := "", len([]rune(word))/3+1
	for _, candidate := range among {
		d := typingErrors([]rune(word), []rune(strings.ToLower(candidate)))
		if len(word) >= 3 && strings.HasPrefix(strings.ToLower(candidate), word) {
			d = min(d, 1)
		}
		if d <= least && (best == "" || d < least) {
			best, least = candidate, d
		}
	}
	return best
}

func typingErrors(a, b []rune) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		rows[i][0] = i
	}
	for j := range rows[0] {
		rows[0][j] = j
	}
	for i := 1; i <= len(a); i++ {
		for j := 1; j <= len(b); j++ {
			replace := rows[i-1][j-1]
			if a[i-1] != b[j-1] {
				replace++
			}
			rows[i][j] = min(replace, rows[i-1][j]+1, rows[i][j-1]+1)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(a)][len(b)]
}
