// Package remedy extracts the advice from an error, for the packages that cannot import harness/advice because it imports them.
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
