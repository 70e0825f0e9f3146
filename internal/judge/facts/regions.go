package facts

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/contract/regions"
)

// RegionMembers returns the nodes of each region.
func RegionMembers(r record.Regions, nodes []string) [][]string {
	members := make([][]string, len(r.Sizes))
	for position, node := range nodes {
		if i := regions.Of(r.Sizes, position); i >= 0 {
			members[i] = append(members[i], node)
		}
	}
	return members
}

// RegionResults returns harness.Results.Regions.
func RegionResults(rec Record) []record.RegionResult {
	if rec.Info.Regions.Nodes() == 0 || rec.Info.Regions.Nodes() != len(rec.Info.Nodes) {
		return nil
	}
	leaders := leadersBefore(rec.Events, min(latency.FirstFault(rec.History), LoadEnd(rec.History, rec.Info)))

	var results []record.RegionResult
	for i, nodes := range RegionMembers(rec.Info.Regions, rec.Info.Nodes) {
		result := record.RegionResult{Name: regions.Name(i), Nodes: nodes}
		isElsewhere := func(node string) bool { return !slices.Contains(nodes, node) }
		result.Leader = len(leaders) > 0 && !slices.ContainsFunc(leaders, isElsewhere)
		reads, writes := latency.BeforeFaults(rec.History, nodes...)
		result.Reads = record.Latency(reads)
		result.Writes = record.Latency(writes)
		results = append(results, result)
	}
	return results
}

// leadersBefore returns the nodes that led, one after another, from the start of the load until a time. It returns nil if several
// nodes led at once.
func leadersBefore(events []record.Event, until time.Duration) []string {
	var leaders []string
	for _, e := range events {
		switch {
		case e.Kind != record.NodeLeads || e.At >= until:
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
