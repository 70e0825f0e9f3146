// This file defines the markers with which the error of an operation begins in a history, and reads them back.

package harness

import (
	"fmt"
	"strings"
)

const indeterminateMarker = "outcome unknown"

// IndeterminateError marks the error of an operation that may or may not have had an effect.
func IndeterminateError(cause error) error { return fmt.Errorf("%s: %w", indeterminateMarker, cause) }

// ErrorCause returns a recorded error without the marker of [Indeterminate] or [harness.ErrNotApplied], which only repeats the outcome.
func ErrorCause(recorded string) string {
	for _, marker := range []string{ErrNotApplied.Error(), indeterminateMarker} {
		recorded = strings.TrimPrefix(recorded, marker+": ")
	}
	return recorded
}
