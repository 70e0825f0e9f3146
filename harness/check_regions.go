package harness

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/internal/latency"
	"github.com/capsize-dev/capsize/internal/regions"
)

// regionResults returns [Results].Regions.
func regionResults(rec Case) []RegionResult {
	if rec.Info.Regions.Nodes() == 0 || rec.Info.Regions.Nodes() != len(rec.Info.Nodes) {
		return nil
	}
	leaders := leadersBefore(rec.Events, min(latency.FirstFault(rec.History), loadEnd(rec.History, rec.Info)))

	var results []RegionResult
	for i, nodes := range regionMembers(rec.Info.Regions, rec.Info.Nodes) {
		result := RegionResult{Name: regions.Name(i), Nodes: nodes}
		isElsewhere := func(node string) bool { return !slices.Contains(nodes, node) }
		result.Leader = len(leaders) > 0 && !slices.ContainsFunc(leaders, isElsewhere)
		reads, writes := latency.BeforeFaults(rec.History, nodes...)
		result.Reads = Latency(reads)
		result.Writes = Latency(writes)
		results = append(results, result)
	}
	return results
}

// leadersBefore returns the nodes that led, one after another, from the start of the load until a time. It returns nil if several
// nodes led at once.
func leadersBefore(events []Event, until time.Duration) []string {
	var leaders []string
	for _, e := range events {
		switch {
		case e.Kind != NodeLeads || e.At >= until:
		case e.OtherLeaders != "":
			return nil
		case e.At <= 0:
			leaders = []string{e.Node}
		default:
			leaders = append(leaders, e.Node)
		}
	}
	return leaders
}
