package harness

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// firstInvariantPause lets quick jobs finish. Later pauses grow with the wait, so that a long one needs few evaluations.
const firstInvariantPause = 250 * time.Millisecond

// invariantWatch follows the invariants from the start of the load to their results. Only one goroutine uses it at a time.
type invariantWatch struct {
	run          *run
	all          []*watchedInvariant
	acknowledged *acknowledgements // may be nil
	repairTime   time.Duration     // see [run.repairTime]

	// The current period is a time without a fault, in which the load is either running or stopped.
	periodStart time.Time
	periodSeen  time.Time // when the watch began to look at it, which may be after long final reads
	hasLoad     bool

	isConcluded bool
}

// watchedInvariant is what the evaluations of an invariant have shown. Its durations are times since the origin, unless they say otherwise.
type watchedInvariant struct {
	Invariant
	result record.InvariantResult
	trend  invariantTrend // in the current period

	// These describe the failures since the invariant last passed.
	failures    int
	failedFirst time.Duration
	failedLast  time.Duration
	lastFailure *InvariantFailure

	heldFor         time.Duration // how long the load has waited for the invariant, in all
	slowestRecovery time.Duration // how long it failed without load before result.RecoveredAt
	hasPendingWork  bool          // it has improved without a restart, so a failure may be only work in progress
	erasedBy        string        // the fault whose restart ended a lasting failure
	erasedFailure   *InvariantFailure
}

func (r *run) newInvariantWatch() *invariantWatch {
	w := &invariantWatch{run: r, acknowledged: newAcknowledgements(r.test), repairTime: r.repairTime()}
	for i, rule := range AboutOf(r.test.Target).Invariants {
		w.all = append(w.all, &watchedInvariant{Invariant: rule, result: r.info.Invariants[i]})
	}
	return w
}

// store copies the results to the run's record. The load must have ended, because its goroutines read that record.
func (w *invariantWatch) store() {
	for i, v := range w.all {
		w.run.info.Invariants[i] = v.result
	}
}

// repairTime returns how long an invariant may fail without load and without progress.
func (r *run) repairTime() time.Duration {
	allowance := 2 * AboutOf(r.test.Target).Failover
	if r.test.Runtime == VirtualRuntime && r.info.UnderLoad.Relieved == 0 { // an application that has not recovered has had its time
		return invariant.SimulatedRepairTime + allowance
	}
	return redeliveryTime + allowance
}

// beginPeriod forgets the trends, because a fault or the load may have changed the results in any way.
func (w *invariantWatch) beginPeriod(start time.Time, hasLoad bool) {
	w.periodStart = start
	w.periodSeen = time.Now()
	w.hasLoad = hasLoad
	for _, v := range w.all {
		v.trend = invariantTrend{}
	}
}

// evaluateAll evaluates each invariant once. It returns false if ctx has ended, and then ignores the latest evaluation.
func (w *invariantWatch) evaluateAll(ctx context.Context) bool {
	r := w.run
	for _, v := range w.all {
		var failure *InvariantFailure
		values, err := w.acknowledged.usedBy(v.Invariant)
		if err == nil {
			failure, err = r.evaluate(ctx, v.Invariant, values)
		}
		if ctx.Err() != nil || r.lost.Err() != nil {
			return false
		}
		w.observe(v, failure, err)
	}
	return true
}

func (w *invariantWatch) observe(v *watchedInvariant, failure *InvariantFailure, err error) {
	now := time.Since(w.run.info.Origin)
	earlier := v.trend
	if v.trend.observe(failure, err) {
		v.hasPendingWork = true
	}

	switch {
	case err != nil:
	case failure != nil:
		if v.failures == 0 {
			v.failedFirst = now
		}
		v.failures++
		v.failedLast = now
		v.lastFailure = failure
	default:
		if v.failures > 0 {
			w.explainRecovery(v)
		}
		if took := time.Since(earlier.failingSince); earlier.failure != nil && !w.hasLoad && took > max(invariant.SettlingTime, v.slowestRecovery) {
			v.slowestRecovery = took
			v.result.RecoveredAt = now
		}
		v.failures = 0
		v.result.PassedAt = now
	}
}

// explainRecovery notes whether an invariant that passes again has needed a restart for that. One failure alone may have been a coincidence.
func (w *invariantWatch) explainRecovery(v *watchedInvariant) {
	strikes := w.run.lanes.snapshot()
	restart := slices.IndexFunc(strikes, func(s history.Strike) bool {
		return s.Struck() && s.Effects.Restarts && s.Began >= v.failedLast || s.Restarted >= v.failedLast
	})
	switch {
	case restart < 0:
		v.hasPendingWork = true
	case v.failures > 1 && v.erasedBy == "" && !v.hasAlwaysFailed():
		v.erasedBy = strikes[restart].Fault
		v.erasedFailure = w.run.excerptOf(*v.lastFailure)
	}
}

// hasAlwaysFailed is true of an invariant that may be about the outcome of the whole load.
func (v *watchedInvariant) hasAlwaysFailed() bool {
	return v.result.FailedBeforeLoad && v.result.PassedAt == 0
}

// pause returns how long to wait before the next evaluation of an invariant that has not passed.
func (w *invariantWatch) pause() time.Duration {
	longest := w.repairTime / 17 // an odd interval does not keep step with a periodic job
	return min(max(firstInvariantPause, time.Since(w.periodStart)/2), longest)
}

// settle repeats all invariants without load, because the work that one waits for may break another. It does so until the awaited ones are
// decided, and at least until a time. It returns false if ctx ends first.
func (w *invariantWatch) settle(ctx context.Context, awaited []*watchedInvariant, until time.Time) bool {
	deadline := w.periodSeen.Add(3 * w.repairTime) // for work that keeps making progress
	defer w.run.waiting.begin("the checks", deadline)()
	for {
		began := time.Now()
		if !w.evaluateAll(ctx) {
			return false
		}

		pause := time.Until(until)
		waitingFor := "the work to settle before the checks"
		open := slices.IndexFunc(awaited, func(v *watchedInvariant) bool { return !v.trend.isDecided(w.repairTime) })
		switch {
		case open < 0 && !began.Before(until), !time.Now().Before(deadline):
			return true
		case open >= 0:
			due := awaited[open].trend.decidedAt(w.repairTime)
			pause = min(w.pause(), time.Until(deadline), max(time.Until(due), firstInvariantPause))
			waitingFor = `the check "` + awaited[open].Name + `" to pass`
		}
		w.run.watcher.detail("waiting for " + waitingFor)
		if pause > 0 && !Wait(ctx, pause) {
			return false
		}
	}
}

// conclude sets the results from the current period, which has no load. Unless it has settled, only a violation is certain.
func (w *invariantWatch) conclude(hasSettled bool) {
	w.isConcluded = true
	for _, v := range w.all {
		if !v.trend.observedAt.IsZero() {
			w.setResult(v, hasSettled)
		}
	}
}

func (w *invariantWatch) setResult(v *watchedInvariant, hasSettled bool) {
	r, t, result := w.run, v.trend, &v.result
	result.Waited = t.observedAt.Sub(w.periodStart)
	if t.err == nil && t.failure != nil {
		result.Failure = r.excerptOf(*t.failure)
	}

	switch {
	case errors.As(t.err, new(noValuesError)):
		result.Reason = "checked nothing, because " + t.err.Error()
	case t.err != nil:
		result.Reason = "could not run: " + r.describe(t.err)
	case t.failure != nil && t.isDecided(w.repairTime):
		result.Verdict = Invalid
		result.FailedAt = v.failedFirst
		if v.hasPendingWork { // its earlier failures may have been harmless
			result.FailedAt = t.failingSince.Sub(r.info.Origin)
		}
	case !hasSettled:
	case t.failure != nil:
		result.Reason = "still failed " + prose.HowLong(result.Waited) + " after the load, but its result kept changing, so work may be pending"
	case v.erasedBy != "" && !v.hasPendingWork:
		result.Failure = v.erasedFailure
		result.Reason = "kept failing until the restart by " + v.erasedBy + ", which may have erased the evidence; " +
			"repeat the run without that fault, or with the default faults"
	default:
		result.Verdict = Valid
	}
}
