package runner

import (
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

// Series is the runs of one plan with different seeds. It is the only place where a command may change the seed of a plan.
type Series struct {
	// Resolved is the plan as a single run would have it. Its seed is the first of the series, and is random if the plan has none.
	Resolved
	// Accepted has the failures that the plan accepts.
	Accepted nights.Accepted
	withSeed func(seed uint64) plans.Plan
}

// Series returns the series of a plan as the user gave it. See [plans.Parts.Seeds] for what a seed chooses.
func (r *Runner) Series(given plans.Plan) (Series, error) {
	run, err := r.Resolve(given)
	if err != nil {
		return Series{}, err
	}
	return Series{Resolved: run, Accepted: given.Accept, withSeed: r.Parts.Seeds(given, run.Plan)}, nil
}

// WithSeed returns the plan of the run that has a seed.
func (s Series) WithSeed(seed uint64) plans.Plan { return s.withSeed(seed) }

// Nth returns the plan of a run. The runs are counted from 0, and have consecutive seeds.
func (s Series) Nth(n int) plans.Plan { return s.withSeed(*s.Plan.Seed + uint64(n)) }

// HasSwarms reports whether the seeds choose the faults.
func (s Series) HasSwarms() bool {
	return s.Nth(0).IsSwarm() || s.Nth(1).IsSwarm() // only single seeds have the recommended faults
}
