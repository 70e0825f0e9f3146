package report

import (
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// tuningOf describes each tuning parameter of a run: "election=200ms (election timeout)". Runs of earlier releases did
// not record the descriptions.
func tuningOf(info harness.RunInfo) []string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(info.Tuning)) {
		text := clean(name, 40) + "=" + clean(info.Tuning[name], 120)
		if doc := info.TuningDocs[name]; doc != "" {
			text += " (" + clean(doc, 120) + ")"
		}
		all = append(all, text)
	}
	return all
}
