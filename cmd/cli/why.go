package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

const whyHelp = `why finds the cause of the violation in a run's headline. It says what had
changed in each service, from which moment the violation is likely, and which
faults and messages it needs. It prints each answer as soon as it has it. The
first look takes one replay for each fault, and later answers refine it.
Replays with another violation, or a proof of another shape, do not count.

If the run was not simulated, why first searches for the same violation in
simulation. It then replays that run with and without each fault, and withholds
messages to see which of them must arrive. It skips the messages of an
application and of a failed recovery, which no single message explains.

--full adds the evidence, which consists of futures. A future is a replay that
is identical to the run up to some moment, and uses other random numbers from
then on. It fails if it has the same violation.

why adds a sequence diagram to the simulated run's report.html. It also writes
why.json, and messages.jsonl, which lists every message between two nodes. A zip
is first extracted to the --out directory.

Exit codes:

  0    the violation was analyzed
  2    usage error
  3    the violation did not occur in simulation, the replay did not match the
       run, or the time budget ran out
  4    the replays failed
  130  interrupted`

func (a *app) whyCommand() *cobra.Command {
	var o output
	var request investigate.Request
	var options investigate.WhyOptions
	c := &cobra.Command{
		Use:   "why RUN",
		Short: "find the cause of a violation",
		Long:  whyHelp,
		Example: `  capsize why latest-failed
  capsize why latest-failed --futures 30 --violation "lost write"
  capsize why latest-failed --futures 0`,
		Args: takes(1, 1, "takes one run", "latest-failed"),
		RunE: func(c *cobra.Command, args []string) error {
			switch {
			case options.Futures < 0 || options.Futures > 0 && options.Futures < investigate.MinFutures || options.Futures > why.MaxFutures:
				return advice.Refuse("invalid --futures %d: must be 0, or from %d to %d", options.Futures, investigate.MinFutures, why.MaxFutures)
			case options.Budget <= 0 || request.Jobs < 0:
				return advice.Refuse("--budget must be a positive duration such as 10m, and --jobs cannot be negative")
			}
			request.Why = &options
			return a.why(c.Context(), args[0], o, request)
		},
		ValidArgsFunction: a.completeRuns(&o),
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, outUsage)
	c.Flags().BoolVar(&o.json, "json", false, "print the explanation as JSON (the format of why.json) instead of text")
	c.Flags().BoolVar(&o.full, "full", false, "print the evidence for each answer")
	c.Flags().IntVar(&options.Futures, "futures", investigate.DefaultFutures,
		"maximum number of futures for each question; more futures give surer answers, and 0 only records the messages and draws the diagram")
	c.Flags().DurationVar(&options.Budget, "budget", 10*time.Minute, "time budget for the futures, and as much again for a search in simulation")
	c.Flags().StringVar(&request.Violation, "violation", "",
		`name of the violation to explain, such as "stale read" (default: that of the run's headline)`)
	c.Flags().IntVar(&request.Jobs, "jobs", 0, "number of concurrent replays (default: one for each processor)")
	return c
}

func (a *app) why(ctx context.Context, ref string, o output, request investigate.Request) error {
	screen := &whyScreen{w: a.Stdout, isFull: o.full}
	if o.json {
		screen.w = io.Discard
	}
	if a.repeater.NeedsSearch(ref, o.out) {
		found, err := a.findInSimulation(ctx, ref, o, request, screen)
		if err != nil || found.Dir == "" {
			return err
		}
		ref = found.Dir
		request.Violation = found.Anomaly
	}

	run, err := a.repeater.SimulatedRun(ref, o.out, "capsize why")
	if err == nil {
		err = a.repeater.Extract(&run, o.out)
	}
	if err != nil {
		return err
	}
	res, resultsErr := a.records.ResultsOf(ctx, run.Folder)
	response, err := a.repeater.InvestigateAloud(ctx, run, request, func(answer investigate.Answer) { screen.answer(answer, res) })
	if err != nil {
		return err
	}

	e := response.Why
	switch {
	case ctx.Err() != nil:
		a.exit = ExitInterrupted
	case e.Incomplete:
		a.exit = ExitUnknown
	}
	if resultsErr == nil {
		resultsErr = runreport.Write(res)
	}
	a.Warn(resultsErr)

	if o.json {
		return a.PrintJSON(e)
	}
	screen.ending(e, run)
	if a.exit == ExitUnknown {
		printNeededBudget(a.Stdout, e, run.Command("why"), request)
	}
	return nil
}

// findInSimulation first prints what a real run shows by itself. It sets the exit code if the search finds nothing.
func (a *app) findInSimulation(ctx context.Context, ref string, o output, request investigate.Request, screen *whyScreen) (repro.Found, error) {
	v, err := a.repeater.KnownViolation(ctx, ref, o.out)
	if err == nil {
		err = v.LookFor(request.Violation)
	}
	if err != nil {
		return repro.Found{}, err
	}
	finding := v.Results.Findings[0]
	screen.beginning(finding, cmp.Or(finding.At, time.Duration(v.Results.DurationMS)*time.Millisecond), v.Results)

	options := repro.Options{Out: o.out, Jobs: request.Jobs, Violation: request.Violation}
	w := a.Stdout
	if o.json {
		w = a.Stderr
	}
	found, err := a.repeater.FindInSimulation(ctx, w, ref, options, time.Now().Add(request.Why.Budget))
	switch {
	case ctx.Err() != nil:
		a.exit = ExitInterrupted
		return repro.Found{}, nil
	case found.Dir == "":
		a.exit = ExitUnknown
	default:
		screen.row("replay", fmt.Sprintf("the same violation occurs in simulation with seed %d; the times below are from that run", found.Seed))
	}
	return found, err
}

// printNeededBudget says how long an analysis takes whose budget has run out.
func printNeededBudget(w io.Writer, e *why.Explanation, again cmdline.Command, request investigate.Request) {
	replays := max(investigate.ExpectedReplays(e), 2*e.Replays)
	needed := roundedBudget(request.Why.Budget / time.Duration(max(e.Replays, 1)) * time.Duration(replays))
	if e.Futures != investigate.DefaultFutures {
		again = again.With("futures", e.Futures)
	}
	if request.Violation != "" {
		again = again.With("violation", request.Violation)
	}
	fmt.Fprintf(w, "  needs      about %s for %s:\n", plans.Short(needed), prose.Counted(replays, "replay"))
	fmt.Fprintf(w, "             %s\n", again.With("budget", plans.Short(needed)).Typed())
}
