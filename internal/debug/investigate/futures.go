package investigate

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// FuturesOptions configure the test of a fix.
type FuturesOptions struct{ Runs int }

// FuturesResult is the result of running futures with the current build.
type FuturesResult struct {
	Violation string
	From      time.Duration // when the futures begin
	Rate      stats.Rate    // of the futures with a verdict
	Started   int
	Others    map[string]int // how many futures had another violation instead, by its name

	// Difference compares the run with a whole replay of the current build, which has the run's own random numbers.
	Difference Difference
	// ReplayViolation is the name of a violation that this replay has, and ReplayDoubt says why it is inconclusive. Both may be "".
	ReplayViolation, ReplayDoubt string

	// Moment is the decisive moment. It is nil if the run has no explanation and the current build cannot find one.
	Moment *time.Duration
	// Before counts the same futures of the build that recorded the run. It is zero unless the futures begin at the decisive moment.
	Before stats.Rate
}

// Verdict says whether the current build is free of the violation. Futures that all pass prove that only if they have failed before, and
// if the system still works.
func (r *FuturesResult) Verdict() harness.Validity {
	mostHaveAVerdict := 4*r.Rate.Runs >= 3*r.Started
	switch {
	case r.Rate.Hits > 0 || len(r.Others) > 0 || r.ReplayViolation != "":
		return harness.Invalid
	case r.Before.Exceeds(r.Rate) && mostHaveAVerdict && r.ReplayDoubt == "":
		return harness.Valid
	}
	return harness.Unknown
}

// futures runs futures from the decisive moment of the stored run, with the current build.
func (s *session) futures(ctx context.Context, o FuturesOptions) (*FuturesResult, error) {
	explanation, err := s.storedExplanation(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.replayUnchanged(ctx); err != nil {
		return nil, err
	}

	violation := explanation.Violation
	result := &FuturesResult{Violation: violation.Finding.Name, Difference: s.difference}
	stillFails := s.checkReplay(ctx, violation, result)

	a := newAnalysis(s.newLab(violation), s.replayed, nil, violation, DefaultFutures)
	a.lab.onReplay = func() { s.Progress(a.stage) }
	// As long as the build has the bug, the moment can still be found.
	if explanation.Moment == nil && stillFails && !s.difference.Differs {
		a.stage = "finding the decisive moment"
		if err := a.findHorizon(ctx); err != nil {
			return nil, err
		}
		if err := a.findMoment(ctx); err != nil {
			return nil, err
		}
		explanation = &a.Explanation
	}

	a.stage = "running futures"
	e := s.chooseFutures(a.lab, explanation, result)
	_, err = a.lab.sample(ctx, o.Runs, e)

	outcomes := a.lab.seriesOf(e)
	result.From = e.from
	result.Rate = outcomes.rate
	result.Started = outcomes.started
	result.Others = outcomes.others
	return result, err
}

// storedExplanation returns the run's explanation if it has a moment for the requested violation. Otherwise it returns one that has only
// the violation.
func (s *session) storedExplanation(ctx context.Context) (*why.Explanation, error) {
	e, err := why.Read(s.folder)
	if err != nil {
		return nil, advice.Refuse("%v", err).Try("remove " + store.WhyFile + " from the run's directory")
	}
	if e != nil && e.Moment != nil && e.Horizon.LoadEnd > 0 && cmp.Or(s.request.Violation, e.Violation.Finding.Name) == e.Violation.Finding.Name {
		return e, nil
	}

	violation, err := s.requireViolation(ctx)
	return &why.Explanation{Violation: violation}, err
}

// checkReplay notes what the whole replay has shown, and reports whether it has the violation. The futures are too short to show that a
// change has only postponed the violation, or has made the system unavailable.
func (s *session) checkReplay(ctx context.Context, v why.Violation, result *FuturesResult) (failed bool) {
	res := s.findings(ctx, s.replayed)
	o := outcomeOf(res, v, true)
	switch {
	case o.failed:
		result.ReplayViolation = v.Finding.Name
	case o.other != "" && res.Verdict == harness.Invalid:
		result.ReplayViolation = o.other
	case !slices.Contains([]harness.Validity{harness.Valid, harness.Allowed}, res.Verdict):
		result.ReplayDoubt = cmp.Or(res.Error, res.Reason, "it has no verdict")
	default:
		result.ReplayDoubt = res.Inconclusive
	}
	return o.failed
}

// chooseFutures returns the experiment that tests a fix best, and sets the lab's horizon and what the result can be compared with.
func (s *session) chooseFutures(l *lab, e *why.Explanation, result *FuturesResult) experiment {
	strikes := s.stored.History.Strikes
	isUnchangedAt := func(at time.Duration) bool { return !s.difference.Differs || s.difference.At >= at }

	// Without a moment from which many futures fail, the latest one that was tried is the best there is.
	var point *why.Point
	if e.Moment != nil {
		point = cmp.Or(e.Moment.After, e.Moment.Before)
	}
	if point != nil {
		result.Moment = &point.At
	}
	if point != nil && isUnchangedAt(point.At) {
		l.horizon = e.Horizon
		result.Before = point.Rate
		return experiment{from: point.At, omit: omittedFrom(strikes, point.At)}
	}

	// The state that decided the violation is unknown, or the current build does not reach it. The faults may create it again.
	l.horizon = wholeRun(s.stored)
	var again experiment
	for _, strike := range injectedBefore(strikes, e.Violation.At+1) {
		if isUnchangedAt(strike.Began) {
			again.from = strike.Began
		}
	}
	return again
}
