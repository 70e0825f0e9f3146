package repro

import (
	"context"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// BisectPlan looks for a violation in the runs of "run --runs". Unlike "repro --bisect", it needs no recorded run, so its
// command line works in any clone.
func (rp *Repeater) BisectPlan(ctx context.Context, given plans.Plan, options Options) (exit int, err error) {
	series, err := rp.Runner.Series(given)
	if err == nil && options.Runs == 1 { // without --runs, the command is a single run and not a search
		series, err = rp.Runner.Series(series.Plan)
	}
	if err != nil {
		return 0, err
	}

	options.Bisect = true
	options.otherSeeds = true
	anomaly := nights.Identity(options.Violation).Kind()
	sought := KnownViolation{Name: series.Plan.Target, Plan: series.Plan, Want: nights.Fingerprint{Anomaly: anomaly}}
	if anomaly != options.Violation {
		sought.Identity = nights.Identity(options.Violation)
	}
	rep := &repetition{Repeater: rp, KnownViolation: sought, Options: options, series: series}
	if rep.servers, err = rp.Runner.Build(ctx, series.Test); err != nil {
		return 0, err
	}
	return rep.repeat(ctx)
}

// bisected returns the exit code for git bisect run.
func (t *recurrence) bisected(runs int) int {
	switch {
	case t.rate.Hits > 0:
		return exitcode.Violation
	case t.rate.Runs < runs, t.tally.Has(cause.Unconfirmed): // the finding may be the violation
		return exitcode.SkipCommit
	}
	return exitcode.Valid
}
