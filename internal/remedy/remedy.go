// Package remedy reports whether an error already includes advice or an excerpt from a node's log. It inspects
// errors through interfaces, because importing their concrete types would create an import cycle.
package remedy

import "errors"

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
