package runner

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/simulation/coverage"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// BatchOptions configures a batch.
type BatchOptions struct {
	Out   string    // the parent of the run directories
	Jobs  int       // the number of concurrent runs; 0 adapts it to the host
	Runs  int       // the number of runs in all batches of the command, or 0 if that is unknown
	Until time.Time // the end of the command's time budget, if it has one
	// Progress replaces the count of violations and the estimate from the average run. It may be nil.
	Progress func() Progress
	// HasEnough is asked after each result. Once it is true, the runs in progress are canceled and discarded. It may be nil.
	HasEnough func() bool
	// Cutoff, unless it is zero, is when the runs in progress are canceled and discarded. No run starts after it.
	Cutoff time.Time
}

// Batch executes jobs as [pool.Pool.Run] does, and displays their progress.
func (r *Runner) Batch(ctx context.Context, o BatchOptions, next func() (pool.Job, bool), done func(pool.Result)) error {
	display := r.Display.FollowBatch(ctx, o)
	defer display.Stop()

	replays := newReplays()
	needed, discard := context.WithCancel(ctx)
	defer discard()
	if !o.Cutoff.IsZero() {
		defer time.AfterFunc(time.Until(o.Cutoff), discard).Stop()
	}
	nextNeeded := func() (pool.Job, bool) {
		if needed.Err() != nil {
			return pool.Job{}, false
		}
		return next()
	}
	perform := func(_ context.Context, job pool.Job) pool.Result {
		ctx := needed
		job.Checkout = r.project.checkoutOf(job.Plan)
		if err := r.buildJob(ctx, &job, display); err != nil {
			return pool.Result{Job: job, Err: err, Exit: exitOf(cmp.Or(ctx.Err(), err))}
		}
		// A simulation already runs in a child process, so it needs no worker.
		if job.Plan.Runtime == harness.VirtualRuntime {
			result := r.Simulate(replays.contextFor(ctx, job.Plan), job, o.Out)
			replays.count(result)
			return result
		}
		return pool.RunInWorker(ctx, o.Out, job)
	}
	p := pool.Pool{Jobs: o.Jobs, Execute: perform, OnWait: display.Waiting, OnInterrupt: display.Interrupted}
	return p.Run(ctx, nextNeeded, func(result pool.Result) {
		if needed.Err() != nil && ctx.Err() == nil {
			r.Display.Warn(os.RemoveAll(result.Dir))
			return
		}
		display.Ended(result)
		done(result)
		if o.HasEnough != nil && o.HasEnough() {
			discard()
		}
	})
}

// Simulate performs a job in virtual time without displaying it.
func (r *Runner) Simulate(ctx context.Context, job pool.Job, out string) pool.Result {
	memory.TuneGCForManyShortHistories()
	job.OnPhase = nil // the phases of a simulation say nothing about real time

	var res harness.Results
	samples := coverage.Samples{}
	run, err := r.resolveJob(ctx, job, out)
	if err == nil {
		res, err = execute(coverage.Collect(ctx, samples), run)
	}
	hasDirectory := isRecorded(&res, err)
	result := pool.Result{Job: job, Dir: res.Dir, Results: res, Exit: layout.OutcomeOf(res).Exit, Coverage: samples}
	if res.Dir == "" || errors.Is(err, harness.ErrRefused) {
		result.Err = err
		result.Exit = exitOf(err)
	}

	if hasDirectory && (result.Exit != exitcode.Valid || job.KeepValid) { // nobody reads the reports of a valid run in a search
		if !job.SkipReports {
			r.Display.Warn(runreport.Write(res))
		}
		r.Display.Warn(r.Parts.Record(run.Plan, res))
	}
	return result
}

// Serve makes this process a worker of a batch: see [pool.Serve].
func (r *Runner) Serve(ctx context.Context, stdin io.Reader, stdout io.Writer) (harness.Results, error) {
	return pool.Serve(ctx, stdin, stdout, func(ctx context.Context, job pool.Job, out string) (harness.Results, error) {
		run, err := r.resolveJob(ctx, job, out)
		if err != nil {
			return harness.Results{}, err
		}
		res, err := r.follow(ctx, run) // the parent quotes the end of the display if this process crashes
		if isRecorded(&res, err) {
			r.save(run, res)
		}
		return res, err
	})
}

func (r *Runner) resolveJob(ctx context.Context, job pool.Job, out string) (Resolved, error) {
	run, err := r.Resolve(job.Plan)
	run.Test.Out = out
	run.Test.Budget = consistency.CheckOptionsOf(ctx).Budget
	run.Test.Servers = job.Servers
	run.Test.Checkout = job.Checkout
	run.Test.Watch = job.WatchPhases()
	return run, err
}

// exitOf returns the exit code of a job that has no results.
func exitOf(err error) int {
	switch {
	case errors.Is(err, harness.ErrRefused):
		return exitcode.Usage
	case errors.Is(err, context.Canceled):
		return exitcode.Interrupted
	}
	return exitcode.Environment
}
