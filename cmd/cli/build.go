package cli

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
)

// build returns the servers of a test, and shows the progress if they have to be built.
func (a *app) build(ctx context.Context, test harness.Test) (harness.Servers, error) {
	view := a.newLiveView()
	defer view.Clear()
	test.Watch = func(s harness.Status) { view.Show(progress{done: s.PhaseDetail}) }
	return harness.Build(ctx, test)
}

// buildPlan is build for a plan. It also refuses a plan that no run could use.
func (a *app) buildPlan(ctx context.Context, p plans.Plan) (harness.Servers, error) {
	test, _, err := a.resolve(p)
	if err != nil {
		return nil, err
	}
	return a.build(ctx, test)
}

// buildJob builds the servers of a job in this process, so that all runs of a command use the same executables even if their source
// is edited meanwhile. If the build fails, buildJob returns the job's result.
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
		job.Enter(harness.PhaseBuild)
		progress.building.Store(&s.PhaseDetail)
	}
	job.Servers, err = harness.Build(ctx, test)
	if reported {
		job.Enter(harness.PhaseStart)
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

// buildsOf identifies built servers in a few characters each, as in "build 0123456789" or "app build 0123456789, db build 9876543210".
func buildsOf(servers harness.Servers) string {
	var builds []string
	for _, role := range slices.Sorted(maps.Keys(servers)) {
		hash := servers[role].SHA256
		builds = append(builds, strings.TrimSpace(role+" build "+hash[:min(len(hash), 10)]))
	}
	return strings.Join(builds, ", ")
}
