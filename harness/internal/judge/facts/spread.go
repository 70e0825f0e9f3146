package facts

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/impact"
	"github.com/capsize-dev/capsize/harness/record"
)

// Spread says how the failure of each service of an application affected each request.
type Spread struct {
	// Grid is nil if the target is not an application, or if Err is set.
	Grid    *record.FailureSpread
	Periods []impact.Row // one for each fault
	// Err says that a requirement names a request or a service that the run does not have.
	Err error
}

func spreadOf(rec Record) Spread {
	info := rec.Info
	if err := info.Require.CheckNames(info); err != nil || info.Application == nil {
		return Spread{Err: err}
	}

	grid, periods := impact.Measure(impact.Run{
		History: rec.History, Services: info.Services(), Requests: info.RequestNames(), Timeout: info.OpTimeout,
		End: cmp.Or(info.UnderLoad.Relieved, LoadEnd(rec.History, info)), GaveUp: info.UnderLoad.Relieved > 0,
		RecoveryTimeout: info.UnderLoad.Timeout, ShowsWork: info.UnderLoad.ShowsWork,
	})
	for _, need := range info.Require.Survivals {
		for _, row := range grid.Rows {
			if row.IsOnly(need.Service) {
				row.Cells[need.Column(info)].Required = true
			}
		}
		// The user expects these faults to go unnoticed.
		grid.Untested = slices.DeleteFunc(grid.Untested, func(service string) bool { return service == need.Service })
	}
	return Spread{Grid: (*record.FailureSpread)(&grid), Periods: periods}
}
