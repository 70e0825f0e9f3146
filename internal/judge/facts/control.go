package facts

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

// This file says which controls a verdict about an application depends on. A control is the same run with one thing changed.

// ControlLength returns how long the same load must run without faults to show whether they caused what the run has seen. It is 0 if
// nothing depends on that.
func (f *Facts) ControlLength() (length time.Duration) {
	if !slices.ContainsFunc(f.History.Strikes, history.Strike.Struck) {
		return 0
	}
	for _, s := range f.UnderLoad().Setbacks {
		if !s.IsHarmless() {
			length = max(length, s.Observed.To)
		}
	}
	if period := f.UnderLoad().Unready; period.After != nil {
		length = max(length, min(f.Info.UnderLoad.Unready.At, period.To))
	}
	for _, r := range f.Restarts() {
		if r.MayBeProvoked() { // without faults, the application gets at least as far in the same time
			length = max(length, r.Exits[0].At+pacing.Baseline)
		}
	}
	return length
}

// HasControl reports whether the run is known to have been compared with the same load without faults.
func (rec Record) HasControl() bool { return rec.Info.Control != nil && rec.Info.Control.Error == "" }

// HasOnlyBaseline reports whether the run has no control because it was not simulated, or because the control failed. A simulated run that
// has never had one is a replay, or is from an earlier release.
func (rec Record) HasOnlyBaseline() bool {
	if rec.Info.Control != nil {
		return !rec.HasControl()
	}
	return rec.Info.Runtime != record.VirtualRuntime
}

// ControlFrom returns what the judge needs to know about a run of the same load without faults.
func (f *Facts) ControlFrom(control Record) *record.Control {
	result := &record.Control{Until: control.Info.LastLoadTime()}
	for _, s := range f.UnderLoad().Setbacks {
		tail := s.Observed.Tail()
		if tail.To <= result.Until {
			result.Profiles = append(result.Profiles, recovery.ProfileOf(control.Between(tail.From, tail.To), Streams(&f.Info)))
		}
	}

	for _, e := range control.Events {
		isKnown := func(other record.Event) bool { return restartsLike(e, control).isLike(restartsLike(other, control)) }
		if e.Kind == record.NodeCrashed && !slices.ContainsFunc(result.Crashes, isKnown) {
			result.Crashes = append(result.Crashes, e)
		}
	}
	if unready := control.Info.UnderLoad.Unready; unready != nil {
		result.Unready = unready.Node
	}
	return result
}

// DependsOnRelief reports whether the application has recovered only after its load was relieved, so that either the relief or the time
// has helped.
func (f *Facts) DependsOnRelief() bool {
	return slices.ContainsFunc(f.UnderLoad().Setbacks, func(s Setback) bool {
		return s.To == f.Info.UnderLoad.Relieved && s.Recovered > 0 && len(s.Differences) > 0 && s.SustainedResumedLoad(f.Record)
	})
}
