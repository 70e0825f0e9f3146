package workloads

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// declaredChecker adds the accesses to the checker of a datatype that has no sequential specification.
type declaredChecker struct {
	harness.Checker
	accesses history.Accesses
}

// Accesses declares what the operations do: see [harness.AccessesOf].
func (c declaredChecker) Accesses() history.Accesses { return c.accesses }

// Convergence implements [harness.Replicated].
func (c declaredChecker) Convergence() harness.Checker { return consistency.Convergence(c.Checker) }
