package cli

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/console"
	"github.com/capsize-dev/capsize/cmd/cli/internal/repro"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

const whyHelp = `why finds out what the violation in a simulated run's headline needs: which
faults, which messages between the nodes, and from which moment it is likely.

The evidence consists of futures. A future is a replay that is identical to the
run up to some moment, and uses other random numbers from then on. It fails if
it has the same violation. why compares futures with and without each fault, and
withholds messages to see which of them must arrive.

why adds a sequence diagram to the run's report.html. It also writes why.json,
and messages.jsonl, which lists every message between two nodes. A zip is first
extracted to the --out directory.

Exit codes:

  0    the violation was analyzed
  2    usage error
  3    the replay did not match the run, or the time budget ran out
  4    the replays failed
  130  interrupted`

func (a *app) whyCommand() *cobra.Command {
	var o output
	var request investigate.Request
	var options investigate.WhyOptions
	c := &cobra.Command{
		Use:   "why RUN",
		Short: "find the faults and messages that a simulated violation needs",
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
	c.Flags().IntVar(&options.Futures, "futures", investigate.DefaultFutures,
		"maximum number of futures for each question; more futures give surer answers, and 0 only records the messages and draws the diagram")
	c.Flags().DurationVar(&options.Budget, "budget", 10*time.Minute, "time budget for the futures")
	c.Flags().StringVar(&request.Violation, "violation", "",
		`name of the violation to explain, such as "stale read" (default: that of the run's headline)`)
	c.Flags().IntVar(&request.Jobs, "jobs", 0, "number of concurrent replays (default: one for each processor)")
	return c
}

func (a *app) why(ctx context.Context, ref string, o output, request investigate.Request) error {
	run, err := a.repeater.SimulatedRun(ref, o.out, "capsize why")
	if err == nil {
		err = a.repeater.Extract(&run, o.out)
	}
	if err != nil {
		return err
	}
	response, err := a.repeater.Investigate(ctx, run, request)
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

	res, err := a.records.ResultsOf(context.WithoutCancel(ctx), run.Folder)
	if err == nil {
		err = report.Write(res)
	}
	a.Warn(err)

	if o.json {
		return a.PrintJSON(e)
	}
	printExplanation(a.Stdout, e, res, run)
	if a.exit == ExitUnknown {
		printNeededBudget(a.Stdout, e, run.Command("why"), request)
	}
	return nil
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
	fmt.Fprintf(w, "  needs     about %s for %s:\n", plans.Short(needed), harness.Counted(replays, "replay"))
	fmt.Fprintf(w, "            %s\n", again.With("budget", plans.Short(needed)).Typed())
}

// whyLabelWidth is the width of the first column of an explanation.
const whyLabelWidth = 12

func printExplanation(w io.Writer, e *why.Explanation, res harness.Results, run repro.SimulatedRun) {
	v := e.Violation
	headline := v.Finding.Name + " at " + harness.At(v.At)
	if example := report.Example(res, v.Finding); !strings.EqualFold(example, v.Finding.Name) {
		headline += ": " + example
	}
	fmt.Fprintln(w, console.Hanging("✗ ", console.OneLine(headline), console.Width(w)))
	fmt.Fprintln(w)
	printConclusions(w, "faults", e.FaultConclusions())
	printConclusions(w, "moment", e.MomentConclusions())
	printConclusions(w, "messages", e.MessageConclusions())

	basis := harness.Counted(e.Replays, "replay") + ". " + why.Legend
	switch {
	case e.Futures == 0:
		basis = harness.Counted(e.Diagram.Recorded, "message") + " in a replay with an identical history; no futures were run"
	case e.Incomplete:
		basis = "incomplete: interrupted, or stopped by --budget, after " + harness.Counted(e.Replays, "replay")
	}
	fmt.Fprintln(w, console.Hanging("  evidence  ", basis, console.Width(w)))

	fmt.Fprintf(w, "  diagram   %s\n", shell.Path(run.Folder.Path(store.ReportFile)))
	fmt.Fprintf(w, "  debug     %s\n", e.AtDecision(run.Command("debug")).Typed())
	if e.Moment != nil {
		fmt.Fprintf(w, "  test fix  %s\n", run.Command("repro").Enable("futures").Typed())
	}
}

func printConclusions(w io.Writer, label string, conclusions []why.Conclusion) {
	for _, c := range conclusions {
		lead := fmt.Sprintf("  %-*s", whyLabelWidth-2, label)
		label = ""
		if c.Time != "" {
			lead += c.Time + "  "
		}

		fmt.Fprintln(w, console.Hanging(lead, console.OneLine(c.Text), console.Width(w)))
		if c.Evidence != "" {
			fmt.Fprintln(w, console.Hanging(strings.Repeat(" ", whyLabelWidth+2), c.Evidence, console.Width(w)))
		}
	}
}
