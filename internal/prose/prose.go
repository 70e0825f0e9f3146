// Package prose formats lists and counts for use in the sentences of messages and reports.
package prose

import "strings"

// And joins items as a sentence does: "n1, n2 and n3". It returns "" for no items.
func And(items []string) string {
	if len(items) < 2 {
		return strings.Join(items, "")
	}
	last := len(items) - 1
	return strings.Join(items[:last], ", ") + " and " + items[last]
}
