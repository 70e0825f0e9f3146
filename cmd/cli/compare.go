package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// compareFlags holds the flags of compare.
type compareFlags struct {
	compare.Options
	seed     uint64
	markdown bool
	page     string
}

// usualComparison is a comparison without flags.
var usualComparison = compareFlags{Options: compare.Options{Runs: 10, Budget: time.Minute}, seed: compare.DefaultSeed}

const compareHelp = `compare runs the same workload against several targets while one node, the
leader if there is one, is partitioned from the others. A datastore's default
setting is followed by its safer settings. The result groups the settings by
what happened to their data and by who was still served. For a setting that was
not consistent, it says how stale the reads were and how soon the replicas
agreed again.

With --require, the headline names the cheapest correct setting of each
datastore. A setting is correct only if it promises the required guarantees and
kept them.

The --for flag selects a workload, requirements and a limit on the outage that
suit a use case, such as locks, and the targets if you name none. It also adds
runs with crashes, with power loss, at maximum load and, for locks, with clock
skew. Use --require to add more requirements.

A setting that no run has refuted is then searched with random faults in
simulation, if it can be simulated. --budget limits that search.

If every datastore is installed on the host, compare uses the installed servers.
Otherwise, it runs them all in containers. capsize shortens some timeouts, so
that they fail over sooner; --defaults restores the vendors' timeouts. With
--runtime simulation, everything is simulated, with the vendors' timeouts and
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
	m.Conditions = plans.Plan{Rate: compare.DefaultRate, FaultDuration: compare.DefaultFaultDuration} // for the help text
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
  capsize compare etcd@3.5.2 etcd@latest --runtime simulation
  capsize compare results/runs/20270104T093000Z-comparison.json valkey`,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 && m.Use.Name == "" {
				return takes(1, many, "takes at least one target", "raft raft/leader-reads lww", "--for locks")(c, args)
			}
			args, err := m.takeStored(a.takeCommand(c, args, &m.Own))
			if err != nil {
				return err
			}
			addsTargets := len(args) > 0 || m.Own.IsProgram()
			if m.Stored != nil {
				if err := m.restoreFlags(c.Flags(), addsTargets); err != nil {
					return err
				}
			}
			if err := m.accept(c.Flags()); err != nil {
				return err
			}

			if m.Stored != nil && !addsTargets {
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
	complete(c, "for", compare.UseNames())
	a.completePlanFlags(c)
	return c
}

// bind defines the flags that say what is compared, with the present values as their defaults.
func (m *compareFlags) bind(flags *pflag.FlagSet) {
	p := &m.Conditions
	flags.StringVar(&p.Require, "require", p.Require, planflags.Help("require"))
	flags.StringVar(&m.Use.Name, "for", m.Use.Name,
		"choose the workload, requirements and targets for the use case `USE`: "+strings.Join(compare.UseNames(), ", "))
	flags.StringVarP(&p.Workload, "workload", "w", p.Workload, "workload to run (default "+compare.DefaultWorkload+", or the workload that --for selects)")
	flags.IntVarP(&p.Nodes, "nodes", "n", p.Nodes, "number of nodes in each cluster (default 3, or 6 for Redis Cluster)")
	flags.StringVar(&p.Regions, "regions", p.Regions,
		"place the nodes in `REGIONS` and cut one region off; 2+2+1:70ms means five nodes in three regions, with a round-trip time of 70 ms")
	flags.StringVar(&p.Nemesis, "nemesis", p.Nemesis,
		"`FAULTS` to inject instead of the partition, "+`or "none"; faults that are separated by commas take turns, `+
			`and faults that are joined by "+" are injected together`)
	flags.BoolVar(&m.Defaults, "defaults", m.Defaults,
		"use the vendors' default timeouts, and a partition that is long enough for them; implied by --runtime simulation")
	flags.IntVar(&m.Runs, "runs", m.Runs, "number of runs per target")
	flags.DurationVar(&m.Budget, "budget", m.Budget,
		"time budget for the simulated search; 0 skips it, as does choosing the faults yourself without this flag")
	flags.IntVar(&m.Jobs, "jobs", m.Jobs, "maximum number of runs that overlap; 1 gives the most accurate latencies (default: 3 per two CPU cores)")
	flags.Float64Var(&p.Rate, "rate", p.Rate, "request rate in ops/s; some --for use cases have a lower default")
	flags.DurationVar(&p.FaultDuration, "fault-duration", p.FaultDuration,
		"duration of each fault; the default is extended for targets that fail over slowly")
	flags.StringVar(&m.Runtime, "runtime", m.Runtime,
		`runtime for the datastores and for "go run" servers: containers or native; or simulation, for all targets`)
	planflags.BindServer(flags, &m.Own)
	flags.Uint64Var(&m.seed, "seed", m.seed, "seed for each target's first run; later runs use consecutive seeds")
}

// accept checks the parsed flags. It leaves only those in m.Conditions that the user gave, because they override the keys of plans.
func (m *compareFlags) accept(flags *pflag.FlagSet) (err error) {
	p := &m.Conditions
	switch {
	case m.Runs < 1 || p.Rate <= 0 || p.FaultDuration <= 0:
		return advice.Refuse("--runs, --rate and --fault-duration must be positive")
	case m.Budget < 0:
		return advice.Refuse("invalid --budget %s: must not be negative", m.Budget).Try("--budget 10m, or --budget 0 to skip the search")
	case m.Jobs < 0:
		return advice.Refuse("invalid --jobs %d: must not be negative", m.Jobs).Try("--jobs 2, or remove the flag")
	case m.Use.Name != "":
		if m.Use, err = compare.FindUse(m.Use.Name); err != nil {
			return err
		}
	}

	if !flags.Changed("rate") && p.Rate == compare.DefaultRate {
		p.Rate = 0
	}
	if !flags.Changed("fault-duration") && p.FaultDuration == compare.DefaultFaultDuration {
		p.FaultDuration = 0
	}
	if flags.Changed("seed") || m.seed != usualComparison.seed {
		p.Seed = new(m.seed)
	}
	if m.Runtime == harness.VirtualRuntime && !flags.Changed("defaults") {
		m.Defaults = true // waiting costs little in simulation
	}
	m.HasBudget = flags.Changed("budget")
	return nil
}

// command returns the command that repeats a comparison. hasCommands says whether any of its plans contains commands.
func (m compareFlags) command(args []string, hasCommands bool) cmdline.Command {
	var always []string
	if m.Conditions.Seed != nil {
		always = append(always, "seed")
	}
	if m.HasBudget {
		always = append(always, "budget")
	}
	if m.Runtime == harness.VirtualRuntime {
		always = append(always, "defaults")
	}
	usual := usualComparison
	command := cmdline.New("compare", args...).Add(planflags.Changed(m.bind, usual.bind, always...)...)
	command.Server = m.Own.Run
	return command.Allowing(hasCommands)
}

// compare performs the runs that some targets lack, in a new comparison or in a stored one, and shows the result.
func (a *app) compare(ctx context.Context, args []string, m compareFlags, o output) (err error) {
	for _, arg := range args {
		p := plans.Plan{Target: arg}
		if plans.IsFile(arg) {
			if p, err = a.comparedPlan(arg, m.Own); err != nil {
				return err
			}
		}
		m.Targets = append(m.Targets, p)
	}
	if err := writable(m.page); err != nil {
		return err
	}

	m.Out = o.out
	m.Command = m.command(args, a.gate.HasAdmitted())
	if m.Stored, err = compare.Run(ctx, a.runner, m.Options); m.Stored == nil {
		return err
	}

	err = errors.Join(err, a.showComparison(m, o))
	if ctx.Err() != nil {
		a.exit = ExitInterrupted
	}
	return err
}

// showComparison builds the report of the stored comparison, prints it and sets the exit code.
func (a *app) showComparison(m compareFlags, o output) error {
	all, exit, err := compare.Report(a.runner.Parts, m.Stored)
	if err != nil {
		return err
	}
	all.Page = m.page
	a.exit = exit
	return a.presentComparison(all, m, o)
}

// presentComparison prints the comparison, also if its page can't be written.
func (a *app) presentComparison(all comparereport.Comparison, m compareFlags, o output) error {
	var unwritten error
	if m.page != "" {
		if unwritten = writePage(m.page, all.HTML); unwritten != nil {
			m.page = ""
		}
	}
	print := func() error { return all.Text(a.Stdout, a.textOptions(output{page: m.page, full: o.full})) }
	switch {
	case o.json:
		print = func() error { return a.PrintJSON(all) }
	case m.markdown:
		print = func() error { return all.Markdown(a.Stdout) }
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

// comparedPlan reads and admits a plan. Unless the flags describe a server of their own, their variables are for the Compose projects, as
// they are for capsize run.
func (a *app) comparedPlan(path string, flags plans.Plan) (plans.Plan, error) {
	p, err := plans.Read(path)
	if err != nil {
		return p, err
	}
	if p.IsCompose() && !flags.IsProgram() && len(flags.Env) > 0 {
		p.Env = plans.Plan{Env: flags.Env}.Under(p).Env
		path += " with these flags"
	}
	return p, a.gate.AdmitPlan(p, path)
}
