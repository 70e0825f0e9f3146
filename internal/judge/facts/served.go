package facts

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/availability"
)

func writeOutageOf(all availability.Outages) *record.WriteOutage {
	// Some write is usually in progress at the heal, so a short outage at that moment says nothing.
	if all.AtEnd > max(all.Longest, recoveredFor) || all.AtEnd > 0 && !all.HadWrite {
		return &record.WriteOutage{LengthMS: latency.Millis(all.AtEnd), UntilHeal: true}
	}
	return &record.WriteOutage{LengthMS: latency.Millis(max(all.Longest, all.AtEnd))}
}

// UsualFailover is the [record.RunInfo].ExpectedFailover of a target whose failover takes at most a few seconds.
const UsualFailover = 5 * time.Second

func servedDuring(s history.Strike, timeline availability.Timeline, loadEnd time.Duration, info record.RunInfo) record.Served {
	heal := availability.HealOf(s, loadEnd)
	hit, others := availability.Sides(s.Nodes)
	fractions := func(kind availability.Kind) (timely, slow record.Sides) {
		ofHit := timeline.Tally(hit, kind, s.Start, heal)
		ofOthers := timeline.Tally(others, kind, s.Start, heal)
		timely = record.Sides{Hit: ofHit.Available(), Others: ofOthers.Available()}
		slow = record.Sides{Hit: ofHit.Fraction(availability.Slow), Others: ofOthers.Fraction(availability.Slow)}
		return timely, slow
	}
	var served record.Served
	served.Reads, served.SlowReads = fractions(availability.Reads)
	served.Writes, served.SlowWrites = fractions(availability.Writes)
	if timeline.Count(others) > 0 {
		served.Outage = writeOutageOf(timeline.Outages(others, s.Start, heal))
	}

	if stop, isKnown := timeline.Stop(healthyDuring(s, info), s.Start, heal); isKnown {
		served.StoppedMS = new(latency.Millis(stop.Total))
		served.UntilHeal = stop.AtEnd > UsualFailover
	}
	return served
}

// healthyDuring returns the nodes that should continue to serve during a fault.
func healthyDuring(s history.Strike, info record.RunInfo) availability.Nodes {
	affected := s.Nodes
	if isPartial(s, info) {
		affected = nil // either side can form a majority with the nodes in between
	}
	_, healthy := availability.Sides(affected)
	return healthy
}

// isPartial reports whether a fault separates two groups of nodes that can both reach a third.
func isPartial(s history.Strike, info record.RunInfo) bool {
	return len(s.Sides) == 2 && len(s.Sides[0])+len(s.Sides[1]) < len(info.Nodes)
}

// sparesMajority reports whether a fault left a majority of the nodes healthy and connected, despite the faults that overlapped it and
// any earlier damage.
func sparesMajority(s history.Strike, rec Record) bool {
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
	return len(s.Nodes) > 0 && !IsMajority(affected, rec.Info)
}

// lostTo returns the nodes that a cluster must do without during a fault.
func lostTo(s history.Strike, info record.RunInfo) []string {
	if isPartial(s, info) {
		return slices.MinFunc(s.Sides, func(a, b []string) int { return len(a) - len(b) })
	}
	return s.Nodes
}

// Timeline returns when each node served reads and writes. It is empty for a history that does not say how many clients it had.
func Timeline(h history.History, info record.RunInfo, wrong map[int]bool) availability.Timeline {
	if !info.HasClients() {
		return availability.Timeline{}
	}
	return availability.Of(sampledRun(h, info, wrong))
}

func sampledRun(h history.History, info record.RunInfo, wrong map[int]bool) availability.Run {
	return availability.Run{
		History: WithoutDamagedClients(h), End: LoadEnd(h, info), Patience: Patience + info.Regions.Allowance(), Wrong: wrong,
		PatienceOf: requestPatience(h, info),
	}
}

// WithServed returns the results of some faults with their field Served.
func WithServed(faults []record.FaultResult, h history.History, info record.RunInfo, wrong map[int]bool) []record.FaultResult {
	if !slices.ContainsFunc(h.Strikes, history.Strike.Struck) {
		return faults
	}
	timeline := Timeline(h, info, wrong)
	end := LoadEnd(h, info)
	faults = slices.Clone(faults)
	for _, s := range h.Strikes {
		if f := faultWithID(faults, s.ID); f != nil && s.Struck() {
			f.Served = servedDuring(s, timeline, end, info)
		}
	}
	return faults
}
