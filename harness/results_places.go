package harness

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Places counts in how many runs a service got to each place that it marks. A search that never gets to a rare place has not tested
// what happens there.
type Places map[string]int

// Add counts a run.
func (p Places) Add(r Results) {
	for _, place := range r.Reached {
		p[place]++
	}
	for _, place := range r.NotReached {
		p[place] += 0
	}
}

// Text names the places that no run has reached, and says in how many runs each other place was, the rarest first. It is "" if there
// is no place.
func (p Places) Text(runs int) string {
	var never, reached []string
	for _, name := range slices.SortedFunc(maps.Keys(p), func(a, b string) int { return cmp.Or(cmp.Compare(p[a], p[b]), cmp.Compare(a, b)) }) {
		if p[name] == 0 {
			never = append(never, `"`+name+`"`)
		} else {
			reached = append(reached, fmt.Sprintf("%s in %d of %s", name, p[name], prose.Counted(runs, "run")))
		}
	}

	var parts []string
	if len(never) > 0 {
		parts = append(parts, "not met in any run: "+strings.Join(never, ", "))
	}
	if len(reached) > 0 {
		parts = append(parts, "coverage markers reached: "+strings.Join(reached, ", "))
	}
	return strings.Join(parts, "; ")
}
