// Package prose formats lists and counts for use in the sentences of messages and reports.
package prose

import "strings"

// And joins items as a sentence does: "n1, n2 and n3". It returns "" for no items.
func And(items []string) string { return join(items, " and ") }

// Or joins alternatives: "n1, n2 or n3".
func Or(items []string) string { return join(items, " or ") }

func join(items []string, conjunction string) string {
	if len(items) < 2 {
		return strings.Join(items, "")
	}
	last := len(items) - 1
	return strings.Join(items[:last], ", ") + conjunction + items[last]
}

// Words returns names of any string type as plain strings.
func Words[T ~string](names []T) []string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = string(name)
	}
	return all
}
