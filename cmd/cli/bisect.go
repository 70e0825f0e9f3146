package cli

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/exitcode"
)

// bisectPlan looks for a violation with consecutive seeds of a plan. Unlike "repro --bisect", it needs no recorded run, so its
// command line works in any clone.
func (a *app) bisectPlan(ctx context.Context, given plans.Plan, options repro) error {
	_, p, err := a.resolve(given)
	if err != nil {
		return err
	}
	sought := knownViolation{name: p.Target, plan: p, want: nights.Fingerprint{Anomaly: options.violation}}
	if p.IsSwarm() { // each seed chooses what the user has left open
		given.Seed = p.Seed
		given.Runtime = p.Runtime
		sought.plan = given
	}

	options.bisect = true
	options.otherSeeds = true
	rep := &repetition{app: a, knownViolation: sought, repro: options}
	if rep.servers, err = a.buildPlan(ctx, p); err != nil {
		return err
	}
	return rep.repeat(ctx)
}

// bisected returns the exit code for git bisect run.
func (t *recurrence) bisected(runs int) int {
	switch {
	case t.rate.Hits > 0:
		return ExitViolation
	case t.rate.Runs < runs:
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
	advise(a.stderr, "! %s\n  exit %d\n", report.Printable(err.Error()), exitcode.SkipCommit)
	a.exit = exitcode.SkipCommit
	return nil
}
