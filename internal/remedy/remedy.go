// Package remedy adds advice to errors, and reports whether an error already includes advice or an excerpt from a node's log. It inspects
// errors through interfaces, because importing their concrete types would create an import cycle.
package remedy

import (
	"errors"
	"strings"
)

// The layout of an error's cause and advice.
const (
	WhyLabel = "  why    "
	DoLabel  = "  do     "
	NextLine = "\n         " // continues either
)

// Line returns the line with which the text of an error ends if it has advice, including the newline before it.
func Line(do string) string { return "\n" + DoLabel + do }

// WhyLine returns the line with the cause of an error, including the newline before it.
func WhyLine(why string) string { return "\n" + WhyLabel + why }

// Verbatim marks an error whose advice is, or ends with, a command to paste. Such advice is printed as it is, and is never wrapped.
func Verbatim(err error) error { return verbatim{err} }

type verbatim struct{ error }

func (v verbatim) Unwrap() error { return v.error }

// IsVerbatim reports whether [Verbatim] has marked an error.
func IsVerbatim(err error) bool { return errors.As(err, new(verbatim)) }

// With returns an error with advice, for the packages that package advice imports. The advice may have several lines.
func With(err error, do string) error { return advised{err, do} }

type advised struct {
	error
	do string
}

func (a advised) Error() string {
	return a.error.Error() + Line(strings.ReplaceAll(a.do, "\n", NextLine))
}

func (a advised) Unwrap() error { return a.error }

func (a advised) Advice() string { return a.do }

// Of returns what an error advises the user to do, or "" if it gives no advice. See advice.Error.
func Of(err error) string {
	var advising interface{ Advice() string }
	if !errors.As(err, &advising) {
		return ""
	}
	return advising.Advice()
}

// QuotesLog reports whether the text of an error includes an excerpt from a node's log.
func QuotesLog(err error) bool {
	var quoting interface{ QuotesLog() bool }
	return errors.As(err, &quoting) && quoting.QuotesLog()
}

// ErrLacksRule marks an error response that the contract check shows as malformed, because the plan seems to lack a rule for it. During
// the load it is an ordinary error: the server did not report success.
var ErrLacksRule = errors.New("no rule matches the error response")
