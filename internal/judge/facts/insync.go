package facts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// SurvivingReplicas returns the nodes that had all acknowledged writes when a fault cut the power of others, and that stayed up and
// connected until the cluster had time to fail over. A replicated system can lose nothing in such a fault.
//
// Every node that lost power must have reported the replica as in sync, because only a leader's report is current.
func SurvivingReplicas(s history.Strike, rec Record) []string {
	if len(s.Nodes) == 0 {
		return nil
	}
	inSync := slices.DeleteFunc(slices.Clone(rec.Info.Nodes), func(node string) bool { return slices.Contains(s.Nodes, node) })
	for _, node := range s.Nodes {
		reported := reportedInSync(node, s, rec.Events)
		inSync = slices.DeleteFunc(inSync, func(other string) bool { return !slices.Contains(reported, other) })
	}
	if len(inSync) == 0 {
		return nil
	}

	until := Never // a fault that is not healed yet is checked against all that has happened so far
	if s.End > 0 {
		until = s.End + cmp.Or(rec.Info.ExpectedFailover, UsualFailover)
	}
	var down []string
	for _, other := range rec.History.Strikes {
		if other.ID == s.ID || !other.Overlaps(s.Began, until) {
			continue
		}
		if !onlyStopsNodes(other.Effects) {
			return nil
		}
		down = append(down, other.Nodes...)
	}
	for _, e := range rec.Events {
		isExit := e.Kind == record.NodeCrashed || e.Kind == record.NodeKilled
		if isExit && s.Began <= e.At && e.At <= until {
			down = append(down, e.Node)
		}
	}

	// Any node that is not known to be a replica may be a controller, without which no replica can take over.
	mayBeController := func(node string) bool { return !slices.Contains(inSync, node) && !slices.Contains(s.Nodes, node) }
	if slices.ContainsFunc(down, mayBeController) {
		return nil
	}
	return slices.DeleteFunc(inSync, func(node string) bool { return slices.Contains(down, node) })
}

// onlyStopsNodes reports whether a fault is known to leave the nodes that it spares as they are. Any other fault, such as packet loss,
// may make the cluster remove a healthy replica from those in sync.
func onlyStopsNodes(e history.Effects) bool {
	e.DiscardedNothing = false
	return slices.Contains([]history.Effects{{Pauses: true}, {Restarts: true}, {Restarts: true, LosesUnsynced: true}}, e)
}

// reportedInSync returns what a node reported while a fault was injected, or nil.
func reportedInSync(node string, s history.Strike, events []record.Event) []string {
	for _, e := range events {
		if e.Kind == record.ReplicasInSync && e.Node == node && s.Began <= e.At && e.At <= s.Start {
			return strings.Split(e.InSync, ",")
		}
	}
	return nil
}
