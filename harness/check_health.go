package harness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/recovery"
)

// assessment is the state of an [Application] at the end of a period without a fault. An application can be neither healthy nor failed:
// it may be about to recover, or serve most requests but not nearly all.
type assessment struct {
	period   recovery.Period
	unserved []recovery.Stream // not known to work
	outages  []streamOutage    // known not to work
	// lacksWork is true if writes used to become visible, and the recent ones have not. stalledWrites is 0 unless that is certain.
	lacksWork     bool
	stalledWrites int
	hasBacklog    bool // which does not keep it from being healthy
}

type streamOutage struct {
	recovery.Stream
	samples recovery.Samples
}

func (a assessment) isHealthy() bool { return len(a.unserved) == 0 && !a.lacksWork }

func (a assessment) hasFailed() bool { return len(a.outages) > 0 || a.stalledWrites > 0 }

// assess examines a period of a history.
func assess(all []history.Pair, period recovery.Period, info *RunInfo) assessment {
	a := assessment{period: period, hasBacklog: period.HasBacklog()}
	nodes := info.ServingNodes()
	for _, f := range info.Kinds {
		for _, node := range nodes[:min(len(nodes), info.Concurrency)] {
			stream := recovery.Stream{Node: node, F: f}
			if period.Serves(stream) {
				continue
			}
			a.unserved = append(a.unserved, stream)
			if samples := period.Outage(stream); samples != nil {
				a.outages = append(a.outages, streamOutage{stream, samples})
			}
		}
	}

	earlier := recovery.Between(all, 0, min(period.From, info.UnderLoad.Timeout))
	if info.UnderLoad.ShowsWork && !period.Works() && len(recovery.WorkIn(earlier.Ops).Seen) > 0 {
		a.lacksWork = true
		a.stalledWrites = period.StalledWrites()
	}
	return a
}

// symptom describes in a clause what is wrong with an application that is not healthy.
func (a assessment) symptom(timeout time.Duration) string {
	if len(a.outages) == 0 && a.lacksWork {
		return "no new write became visible"
	}
	stream := a.unserved[0]
	if len(a.outages) > 0 {
		stream = a.outages[0].Stream
	}
	samples, _ := a.period.Last(a.period.Length() / 2).Samples(stream)
	failures := samples.Failures()
	if len(failures) == 0 {
		return fmt.Sprintf("too few %s requests were sent to %s", stream.F, stream.Node)
	}

	last := failures[len(failures)-1]
	outcome := describeOutcome(failureOf(last, timeout))
	if last.Pending {
		outcome = "did not finish within " + HowLong(timeout)
	}
	return fmt.Sprintf("%s of %s %s requests to %s %s", Number(len(failures)), Number(len(samples)), stream.F, stream.Node, outcome)
}

// quietPeriod is a part of the load in which no fault was active.
type quietPeriod struct {
	recovery.Period
	after *history.Strike // whose heal began it; nil before the first fault
}

// quietPeriods returns at least one period. The last ends when the load was relieved or stopped.
func quietPeriods(rec Case) []quietPeriod {
	strikes := slices.DeleteFunc(slices.Clone(rec.History.Strikes), func(s history.Strike) bool { return !s.Struck() })
	slices.SortStableFunc(strikes, func(a, b history.Strike) int { return cmp.Compare(a.Began, b.Began) })

	var periods []quietPeriod
	var from time.Duration
	var after *history.Strike
	endAt := func(to time.Duration) {
		if to >= from {
			periods = append(periods, quietPeriod{recovery.Between(rec.History.Pairs, from, to), after})
		}
	}
	for i, s := range strikes {
		endAt(s.Began)
		if s.State != history.Healed {
			return periods
		}
		if s.End > from {
			from = s.End
			after = &strikes[i]
		}
	}
	endAt(cmp.Or(rec.Info.UnderLoad.Relieved, rec.Info.LastLoadTime()))
	return periods
}
