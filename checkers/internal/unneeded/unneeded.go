// Package unneeded is the checkers' budget for weaker guarantees that are neither promised nor required.
package unneeded

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

// MaxOperations is the length of the longest history that is searched whole for such a guarantee. A limit on the size, unlike one on the
// time, gives the same report in every check.
const MaxOperations = 50_000

// Reason says why a guarantee of a longer history is undecided.
func Reason(g harness.Guarantee) string {
	return fmt.Sprintf("the history is long, so it is checked only with --require %s", g)
}
