package runner

import (
	"context"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/series/pool"
)

// Build returns the servers of a test, and shows the progress if they have to be built.
func (r *Runner) Build(ctx context.Context, test harness.Test) (harness.Servers, error) {
	stop := r.Display.FollowBuild(&test)
	defer stop()
	return harness.Build(ctx, test)
}

// buildJob builds the servers of a job in this process, so that all runs of a command use the same executables even if their source
// is edited meanwhile.
func (r *Runner) buildJob(ctx context.Context, job *pool.Job, progress BatchDisplay) error {
	target, _ := r.Parts.TargetOf(job.Plan)
	if _, builds := target.(harness.Builder); !builds && job.Plan.Runtime == harness.VirtualRuntime { // others may need the node program
		return nil
	}
	run, err := r.Resolve(job.Plan)
	if err != nil {
		return nil // the run reports it
	}

	reported := false
	run.Test.Watch = func(s harness.Status) {
		reported = true
		job.Enter(harness.PhaseBuild)
		progress.Building(s.PhaseDetail)
	}
	job.Servers, err = harness.Build(ctx, run.Test)
	if reported {
		job.Enter(harness.PhaseStart)
		progress.Building("")
	}
	return err
}
