package harness

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// This file evaluates the invariants between the faults, because a later fault may erase the evidence of an earlier one.

// errInvariantFailed ends the paced faults without an event, because the invariant's result has the cause.
var errInvariantFailed = errors.New("a check has failed")

// watchInvariants has the invariants evaluated during a load, which ends with ctx. The lanes must have their pacer.
func (r *run) watchInvariants(ctx context.Context, l *load, group *sync.WaitGroup) {
	r.invariants = r.newInvariantWatch()
	l.acknowledged = r.invariants.acknowledged
	strikes := slices.Concat(r.schedule...)
	keepsItsTime := func(s Strike) bool { return !s.Paced }
	isOneLane := slices.ContainsFunc(r.schedule, func(lane []Strike) bool { return len(lane) == len(strikes) })

	switch {
	case len(r.invariants.all) == 0 || len(strikes) == 0:
	case isOneLane && !slices.ContainsFunc(strikes, keepsItsTime):
		if l.gate == nil {
			l.gate = &gate{}
		}
		r.lanes.pacer = invariantPacer{r.lanes.pacer, r.invariants, l.gate}
	default:
		group.Go(func() { r.invariants.observeBetweenFaults(ctx) })
	}
}

// invariantPacer is a [pacer] whose cluster is at rest only if its invariants hold.
type invariantPacer struct {
	pacer
	watch *invariantWatch
	gate  *gate
}

func (p invariantPacer) awaitRest(ctx context.Context) error {
	if err := p.pacer.awaitRest(ctx); err != nil {
		return err
	}
	p.watch.beginPeriod(time.Now(), true)
	if !p.watch.evaluateAll(ctx) {
		return context.Canceled
	}
	if !slices.ContainsFunc(p.watch.awaited(), (*watchedInvariant).isOpen) {
		return nil
	}

	// Under load, a failure may be work in progress.
	p.gate.setClosed(true)
	p.watch.settleBetweenFaults(ctx)
	p.gate.setClosed(false)
	p.watch.run.watcher.detail("")

	// The next fault must hit a system under load, and the recovery is judged by the latest requests.
	err := p.pacer.awaitRest(ctx)
	if p.watch.isConcluded {
		return errInvariantFailed
	}
	return err
}

// awaited returns the invariants for which a paced fault waits. Each may delay the faults by its repair time in all, because one that
// depends on a slow timer would otherwise do so after every fault.
func (w *invariantWatch) awaited() []*watchedInvariant {
	return slices.DeleteFunc(slices.Clone(w.all), func(v *watchedInvariant) bool {
		return v.hasAlwaysFailed() || v.heldFor >= w.repairTime || errors.As(v.trend.err, new(noValuesError))
	})
}

// isOpen reports whether the latest evaluation was anything but a pass.
func (v *watchedInvariant) isOpen() bool { return v.trend.failure != nil || v.trend.err != nil }

// settleBetweenFaults waits until the invariants pass without load. If one keeps failing, it concludes all of them.
func (w *invariantWatch) settleBetweenFaults(ctx context.Context) {
	awaited := w.awaited()
	w.beginPeriod(time.Now(), false)
	if !Wait(ctx, firstInvariantPause) || !w.settle(ctx, awaited, time.Time{}) {
		return
	}
	for _, v := range awaited {
		v.heldFor += max(v.trend.openAt.Sub(w.periodStart), 0)
	}

	hasFailed := func(v *watchedInvariant) bool { return v.trend.failure != nil && v.trend.err == nil }
	if !slices.ContainsFunc(awaited, hasFailed) {
		return
	}
	hasSettled := w.settle(ctx, w.all, time.Time{})
	if !hasSettled || slices.ContainsFunc(awaited, hasFailed) {
		w.conclude(hasSettled)
	}
}

// observeBetweenFaults evaluates the invariants while faults keep their own times, until ctx ends. It decides nothing, because the load
// continues.
func (w *invariantWatch) observeBetweenFaults(ctx context.Context) {
	for Wait(ctx, pacingInterval) {
		if quiet, isQuiet := w.run.lanes.untilNextFault(ctx); isQuiet {
			w.observeQuietPeriod(quiet)
			<-quiet.Done()
		}
	}
}

// observeQuietPeriod evaluates the invariants shortly before the next fault, which ends ctx. It repeats them while one does not pass, to
// see whether that is work in progress.
func (w *invariantWatch) observeQuietPeriod(ctx context.Context) {
	left, isPlanned := w.run.lanes.timeToNextFault()
	for isPlanned {
		// A fault that waits for an event may come at any time, so the pause has a limit.
		pause := min(max(left-pacing.MinRest, left/2), pacing.LongOutage)
		if !Wait(ctx, pause) || awaitReady(ctx, w.run.cluster) != nil {
			return
		}
		w.beginPeriod(time.Now(), true)
		for w.evaluateAll(ctx) && slices.ContainsFunc(w.all, (*watchedInvariant).isOpen) {
			if !Wait(ctx, w.pause()) {
				return
			}
		}
		if left, isPlanned = w.run.lanes.timeToNextFault(); left <= pacing.MinRest {
			return
		}
	}
}

// timeToNextFault returns how soon the next strike is planned. It is [facts.Never] if the remaining ones are all overdue.
func (l *lanes) timeToNextFault() (left time.Duration, isPlanned bool) {
	left = facts.Never
	for _, s := range l.snapshot() {
		if s.State != history.Planned {
			continue
		}
		isPlanned = true
		if until := s.PlannedAt - time.Since(l.origin); until >= 0 {
			left = min(left, until)
		}
	}
	return left, isPlanned
}
