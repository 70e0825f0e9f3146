package cli

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/harness"
)

// batchOptions configures a batch and its progress display.
type batchOptions struct {
	out   string    // the parent of the run directories
	jobs  int       // the number of concurrent runs; 0 adapts it to the host
	runs  int       // the number of runs in all batches of the command, or 0 if that is unknown
	until time.Time // the end of the command's time budget, if it has one
	// progress replaces the count of violations and the estimate from the average run. It may be nil.
	progress func() progress
}

// batch executes jobs as [pool.Pool.Run] does, and displays the progress. Anything that next and done write to a.stderr
// appears above the progress display.
func (a *app) batch(ctx context.Context, o batchOptions, next func() (pool.Job, bool), done func(pool.Result)) error {
	progress, stop := a.follow()
	defer stop()

	p := pool.Pool{
		Jobs: o.jobs,
		Execute: func(ctx context.Context, job pool.Job) pool.Result {
			job.Checkout = a.project.checkoutOf(job.Plan)
			if failed := a.buildJob(ctx, &job, progress); failed != nil {
				return *failed
			}
			// A simulation already runs in a child process, so it needs no worker.
			if job.Plan.Runtime == harness.VirtualRuntime {
				return a.runHere(ctx, o.out, job)
			}
			return pool.RunInWorker(ctx, o.out, job)
		},
		OnWait:      func() { progress.show(ctx, o) },
		OnInterrupt: func() { fmt.Fprintln(a.stderr, "! "+interruptedText) },
	}
	return p.Run(ctx, next, func(result pool.Result) {
		progress.add(result)
		done(result)
	})
}

// jobCommand returns the hidden command that the worker processes of a batch run.
func (a *app) jobCommand() *cobra.Command {
	return &cobra.Command{
		Use:    pool.WorkerCommand,
		Hidden: true,
		Args:   cobra.ArbitraryArgs, // the job's name, which only labels the process
		RunE: func(c *cobra.Command, _ []string) error {
			a.inBatch = true
			res, err := pool.Serve(c.Context(), os.Stdin, a.stdout, a.runJob)
			if err != nil {
				return err
			}
			a.exit = exitCode(res)
			return nil
		},
	}
}
