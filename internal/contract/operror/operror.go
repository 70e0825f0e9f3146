// Package operror defines the markers with which the error of an operation begins in a history, and reads them back.
package operror

import (
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

const indeterminate = "outcome unknown"

// Indeterminate marks the error of an operation that may or may not have had an effect.
func Indeterminate(cause error) error { return fmt.Errorf("%s: %w", indeterminate, cause) }

// Cause returns a recorded error without the marker of [Indeterminate] or [harness.ErrNotApplied], which only repeats the outcome.
func Cause(recorded string) string {
	for _, marker := range []string{harness.ErrNotApplied.Error(), indeterminate} {
		recorded = strings.TrimPrefix(recorded, marker+": ")
	}
	return recorded
}
