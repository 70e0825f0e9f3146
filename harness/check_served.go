package harness

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/millis"
)

func writeOutageOf(all availability.Outages) *WriteOutage {
	// Some write is usually in progress at the heal, so a short outage at that moment says nothing.
	if all.AtEnd > max(all.Longest, recoveredFor) || all.AtEnd > 0 && !all.HadWrite {
		return &WriteOutage{LengthMS: millis.Of(all.AtEnd), UntilHeal: true}
	}
	return &WriteOutage{LengthMS: millis.Of(max(all.Longest, all.AtEnd))}
}

// usualFailover is the [RunInfo].ExpectedFailover of a target whose failover takes at most a few seconds.
const usualFailover = 5 * time.Second

// longOutage returns the length beyond which no failover explains an outage. The expected time is already an upper bound.
func longOutage(failover time.Duration) time.Duration {
	return failover + max(failover/2, usualFailover)
}

// Timeline returns when each node served reads and writes, for reports. The type of its result is not part of the API. It is empty for
// a history that does not say how many clients it had.
func (res *Results) Timeline(h history.History, info RunInfo) availability.Timeline {
	if info.Concurrency <= 0 {
		return availability.Timeline{}
	}
	return availability.Of(availability.Run{
		History: withoutDamagedClients(h), End: loadEnd(h, info), Patience: patience + info.Regions.Allowance(), Wrong: res.WrongOps(),
		PatienceOf: requestPatience(h, info),
	})
}

// MeasureServed sets [FaultResult].Served of each fault, which the stored results of earlier releases lack.
func (res *Results) MeasureServed(h history.History, info RunInfo) {
	if !slices.ContainsFunc(h.Strikes, history.Strike.Struck) {
		return
	}
	timeline := res.Timeline(h, info)
	end := loadEnd(h, info)
	res.Faults = slices.Clone(res.Faults)
	for _, s := range h.Strikes {
		if f := res.fault(s.ID); f != nil && s.Struck() {
			f.Served = servedDuring(s, timeline, end, info)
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

func servedDuring(s history.Strike, timeline availability.Timeline, loadEnd time.Duration, info RunInfo) Served {
	heal := availability.HealOf(s, loadEnd)
	hit, others := availability.Sides(s.Nodes)
	fractions := func(kind availability.Kind) (timely, slow Sides) {
		ofHit := timeline.Tally(hit, kind, s.Start, heal)
		ofOthers := timeline.Tally(others, kind, s.Start, heal)
		timely = Sides{Hit: ofHit.Available(), Others: ofOthers.Available()}
		slow = Sides{Hit: ofHit.Fraction(availability.Slow), Others: ofOthers.Fraction(availability.Slow)}
		return timely, slow
	}
	var served Served
	served.Reads, served.SlowReads = fractions(availability.Reads)
	served.Writes, served.SlowWrites = fractions(availability.Writes)
	if timeline.Count(others) > 0 {
		served.Outage = writeOutageOf(timeline.Outages(others, s.Start, heal))
	}

	healthy := others
	if isPartial(s, info) {
		_, healthy = availability.Sides(nil) // either side can form a majority with the nodes in between
	}
	if stop, isKnown := timeline.Stop(healthy, s.Start, heal); isKnown {
		served.StoppedMS = new(millis.Of(stop.Total))
		served.UntilHeal = stop.AtEnd > usualFailover
	}
	return served
}

// isPartial reports whether a fault separates two groups of nodes that can both reach a third.
func isPartial(s history.Strike, info RunInfo) bool {
	return len(s.Sides) == 2 && len(s.Sides[0])+len(s.Sides[1]) < len(info.Nodes)
}

// judgeOutages sets [Results].LongOutage to the longest one. Earlier releases did not record how long a failover should take.
func (res *Results) judgeOutages(rec Case) {
	failover := rec.Info.ExpectedFailover
	if failover == 0 || res.UnreliableTiming != "" || rec.Info.Application != nil { // the grid shows the outages of an application
		return
	}
	longest := millis.Of(longOutage(failover))
	for _, s := range rec.History.Strikes {
		if !s.Struck() || !s.TookEffect {
			continue
		}
		if stopped := res.fault(s.ID).Served.StoppedMS; stopped != nil && *stopped > longest && sparesMajority(s, rec) {
			longest = *stopped
			res.LongOutage = &LongOutage{Fault: s.ID, FailoverMS: millis.Of(failover)}
		}
	}
}

// sparesMajority reports whether a fault left a majority of the nodes healthy and connected, despite the faults that overlapped it and
// any earlier damage.
func sparesMajority(s history.Strike, rec Case) bool {
	var affected []string
	for _, other := range rec.History.Strikes {
		if !other.Struck() || s.Heal > 0 && other.Began > s.Heal {
			continue
		}
		affected = append(affected, other.Damaged...)
		if other.End == 0 || other.End >= s.Began {
			affected = append(affected, lostTo(other, rec.Info)...)
		}
	}
	return len(s.Nodes) > 0 && !isMajority(affected, rec.Info)
}

// lostTo returns the nodes that a cluster must do without during a fault.
func lostTo(s history.Strike, info RunInfo) []string {
	if isPartial(s, info) {
		return slices.MinFunc(s.Sides, func(a, b []string) int { return len(a) - len(b) })
	}
	return s.Nodes
}
