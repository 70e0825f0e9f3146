package facts

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// Record is everything that a verdict depends on: the files of a run, or only a history that another tool has recorded.
type Record struct {
	Info    record.RunInfo
	History history.History
	Events  []record.Event
	// InProgress is true for the beginning of a run that is being checked while it continues. Only judge.JudgePrefix sets it.
	InProgress bool
}

// IsRun reports whether capsize recorded the history. The times of any other may be missing, or not comparable.
func (rec Record) IsRun() bool { return rec.Info.Schema != "" }

// IsUnfinished reports whether the run was killed, or is still in progress.
func (rec Record) IsUnfinished() bool { return rec.Info.Status == "running" }

// WasInterrupted reports whether the user ended the run.
func (rec Record) WasInterrupted() bool { return rec.Info.Status == "interrupted" }

// LastHeal returns when the last fault was healed, including a restart that it needed. It returns false if there was no fault, or if one
// was never healed.
func LastHeal(h history.History) (at time.Duration, healed bool) {
	for _, s := range h.Strikes {
		if !s.Struck() {
			continue
		}
		if s.State != history.Healed {
			return 0, false
		}
		at = max(at, s.End, s.Restarted)
		healed = true
	}
	return at, healed
}

// WorkloadHistory returns the history for the workload's checker. It leaves out the requests of an [record.Application], which belong to no
// datatype, unless the run has no other operations.
func (rec Record) WorkloadHistory() history.History {
	h := rec.History
	if !rec.MixesRequests() {
		return h
	}
	h.Pairs = slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool { return rec.Info.Application.HasRequest(p.F) })
	return h
}

// MixesRequests reports whether a run has both named requests and the operations of a datatype.
func (rec Record) MixesRequests() bool {
	a := rec.Info.Application
	if a == nil || len(a.Requests) == 0 {
		return false
	}
	isOfDatatype := func(p history.Pair) bool { return !a.HasRequest(p.F) }
	return len(rec.Info.Kinds) > len(a.Requests) || slices.ContainsFunc(rec.History.Pairs, isOfDatatype)
}

// WithoutRequests returns the record with its harness.Recorded.WorkloadHistory.
func (rec Record) WithoutRequests() Record {
	rec.History = rec.WorkloadHistory()
	return rec
}

// Never is later than the end of any run.
const Never = 100 * 365 * 24 * time.Hour

// LoadEnd returns when the load ended: for a run that was killed, and for a history from elsewhere, with its last event.
func LoadEnd(h history.History, info record.RunInfo) time.Duration {
	end := info.LoadEnd
	if end > 0 {
		return end
	}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.InLoad() {
			end = max(end, p.Call, p.Return)
		}
	}
	return end
}

// IsMajority reports whether some nodes are more than half of all. With roles, the nodes of each role count by themselves, because a
// role does not hold copies of another role's data.
func IsMajority(nodes []string, info record.RunInfo) bool {
	if len(info.Roles) == 0 {
		return 2*len(slices.Compact(slices.Sorted(slices.Values(nodes)))) > len(info.Nodes)
	}
	return slices.ContainsFunc(info.Roles, func(role record.Role) bool {
		spared := slices.DeleteFunc(slices.Clone(role.Nodes), func(node string) bool { return slices.Contains(nodes, node) })
		return 2*len(spared) < len(role.Nodes)
	})
}

// Annotate returns a history whose operations have the properties that run.json records once for all of them.
func Annotate(info record.RunInfo, h history.History) history.History {
	if info.Routed {
		h = h.WithRouting()
	}
	return h.WithAccesses(info.Accesses)
}

// EndpointOf returns where the requests of a node's clients entered the cluster.
func EndpointOf(info record.RunInfo, node string) history.Endpoint {
	return history.Endpoint{Node: node, Routed: info.Routed}
}
