package investigate

import (
	"context"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/why"
)

// tryWithoutFaults replays the run without any fault: once with its own random numbers, and then with up to n futures, until one fails.
func (a *analysis) tryWithoutFaults(ctx context.Context, n int) error {
	faults := a.faults()
	if len(faults) == 0 {
		a.WithoutFaults = stats.Rate{Hits: 1, Runs: 1} // the shortened run
		return nil
	}

	futures := a.futuresFrom(faults[0].Began)
	own := futures
	own.ownFirst = true
	first, err := a.lab.sample(ctx, 1, own)
	for {
		others := a.lab.seriesOf(futures)
		a.WithoutFaults = stats.Rate{Hits: first.Hits + others.rate.Hits, Runs: first.Runs + others.rate.Runs}
		if err != nil || a.NeedsNoFault() || others.started >= n {
			return err
		}
		_, err = a.lab.sample(ctx, min(others.started+2, n), futures)
	}
}

// lookAtFaults replays the run once without each fault, in the order of [analysis.findNeededFaults], which can then
// reuse those replays.
func (a *analysis) lookAtFaults(ctx context.Context) error {
	without := experiment{omit: a.omittedFrom(a.end()), ownFirst: true}
	if a.Horizon.LoadEnd == 0 {
		// A fault after the violation may be what makes its damage last.
		without.horizon, without.omit = wholeRun(a.recorded), a.omittedFrom(never)
	}
	for _, s := range slices.Backward(injectedBefore(a.recorded.History.Strikes, a.Violation.At+1)) {
		f := why.Fault{ID: s.ID, Name: faultName(s), Began: s.Began}
		kept := a.withoutSkipped(without.omit, s.Began)
		without.from, without.omit = s.Began, kept.With(s.ID)

		var err error
		if s.Began >= a.end() { // the shortened run has failed without it
			f.Without = stats.Rate{Hits: 1, Runs: 1}
		} else if f.Without, err = a.lab.sample(ctx, 1, without); err != nil {
			return err
		}
		f.Need = why.NotNeeded
		if f.Without.Hits == 0 {
			f.Need, without.omit = why.Unclear, kept
		}
		a.FirstLook = slices.Insert(a.FirstLook, 0, f)
	}
	return nil
}

// findNeededFaults omits one fault after another, beginning with the last. A fault that is not needed stays omitted, so that of two faults
// that each suffice, the earlier one is found to be a cause.
func (a *analysis) findNeededFaults(ctx context.Context) error {
	omit := a.omittedFrom(a.end())
	tooRare := false
	for _, s := range slices.Backward(injectedBefore(a.recorded.History.Strikes, a.Violation.At+1)) {
		f := why.Fault{ID: s.ID, Name: faultName(s), Began: s.Began}
		omit = a.withoutSkipped(omit, s.Began)
		with := experiment{from: s.Began + 1, omit: omit}
		without := experiment{from: s.Began, omit: omit.With(s.ID)}

		var err error
		switch {
		case a.NeedsNoFault():
			f.Need = why.NotNeeded
		case s.Began >= a.end(): // the shortened run has failed without it
			f.Evidence = why.Evidence{Need: why.NotNeeded, Without: stats.Rate{Hits: 1, Runs: 1}}
		case a.Moment.After != nil && a.Moment.After.Hits > 0 && s.Began >= a.Moment.After.At:
			f.Evidence = why.Evidence{Need: why.NotNeeded, Without: a.Moment.After.Rate}
		default:
			f.Evidence, err = a.testFault(ctx, with, without, tooRare)
		}
		if err == nil && f.Need == why.Needed {
			err = a.confirmNeed(ctx, &f, without)
		}
		if err != nil {
			return err
		}

		if f.Need == why.NotNeeded {
			omit = without.omit
		}
		// Futures from an earlier time fail even more rarely.
		tooRare = tooRare || f.Need == why.Unclear && f.With.Hits == 0
		a.Faults = slices.Insert(a.Faults, 0, f)
	}
	return a.settleNoFault(ctx)
}

// isolateLastFault explains a failed recovery with at most one replay. The run has shown that the system had recovered until the last
// fault, and its control that the load alone does no harm. What remains open is whether the earlier faults have contributed.
func (a *analysis) isolateLastFault(ctx context.Context) error {
	faults := a.faults()
	earlier, last := faults[:len(faults)-1], faults[len(faults)-1]
	evidence := why.Evidence{Need: why.Unclear}
	if len(earlier) > 0 {
		alone := experiment{from: earlier[0].Began, omit: a.withoutSkipped(a.omittedFrom(a.end()), 0), horizon: wholeRun(a.recorded), ownFirst: true}
		for _, s := range earlier {
			alone.omit = alone.omit.With(s.ID)
		}

		var err error
		if evidence.Without, err = a.lab.sample(ctx, 1, alone); err != nil {
			return err
		}
		if evidence.Without.Hits > 0 {
			evidence.Need = why.NotNeeded
		}
	}

	for _, s := range earlier {
		a.Faults = append(a.Faults, why.Fault{ID: s.ID, Name: faultName(s), Began: s.Began, Evidence: evidence})
	}
	a.Faults = append(a.Faults, why.Fault{ID: last.ID, Name: faultName(last), Began: last.Began, Evidence: why.Evidence{Need: why.Needed, ByControl: true}})
	return nil
}

// confirmNeed omits only one fault from all that preceded the violation. The experiment that has shown the fault to be a cause may have
// lacked later ones, which can cause the same violation.
func (a *analysis) confirmNeed(ctx context.Context, f *why.Fault, tested experiment) (err error) {
	others := experiment{from: f.Began, omit: a.withoutSkipped(a.omittedFrom(a.Violation.At+1), f.Began).With(f.ID), ownFirst: true}
	if others.omit == tested.omit {
		return nil
	}
	if a.Horizon.FinalReads { // the load may have been cut before those faults
		others.horizon = wholeRun(a.recorded)
	}

	for n := 1; n <= max(MinFutures, a.Futures/2) && f.WithOthers.Hits == 0 && err == nil; n += 2 {
		f.WithOthers, err = a.lab.sample(ctx, n, others)
	}
	if f.WithOthers.Hits > 0 {
		f.Need = why.OneCause
	}
	return err
}

// withoutSkipped adds to omit the faults that were skipped from some time on. An earlier fault may have caused them to be skipped, and
// omitting that fault must not add faults to the run.
func (a *analysis) withoutSkipped(omit replay.Faults, from time.Duration) replay.Faults {
	for _, s := range a.recorded.History.Strikes {
		if !s.Struck() && s.Began >= from {
			omit = omit.With(s.ID)
		}
	}
	return omit
}

// testFault first omits a fault from the run itself. If the violation is then gone, futures have to tell whether that is chance, unless
// they are known to fail too rarely for that.
func (a *analysis) testFault(ctx context.Context, with, without experiment, tooRare bool) (why.Evidence, error) {
	own := without
	own.ownFirst = true
	rate, err := a.lab.sample(ctx, 1, own)
	switch {
	case err != nil, rate.Hits > 0:
		return why.Evidence{Need: why.NotNeeded, Without: rate}, err
	case tooRare:
		return why.Evidence{Need: why.Unclear, Without: rate}, nil
	}
	return a.lab.compare(ctx, with, without, a.Futures)
}

// settleNoFault decides whether the violation needs any fault at all. Unless some fault is clearly needed, the violation may be a rare one
// that needs none, which the first small sample would have missed.
func (a *analysis) settleNoFault(ctx context.Context) error {
	futures := a.Futures
	if slices.ContainsFunc(a.Faults, func(f why.Fault) bool { return f.Need == why.Needed || f.Need == why.OneCause }) {
		futures = 0 // this only counts the futures that other stages have run
	}
	if err := a.tryWithoutFaults(ctx, futures); err != nil {
		return err
	}

	// If every fault has been omitted, the last replay that failed had none.
	anyLeft := slices.ContainsFunc(a.Faults, func(f why.Fault) bool { return f.Need != why.NotNeeded })
	if !anyLeft && !a.NeedsNoFault() {
		a.WithoutFaults.Hits += a.Faults[0].Without.Hits
		a.WithoutFaults.Runs += a.Faults[0].Without.Runs
	}
	if a.NeedsNoFault() {
		for i := range a.Faults {
			a.Faults[i].Evidence = why.Evidence{Need: why.NotNeeded, Without: a.WithoutFaults}
		}
	}
	return nil
}
