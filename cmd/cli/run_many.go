package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
)

// runMany makes runs with one seed after the other. It says what they found together, and shows the first one that
// found a violation, or else the worst.
func (a *app) runMany(ctx context.Context, series runner.Series, runs, jobs int, o output) error {
	if _, err := a.runner.Build(ctx, series.Test); err != nil { // or else each run would report the error
		return err
	}

	p := series.Plan
	all := seriesreport.Runs{Target: p.Target, Wanted: runs, Virtual: p.Runtime == harness.VirtualRuntime, Accepted: series.Accepted}
	sums := newTotals(runs)
	made := 0
	next := func() (pool.Job, bool) {
		if p.FailFast && all.HasViolation() {
			all.Wanted = made
		}
		if made == all.Wanted || all.Count(ExitUsage) > 0 {
			return pool.Job{}, false
		}
		q := series.Nth(made)
		q.FailFast = q.FailFast && len(series.Accepted) == 0 // an accepted failure must not end a run before another one shows
		made++
		return pool.Job{Name: fmt.Sprintf("%s with seed %d", p.Target, *q.Seed), Plan: q, SkipReports: all.Virtual}, true
	}
	options := runner.BatchOptions{Out: o.out, Runs: runs, Jobs: jobs}
	if all.Virtual && jobs == 0 {
		options.Jobs = runtime.GOMAXPROCS(0) // they never wait
	}
	err := a.runner.Batch(ctx, options, next, func(e pool.Result) {
		sums.add(e)
		needless := all.Add(seriesreport.Run{Seed: *e.Plan.Seed, Results: e.Results, Exit: e.Exit, Err: e.Err})
		a.Warn(os.RemoveAll(needless.Results.Dir))

		// Rendering the reports takes a large part of a simulated run's time, and most runs repeat a known outcome.
		isKept := e.Results.Dir != "" && e.Results.Dir != needless.Results.Dir
		if e.SkipReports && isKept && e.Exit != ExitValid && e.Results.ErrorKind != record.ErrorDiskFull {
			a.Warn(runreport.Write(e.Results))
		}
	})
	return a.presentMany(ctx, &all, sums, series, o, err)
}

// presentMany sets the exit code of many runs, and prints their results. err is the error of an interrupted batch.
func (a *app) presentMany(ctx context.Context, all *seriesreport.Runs, sums *totals, series runner.Series, o output, err error) error {
	kept := all.Kept()
	if len(kept) == 0 {
		a.exit = ExitInterrupted
		return err
	}
	worst := kept[0]
	if last := kept[len(kept)-1]; last.Exit == ExitInterrupted && len(kept) > 1 {
		a.Warn(os.RemoveAll(last.Results.Dir))
	}
	a.exit = all.Exit()
	if err != nil {
		a.exit = ExitInterrupted
	}
	if worst.Exit == ExitUsage && worst.Err != nil { // a worker passes on only the message of its refusal
		return advice.Refuse("%v", worst.Err)
	}
	if worst.Results.Dir == "" {
		if sums.Completed > 1 { // the error is that of one run
			fmt.Fprintf(a.Stderr, "%s\n", layout.Printable(all.String()))
		}
		return cmp.Or(worst.Err, err)
	}
	if worst.Exit != ExitInterrupted && worst.Results.ErrorKind != record.ErrorDiskFull {
		a.Warn(all.Write())
	}
	a.Warn(store.Folder{Dir: worst.Results.Dir}.Point(worst.Exit == ExitViolation))
	if o.json {
		return a.PrintJSON(resultsWithTotals{worst.Results, sums})
	}
	if worst.Exit == ExitInterrupted {
		return a.present(worst.Results, o)
	}
	switch {
	case all.OnlyAccepted():
		o.page = filepath.Join(worst.Results.Dir, store.ReportFile)
		err = nil
	case worst.Exit == ExitValid:
		err = runreport.Text(a.Stdout, figure.Input{Results: all.Together()}, a.textOptions(o))
	default:
		err = a.presentWorst(ctx, all, sums, series, o)
	}
	if err != nil || series.Plan.File == "" { // without a plan, there is nowhere to accept a failure
		return err
	}
	return all.AcceptedText(a.Stdout, a.textOptions(o))
}

// presentWorst prints the first run with the worst outcome, and the seeds of the others.
func (a *app) presentWorst(ctx context.Context, all *seriesreport.Runs, sums *totals, series runner.Series, o output) error {
	worst := all.Kept()[0]
	o.runs = all.String() + "\nThe first of these runs:"
	if all.Virtual && worst.Exit == ExitViolation && ctx.Err() == nil {
		o.runs = all.String() + "\n" + a.introduceSimulated(ctx, worst, series.WithSeed(worst.Seed))
	}
	o.seeds = sums.seedsWith(worst.Exit)
	return a.present(worst.Results, o)
}

// introduceSimulated returns the line before the first violation of a search, which says whether its seed repeats it.
func (a *app) introduceSimulated(ctx context.Context, run seriesreport.Run, p plans.Plan) string {
	history := "a different history"
	if a.repeats(ctx, run, p) {
		history = "the same history"
	}
	return "The first of these runs (repeating its seed gave " + history + "):"
}

// repeats reports whether a second simulation of a run has the same history. A supervised run has had one already.
func (a *app) repeats(ctx context.Context, run seriesreport.Run, p plans.Plan) bool {
	folder := store.Folder{Dir: run.Results.Dir}
	if info, err := harness.ReadInfo(folder.Dir); err == nil && info.Repeated && info.Divergence == "" {
		return true
	}

	again := a.runner.Simulate(ctx, pool.Job{Plan: p, SkipReports: true}, filepath.Dir(folder.Dir))
	isSame := repro.SameHistory(folder.Dir, again.Dir)
	if again.Dir != "" {
		a.Warn(errors.Join(os.RemoveAll(again.Dir), folder.Point(true)))
	}
	return isSame
}
