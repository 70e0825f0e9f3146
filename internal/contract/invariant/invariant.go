// Package invariant has what plans, targets, the harness and the reports share about the checks of a plan.
package invariant

import (
	"regexp"
	"slices"
	"strings"
)

// QueryWords are the words with which a SQL query can begin.
var QueryWords = []string{"SELECT", "WITH", "TABLE", "VALUES", "SHOW"}

// firstWord skips SQL's comments and parentheses. It does not match the name of a program such as with-env or select.sh.
var firstWord = regexp.MustCompile(`^(?:\s|\(|--.*\n|/\*(?s:.*?)\*/)*([A-Za-z]+)(?:[\s(*]|$)`)

// FirstWord returns the word with which a check begins, or "" if it begins with a path, an assignment or an operator.
func FirstWord(text string) string {
	if match := firstWord.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

// IsQuery reports whether a check is a SQL query. Any other check is a command.
func IsQuery(text string) bool { return slices.Contains(QueryWords, strings.ToUpper(FirstWord(text))) }

// FindingName returns the name of the finding of a failed check, which is also its identity in nightly runs.
func FindingName(check string) string { return `failed check "` + check + `"` }

// Mistake is the error of a check that no load can make runnable, such as a syntax error.
type Mistake struct{ Err error }

func (m Mistake) Error() string { return m.Err.Error() }

func (m Mistake) Unwrap() error { return m.Err }
