package harness

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Places counts in how many runs a service got to each place that it marks. A search that never gets to a rare place has not tested
// what happens there.
type Places map[string]int

// Add counts a run.
func (p Places) Add(r Results) {
	for _, place := range r.Reached {
		p[place]++
	}
}

// Text says in how many runs each place was reached, the rarest first. It is "" if there is none.
func (p Places) Text(runs int) string {
	if len(p) == 0 {
		return ""
	}
	names := slices.SortedFunc(maps.Keys(p), func(a, b string) int { return cmp.Or(cmp.Compare(p[a], p[b]), cmp.Compare(a, b)) })
	for i, name := range names {
		names[i] = fmt.Sprintf("%s in %d of %s", name, p[name], Counted(runs, "run"))
	}
	return "coverage markers reached: " + strings.Join(names, ", ")
}
