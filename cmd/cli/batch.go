package cli

import (
	"context"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/cmd/cli/internal/runner"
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

// batch executes jobs as [runner.Runner.Batch] does, and displays the progress. Anything that next and done write to a.stderr
// appears above the progress display.
func (a *app) batch(ctx context.Context, o batchOptions, next func() (pool.Job, bool), done func(pool.Result)) error {
	if a.soFar == nil {
		a.soFar = &soFar{view: a.newLiveView(), began: time.Now()}
	}
	stderr := a.stderr
	a.stderr = a.soFar.view
	defer func() {
		a.soFar.view.Clear()
		a.stderr = stderr
	}()

	options := runner.BatchOptions{Out: o.out, Jobs: o.jobs, Progress: batchDisplay{a.soFar, ctx, o}}
	return a.runner().Batch(ctx, options, next, func(result pool.Result) {
		a.soFar.add(result)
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
			res, err := a.runner().Serve(c.Context(), os.Stdin, a.stdout)
			if err != nil {
				return err
			}
			a.exit = exitCode(res)
			return nil
		},
	}
}
