package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/cmd/cli/internal/comparefile"
	"github.com/capsize-dev/capsize/cmd/cli/internal/planflags"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/cmdline"
)

// comparison holds the flags of compare.
type comparison struct {
	conditions plans.Plan // the flags that apply to every target
	own        plans.Plan // the server that flags describe
	use        use
	runs       int
	jobs       int
	seed       uint64
	runtime    string
	defaults   bool
	budget     time.Duration
	hasBudget  bool // the user gave --budget
	markdown   bool
	page       string

	shared plans.Plan        // the conditions of the first plan, for the targets without one
	stored *comparefile.File // nil until a new comparison has been stored
}

// usualComparison is a comparison without flags.
var usualComparison = comparison{runs: 10, seed: 1, budget: time.Minute}

const compareHelp = `compare runs the same workload against several targets while one node, the
leader if there is one, is partitioned from the others. A datastore's default
setting is followed by its safer settings. For each datastore, the answer names
the cheapest setting that was correct, and its write latency and outage. A
setting is correct only if it promises the required guarantees and kept them.

The --for flag selects a workload, requirements and a limit on the outage that
suit a use case, such as locks, and the targets if you name none. It also adds
runs with crashes, with power loss, at maximum load and, for locks, with clock
skew. Use --require to add more requirements.

A setting that no run has refuted is then searched with random faults in
simulation, if it can be simulated. --budget limits that search.

If every datastore is installed on the host, compare uses the installed servers.
Otherwise, it runs them all in containers. capsize shortens some timeouts, so
that they fail over sooner; --defaults restores the vendors' timeouts. With
--runtime virtual, everything is simulated, with the vendors' timeouts and
without latency or throughput.

To include your own server, pass its plan file or the command that starts it, as
you would for capsize run. Flags override the keys of a plan. Targets without a
plan get the nodes, workload and faults of the first plan.

Every comparison is stored beside its runs. Name its file to show it again, and
add targets after the file to run only those. If you interrupt compare, it
reports the results collected so far.

Exit codes:

  0  every target was tested, and no run violated a requirement
  1  a target violated a required guarantee
  3  a requirement could not be verified for a target, or a run had an
     unconfirmed finding, an undecided check or a failure to recover
  4  a target could not be run, or one of its runs failed
  5  a target missed a performance requirement

Safer settings that compare adds to your targets do not affect the exit code.`

func (a *app) compareCommand() *cobra.Command {
	var o output
	m := usualComparison
	m.conditions = plans.Plan{Rate: usualRate, FaultDuration: usualCut} // for the help text
	c := &cobra.Command{
		Use:   "compare [COMPARISON.json] TARGET|PLAN.yaml... [-- COMMAND]",
		Short: "compare what datastores keep under faults, and what that costs",
		Long:  compareHelp,
		Example: `  capsize compare raft raft/leader-reads lww --runs 3
  capsize compare --for locks --runs 3
  capsize compare etcd redis --require durable,recovery=5s
  capsize compare redis redis,appendfsync=always etcd etcd@3.5.17
  capsize compare etcd redis zookeeper --defaults
  capsize compare etcd zookeeper --nodes 5 --nemesis kill:leader
  capsize compare etcd redis --regions 2+2+1:70ms
  capsize compare etcd@3.5.2 etcd@latest --runtime virtual
  capsize compare results/runs/20270104T093000Z-comparison.json valkey`,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 && m.use.name == "" {
				return takes(1, many, "takes at least one target", "capsize compare raft raft/leader-reads lww, or capsize compare --for locks")(c, args)
			}
			args, err := m.takeStored(a.takeCommand(c, args, &m.own))
			if err != nil {
				return err
			}
			addsTargets := len(args) > 0 || m.own.IsProgram()
			if m.stored != nil {
				if err := m.restoreFlags(c.Flags(), addsTargets); err != nil {
					return err
				}
			}
			if err := m.accept(c.Flags()); err != nil {
				return err
			}

			if m.stored != nil && !addsTargets {
				return a.showComparison(m, o)
			}
			return a.compare(c.Context(), args, m, o)
		},
		ValidArgsFunction: a.completeTarget,
	}
	o.bind(c)
	c.Flags().Lookup("json").Usage = "print the comparison as JSON"
	c.Flags().BoolVar(&o.full, "full", false, "print the evidence and all non-default settings of each target, instead of one screen")
	c.Flags().BoolVar(&m.markdown, "markdown", false, "print the comparison as Markdown")
	c.Flags().StringVar(&m.page, "page", "compare.html", "write the HTML report to `FILE`; use '' to write no report")
	m.bind(c.Flags())
	complete(c, "for", each(uses, useName))
	a.completePlanFlags(c)
	return c
}

// bind defines the flags that say what is compared, with the present values as their defaults.
func (m *comparison) bind(flags *pflag.FlagSet) {
	p := &m.conditions
	flags.StringVar(&p.Require, "require", p.Require, planflags.Help("require"))
	flags.StringVar(&m.use.name, "for", m.use.name,
		"choose the workload, requirements and targets for the use case `USE`: "+strings.Join(each(uses, useName), ", "))
	flags.StringVarP(&p.Workload, "workload", "w", p.Workload, "workload to run (default "+showsLosses+", or the workload that --for selects)")
	flags.IntVarP(&p.Nodes, "nodes", "n", p.Nodes, "number of nodes in each cluster (default 3, or 6 for Redis Cluster)")
	flags.StringVar(&p.Regions, "regions", p.Regions,
		"place the nodes in `REGIONS` and cut one region off; 2+2+1:70ms means five nodes in three regions, with a round-trip time of 70 ms")
	flags.StringVar(&p.Nemesis, "nemesis", p.Nemesis,
		"`FAULTS` to inject instead of the partition, "+`or "none"; faults that are separated by commas take turns, `+
			`and faults that are joined by "+" are injected together`)
	flags.BoolVar(&m.defaults, "defaults", m.defaults,
		"use the vendors' default timeouts, and a partition that is long enough for them; implied by --runtime virtual")
	flags.IntVar(&m.runs, "runs", m.runs, "number of runs per target")
	flags.DurationVar(&m.budget, "budget", m.budget,
		"time budget for the simulated search; 0 skips it, as does choosing the faults yourself without this flag")
	flags.IntVar(&m.jobs, "jobs", m.jobs, "maximum number of runs that overlap; 1 gives the most accurate latencies (default: 3 per two CPU cores)")
	flags.Float64Var(&p.Rate, "rate", p.Rate, "request rate in ops/s; some --for use cases have a lower default")
	flags.DurationVar(&p.FaultDuration, "fault-duration", p.FaultDuration,
		"duration of each fault; the default is extended for targets that fail over slowly")
	flags.StringVar(&m.runtime, "runtime", m.runtime,
		`runtime for the datastores and for "go run" servers: containers or native; virtual simulates all targets`)
	planflags.BindServer(flags, &m.own)
	flags.Uint64Var(&m.seed, "seed", m.seed, "seed for each target's first run; later runs use consecutive seeds")
}

// accept checks the parsed flags. It leaves only those in m.conditions that the user gave, because they override the keys of plans.
func (m *comparison) accept(flags *pflag.FlagSet) (err error) {
	p := &m.conditions
	switch {
	case m.runs < 1 || p.Rate <= 0 || p.FaultDuration <= 0:
		return advice.Refuse("--runs, --rate and --fault-duration must be positive")
	case m.budget < 0:
		return advice.Refuse("invalid --budget %s: must not be negative", m.budget).Try("--budget 10m, or --budget 0 to skip the search")
	case m.jobs < 0:
		return advice.Refuse("invalid --jobs %d: must not be negative", m.jobs).Try("--jobs 2, or remove the flag")
	case m.use.name != "":
		if m.use, err = harness.Find("use case", m.use.name, uses, useName); err != nil {
			return advice.Refuse("%v", err).Try("--for " + strings.Join(each(uses, useName), ", or "))
		}
	}

	if !flags.Changed("rate") && p.Rate == usualRate {
		p.Rate = 0
	}
	if !flags.Changed("fault-duration") && !flags.Changed("duration") && p.FaultDuration == usualCut {
		p.FaultDuration = 0
	}
	if flags.Changed("seed") || m.seed != usualComparison.seed {
		p.Seed = new(m.seed)
	}
	if m.runtime == harness.VirtualRuntime && !flags.Changed("defaults") {
		m.defaults = true // waiting costs little in simulation
	}
	m.hasBudget = flags.Changed("budget")
	return nil
}

// command returns the command that repeats a comparison. hasCommands says whether any of its plans contains commands.
func (m comparison) command(args []string, hasCommands bool) cmdline.Command {
	var always []string
	if m.conditions.Seed != nil {
		always = append(always, "seed")
	}
	if m.hasBudget {
		always = append(always, "budget")
	}
	if m.runtime == harness.VirtualRuntime {
		always = append(always, "defaults")
	}
	usual := usualComparison
	command := cmdline.New("compare", args...).Add(planflags.Changed(m.bind, usual.bind, always...)...)
	command.Server = m.own.Run
	return command.Allowing(hasCommands)
}

// compare performs the runs that some targets lack, in a new comparison or in a stored one, and shows the result.
func (a *app) compare(ctx context.Context, args []string, m comparison, o output) error {
	setups, err := a.chooseSetups(ctx, args, &m)
	if err != nil {
		return err
	}
	if err := writable(m.page); err != nil {
		return err
	}
	if err := a.storeSetups(setups, args, &m, o.out); err != nil {
		return err
	}

	trials := a.trials(setups, m)
	err = a.runTrials(ctx, trials, &m)
	if err == nil && ctx.Err() == nil {
		err = a.repeatInconclusive(ctx, trials, &m)
	}
	if err == nil && ctx.Err() == nil {
		err = a.searchSetups(ctx, setups, &m)
	}

	err = errors.Join(err, a.showComparison(m, o))
	if ctx.Err() != nil {
		a.exit = ExitInterrupted
	}
	return err
}

// showComparison builds the report of the stored comparison, prints it and sets the exit code.
func (a *app) showComparison(m comparison, o output) error {
	all, exit, err := a.reportOf(m.stored)
	if err != nil {
		return err
	}
	all.Page = m.page
	a.exit = exit
	return a.presentComparison(all, m, o)
}

// presentComparison prints the comparison, also if its page can't be written.
func (c *console) presentComparison(all report.Comparison, m comparison, o output) error {
	var unwritten error
	if m.page != "" {
		if unwritten = writePage(m.page, all.HTML); unwritten != nil {
			m.page = ""
		}
	}
	print := func() error { return all.Text(c.stdout, c.textOptions(output{page: m.page, full: o.full})) }
	switch {
	case o.json:
		print = func() error { return c.printJSON(all) }
	case m.markdown:
		print = func() error { return all.Markdown(c.stdout) }
	}
	return errors.Join(print(), unwritten)
}

// writable returns an error if a page can't be written. It leaves the old one as it is.
func writable(page string) error {
	if page == "" {
		return nil
	}
	_, missing := os.Stat(page)
	file, err := os.OpenFile(filepath.Clean(page), os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return advice.Refuse("cannot write the HTML report: %v", err).
			Try("choose another file with --page FILE, or skip the report with --page ''")
	}
	err = file.Close()
	if missing != nil {
		err = errors.Join(err, os.Remove(page))
	}
	return err
}

// writePage writes a page to a file.
func writePage(path string, render func(io.Writer) error) error {
	file, err := os.Create(filepath.Clean(path))
	if err != nil {
		return advice.Refuse("cannot write the HTML report: %v", err)
	}
	return errors.Join(render(file), file.Close())
}
