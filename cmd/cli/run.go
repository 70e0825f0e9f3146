package cli

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/series/runner"
)

const runHelp = `run starts a cluster, runs a workload while it injects faults, and checks the
history. It tests a built-in target, a Compose file, a plan, or the server whose
command follows "--". The default is capsize.yaml here, or else the target raft.`

func (a *app) runCommand() *cobra.Command {
	var p plans.Plan
	var o output
	var budget harness.Budget
	var memory int64
	var how judging
	var runs, jobs int
	var bisect string
	c := &cobra.Command{
		Use:   "run [TARGET|PLAN.yaml|COMPOSE.yaml] [-- COMMAND]",
		Short: "run a workload while injecting faults, then check the history",
		Long:  runHelp,
		Example: `  capsize run
  capsize run compose.yaml
  capsize run raft --workload append --nemesis partition:leader,kill --seed 7
  capsize run etcd@3.5.2 --runtime simulation --runs 100 --fail-fast
  capsize run --speaks http -- go run ./cmd/kv {others:{name}:8080}`,
		RunE: func(c *cobra.Command, args []string) (err error) {
			if bisect != "" {
				defer func() { err = a.skipCommit(err) }()
			}
			budget.Memory = memory << 20
			p, err := a.planOf(c, args, p)
			if err != nil {
				return err
			}
			ctx, err := how.within(c.Context())
			if err != nil {
				return err
			}
			if runs < 1 {
				return advice.Refuse("invalid --runs %d: must be at least 1", runs)
			}
			if jobs < 0 {
				return advice.Refuse("invalid --jobs %d: must not be negative", jobs).Try("--jobs 2, or remove the flag")
			}
			if bisect != "" && o.json {
				return advice.Refuse("--bisect and --json cannot be combined").Try("remove --json; the exit code is the result")
			}
			a.ErasesSummary = true
			if p, err = a.runner.Prepare(ctx, p); err != nil {
				return err
			}
			if slices.Contains(p.Inspected, "calls") && a.runner.StarterPlan(p) != nil {
				o.unplanned = p.Compose[0]
			}
			if p.File != "" && runs == 1 && c.ArgsLenAtDash() < 0 {
				o.rerun = typedCommand(c, args).Without("seed").Without("runs").String()
			}
			ctx = withBudget(ctx, budget)
			if bisect != "" {
				if p, err = a.runner.SizeFaultsOfBatch(ctx, p); err != nil {
					return err
				}
				a.exit, err = a.repeater.BisectPlan(ctx, p, repro.Options{Violation: bisect, Out: o.out, Runs: runs, Jobs: jobs})
				return err
			}
			return a.run(ctx, p, o, runs, jobs)
		},
		ValidArgsFunction: a.completeTargets,
	}
	planflags.Bind(c.Flags(), &p)
	o.bind(c)
	how.bind(c)
	c.Flags().IntVar(&runs, "runs", 1, "number of runs, with consecutive seeds")
	c.Flags().IntVar(&jobs, "jobs", 0, "with --runs, the "+jobsUsage)
	c.Flags().DurationVar(&budget.Time, "check-timeout", 0, checkTimeoutUsage)
	c.Flags().Int64Var(&memory, "check-memory", 0, checkMemoryUsage)
	c.Flags().StringVar(&bisect, "bisect", "", "look for `VIOLATION`, such as \"stale read\", in up to --runs runs, "+
		"and use the exit codes of git bisect run: 0 (good), 1 (bad) or 125 (skip)")
	ignoreEnvironment(c.Flags(), "bisect")
	planflags.MoveToTopic(c.Flags(), plankey.Run, "out", "jobs", "check-timeout", "check-memory", "bisect", "engine", "every-key")
	a.completePlanFlags(c)
	return c
}

func (a *app) run(ctx context.Context, given plans.Plan, o output, runs, jobs int) error {
	var err error
	if runs > 1 {
		given, err = a.runner.SizeFaultsOfBatch(ctx, given)
	} else {
		given, err = a.runner.SizeFaults(ctx, given, o.out)
	}
	if failed, isStart := errors.AsType[runner.FailedStart](err); isStart { // a second start could take another minute to fail
		return a.conclude(failed.Results, failed.Err, o)
	}
	if err != nil {
		return err
	}

	series, err := a.runner.Series(given)
	if err == nil {
		err = a.runner.Parts.Serves(series.Test)
	}
	if err != nil {
		return err
	}
	a.Note(shortenedFaults(series.Test, given.FaultDuration))
	if runs > 1 {
		return a.runMany(ctx, series, runs, jobs, o)
	}

	res, err := a.runner.Run(ctx, series.Resolved, o.out)
	if res.Verdict == harness.Invalid && len(series.Accepted) > 0 {
		a.Note("a single run ignores the plan's accepted failures; they apply with --runs, and to capsize nightly")
	}
	return a.conclude(res, err, o)
}

// conclude sets the exit code of a single run, and presents it.
func (a *app) conclude(res harness.Results, err error, o output) error {
	if err != nil && res.Dir == "" {
		return err
	}
	a.exit = exitCode(res)
	if errors.Is(err, harness.ErrRefused) {
		return err
	}
	return a.present(res, o)
}

// withBudget sets the budget of each check.
func withBudget(ctx context.Context, budget harness.Budget) context.Context {
	options := consistency.CheckOptionsOf(ctx)
	options.Budget = budget
	return options.With(ctx)
}

func (a *app) completeTargets(_ *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return a.completeTarget(nil, nil, word)
}
