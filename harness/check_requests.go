package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// WorkloadHistory returns the history for the workload's checker. It leaves out the requests of an [Application], which belong to no
// datatype, unless the run has no other operations.
func (rec Case) WorkloadHistory() history.History {
	h := rec.History
	if !rec.mixesRequests() {
		return h
	}
	h.Pairs = slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool { return rec.Info.Application.HasRequest(p.F) })
	return h
}

// mixesRequests reports whether a run has both named requests and the operations of a datatype.
func (rec Case) mixesRequests() bool {
	a := rec.Info.Application
	if a == nil || len(a.Requests) == 0 {
		return false
	}
	isOfDatatype := func(p history.Pair) bool { return !a.HasRequest(p.F) }
	return len(rec.Info.Kinds) > len(a.Requests) || slices.ContainsFunc(rec.History.Pairs, isOfDatatype)
}

// noteUncheckedPromises says so if a run of only named requests has a promise about data.
func (res *Results) noteUncheckedPromises(rec Case) {
	a := rec.Info.Application
	at := slices.IndexFunc(rec.Info.Promises, func(g Guarantee) bool { return g != Nothing && !isOperational(g) })
	if at >= 0 && a != nil && len(a.Requests) > 0 && !rec.mixesRequests() {
		res.Notes = append(res.Notes, fmt.Sprintf("the promise %s was not checked, because that needs the calls of a datatype, such as set.add and read",
			rec.Info.Promises[at]))
	}
}

// withoutRequests returns the record with its [Recorded.WorkloadHistory].
func (rec Case) withoutRequests() Case {
	rec.History = rec.WorkloadHistory()
	return rec
}
