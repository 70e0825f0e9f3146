package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/responses"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

// Spread says how the failure of each service of an application affected each request.
type Spread struct {
	// Grid is nil if the target is not an application, or if Err is set.
	Grid    *record.FailureSpread
	Periods []impact.Row // one for each fault
	// Err says that a requirement names a request or a service that the run does not have.
	Err error
}

func (f *Facts) spread() Spread {
	info := f.Info
	if err := info.Require.CheckNames(info); err != nil || info.Application == nil || info.IsScenario() {
		return Spread{Err: err}
	}

	end := cmp.Or(info.UnderLoad.Relieved, LoadEnd(f.History, info))
	grid, periods := impact.Measure(impact.Run{
		History: withErrorsAsFailures(f.History, f.UnderLoad().Baseline), Services: info.Services(), Requests: info.RequestNames(), Timeout: info.OpTimeout,
		End: end, GaveUp: info.UnderLoad.Relieved > 0,
		RecoveryTimeout: info.UnderLoad.Timeout, ShowsWork: info.UnderLoad.ShowsWork, Lapses: f.lapsesOfRequests(end),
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

// withErrorsAsFailures returns a history in which a call has failed if its response reports an error with a status of success, as in
// GraphQL. That does not apply to a call that has such responses without faults too.
func withErrorsAsFailures(h history.History, baseline recovery.Period) history.History {
	reportsError := func(op history.Pair) bool { return responses.Form(op.Form).ReportsError() }
	if !slices.ContainsFunc(h.Pairs, reportsError) {
		return h
	}
	isUsual := map[string]bool{}
	for _, op := range baseline.Ops {
		isUsual[op.F] = isUsual[op.F] || op.Return <= baseline.To && reportsError(op)
	}

	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		if op := &h.Pairs[i]; reportsError(*op) && !isUsual[op.F] {
			op.Outcome = history.Info
			op.Error = responses.Form(op.Form).Describe()
		}
	}
	return h
}

// lapsesOfRequests returns the requests that were still worse than before at the end of a period. end is where the grid ends.
func (f *Facts) lapsesOfRequests(end time.Duration) (lapses []impact.Lapse) {
	for _, s := range f.UnderLoad().Setbacks {
		if s.Observed.To < s.To { // the grid sees such a recovery itself
			continue
		}
		for _, d := range s.Differences {
			lapse := impact.Lapse{Request: d.Stream.F, Until: min(s.To, end)}
			if d.Aspect == recovery.Failures || d.Aspect == recovery.Forms && responses.Form(d.Deviant[0].Form).ReportsError() {
				lapse.Recovery = recoveryFrom(s)
			}
			if len(d.Samples) > 0 {
				lapses = append(lapses, lapse)
			}
		}
		for _, d := range s.Own {
			if d.Aspect == recovery.Failures && len(d.Deviant) == len(d.Samples) {
				lapses = append(lapses, impact.Lapse{Request: d.Stream.F, Until: min(s.To, end), IsOwn: true})
			}
		}
	}
	return lapses
}

func recoveryFrom(s Setback) impact.Recovery {
	heal := availability.HealOf(*s.After, s.To)
	if s.Recovered > 0 {
		return impact.Recovery{State: impact.Recovered, Heal: heal, After: s.Recovered - heal}
	}
	return impact.Recovery{State: impact.Stuck, Heal: heal, After: s.To - heal}
}
