package harness

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
)

// survivingReplicas returns the nodes that had all acknowledged writes when a fault cut the power of others, and that stayed up and
// connected until the cluster had time to fail over. A replicated system can lose nothing in such a fault.
//
// Every node that lost power must have reported the replica as in sync, because only a leader's report is current.
func survivingReplicas(s history.Strike, rec Recorded) []string {
	survivors := slices.DeleteFunc(slices.Clone(rec.Info.Nodes), func(node string) bool { return slices.Contains(s.Nodes, node) })
	for _, node := range s.Nodes {
		reported := reportedInSync(node, s, rec.Events)
		survivors = slices.DeleteFunc(survivors, func(other string) bool { return !slices.Contains(reported, other) })
	}
	if len(s.Nodes) == 0 || s.End == 0 {
		return nil
	}

	from := s.Began
	until := s.End + cmp.Or(rec.Info.ExpectedFailover, usualFailover)
	return slices.DeleteFunc(survivors, func(node string) bool {
		disturbs := func(other history.Strike) bool {
			isCutOff := len(other.Sides) > 0 || len(other.OneWay) > 0 // from the controller, wherever that is
			return other.ID != s.ID && other.Overlaps(from, until) && (isCutOff || slices.Contains(other.Nodes, node))
		}
		exits := func(e Event) bool {
			return e.Node == node && (e.Kind == NodeCrashed || e.Kind == NodeKilled) && from <= e.At && e.At <= until
		}
		return slices.ContainsFunc(rec.History.Strikes, disturbs) || slices.ContainsFunc(rec.Events, exits)
	})
}

// reportedInSync returns what a node reported while a fault was injected, or nil.
func reportedInSync(node string, s history.Strike, events []Event) []string {
	for _, e := range events {
		if e.Kind == ReplicasInSync && e.Node == node && s.Began <= e.At && e.At <= s.Start {
			return strings.Split(e.InSync, ",")
		}
	}
	return nil
}
