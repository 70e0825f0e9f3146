package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/debug/shape"
	"github.com/capsize-dev/capsize/internal/debug/shrink"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

func (a *app) shrinkCommand() *cobra.Command {
	var dir, wanted string
	var budget time.Duration
	var jobs int
	c := &cobra.Command{
		Use:   "shrink RUN",
		Short: "find the smallest plan that reproduces a run's violation",
		Long: `shrink repeats a run with fewer faults, nodes, clients and keys, and with a
shorter time limit. A reduction is kept if the smaller plan reproduces the
violation about as often as before. Each candidate plan is run repeatedly until
a statistical test accepts or rejects it. The nodes, regions and tuning stay as
they are if your flags or your plan have set them.

Only the same bug counts: a crash with the same message and place, or an anomaly
with the same name and a proof of the same shape. A stale read of an old value
differs from one of no value, and a passing one from one that lasts until the
final reads. One run of each other violation is saved in others/.

The search begins with the faults that were injected up to the failure. For an
application, it reduces only the faults, and tries each candidate three times.
It is done when one fault is left, unless the run is a simulation of a Go server
or an in-process target, whose runs are fast.

If the run has stalls or other faults at call sites, shrink also removes call
sites, and lists the sites that remain.

shrink stops when the plan cannot be reduced further or the time budget runs
out. One run of the smallest plan is saved in the subdirectory run/ of the --out
directory. You can pass the saved run to capsize repro, capsize explain or
capsize export. The file run/witness.jsonl contains the counterexample: the few
operations that prove the violation. To resume after an interrupt or a crash,
run the same command again.

Last, shrink retells the faults and the counterexample as a scenario. If that
fails in the same way, its run is saved in the subdirectory scenario/. A run
that already has a scenario is shrunk by removing steps.

Exit codes:

  0    a plan that reproduces the violation was found
  2    usage error
  3    the violation did not recur, or not within the budget
  4    no run could be completed
  130  interrupted`,
		Example: `  capsize shrink latest-failed
  capsize shrink bug.zip --budget 30m --out small
  capsize explain small/run`,
		Args: takes(1, 1, "takes one run", "latest-failed"),
		RunE: func(c *cobra.Command, args []string) error {
			if budget <= 0 || jobs < 0 {
				return advice.Refuse("--budget must be a positive duration such as 10m, and --jobs cannot be negative")
			}
			return a.shrink(c.Context(), args[0], dir, wanted, budget, jobs)
		},
		ValidArgsFunction: a.completeRuns(&output{out: store.DefaultOut}),
	}
	c.Flags().StringVar(&dir, "out", "", "write the result to `DIR` (default: shrunk-XXXX, where XXXX is the end of the run's name)")
	c.Flags().DurationVar(&budget, "budget", 10*time.Minute, "time budget for the search")
	c.Flags().StringVar(&wanted, "violation", "", violationUsage)
	c.Flags().IntVar(&jobs, "jobs", 0, jobsUsage)
	return c
}

// witnessFile holds the counterexample, in the run directory of the smallest plan.
const witnessFile = "witness.jsonl"

func (a *app) shrink(ctx context.Context, ref, dir, wanted string, budget time.Duration, jobs int) error {
	v, err := a.repeater.KnownViolation(ctx, ref, store.DefaultOut)
	if err != nil {
		return err
	}
	if v.Want == (nights.Fingerprint{}) {
		refusal := advice.Refuse("%s is a plan, but shrink needs a recorded run with a violation", ref)
		return console.Suggest(refusal, cmdline.New("run", ref).Allowing(v.Plan.NeedsTrust()))
	}
	if err := v.LookFor(wanted); err != nil {
		return err
	}
	v.Narrow()
	defer a.repeater.Pin(ctx, v.Results.Dir, v.Plan)()

	// The server is built first, so that the build does not use up the budget.
	if v.Plan, err = a.runner.Prepare(ctx, v.Plan); err != nil {
		return err
	}
	original, err := a.runner.Resolve(v.Plan)
	if err != nil {
		return err
	}
	if _, err := a.runner.Build(ctx, original.Test); err != nil {
		return err
	}
	workload, _ := a.runner.Parts.Workload(v.Plan.WorkloadName()) // each run reports an unknown workload itself
	if dir == "" {
		dir = "shrunk-" + v.Results.Run[max(0, len(v.Results.Run)-4):]
	}

	explanation, _ := why.Read(store.Folder{Dir: v.Results.Dir}) // it only says what to try first

	info, err := harness.ReadInfo(v.Results.Dir)
	if err != nil {
		return err
	}

	began := time.Now()
	deadline := began.Add(budget)
	config := shrink.Config{
		Plan:            v.Plan,
		Results:         v.Results,
		MinClients:      workload.MinClients,
		NeedsNoFault:    explanation != nil && explanation.NeedsNoFault() && explanation.Violation.Finding.Name == v.Want.Anomaly,
		StopsAtOneFault: info.Runtime != harness.VirtualRuntime || info.Servers().AreSupervised(),
		Violation:       v.Shape.Name(v.Want.String()),
		Reproduces:      func(res harness.Results) bool { return v.IndexIn(res) >= 0 },
		Other: func(res harness.Results) string {
			if res.Verdict != v.Results.Verdict || len(res.Findings) == 0 { // an allowed anomaly is no news
				return ""
			}
			return shape.In(res).Of(res.Findings[0]).Name(res.Findings[0].Name)
		},
		Dir:      dir,
		Deadline: deadline,
		NthRun: func(p plans.Plan, n int) plans.Plan {
			series, err := a.runner.Series(p)
			if err != nil {
				return p // its run reports the error
			}
			return series.Nth(n)
		},
		RunBatch: func(ctx context.Context, out string, next func() (pool.Job, bool), done func(pool.Result)) error {
			return a.runner.Batch(ctx, runner.BatchOptions{Out: out, Jobs: jobs, Until: deadline}, next, done)
		},
		OnResume: func(runs int) {
			fmt.Fprintf(a.Stderr, "resuming after %s recorded in %s\n", prose.Counted(runs, "run"), dir)
		},
		OnTested: a.printCandidate,
	}
	result, err := shrink.Run(ctx, config)
	if err != nil {
		return err
	}
	resume := a.records.Replay("shrink", v.Name, v.Plan).With("out", dir)
	if wanted != "" {
		resume = resume.With("violation", wanted)
	}
	return shrinkOutcome{
		app: a, original: v, config: config, before: sizeAsRun(v), Result: result, took: time.Since(began),
		resume: resume,
	}.present(ctx)
}

// sizeAsRun describes a run with the faults that were injected, and if they were paced, until the last one ended. Its plan allows for more.
func sizeAsRun(v repro.KnownViolation) string {
	p := v.Plan
	injected := slices.DeleteFunc(slices.Clone(v.Results.Faults), func(f record.FaultResult) bool { return f.EndMS == nil && !f.TookEffect })
	p.Schedule = p.Schedule[:min(len(p.Schedule), len(injected))]
	if len(p.Schedule) > 0 && p.Schedule[0].Paced {
		last := injected[len(injected)-1]
		p.TimeLimit = time.Duration(*cmp.Or(last.EndMS, &last.StartMS)) * time.Millisecond
	}
	return p.Size()
}

// printCandidate prints one step of the search.
func (a *app) printCandidate(candidate plans.Smaller, rate stats.Rate, accepted bool) {
	mark := "-"
	if accepted {
		mark = "✓"
	}
	fmt.Fprintf(a.Stderr, "%s %-32s %2d of %2d runs  %s\n", mark, candidate.How, rate.Hits, rate.Runs, candidate.Size())
}

// shrinkOutcome is a finished search that is ready to be saved and printed.
type shrinkOutcome struct {
	shrink.Result
	app      *app
	original repro.KnownViolation
	config   shrink.Config
	scenario *shrink.Scenario // nil if none has shown the violation
	before   string           // the size of the original run
	took     time.Duration
	resume   cmdline.Command // continues the search, but lacks the budget
}

// present completes the run directory of the smallest plan, prints a summary and sets the exit code.
func (o shrinkOutcome) present(ctx context.Context) error {
	defer o.printOthers(ctx, o.app.Stdout)
	switch {
	case ctx.Err() != nil:
		o.app.exit = ExitInterrupted
	case o.Rate.Hits == 0:
		o.app.exit = ExitUnknown
	}

	if o.Rate.Hits == 0 && o.RunsLeft > 0 {
		fmt.Fprintf(o.app.Stdout, "? the budget ran out after %s, before any plan had shown the %s\n", prose.Counted(o.Runs, "run"), o.anomaly())
		o.printBudget(o.app.Stdout)
		return nil
	}
	if o.Rate.Hits == 0 {
		fmt.Fprintf(o.app.Stdout, "? the violation did not recur: %s found in %s\n", o.anomaly(), o.Rate)
		return nil
	}
	if err := o.save(ctx); err != nil {
		return err
	}
	o.printSummary(o.app.Stdout)
	return nil
}

// printOthers lists the different violations, each with a run of its own.
func (o shrinkOutcome) printOthers(ctx context.Context, w io.Writer) {
	if len(o.Others) > 0 {
		original := layout.Printable(o.original.Shape.Name(o.original.Anomaly()))
		text := "these were kept apart, because they differ from the " + original + ":"
		fmt.Fprintln(w, console.Hanging("! ", text, console.Width(w)))
	}
	for _, other := range o.Others {
		text := layout.Printable(other.Name) + ", in " + prose.Counted(other.Runs, "run")
		fmt.Fprintln(w, console.Hanging("  ", text, console.Width(w)))
		fmt.Fprintln(w, "    "+other.RunDir)

		// The commands in the reports name the run directory, which has moved.
		if res, err := o.app.records.ResultsOf(context.WithoutCancel(ctx), store.Folder{Dir: other.RunDir}); err == nil {
			o.app.Warn(runreport.Write(res))
		}
	}
}

// printBudget says how long the rest of an unfinished search takes. Without a run to judge by, it assumes that of the original.
func (o shrinkOutcome) printBudget(w io.Writer) {
	perRun := o.took / time.Duration(max(o.Runs, 1))
	if o.Runs == 0 {
		perRun = o.original.Plan.TimeLimit
	}
	needed := roundedBudget(perRun * time.Duration(o.RunsLeft))
	fmt.Fprintf(w, "  needs   about %s for %s of %s each:\n", plans.Short(needed), prose.Counted(o.RunsLeft, "more run"), prose.HowLong(perRun))
	fmt.Fprintf(w, "          %s\n", o.resume.With("budget", plans.Short(needed)).Typed())
}

func (o shrinkOutcome) anomaly() string { return layout.Printable(o.original.Anomaly()) }

// save adds the plan, the counterexample and new reports to the run directory of the smallest plan.
func (o *shrinkOutcome) save(ctx context.Context) error {
	folder := store.Folder{Dir: o.RunDir}
	again := cmdline.New("run", store.ReproFile).Allowing(o.Plan.NeedsTrust())
	comment := fmt.Sprintf("The smallest plan found that reproduces this violation: %s in %s.\n", o.anomaly(), o.Plan.Target) +
		fmt.Sprintf("The violation recurred in %s. To repeat it: %s", o.Rate, again.Typed())
	if err := o.Plan.Save(folder, comment); err != nil {
		return err
	}

	recorded, err := harness.Open(folder.Dir)
	if err != nil {
		return err
	}
	res, err := o.app.records.ResultsOf(ctx, folder)
	if err != nil {
		return err
	}
	i := o.original.IndexIn(res)
	counterexample, _ := records.WitnessOf(recorded.History, res.Findings[i:i+1])

	// An interrupted search still saves its result.
	err = replaceWith(context.WithoutCancel(ctx), folder.Path(witnessFile), func(w io.Writer) error {
		return history.Write(w, counterexample, history.FormatJSONL)
	})

	// The commands in the reports name the run directory, which has moved.
	o.app.Warn(runreport.Write(res))
	if err != nil {
		return err
	}
	o.scenario, err = shrink.Retell(ctx, o.config, o.Plan, recorded, res.Findings[i])
	if o.scenario == nil || err != nil {
		return err
	}
	res, err = o.app.records.ResultsOf(context.WithoutCancel(ctx), store.Folder{Dir: o.scenario.RunDir})
	if err == nil {
		o.app.Warn(runreport.Write(res))
	}
	return err
}

// printSteps lists the steps of a scenario, as far as they fit on a screen.
func printSteps(w io.Writer, steps plans.Steps) {
	const maxListed = 12
	label := "steps"
	for i, step := range steps {
		if i == maxListed && len(steps) > i+1 {
			fmt.Fprintf(w, "          … %s\n", prose.Counted(len(steps)-i, "more step"))
			return
		}
		fmt.Fprintf(w, "  %-7s %s\n", label, layout.Printable(step))
		label = ""
	}
}

func (o shrinkOutcome) printSummary(w io.Writer) {
	frequency := "in " + o.Rate.String()
	if o.Plan.Runtime == harness.VirtualRuntime {
		frequency = fmt.Sprintf("every time with seed %d", *o.Plan.Seed)
	}
	status := "the plan cannot be reduced further"
	if o.IsOneFault {
		status = "one fault is left"
	}
	if !o.Minimal {
		status = "run the same command again to continue shrinking"
	}
	if o.RunsLeft > 0 {
		status = "the budget ran out"
	}

	fmt.Fprintf(w, "✓ %s:\n", o.Plan.Size())
	fmt.Fprintf(w, "  the violation recurred %s: %s\n", frequency, o.anomaly())
	o.printFaults(w)
	printSteps(w, o.Plan.Scenario)
	o.printSites(w)
	fmt.Fprintf(w, "  before  %s\n", o.before)
	fmt.Fprintf(w, "  took    %s in %s; %s\n", prose.Counted(o.Runs, "run"), prose.HowLong(o.took), status)
	if o.RunsLeft > 0 {
		o.printBudget(w)
	}
	fmt.Fprintf(w, "  plan    %s\n", filepath.Join(o.RunDir, store.ReproFile))
	fmt.Fprintf(w, "  do      %s\n", cmdline.New("explain", o.RunDir).Typed())
	fmt.Fprintf(w, "          %s\n", o.app.records.Replay("export", o.RunDir, o.Plan).With("to", "gotest").Typed())
	if s := o.scenario; s != nil {
		fmt.Fprintf(w, "✓ as a scenario, it recurred in %s:\n", s.Rate)
		printSteps(w, s.Plan.Scenario)
		fmt.Fprintf(w, "  plan    %s\n", filepath.Join(s.RunDir, store.ReproFile))
	}
}

// printFaults lists the faults of a plan that has few.
func (o shrinkOutcome) printFaults(w io.Writer) {
	const maxListed = 4
	if len(o.Plan.Schedule) > maxListed {
		return
	}
	label := "faults"
	for _, line := range o.Plan.Schedule {
		start := "at " + prose.At(line.At)
		if line.When != "" {
			start = "when " + line.When
		}
		text := fmt.Sprintf("%s for %s, %s", faultname.WithoutSites(line.Fault), prose.HowLong(line.For), start)
		fmt.Fprintf(w, "  %-7s %s\n", label, layout.Printable(text))
		label = ""
	}
}

// printSites lists the call sites of the smallest plan. It calls a site needed only if the search is complete, because an unfinished
// search may have tried few seeds without the site, or none.
func (o shrinkOutcome) printSites(w io.Writer) {
	label := "sites"
	for _, site := range o.Sites {
		fmt.Fprintf(w, "  %-7s %s\n", label, layout.Printable(site.Name+" ("+strings.Join(site.Faults, ", ")+")"))
		label = ""

		if site.RunsWithout == 0 {
			continue
		}
		evidence := "the violation did not recur in " + prose.Counted(site.RunsWithout, "run") + " without it"
		if o.Minimal {
			evidence = "needed: " + evidence
		}
		fmt.Fprintf(w, "            %s\n", evidence)
	}

	if len(o.Sites) > 0 && !o.Minimal {
		fmt.Fprintln(w, "          the search is unfinished, so a listed site may not be needed")
	}
}
