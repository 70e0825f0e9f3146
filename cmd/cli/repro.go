package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// defaultAttempts is how often a run is repeated. A violation that shows in one run of seven is then met with 95 %
// certainty.
const defaultAttempts = 20

func (a *app) reproCommand() *cobra.Command {
	var r repro.Options
	c := &cobra.Command{
		Use:   "repro RUN|PLAN|ZIP [-- SERVER ARGUMENTS]",
		Short: "repeat a run and measure how often its violation recurs",
		Long: `repro repeats RUN many times with the same operations and faults, and reports
how often the original violation recurs. Any other violations are listed
separately. If you pass a PLAN instead of a RUN, repro takes the first violation
that it finds and reports how often that violation recurs. ZIP is an archive of
a run, created with "capsize export RUN --to zip".

With --runtime simulation, repro searches in simulation for the violation of a run
in containers or native nodes. It begins with that run's faults, and stops at
the first simulated run that has the violation. "capsize why", "shrink" and
"debug" then work on that run.

repro uses the images and the Go toolchain that RUN has recorded, except with
--bisect and --futures. It tries the seed of a simulated run first, and calls
the result exact only if the history is the same.

To get more logs for the same failure, change the server's settings with --env,
with --option, or with arguments after "--", which are appended to the command
of your own server. For a simulated run, repro says whether the history stayed
the same. If it did not, repro tries other seeds until the violation recurs.

To test a fix for a simulated run, use --futures. After any change to the code,
a single seed may miss the bug by luck. --futures therefore replays the run up
to the decisive moment that "capsize why" has found, and continues many times
with other random numbers. It looks for the violation that "capsize why" has
explained.

With --bisect, repro uses the exit codes that git bisect run expects. The exit
code is 1 (bad) as soon as the violation recurs, and 0 (good) if no run
reproduces it. If too many runs are inconclusive, the exit code is 125, which
makes git skip the commit. This example rebuilds capsize at each commit and
skips commits that do not compile:

  git bisect run sh -c 'go build -o /tmp/capsize ./cmd/capsize || exit 125
    /tmp/capsize repro /tmp/bug.zip --bisect --runs 12'

Exit codes:

  0    no violation was found
  1    a violation was found
  2    usage error
  3    the runs were inconclusive
  130  interrupted

Exit codes 4, 5 and 6 mean the same as for capsize run. If the runs have
different exit codes, repro uses the one that comes first in this list: 1, 4, 3,
5, 6, 0.`,
		Example: `  capsize repro latest-failed
  capsize repro latest-failed --runs 50 --jobs 2
  capsize repro bug.zip --until-fail
  capsize repro latest-failed --runtime simulation
  capsize repro latest-failed --option log-level=debug
  capsize repro latest-failed --allow-command --env LOG=debug -- --verbose
  capsize repro latest-failed --futures`,
		RunE: func(c *cobra.Command, args []string) error {
			args, r.Settings.Arguments = splitAtDash(c, args)
			if err := takes(1, 1, "takes one run", "latest-failed")(c, args); err != nil {
				return err
			}
			if r.Futures && r.UntilFail {
				return advice.Refuse("--futures and --until-fail cannot be combined").Try("use --runs to set the number of futures")
			}
			if r.Runtime != "" && (r.Futures || r.Bisect) {
				return advice.Refuse("--runtime cannot be combined with --futures or --bisect").
					Try("find a simulated run with --runtime simulation first, and then use that run")
			}
			if r.Runs < 1 || r.Jobs < 0 {
				return advice.Refuse("--runs must be at least 1, and --jobs cannot be negative")
			}
			if r.UntilFail && !c.Flags().Changed("runs") {
				r.Runs = 1_000_000
			}
			r.HasRuns = c.Flags().Changed("runs")
			var err error
			a.exit, err = a.repeater.Repeat(c.Context(), args[0], r)
			if r.Bisect {
				return a.skipCommit(err)
			}
			return err
		},
		ValidArgsFunction: a.completeRuns(&output{out: store.DefaultOut}),
	}
	c.Flags().StringVar(&r.Out, "out", store.DefaultOut, outUsage)
	c.Flags().IntVar(&r.Runs, "runs", defaultAttempts, "number of runs")
	c.Flags().IntVar(&r.Jobs, "jobs", 0, jobsUsage)
	c.Flags().StringVar(&r.Violation, "violation", "", violationUsage)
	c.Flags().BoolVar(&r.UntilFail, "until-fail", false, "repeat until the violation recurs (use --runs to set a limit)")
	c.Flags().BoolVar(&r.Bisect, "bisect", false, "use the exit codes of git bisect run: 0 (good), 1 (bad) or 125 (skip)")
	c.Flags().BoolVar(&r.Futures, "futures", false, "test a fix by running futures of a simulated run from its decisive moment")
	c.Flags().StringVar(&r.Runtime, "runtime", "",
		"repeat the run in another runtime; with simulation, search there for its violation")
	bindServerSettings(c.Flags(), &r.Settings)
	ignoreEnvironment(c.Flags(), "env", "option", "futures", "runtime")
	return c
}

func bindServerSettings(flags *pflag.FlagSet, s *repro.ServerSettings) {
	flags.StringArrayVar(&s.Env, "env", nil,
		"set an additional environment variable on the nodes, as `NAME=VALUE` (repeatable). "+
			"If you give only NAME, the value is taken from your environment and is not saved with the run")
	flags.StringArrayVar(&s.Options, "option", nil,
		"set an additional option of a built-in server, as `NAME=VALUE`, such as log-level=debug (repeatable)")
}
