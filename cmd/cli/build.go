package cli

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
)

// build returns the server of a test, and shows the progress if it has to be built.
func (a *app) build(ctx context.Context, test harness.Test) (harness.Executable, error) {
	view := a.newLiveView()
	defer view.Clear()
	test.Watch = func(s harness.Status) { view.Show(progress{done: s.PhaseDetail}) }
	return harness.Build(ctx, test)
}

// buildPlan is build for a plan. It also refuses a plan that no run could use.
func (a *app) buildPlan(ctx context.Context, p plans.Plan) (harness.Executable, error) {
	test, _, err := a.resolve(p)
	if err != nil {
		return harness.Executable{}, err
	}
	return a.build(ctx, test)
}

// buildJob builds the server of a job in this process, so that all runs of a command use the same executable even if its source is
// edited meanwhile. If the build fails, buildJob returns the job's result.
func (a *app) buildJob(ctx context.Context, job *pool.Job, progress *soFar) (failed *pool.Result) {
	target, _ := a.parts().TargetOf(job.Plan)
	if _, builds := target.(harness.Builder); !builds {
		return nil
	}
	test, _, err := a.resolve(job.Plan)
	if err != nil {
		return nil // the run reports it
	}

	reported := false
	test.Watch = func(s harness.Status) {
		reported = true
		progress.building.Store(&s.PhaseDetail)
	}
	job.Server, err = harness.Build(ctx, test)
	if reported {
		progress.building.Store(nil)
	}

	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return &pool.Result{Job: *job, Err: err, Exit: ExitInterrupted}
	case errors.Is(err, harness.ErrRefused):
		return &pool.Result{Job: *job, Err: err, Exit: ExitUsage}
	}
	return &pool.Result{Job: *job, Err: err, Exit: ExitEnvironment}
}
