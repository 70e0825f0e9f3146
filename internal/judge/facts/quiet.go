package facts

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file divides the load of an application into the periods without a fault. A run uses it as well, while the load continues.

// QuietPeriod is a part of the load in which no fault was active.
type QuietPeriod struct {
	recovery.Period
	After *history.Strike // whose heal began it; nil before the first fault
}

// HowLate says when something happened after the heal, as in "1 min after kill:db healed".
func (p QuietPeriod) HowLate(at time.Duration) string {
	return fmt.Sprintf("%s after %s healed", prose.HowLong(at-p.From), p.After.Fault)
}

// Between returns a part of the load.
func (rec Record) Between(from, to time.Duration) recovery.Period {
	period := recovery.Between(rec.History.Pairs, from, to)
	if traffic := rec.Info.UnderLoad.Traffic; traffic != nil {
		period.Links = traffic.All
	}
	return period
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
			periods = append(periods, QuietPeriod{rec.Between(from, to), after})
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

// Streams returns each kind of request to each node that has clients.
func Streams(info *record.RunInfo) (streams []recovery.Stream) {
	nodes := info.ServingNodes()
	for _, f := range info.Kinds {
		for _, node := range nodes[:min(len(nodes), info.Concurrency)] {
			streams = append(streams, recovery.Stream{Node: node, F: f})
		}
	}
	return streams
}

// NormAt returns what is usual for an application in the period that begins at a heal.
func NormAt(rec Record, healed time.Duration) recovery.Norm {
	periods := quietPeriods(rec)
	norm := baselineNorm(rec, periods[0].Period)
	for _, period := range periods[1:] {
		if period.From < healed {
			norm = normAfter(norm, period.Period, norm.Assess(period.Period), rec)
		}
	}
	return norm
}

func baselineNorm(rec Record, baseline recovery.Period) recovery.Norm {
	test := rec.Info.UnderLoad
	start := rec.Between(0, min(max(baseline.To, firstHeal(rec)), test.Timeout))
	showsWork := test.ShowsWork && len(recovery.WorkIn(start.Ops).Seen) > 0
	return recovery.NormOf(baseline, Streams(&rec.Info), showsWork)
}

// firstHeal returns 0 if no fault has ended.
func firstHeal(rec Record) (first time.Duration) {
	for _, s := range rec.History.Strikes {
		if s.End > 0 && (first == 0 || s.End < first) {
			first = s.End
		}
	}
	return first
}

// normAfter returns the norm for the next period. If the faults continue after a lasting difference, they are not blamed for it again.
func normAfter(norm recovery.Norm, period recovery.Period, state recovery.Assessment, rec Record) recovery.Norm {
	switch {
	case state.IsUsual:
		return norm.DriftingTo(period)
	case len(state.Lasting) > 0 && !state.HasOutage() && period.Length() >= LongestWait(rec.Info.UnderLoad):
		return norm.With(recovery.ProfileOf(period.Tail(), Streams(&rec.Info)))
	}
	return norm
}

// WaitUnderLoad returns how long the full load continues while an outage lasts. That is twice the time allowed for a recovery, and a little
// more, so that a timer of that length does not expire just when the load is relieved.
func WaitUnderLoad(t record.RecoveryUnderLoad) time.Duration { return 2*t.Timeout + t.Timeout/6 }

// ReliefTimeout is how long a relieved application gets, given how long it had under load. Retries can build up more than a second of work
// each second.
func ReliefTimeout(t record.RecoveryUnderLoad, underLoad time.Duration) time.Duration {
	return 2 * min(underLoad, WaitUnderLoad(t)).Truncate(t.Timeout)
}

// LongestWait returns how long any difference gets to disappear. It outlasts a timer of five minutes.
func LongestWait(t record.RecoveryUnderLoad) time.Duration {
	return WaitUnderLoad(t) + ReliefTimeout(t, WaitUnderLoad(t))
}
