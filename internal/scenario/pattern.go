package scenario

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The outcomes of an operation that are not values.
const (
	OK       = "ok"
	Nothing  = "nothing"
	Mismatch = "mismatch"
	Failed   = "failed"
	Unknown  = "unknown"
)

// Pattern is what a step expects. The zero value expects nothing.
type Pattern struct {
	Text    string
	literal string
	regexp  *regexp.Regexp
	negated bool
}

// cutPattern removes the expectation from the end of a step. A path or a header after the arrow is a part of a request
// template instead.
func cutPattern(step string) (rest string, p Pattern, err error) {
	rest, text, found := strings.CutLast(step, " -> ")
	if text = strings.TrimSpace(text); !found || strings.HasPrefix(text, ".") || strings.HasPrefix(text, "header.") {
		return step, p, nil
	}

	p.Text = text
	p.literal, p.negated = strings.CutPrefix(text, "not ")
	if last := len(p.literal) - 1; last > 0 && p.literal[0] == '/' && p.literal[last] == '/' {
		if p.regexp, err = regexp.Compile(p.literal[1:last]); err != nil {
			err = fmt.Errorf("invalid pattern %s: %w", p.literal, err)
		}
	}
	return strings.TrimSpace(rest), p, err
}

// checkForOperation returns an error if no operation can have the outcome, because a mistyped word would accuse the
// server.
func (p Pattern) checkForOperation() error {
	words := []string{OK, Nothing, Mismatch, Failed, Unknown}
	if !p.IsSet() || p.regexp != nil || slices.Contains(words, p.literal) || json.Valid([]byte(p.literal)) {
		return nil
	}
	return fmt.Errorf("invalid outcome %q: expected a value such as 1 or [1,2], a /regexp/, or one of %s", p.literal,
		strings.Join(words, ", "))
}

// IsSet reports whether the step expects anything.
func (p Pattern) IsSet() bool { return p.Text != "" }

// Matches reports whether an outcome is expected. White space does not count in a literal, so "[1, 2]" matches "[1,2]".
func (p Pattern) Matches(outcome string) bool {
	packed := func(text string) string { return strings.Join(strings.Fields(text), "") }
	if p.regexp != nil {
		return p.regexp.MatchString(outcome) != p.negated
	}
	return !p.IsSet() || packed(outcome) == packed(p.literal) != p.negated
}
