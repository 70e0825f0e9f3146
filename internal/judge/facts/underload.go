package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

// UnderLoad says how an application recovered from its faults while the load continued. It is empty for any other target.
type UnderLoad struct {
	Baseline recovery.Period // before the first fault
	// NeverWorked has the streams that did not work before the first fault, nor at the end.
	NeverWorked []recovery.Stream
	// Drift has the lasting differences from its first seconds that a run without faults has.
	Drift []recovery.Difference

	Setbacks []Setback
	// Undecided has the periods that were long enough, and at whose end some requests neither worked nor had failed for long.
	Undecided []Setback
	// Slight has the periods that were long enough, and at whose end a few more requests failed than before.
	Slight []Setback
	// Unready is the period in which a member was not ready in time. Its After is nil if there is none.
	Unready QuietPeriod
	// EndedBroken is true if the application did not work at the end of the load.
	EndedBroken bool
}

// Setback is a period after a heal in which the application was worse than before for longer than the time allowed.
type Setback struct {
	QuietPeriod
	Norm recovery.Norm
	// Observed is the part of the period at whose end the differences showed.
	Observed recovery.Period
	// Differences leaves out those of Own, which a control had as well.
	Differences, Own []recovery.Difference
	// Recovered is when the differences had disappeared, or 0.
	Recovered time.Duration
}

// IsHarmless reports whether the application has recovered in the end, and was never unable to serve a request. A cold cache or a rate
// limit can do that. So is a recovery that [Setback.FollowsBackoff].
func (s Setback) IsHarmless() bool {
	return s.FollowsBackoff() || s.Recovered > 0 && !slices.ContainsFunc(slices.Concat(s.Differences, s.Own), recovery.Difference.IsOutage)
}

// FollowsBackoff reports whether the recovery took no longer than the outage that capsize had chosen. A client that doubles the delay
// between its attempts can wait that long.
func (s Setback) FollowsBackoff() bool {
	return s.Recovered > 0 && s.After.Paced && s.Recovered-s.From <= s.After.End-s.After.Start
}

func underLoadOf(rec Record) UnderLoad {
	test := rec.Info.UnderLoad
	if test.Timeout <= 0 {
		return UnderLoad{}
	}
	periods := quietPeriods(rec)
	u := UnderLoad{Baseline: periods[0].Period}
	for _, s := range Streams(&rec.Info) {
		hadItsTime := len(periods) == 1 && u.Baseline.Length() >= test.Timeout
		if u.Baseline.Fails(s) && periods[len(periods)-1].Fails(s) || hadItsTime && !u.Baseline.Serves(s) {
			u.NeverWorked = append(u.NeverWorked, s)
		}
	}
	if len(periods) == 1 {
		u.EndedBroken = len(u.NeverWorked) > 0
		u.Drift = driftIn(u.Baseline, rec)
		return u
	}

	u.EndedBroken = test.Relieved != 0
	norm := baselineNorm(rec, u.Baseline)
	for _, period := range periods[1:] {
		state := norm.Assess(period.Period)
		if period.Length() >= test.Timeout {
			u.add(Setback{QuietPeriod: period, Norm: norm, Observed: period.Period}, state, rec)
		}
		if test.Unready != nil && period.From < test.Unready.At {
			u.Unready = period
		}
		norm = normAfter(norm, period.Period, state, rec)
	}
	return u
}

func driftIn(load recovery.Period, rec Record) []recovery.Difference {
	if load.Length() < 3*pacing.Baseline {
		return nil
	}
	return baselineNorm(rec, load.Between(0, pacing.Baseline)).Assess(load.Between(pacing.Baseline, load.To)).Lasting
}

// add records a period if the application was not as usual in time. state is that of its end.
func (u *UnderLoad) add(s Setback, state recovery.Assessment, rec Record) {
	test := rec.Info.UnderLoad
	if len(state.Slight) > 0 {
		slight := s
		slight.Differences = state.Slight
		u.Slight = append(u.Slight, slight)
	}

	switch {
	case len(state.Lasting) > 0:
		s.Differences = state.Lasting
		if s.Length() < LongestWait(test) { // an application that serves its requests gets the whole time
			s.Differences = slices.DeleteFunc(s.Differences, func(d recovery.Difference) bool { return d.Aspect > recovery.NoWork })
		}
		if s.To == test.Relieved && test.Resumed > 0 && state.HasOutage() {
			outages := slices.DeleteFunc(slices.Clone(s.Differences), func(d recovery.Difference) bool { return !d.IsOutage() })
			s.Recovered = max(s.To, s.endOf(outages, rec.Between(s.From, test.Resumed)))
		}
	case len(state.Open) > 0:
		s.Differences = state.Open
		u.Undecided = append(u.Undecided, s)
		return
	default:
		deadline := s.From + test.Timeout
		s.Observed = s.Between(s.From, deadline)
		s.Differences = slices.DeleteFunc(s.Norm.Assess(s.Observed).Lasting, func(d recovery.Difference) bool {
			return s.Norm.End(s.Period, d) <= deadline
		})
		s.Recovered = s.endOf(s.Differences, s.Period)
	}

	s.Differences = slices.DeleteFunc(s.Differences, func(d recovery.Difference) bool {
		return d.Aspect == recovery.Traffic && d.Level < 1 && hasStandby(rec, d.Route)
	})
	if len(s.Differences) > 0 {
		s.separateOwn(rec.Info.Control)
		u.Setbacks = append(u.Setbacks, s)
	}
}

func (s *Setback) endOf(differences []recovery.Difference, within recovery.Period) (end time.Duration) {
	for _, d := range differences {
		end = max(end, s.Norm.End(within, d))
	}
	return end
}

// separateOwn moves the differences that the application also has without faults.
func (s *Setback) separateOwn(control *record.Control) {
	if control == nil || len(control.Profiles) == 0 {
		return
	}
	// A replay with other faults has other periods than the run for which the control was made.
	nearest := slices.MinFunc(control.Profiles, func(a, b recovery.Profile) int {
		return cmp.Compare((a.To - s.Observed.To).Abs(), (b.To - s.Observed.To).Abs())
	})
	remaining := s.Norm.With(nearest).Assess(s.Observed).Lasting

	all := s.Differences
	s.Differences = nil
	for _, d := range all {
		if slices.ContainsFunc(remaining, d.IsLike) {
			s.Differences = append(s.Differences, d)
		} else {
			s.Own = append(s.Own, d)
		}
	}
}

// SustainedResumedLoad reports whether an application that had recovered without its load kept working when that resumed.
func (s Setback) SustainedResumedLoad(rec Record) bool {
	resumed := s.Norm.Assess(rec.Between(rec.Info.UnderLoad.Resumed, rec.Info.LastLoadTime()))
	return !resumed.HasOutage() && len(resumed.Open) == 0
}
