package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/nightly"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/series/planflags"
)

const nightlyHelp = `nightly tests every combination of the targets, workloads and faults in a plan.
It repeats each test with new seeds until the time budget runs out. At the end,
nightly compares the results with earlier nightly runs, and fails if something
has changed. It tells failures apart by their identity: the kind of anomaly, the
message and the place of a crash, or the cause of an inconclusive run. It shows
the log line that sets the runs of each failure apart, and says what was tested.

    targets: [raft, etcd, redis/wait]   # all other keys are optional
    workloads: [register, append]
    faults: [partition, pause, "kill:one + pause:leader"]
    settings: [{nodes: 3}, {nodes: 5, rate: 100}]
    time_limit: 10s
    require: [durable]
    accept: {stale read: see issue 12}  # failures that do not fail the night

A nightly plan can also contain any key that is valid in a plan for capsize run.
Flags such as --runtime and --time-limit override those keys, as they do there.
If you give no plan, nightly uses capsize.yaml in the current directory. If that
file does not exist, nightly tests every target that does not need containers.

A target's name, such as etcd@3.5.2, stands for the broadest search of that
target: in simulation if this host can, otherwise natively or in containers. If
a file has the same name, nightly reads the file.

A test is expected to find a known bug if its plan sets "expect: violation" or
its target has a planted bug. Tests with a known bug run first, and each test
stops as soon as it finds the bug. If a test does not find its known bug within
ten runs, nightly reports the miss. The workloads and faults in your plan might
not trigger a planted bug. A target with a planted bug is therefore also tested
with the workload and faults that the target recommends.

If a plan specifies neither a runtime nor faults, nightly uses deterministic
simulation for in-process targets such as raft. To simulate a datastore or your
own server, set "runtime: simulation". In a "swarm" test, the faults, cluster size,
load and tuning parameters vary from seed to seed. The time budget is divided
equally among the tests. However, a test that keeps finding the same failure
gets less time, unless it is a swarm. A server that runs under the supervisor
also gets a few runs with real processes, which find races between its threads.

For your own server, each run records the commit of your git repository, and the
report says between which two commits a failure began. If the plan builds the
server, the report also has a command that bisects these commits.

The reports nightly.html, nightly.md, nightly.json and junit.xml are written to
the --out directory. That directory also keeps a log of all runs so far. To
resume after an interrupt or a crash, run the same command again. To spread the
work over several machines, give each machine a different --shard, then combine
their directories with capsize merge. Shards take different seeds of a swarm.

Exit codes:

  0  nothing has changed
  1  a failure is new or has become more frequent
  3  a cause of inconclusive runs is new or has become more frequent; or a test
     was mostly inconclusive, did not find its known bug, or has never been run
     because the budget ran out
  4  a test could not run, or one of its runs failed
  5  a run missed a performance requirement

A failure is new until a finished nightly run has reported it, and again if it
returns after a fix. By default, what is already known does not affect the exit
code. With --fail-on=known, known failures and known causes of inconclusive runs
do, unless the plan accepts them.`

func (a *app) nightlyCommand() *cobra.Command {
	var o nightly.Options
	var require string
	var flags plans.Plan
	c := &cobra.Command{
		Use:   "nightly [PLAN.yaml|TARGET...]",
		Short: "run a plan with many seeds and report new failures",
		Long:  nightlyHelp,
		Example: `  capsize nightly --budget 10m
  capsize nightly etcd@3.5.2 --budget 30m
  capsize nightly plan.yaml known/*.yaml --budget 4h
  capsize nightly plan.yaml --shard 3/8`,
		RunE: func(c *cobra.Command, args []string) error {
			// The value of --shard is optional, so "--shard 3/8" without "=" leaves 3/8 among the arguments.
			if i := slices.IndexFunc(args, isShard); i >= 0 && o.Shard == nightly.ShardFromJob {
				o.Shard = args[i]
				args = slices.Delete(args, i, i+1)
			}
			flags.Given = planflags.Given(c.Flags())
			delete(flags.Given, "require") // it applies only to some tests
			return a.nightly(c.Context(), args, flags, require, o)
		},
	}
	c.Flags().StringVar(&o.Out, "out", nightdir.Default, "write the reports, the log of runs and the saved runs to `DIR`")
	c.Flags().DurationVar(&o.Budget, "budget", 4*time.Hour, "time budget; no new runs start after it is used up")
	c.Flags().StringVar(&require, "require", "", planflags.Help("require"))
	c.Flags().IntVar(&o.Jobs, "jobs", 0, jobsUsage)
	c.Flags().IntVar(&o.Runs, "runs", 0, "number of runs per test (default: as many as fit in the time budget)")
	c.Flags().StringVar(&o.Shard, "shard", "", "run only one shard of the plan, such as 3/8 for the third of eight. "+
		"If you give no value, the shard is read from environment variables. "+
		"On Kubernetes, capsize reads JOB_COMPLETION_INDEX and JOB_COMPLETIONS. On GitLab, it reads CI_NODE_INDEX and CI_NODE_TOTAL")
	c.Flags().Lookup("shard").NoOptDefVal = nightly.ShardFromJob
	c.Flags().StringVar(&o.FailOn, "fail-on", nightly.FailOnNew,
		`which failures cause exit code 1: "new" for new failures only, or "known" for both new and known failures`)
	c.Flags().StringVar(&o.PublishedOn, "published-on", "", "`REMOTE/BRANCH` to which you will push the --out directory, such as origin/nights. "+
		"The commands in the reports then work in any clone")
	// A variable that is meant for capsize run would rename the tests, and so cut them off from their history.
	for _, name := range planflags.BindOverrides(c.Flags(), &flags) {
		ignoreEnvironment(c.Flags(), name)
	}
	return c
}

func (a *app) nightly(ctx context.Context, args []string, flags plans.Plan, require string, o nightly.Options) error {
	a.Naming = planflags.Naming{Typed: flags.Given}
	cases, err := a.readCases(ctx, args, flags, require)
	if err != nil {
		return err
	}
	judged, err := nightly.Run(ctx, a.runner, cases, o)
	if err != nil {
		return err
	}

	a.exit = judged.Exit
	if !judged.Finished {
		a.exit = ExitInterrupted
		fmt.Fprintln(a.Stderr, "! interrupted: run the same command again to resume this nightly run")
	}
	return seriesreport.NightText(a.Stdout, judged, filepath.Join(o.Out, nightdir.PageFile), a.textOptions(output{}))
}

// isShard reports whether an argument is meant as a shard, and not as a file.
func isShard(arg string) bool {
	return strings.Contains(arg, "/") && strings.Trim(arg, "0123456789/") == ""
}

// readCases returns the tests that the arguments name, unless a plan has commands that the user does not trust. require,
// unless it is "", replaces the requirements of each test that is not about a known bug.
func (a *app) readCases(ctx context.Context, args []string, flags plans.Plan, require string) ([]nightly.Test, error) {
	repeated, err := nightly.Read(ctx, a.runner, orOwnPlan(args), flags)
	inFiles := repeated
	if err == nil && len(flags.Commands()) > 0 { // what the user has typed needs no trust
		inFiles, err = nightly.Read(ctx, a.runner, orOwnPlan(args), plans.Plan{})
	}
	if err != nil {
		return nil, err
	}
	for _, plan := range inFiles {
		if err := a.gate.AdmitPlan(plan.Plan, nightly.FileOf(plan)); err != nil {
			return nil, err
		}
	}

	for i, plan := range repeated {
		if require != "" && plan.Published == nil && !plan.Added {
			repeated[i].Require = require
		}
	}
	return nightly.Tests(ctx, a.runner, repeated)
}
