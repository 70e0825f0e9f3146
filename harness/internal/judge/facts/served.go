package facts

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/harness/record"
)

func writeOutageOf(all availability.Outages) *record.WriteOutage {
	// Some write is usually in progress at the heal, so a short outage at that moment says nothing.
	if all.AtEnd > max(all.Longest, recoveredFor) || all.AtEnd > 0 && !all.HadWrite {
		return &record.WriteOutage{LengthMS: millis.Of(all.AtEnd), UntilHeal: true}
	}
	return &record.WriteOutage{LengthMS: millis.Of(max(all.Longest, all.AtEnd))}
}

// UsualFailover is the [RunInfo].ExpectedFailover of a target whose failover takes at most a few seconds.
const UsualFailover = 5 * time.Second

func ServedDuring(s history.Strike, timeline availability.Timeline, loadEnd time.Duration, info record.RunInfo) record.Served {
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

	healthy := others
	if IsPartial(s, info) {
		_, healthy = availability.Sides(nil) // either side can form a majority with the nodes in between
	}
	if stop, isKnown := timeline.Stop(healthy, s.Start, heal); isKnown {
		served.StoppedMS = new(millis.Of(stop.Total))
		served.UntilHeal = stop.AtEnd > UsualFailover
	}
	return served
}

// IsPartial reports whether a fault separates two groups of nodes that can both reach a third.
func IsPartial(s history.Strike, info record.RunInfo) bool {
	return len(s.Sides) == 2 && len(s.Sides[0])+len(s.Sides[1]) < len(info.Nodes)
}

// SparesMajority reports whether a fault left a majority of the nodes healthy and connected, despite the faults that overlapped it and
// any earlier damage.
func SparesMajority(s history.Strike, rec Record) bool {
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
	if IsPartial(s, info) {
		return slices.MinFunc(s.Sides, func(a, b []string) int { return len(a) - len(b) })
	}
	return s.Nodes
}
