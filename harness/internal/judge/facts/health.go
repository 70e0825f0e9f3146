package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/recovery"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Assessment is the state of an [record.Application] at the end of a period without a fault. An application can be neither healthy nor failed:
// it may be about to recover, or serve most requests but not nearly all.
type Assessment struct {
	Period   recovery.Period
	unserved []recovery.Stream // not known to work
	Outages  []StreamOutage    // known not to work
	// lacksWork is true if writes used to become visible, and the recent ones have not. stalledWrites is 0 unless that is certain.
	lacksWork     bool
	StalledWrites int
	HasBacklog    bool // which does not keep it from being healthy
}

// StreamOutage is a kind of request that keeps failing on one node.
type StreamOutage struct {
	recovery.Stream
	samples recovery.Samples
}

// IsHealthy reports whether every request is known to work, and no writes are missing.
func (a Assessment) IsHealthy() bool { return len(a.unserved) == 0 && !a.lacksWork }

// HasFailed reports whether some request is known not to work, or writes have certainly stalled.
func (a Assessment) HasFailed() bool { return len(a.Outages) > 0 || a.StalledWrites > 0 }

// Assess examines a period of a history.
func Assess(all []history.Pair, period recovery.Period, info *record.RunInfo) Assessment {
	a := Assessment{Period: period, HasBacklog: period.HasBacklog()}
	nodes := info.ServingNodes()
	for _, f := range info.Kinds {
		for _, node := range nodes[:min(len(nodes), info.Concurrency)] {
			stream := recovery.Stream{Node: node, F: f}
			if period.Serves(stream) {
				continue
			}
			a.unserved = append(a.unserved, stream)
			if samples := period.Outage(stream); samples != nil {
				a.Outages = append(a.Outages, StreamOutage{stream, samples})
			}
		}
	}

	earlier := recovery.Between(all, 0, min(period.From, info.UnderLoad.Timeout))
	if info.UnderLoad.ShowsWork && !period.Works() && len(recovery.WorkIn(earlier.Ops).Seen) > 0 {
		a.lacksWork = true
		a.StalledWrites = period.StalledWrites()
	}
	return a
}

// Symptom describes in a clause what is wrong with an application that is not healthy.
func (a Assessment) Symptom(timeout time.Duration) string {
	if len(a.Outages) == 0 && a.lacksWork {
		return "no new write became visible"
	}
	stream := a.unserved[0]
	if len(a.Outages) > 0 {
		stream = a.Outages[0].Stream
	}
	samples, _ := a.Period.Last(a.Period.Length() / 2).Samples(stream)
	failures := samples.Failures()
	if len(failures) == 0 {
		return fmt.Sprintf("too few %s requests were sent to %s", stream.F, stream.Node)
	}

	last := failures[len(failures)-1]
	outcome := DescribeOutcome(FailureOf(last, timeout))
	if last.Pending {
		outcome = "did not finish within " + prose.HowLong(timeout)
	}
	return fmt.Sprintf("%s of %s %s requests to %s %s", prose.Number(len(failures)), prose.Number(len(samples)), stream.F, stream.Node, outcome)
}

// QuietPeriod is a part of the load in which no fault was active.
type QuietPeriod struct {
	recovery.Period
	After *history.Strike // whose heal began it; nil before the first fault
}

// quietPeriods returns at least one period. The last ends when the load was relieved or stopped.
func quietPeriods(rec Record) []QuietPeriod {
	strikes := slices.DeleteFunc(slices.Clone(rec.History.Strikes), func(s history.Strike) bool { return !s.Struck() })
	slices.SortStableFunc(strikes, func(a, b history.Strike) int { return cmp.Compare(a.Began, b.Began) })

	var periods []QuietPeriod
	var from time.Duration
	var after *history.Strike
	endAt := func(to time.Duration) {
		if to >= from {
			periods = append(periods, QuietPeriod{recovery.Between(rec.History.Pairs, from, to), after})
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

// DescribeOutcome says how the operation ended, as in "failed (connection refused)".
func DescribeOutcome(f record.FailedOperation) string {
	text := "failed"
	switch {
	case f.TimedOut:
		text = "timed out"
	case f.Malformed:
		text = "got a malformed response"
	}
	if f.Error != "" {
		text += " (" + strings.TrimPrefix(f.Error, checking.NotApplied+": ") + ")"
	}
	return text
}

// ReliefTimeout is how long a relieved application gets. Retries can build up more than a second of work each second.
func ReliefTimeout(t record.RecoveryUnderLoad) time.Duration { return 2 * t.Timeout }

// HowLate says when a period after a heal ended, as in "1 min after kill:db healed".
func (p QuietPeriod) HowLate() string {
	return fmt.Sprintf("%s after %s healed", prose.HowLong(p.Length()), p.After.Fault)
}

// OnlyLacksWork reports whether a failed application responds to all requests.
func (a Assessment) OnlyLacksWork() bool {
	return !slices.ContainsFunc(a.Outages, func(o StreamOutage) bool {
		failures := o.samples.Failures()
		return !failures[len(failures)-1].Pending
	})
}

// Extent says in a sentence which requests and nodes of a failed application were affected.
func (a Assessment) Extent() string {
	if len(a.Outages) == 0 {
		return fmt.Sprintf("In the second half of that time, reads saw none of %s.", prose.Counted(a.StalledWrites, "acknowledged write"))
	}
	var streams []string
	for _, o := range a.Outages {
		streams = append(streams, o.F+" on "+o.Node)
	}
	return "The failure affected " + prose.And(streams) + "."
}

// Example returns the earliest operations that show a failure, because they are closest to its cause.
func (a Assessment) Example() []history.Pair {
	if len(a.Outages) > 0 {
		samples, _ := a.Period.Samples(a.Outages[0].Stream)
		isStalled := a.OnlyLacksWork()
		for _, failure := range samples.Failures() {
			if failure.Pending || !isStalled {
				return []history.Pair{*failure}
			}
		}
	}
	return recovery.WorkIn(a.Period.Ops).FirstMiss
}
