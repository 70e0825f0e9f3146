package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// Where the last write wins by the wall clock, skew lets a write lose to an earlier one with a higher timestamp. Unlike a power loss,
// it does not undo the writes before it, but those during and after it.

// isSkew reports whether the fault loses writes only through their timestamps.
func (l Loss) isSkew() bool {
	effects := l.Strike.Effects
	return effects.ShiftsClocks && !effects.LosesUnsynced && !effects.ErasesDisks
}

// skewEnd returns when the clocks have passed every timestamp that was assigned during the skew, or [Never].
func (l Loss) skewEnd() time.Duration {
	s := l.Strike
	if s.End == 0 {
		return Never
	}
	gained := time.Duration(s.Effects.ClockDrift * float64(s.End-s.Began))
	return s.End + s.Effects.ClockAhead + gained
}

// mayLoseToSkew reports whether a write may have got a lower timestamp than an earlier write. The exclusion's window adds the writes
// shortly before the skew, which a clock that jumps ahead can expire.
func (l Loss) mayLoseToSkew(write *history.Pair) bool {
	wasOver := write.Returned() && write.Return < l.Strike.Began-l.window
	return !wasOver && write.Call <= l.skewEnd()
}

// skewExplains reports whether the anomaly of a proof disappears if its latest write has lost to the skew. Earlier writes do not count:
// they are the ones that won. check runs the checker on some operations.
func (l Loss) skewExplains(f *record.Finding, proof []history.Pair, check func([]history.Pair) consistency.Verdict) bool {
	if f.Guarantee == consistency.Converges || len(proof) == 0 { // all replicas compare the same timestamps
		return false
	}
	observer := slices.MaxFunc(proof, func(p, q history.Pair) int { return cmp.Compare(answeredAt(p), answeredAt(q)) })
	writes := slices.DeleteFunc(slices.Clone(proof), func(op history.Pair) bool {
		return op.Index == observer.Index || op.OnlyReads() || op.Outcome == history.Fail
	})
	if len(writes) == 0 {
		return false
	}
	loser := slices.MaxFunc(writes, func(p, q history.Pair) int { return cmp.Compare(p.Index, q.Index) })
	if !l.mayLoseToSkew(&loser) {
		return false
	}

	// Only this anomaly has to disappear. A proof may show others when it is checked alone, such as the other elements of a list.
	remaining := check(withLostWrite(proof, loser, observer)).Anomalies
	return !slices.ContainsFunc(remaining, func(a consistency.Anomaly) bool { return a.Name == f.Name })
}

// answeredAt returns the line on which an operation returned ok or fail, or -1.
func answeredAt(op history.Pair) int {
	if !op.Returned() {
		return -1
	}
	return op.End
}

// withLostWrite returns a proof in which a write need not have taken effect. A replica may have returned its value before the winning
// write arrived there, so such reads are left out, except for the observer of the anomaly.
func withLostWrite(proof []history.Pair, write, observer history.Pair) []history.Pair {
	unusedProcess := 0
	for _, op := range proof {
		unusedProcess = max(unusedProcess, op.Process+1)
	}

	var ops []history.Pair
	for _, op := range proof {
		sawWrite := op.OnlyReads() && op.End > write.Index && history.Identity(op.Output) == history.Identity(write.Input)
		if sawWrite && op.Index != observer.Index {
			continue
		}
		if op.Index == write.Index {
			op.Outcome = history.Info
			op.Output = nil
			op.Revision = 0
			op.Process = unusedProcess // an indeterminate operation is the last of its process
		}
		ops = append(ops, op)
	}
	return ops
}
