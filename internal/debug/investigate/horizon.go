package investigate

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/debug/shape"
	"github.com/capsize-dev/capsize/internal/debug/why"
)

// A future may need longer than the run did, for example for an election. Its load therefore continues after the violation for as long
// as the last fault took to cause it, within these limits.
const (
	minSlack = 500 * time.Millisecond
	maxSlack = 3 * time.Second
)

// horizonAfter returns the horizon for a violation that clients saw during the load.
func horizonAfter(rec harness.Recorded, at time.Duration) why.Horizon {
	slack := maxSlack
	for _, s := range rec.History.Strikes {
		if s.Struck() && s.Began <= at {
			slack = min(slack, at-s.Began)
		}
	}
	return why.Horizon{LoadEnd: at + max(slack, minSlack)}
}

// wholeRun returns the horizon that shortens nothing.
func wholeRun(rec harness.Recorded) why.Horizon {
	if rec.Info.IsScenario() { // without a fault, a step may wait as long as it can
		return why.Horizon{LoadEnd: rec.Info.LoadEnd + rec.Info.TimeLimit, FinalReads: true}
	}
	return why.Horizon{LoadEnd: max(rec.Info.TimeLimit, rec.Info.LoadEnd.Truncate(time.Second), rec.Info.ExtendedUntil), FinalReads: true}
}

// isDuringLoad reports whether the violation was complete before the final reads.
func (a *analysis) isDuringLoad() bool {
	// A panic of an in-process node ends the run before the end of the load is recorded.
	return a.Violation.At < cmp.Or(a.recorded.Info.LastLoadTime(), a.recorded.Info.TimeLimit)
}

// isLasting reports whether the final reads were still anomalous, which a replay without them cannot show.
func (a *analysis) isLasting() bool {
	return a.Violation.Shapes[a.Violation.Finding.Name].Duration == shape.Lasting
}

// findHorizon finds out how early the experiments can end. A shorter replay is cheaper, and cannot fail because of a later fault.
func (a *analysis) findHorizon(ctx context.Context) error {
	if a.isDuringLoad() && !a.isLasting() {
		if ok, err := a.tryHorizon(ctx, horizonAfter(a.recorded, a.Violation.At)); ok || err != nil {
			return err
		}
	}

	// The violation shows only after the load. The shortest load that still causes it has the fewest faults.
	ends := a.loadEnds()
	for len(ends) > 0 {
		middle := (len(ends) - 1) / 2
		ok, err := a.tryHorizon(ctx, why.Horizon{LoadEnd: ends[middle], FinalReads: true})
		switch {
		case err != nil:
			return err
		case ok:
			ends = ends[:middle]
		default:
			ends = ends[middle+1:]
		}
	}

	if a.Horizon.LoadEnd == 0 && a.isLasting() {
		// The experiments have no fault after the violation. So only a later one has made the damage last.
		for name, s := range a.Violation.Shapes {
			s.Duration = ""
			a.Violation.Shapes[name] = s
		}
		return a.findHorizon(ctx)
	}
	if a.Horizon.LoadEnd == 0 {
		return errors.New("the violation does not recur in a replay that has the same history")
	}
	return nil
}

// tryHorizon replays the run up to a horizon, and adopts the horizon if the violation recurs.
func (a *analysis) tryHorizon(ctx context.Context, h why.Horizon) (bool, error) {
	order := a.lab.order(experiment{omit: a.omittedFrom(endOf(a.Violation, h)), ownFirst: true}, 0)
	order.EndAt = h.LoadEnd
	order.FinalReads = h.FinalReads

	outcomes, err := a.lab.runAll(ctx, []replay.Order{order})
	if err != nil || !outcomes[0].failed {
		return false, err
	}
	a.Horizon = h
	a.lab.horizon = h
	return true, nil
}

// loadEnds returns the times at which it is worth ending the load, in order: soon after each fault, and at the time limit. None is before
// the operations of the violation's example, since the explanation would then be about another example.
func (a *analysis) loadEnds() []time.Duration {
	whole := wholeRun(a.recorded).LoadEnd
	earliest := time.Duration(0)
	for _, op := range a.Violation.Finding.Ops {
		if call := fromMilliseconds(op.CallMS); call < a.recorded.Info.LastLoadTime() {
			earliest = max(earliest, call)
		}
	}

	ends := []time.Duration{whole, earliest + minSlack}
	for _, s := range a.recorded.History.Strikes {
		if s.State == history.Healed && s.End > earliest {
			ends = append(ends, s.End+minSlack)
		}
	}
	ends = slices.DeleteFunc(ends, func(end time.Duration) bool { return end > whole })
	slices.Sort(ends)
	return slices.Compact(ends)
}

func fromMilliseconds(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }
