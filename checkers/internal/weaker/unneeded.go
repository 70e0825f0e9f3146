// Package weaker is the checkers' budget for weaker guarantees that are neither promised nor required.
package weaker

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness/consistency"
)

// MaxUnneededOperations is the length of the longest history that is searched whole for such a guarantee. A limit on the size, unlike one on the
// time, gives the same report in every check.
const MaxUnneededOperations = 50_000

// UnneededReason says why a guarantee of a longer history is undecided.
func UnneededReason(g consistency.Guarantee) string {
	return fmt.Sprintf("the history is long, so it is checked only with --require %s", g)
}
