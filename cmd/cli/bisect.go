package cli

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// bisectPlan looks for a violation in the runs of "run --runs". Unlike "repro --bisect", it needs no recorded run, so its
// command line works in any clone.
func (a *app) bisectPlan(ctx context.Context, given plans.Plan, options repro) error {
	series, err := a.runner().Series(given)
	if err == nil && options.runs == 1 { // without --runs, the command is a single run and not a search
		series, err = a.runner().Series(series.Plan)
	}
	if err != nil {
		return err
	}

	options.bisect = true
	options.otherSeeds = true
	sought := knownViolation{name: series.Plan.Target, plan: series.Plan, want: nights.Fingerprint{Anomaly: options.violation}}
	rep := &repetition{app: a, knownViolation: sought, repro: options, series: series}
	if rep.servers, err = a.runner().Build(ctx, series.Test); err != nil {
		return err
	}
	return rep.repeat(ctx)
}

// bisected returns the exit code for git bisect run.
func (t *recurrence) bisected(runs int) int {
	switch {
	case t.rate.Hits > 0:
		return ExitViolation
	case t.rate.Runs < runs, t.tally.Has(runcount.Unconfirmed): // the finding may be the violation
		return exitcode.SkipCommit
	}
	return ExitValid
}

// skipCommit prints an error, and makes git bisect skip the commit. git would take the usual exit codes to mean that the commit is
// bad. An interrupt is returned, because its exit code ends the bisection.
func (a *app) skipCommit(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	a.printError(err, exitcode.SkipCommit)
	a.exit = exitcode.SkipCommit
	return nil
}
