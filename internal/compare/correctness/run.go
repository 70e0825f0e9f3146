package correctness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/report/runcount"
)

// Kind says what a run tests. Its values are stored, as those of report.Trial.
type Kind string

// The kinds of run.
const (
	OwnFaults        Kind = "" // the comparison's own faults, which are usually partitions
	Restart          Kind = "a leader restart"
	PowerLoss        Kind = "power loss"
	ClockSkew        Kind = "clock skew"
	HungDisk         Kind = "a hung disk"
	PartialPartition Kind = "a partial partition"
	VendorTimeouts   Kind = "the vendor's timeouts"
	IdleAfterHeal    Kind = "no load after the heal"
	FlatOut          Kind = "maximum load"
	Swarm            Kind = "a simulated swarm"
)

// Kinds has every kind, in the order of a comparison's columns.
var Kinds = []Kind{OwnFaults, Restart, PowerLoss, ClockSkew, HungDisk, PartialPartition, VendorTimeouts, IdleAfterHeal, FlatOut, Swarm}

// IsFault reports whether the runs test the requirements under one kind of fault. A setting has no verdict unless one of them is
// conclusive. The other kinds measure or search, and affect the verdict only with what they find.
func (k Kind) IsFault() bool {
	return k == OwnFaults || k == Restart || k == PowerLoss || k == ClockSkew
}

// HasOwnFaults reports whether the runs have the comparison's own faults, though perhaps with other timeouts or a shorter load.
func (k Kind) HasOwnFaults() bool { return k == OwnFaults || k == VendorTimeouts || k == IdleAfterHeal }

// IsLasting reports whether the runs have a fault that lasts much longer than a failover.
func (k Kind) IsLasting() bool { return k == HungDisk || k == PartialPartition }

// Run is the outcome of one run.
type Run struct {
	Kind      Kind
	Results   harness.Results
	Folder    string
	IsPartial bool // it ended early or had none of its faults, so it can only refute
	Lost      int  // acknowledged writes
	AtLeast   bool // there may be more than Lost
}

// CanPass reports whether the run counts in favor of its setting, unless it has a violation. An additional run is usually alone in its
// cell, so it must have checked every requirement.
func (run Run) CanPass() bool {
	for _, s := range standings(run.Results) {
		if s == NeedUnchecked && run.Kind != OwnFaults {
			return false
		}
	}
	return run.Results.IsConclusive() && !run.IsPartial
}

// Violates reports whether the run is a counterexample to its own requirements.
func (run Run) Violates() bool {
	anomaly := run.worstAnomaly(requiredOf(run))
	return anomaly != nil && anomaly.IsViolation()
}

// requiredOf returns the guarantees that some runs were held to.
func requiredOf(runs ...Run) (required []harness.Guarantee) {
	for _, run := range runs {
		for _, g := range run.Results.Require.Guarantees {
			if g != harness.Nothing && !slices.Contains(required, g) {
				required = append(required, g)
			}
		}
	}
	return required
}

// suspectCauses are those of inconclusive runs that may contain a violation.
var suspectCauses = []cause.Cause{cause.Unconfirmed, cause.Undecided, cause.NoRecovery}

// IsSuspect reports whether an inconclusive run may contain a violation. A swarm may leave a cluster that needs an operator, which says
// nothing about the requirements.
func (run Run) IsSuspect() bool {
	first := runcount.CauseOf(run.Results)
	if run.Kind == FlatOut || run.Kind == Swarm && first == cause.NoRecovery {
		return false
	}
	return slices.Contains(suspectCauses, first)
}

// Severity returns the keys by which runs are ordered from the best to the worst.
func (run Run) Severity() []int {
	r := run.Results
	brokenPromise, wrong := 0, 0
	for _, f := range r.Findings {
		wrong += f.Count
		if f.Promised {
			brokenPromise = 1
		}
	}
	return []int{brokenPromise, run.Lost, len(r.Findings), wrong}
}
