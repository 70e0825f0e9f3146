package harness

import (
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// noteThreads qualifies a valid verdict if the supervisor has seen threads.
func (res *Results) noteThreads(rec facts.Record) {
	if res.Verdict == Valid && slices.ContainsFunc(rec.Events, func(e Event) bool { return e.Kind == NodeThreaded }) {
		res.Threads = ThreadLimit{Runtime: rec.Info.RealRuntime()}
		res.Notes = append(res.Notes, res.advise("%s", res.Threads.Note()))
	}
}

// noteBuilds adds the note of each server, once.
func (res *Results) noteBuilds(servers Servers) {
	for _, role := range slices.Sorted(maps.Keys(servers)) {
		if note := servers[role].Note; note != "" && !slices.Contains(res.Notes, note) {
			res.Notes = append(res.Notes, note)
		}
	}
}
