package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness/report"
)

// nightlyOptions are the flags of nightly.
type nightlyOptions struct {
	out    string
	budget time.Duration
	jobs   int
	runs   int
	shard  string
	failOn string
}

func (a *app) nightlyCommand() *cobra.Command {
	var o nightlyOptions
	c := &cobra.Command{
		Use:   "nightly [PLAN.yaml...]",
		Short: "run a plan with many seeds, and tell new failures from known ones",
		Long: `nightly runs each target of a plan with each workload and each of the faults, with
one seed after the other, until the time is over. It keeps a history, and says
which failures are new and which became more frequent. A run that gives no
verdict never counts as passed.

    targets: [raft, etcd, redis/wait]   # the rest can be left out
    workloads: [register, append]
    faults: [partition, pause, "kill:one + pause:leader"]
    settings: [{nodes: 3}, {nodes: 5, rate: 100}]
    time_limit: 10s
    require: [durable]

The other keys are those of a plan for capsize run. A plan with expect: violation
has known bugs; so has every target with a planted one, which also runs as it
recommends, because other workloads and faults may not show the bug. They are run
first, each until it is found, and it is news if one is not in ten runs. Without a
plan, nightly runs capsize.yaml if that is here, or else every target that needs
no containers.

If a plan says neither runtime nor faults, targets that can be simulated are: a run
takes a moment, and each seed of the faults "swarm" draws other ones, other nodes,
load and settings. Each test gets the same time; one whose failure is known, less.

The folder --out has everything: the page nightly.html, nightly.md, junit.xml,
nightly.json, and the history. Interrupted or killed, the night goes on when the
command is given again. To use several machines, give each its --shard, and put
their folders together with capsize merge.

Exit codes: 1 a failure is new or became more frequent, 4 some tests could not run,
3 some gave no verdict, did not find their known bug, or were not reached in any
night so far, 5 something was slower than required, 0 nothing new.

A failure is new in one night only. The next night exits 0 although it is still
there: --fail-on known exits 1 until it is gone.`,
		Example: `  capsize nightly --budget 10m
  capsize nightly plan.yaml known/*.yaml --budget 4h
  capsize nightly plan.yaml --shard 3/8`,
		RunE: func(c *cobra.Command, args []string) error {
			if i := slices.IndexFunc(args, isShard); i >= 0 && o.shard == fromJob { // --shard 3/8, without =
				o.shard, args = args[i], slices.Delete(args, i, i+1)
			}
			return a.nightly(c.Context(), args, o)
		},
	}
	c.Flags().StringVar(&o.out, "out", defaultNights, "the folder of the page, the history and the kept runs")
	c.Flags().DurationVar(&o.budget, "budget", 4*time.Hour, "when no more runs begin")
	c.Flags().IntVar(&o.jobs, "jobs", 0, "how many runs go at once (default: as many as get enough answers)")
	c.Flags().IntVar(&o.runs, "runs", 0, "how many runs of each test (default: as many as the time allows)")
	c.Flags().StringVar(&o.shard, "shard", "", "run one part of the plan, such as 3/8; alone, it reads the index from\n"+
		"JOB_COMPLETION_INDEX and JOB_COMPLETIONS, or CI_NODE_INDEX and CI_NODE_TOTAL")
	c.Flags().Lookup("shard").NoOptDefVal = fromJob
	c.Flags().StringVar(&o.failOn, "fail-on", failOnNew, "which failures make the exit code 1: new, or known for all of them")
	return c
}

func (a *app) nightly(ctx context.Context, plans []string, o nightlyOptions) error {
	a.onlyFiles = true
	cases, err := a.readCases(plans)
	if err != nil {
		return err
	}
	n, err := a.openNight(cases, o)
	if err != nil {
		return err
	}
	for _, c := range cases {
		if c.added {
			advise(a.stderr, "the plan may not find the known bug of %s, so this was added: capsize run %s\n", c.Target, c.Name)
		}
	}
	unlock, err := lock(n.path(historyFile))
	if err != nil {
		return err
	}
	defer unlock()
	if err := n.begin(time.Now()); err != nil {
		return err
	}
	unlock, err = n.shorten()
	if err != nil {
		return err
	}
	defer unlock()
	var failed error
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	err = a.batch(ctx, batchOptions{out: n.path(keptRuns), jobs: o.jobs, until: n.resumed.Add(n.budget - n.before)}, n.next, func(e jobResult) {
		if err := n.end(e); err != nil && failed == nil {
			failed = err
			cancel() // nothing that is found from now on could be kept
		}
	})
	n.state.Finished = err == nil
	judged, writeErr := n.write()
	if err := errors.Join(failed, writeErr, n.sweep()); err != nil {
		return err
	}
	a.exit = judged.Exit
	if err != nil {
		a.exit = ExitInterrupted
		fmt.Fprintln(a.stderr, "! interrupted: the same command goes on with this night")
	}
	return report.NightText(a.stdout, judged, n.path("nightly.html"), a.textOptions(output{}))
}
