package harness

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/millis"
)

// longOutage returns the length beyond which no failover explains an outage. The expected time is already an upper bound.
func longOutage(failover time.Duration) time.Duration {
	return failover + max(failover/2, facts.UsualFailover)
}

// Timeline returns when each node served reads and writes, for reports. The type of its result is not part of the API. It is empty for
// a history that does not say how many clients it had.
func (res *Results) Timeline(h history.History, info RunInfo) availability.Timeline {
	if info.Concurrency <= 0 {
		return availability.Timeline{}
	}
	return availability.Of(availability.Run{
		History: facts.WithoutDamagedClients(h), End: facts.LoadEnd(h, info), Patience: facts.Patience + info.Regions.Allowance(), Wrong: res.WrongOps(),
		PatienceOf: facts.RequestPatience(h, info),
	})
}

// MeasureServed sets [FaultResult].Served of each fault, which the stored results of earlier releases lack.
func (res *Results) MeasureServed(h history.History, info RunInfo) {
	if !slices.ContainsFunc(h.Strikes, history.Strike.Struck) {
		return
	}
	timeline := res.Timeline(h, info)
	end := facts.LoadEnd(h, info)
	res.Faults = slices.Clone(res.Faults)
	for _, s := range h.Strikes {
		if f := res.fault(s.ID); f != nil && s.Struck() {
			f.Served = facts.ServedDuring(s, timeline, end, info)
		}
	}
}

// fault returns nil if there is none with this ID.
func (res *Results) fault(id int) *FaultResult {
	if at := slices.IndexFunc(res.Faults, func(f FaultResult) bool { return f.ID == id }); at >= 0 {
		return &res.Faults[at]
	}
	return nil
}

// judgeOutages sets [Results].LongOutage to the longest one. Earlier releases did not record how long a failover should take.
func (res *Results) judgeOutages(rec facts.Record) {
	failover := rec.Info.ExpectedFailover
	if failover == 0 || res.UnreliableTiming != "" || rec.Info.Application != nil { // the grid shows the outages of an application
		return
	}
	longest := millis.Of(longOutage(failover))
	for _, s := range rec.History.Strikes {
		if !s.Struck() || !s.TookEffect {
			continue
		}
		if stopped := res.fault(s.ID).Served.StoppedMS; stopped != nil && *stopped > longest && facts.SparesMajority(s, rec) {
			longest = *stopped
			res.LongOutage = &LongOutage{Fault: s.ID, FailoverMS: millis.Of(failover)}
		}
	}
}
