package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// noteUncheckedPromises says so if a run of only named requests has a promise about data.
func (res *Results) noteUncheckedPromises(rec facts.Record) {
	a := rec.Info.Application
	at := slices.IndexFunc(rec.Info.Promises, func(g Guarantee) bool { return g != Nothing && !facts.IsOperational(g) })
	if at >= 0 && a != nil && len(a.Requests) > 0 && !rec.MixesRequests() {
		res.Notes = append(res.Notes, fmt.Sprintf("the promise %s was not checked, because that needs the calls of a datatype, such as set.add and read",
			rec.Info.Promises[at]))
	}
}
