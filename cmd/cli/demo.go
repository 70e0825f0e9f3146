package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// demoLimit is the length of the load in each of the two runs.
const demoLimit = 9 * time.Second

// demoBug is the planted bug that the demo finds. It needs a partition, and then shows within seconds.
const demoBug = "raft/leader-reads"

func (a *app) demoCommand() *cobra.Command {
	var o output
	var seed uint64
	c := &cobra.Command{
		Use:   "demo",
		Short: "find a planted bug, and show the CAP trade-off (about 20 s)",
		Long: `demo runs two network partition tests, each on a five-node Raft cluster of local
processes. The first run uses a correct implementation, and the second uses an
implementation with a planted bug. It then simulates one partition on Raft and
on a last-write-wins store, and shows whom each of them served.

The exit code is 0 if the first run is valid and the second run finds the bug.`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.demo(c.Context(), o, seed) },
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, outUsage)
	c.Flags().Uint64Var(&seed, "seed", 1, "random seed that determines the operations and the fault schedule")
	return c
}

func (a *app) demo(ctx context.Context, o output, seed uint64) error {
	fmt.Fprintf(a.Stdout,
		"1 of 3  A Raft cluster whose leader is isolated while %d clients read and write.\n\n",
		2*harness.DefaultNodes)
	clean, err := a.demoRun(ctx, "raft", o, seed)
	if err != nil || clean.Interrupted {
		a.exit = exitCode(clean)
		return err
	}
	fmt.Fprintf(a.Stdout, "\n2 of 3  The same cluster and partitions, but with a planted bug.\n\n")
	buggy, err := a.demoRun(ctx, demoBug, o, seed)
	if err != nil || buggy.Interrupted {
		a.exit = exitCode(buggy)
		return err
	}
	a.exit = demoExit(clean, buggy)
	if a.exit != ExitValid {
		fmt.Fprintf(a.Stdout, "\nUnexpected result: the first run was %s and the second was %s.\nThe first run should be valid and the second invalid.\n",
			clean.Verdict, buggy.Verdict)
		return nil
	}

	fmt.Fprintf(a.Stdout, "\n3 of 3  The correct cluster passed, and the planted bug was found. Now raft and\n"+
		"        lww, a last-write-wins store, get the same partition in simulation.\n\n")
	if err := a.demoTradeoff(ctx, o, seed); err != nil || ctx.Err() != nil {
		return err
	}

	fmt.Fprintf(a.Stdout, "\nTo test your own system, start in its directory:\n  with a Compose file  %s\n  without one          %s\n",
		cmdline.New("run", "compose.yaml").Typed(), cmdline.Command{Subcommand: "init", Server: []string{"./your-server"}}.Typed())
	return nil
}

// demoTradeoff compares a store that gives up availability with one that gives up consistency.
func (a *app) demoTradeoff(ctx context.Context, o output, seed uint64) error {
	const require = "durable,linearizable"
	stored, err := compare.Run(ctx, a.runner, compare.Options{
		Targets:    []plans.Plan{{Target: "raft"}, {Target: "lww"}},
		Conditions: plans.Plan{Require: require, Seed: &seed},
		Runs:       1,
		Runtime:    harness.VirtualRuntime, // it takes a second instead of twenty
		Defaults:   true,
		Out:        o.out,
		Command: cmdline.New("compare", "raft", "lww").With("require", require).With("runs", 1).With("runtime", harness.VirtualRuntime).
			With("budget", time.Duration(0)).With("seed", seed),
	})
	if ctx.Err() != nil {
		a.exit = ExitInterrupted
	}
	if err != nil || ctx.Err() != nil {
		return err
	}
	all, _, err := compare.Report(a.runner.Parts, stored)
	if err != nil {
		return err
	}
	return all.Tradeoffs(a.Stdout, a.textOptions(o))
}

func demoExit(clean, buggy harness.Results) int {
	if clean.Verdict == harness.Valid && buggy.Verdict == harness.Invalid {
		return ExitValid
	}
	if clean.Verdict == harness.Invalid {
		return ExitViolation
	}
	return ExitUnknown
}

func (a *app) demoRun(ctx context.Context, target string, o output, seed uint64) (harness.Results, error) {
	run, err := a.runner.Resolve(plans.Plan{
		Target: target, Workload: "register", Nemesis: "partition:leader", TimeLimit: demoLimit,
		Interval: 4 * time.Second, FaultDuration: 3 * time.Second, Seed: &seed, FailFast: target == demoBug,
	})
	if err != nil {
		return harness.Results{}, err
	}
	res, err := a.runner.Run(ctx, run, o.out)
	if err != nil {
		return res, err
	}
	return res, a.present(res, o)
}
