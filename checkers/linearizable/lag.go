package linearizable

import (
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Lags implements [harness.LagChecker]. A queue lags while it owes an element; an object without reads, such as a lock, never does.
func (c checker) Lags(h history.History) bool {
	if replicas, ok := c.Convergence().(consistency.LagChecker); ok {
		return replicas.Lags(h)
	}
	if !c.spec.isQueue() {
		return false
	}

	keys, err := byKey(c.spec, h)
	if err != nil {
		return false // Check reports the error
	}
	for key := range keys.keys {
		if c.spec.overdue(keys.possibleOperations(key)) != nil {
			return true
		}
	}
	return false
}

// MayBeDelay reports whether writes that become visible late, and in any order, can cause the anomaly with a name.
func (c checker) MayBeDelay(anomaly string) bool {
	switch anomaly {
	case StaleRead, DirtyRead, MissedOwnWrite, NonMonotonicRead, CountDown, FalseEmpty, SpuriousFailure, Reordered, IncompatibleOrders,
		CausalityViolation, PhantomIncrement, NonSequential, NonLinearizable:
		return c.spec.isQueue() || c.Convergence() != nil // a lock has no final state that could have caught up
	}
	return false
}
