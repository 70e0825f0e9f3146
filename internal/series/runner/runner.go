// Package runner turns plans into runs, for every command that makes any.
//
// [Runner.Prepare] runs the build script of a plan and inspects its Compose project, [Runner.Resolve] converts the plan to a test, and [Runner.Run] performs that test
// while the user watches. A command that makes many runs takes their plans from a [Series], which decides what each seed means, and
// passes them to [Runner.Batch]. The command decides only when to stop, and what to print.
package runner

import (
	"context"
	"errors"
	"os"
	"syscall"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Runner performs the runs of one command. Parts and Display are required.
type Runner struct {
	Parts   plans.Parts
	Display Display

	project     project
	inspections map[string]plans.Inspection // by the keys that describe the server
}

// Resolved is a plan that is ready to run.
type Resolved struct {
	Test    harness.Test
	Plan    plans.Plan      // complete
	Command cmdline.Command // repeats the run
}

// Resolve completes a plan, and converts it to a test.
func (r *Runner) Resolve(given plans.Plan) (Resolved, error) {
	test, complete, usual, err := r.Parts.Resolve(given)
	if err != nil {
		return Resolved{}, err
	}
	command := planflags.Command(complete, usual)
	test.Repro = command.String()
	test.Checkout = r.project.checkoutOf(complete)
	test.Argv = os.Args
	return Resolved{Test: test, Plan: complete, Command: command}, nil
}

// Run performs one run while the user watches, in a new directory below out. It writes the reports and the plan there. An error means
// that the harness failed.
func (r *Runner) Run(ctx context.Context, run Resolved, out string) (res harness.Results, err error) {
	run.Test.Out = out
	run.Test.Budget = consistency.CheckOptionsOf(ctx).Budget
	if run.Test.Runtime == harness.VirtualRuntime {
		if run.Test.Servers, err = r.Build(ctx, run.Test); err != nil {
			return res, err
		}
	} else {
		run.Test.Preview = true
	}

	res, err = r.follow(ctx, run)
	if isRecorded(&res, err) {
		r.save(run, res)
	}
	return res, err
}

// save adds the reports and the plan to the directory of a run.
func (r *Runner) save(run Resolved, res harness.Results) {
	r.Display.Warn(runreport.Write(res))
	r.Display.Warn(r.Parts.Record(run.Plan, res))
}

// follow executes a run and displays it.
func (r *Runner) follow(ctx context.Context, run Resolved) (harness.Results, error) {
	ctx, stop := r.Display.FollowRun(ctx, &run.Test)
	defer stop()
	return execute(ctx, run)
}

func execute(ctx context.Context, run Resolved) (harness.Results, error) {
	if run.Test.Runtime != harness.VirtualRuntime {
		return harness.Run(ctx, run.Test)
	}
	child, err := run.VirtualChild()
	if err != nil {
		return harness.Results{}, err
	}
	return virtualtime.Run(ctx, run.Test, child)
}

// isRecorded reports whether a run has left a directory to which its reports and its plan can be added. If the disk is full, it says so
// in the results.
func isRecorded(res *harness.Results, err error) bool {
	if errors.Is(err, syscall.ENOSPC) {
		res.Error = runreport.DiskFull
		res.ErrorKind = record.ErrorDiskFull
		res.Notes = nil
		return false
	}
	return res.Dir != "" && !errors.Is(err, harness.ErrRefused)
}
