package facts

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

// hasStandby reports whether the traffic of a route has stopped, and has come back when only an idle dependency failed. The application
// has then failed over to that dependency, whereas one that has lost a connection for good could not have returned.
func hasStandby(rec Record, route recovery.Route) bool {
	periods := quietPeriods(rec)
	norm := baselineNorm(rec, periods[0].Period)

	for i, later := range periods[1:] {
		earlier := periods[i]
		hitsOthers := func(s history.Strike) bool {
			isBetween := s.Struck() && s.Began >= earlier.To && s.Began < later.From
			return isBetween && slices.ContainsFunc(s.Nodes, func(node string) bool { return !isIdleDependency(&rec.Info, node) })
		}
		isRestart := func(e record.Event) bool {
			return e.Kind == record.NodeCrashed && e.At >= earlier.To && e.At <= later.To
		}
		hasOtherCause := slices.ContainsFunc(rec.History.Strikes, hitsOthers) || slices.ContainsFunc(rec.Events, isRestart)
		if !hasOtherCause && norm.ComesBack(route, earlier.Period, later.Period) {
			return true
		}
	}
	return false
}

// isIdleDependency reports whether a node belongs to a dependency that had no steady traffic before the first fault.
func isIdleDependency(info *record.RunInfo, node string) bool {
	service := info.Roles.Of(node).Name
	isUsed := slices.ContainsFunc(info.UnderLoad.Traffic.All, func(l recovery.Link) bool { return l.To == service })
	return info.Application != nil && slices.Contains(info.Application.Dependencies, service) && !isUsed
}
