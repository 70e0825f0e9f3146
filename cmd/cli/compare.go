package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/nemesis"
)

// comparison is the options of compare.
type comparison struct {
	runs     int
	rate     float64
	cut      time.Duration
	require  string
	seed     uint64
	markdown bool
	page     string
	workload string
	use      use
	failover time.Duration // of the slowest target
	runtime  string
	own      plans.Plan            // the server that flags describe
	servers  map[string]plans.Plan // by the names of the targets
}

// usualComparison is a comparison without flags.
var usualComparison = comparison{runs: 10, seed: 1}

// The load of a comparison goes on before the cut and after it. Besides, a run takes some seconds to start and to be
// judged.
const (
	usualRate   = 200
	usualCut    = 8 * time.Second
	beforeCut   = 3 * time.Second
	afterCut    = 6 * time.Second
	besidesLoad = 5 * time.Second
)

// showsLosses is a workload whose registers are written once, so that no later write hides one that was lost.
const showsLosses = "register-once"

func (a *app) compareCommand() *cobra.Command {
	var o output
	m := usualComparison
	m.rate, m.cut = usualRate, usualCut
	c := &cobra.Command{
		Use:   "compare TARGET|PLAN.yaml... [-- COMMAND]",
		Short: "cut the network of several datastores, and show what each gives up",
		Long: `compare runs the same load on several targets or settings while one node, the
leader if there is one, is cut off from the others. It shows for how long reads
and writes had no answer, how many answers were wrong, and how many acknowledged
writes were lost.

With --for, it takes the workload, the requirements and, unless you name some, the
targets that suit a use; --require adds to those requirements. Each target then
also runs at maximum load and with power loss, and for locks with clock skew and
with short restarts of its leader. What these runs break counts, too.

A guarantee gets a tick only if the target promises it and the runs checked it.
One that is not promised, and that no run broke, is marked "not seen to fail".

A server of your own takes part by its plan or its command, as in capsize run.
Installed servers are used if all are installed, and else containers for all.

One run goes at a time, and those of all targets are interleaved, so that noise
of this machine hits all alike. Interrupted, it shows what it has.

Exit codes: 0 all were compared, and no run broke a requirement; 1 one breaks a
guarantee that was required, 3 for one it was not decided, 4 one did not run,
5 one misses a required figure.`,
		Example: `  capsize compare raft raft/leader-reads lww --runs 3
  capsize compare etcd etcd/serializable nats-kv redis redis/wait zookeeper
  capsize compare etcd redis --require durable,recovery=5s
  capsize compare --for locks --runs 3`,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 && m.use.name == "" {
				return takes(1, many, "needs targets", "capsize compare raft raft/leader-reads lww, or capsize compare --for locks")(c, args)
			}
			if m.runs < 1 || m.rate <= 0 || m.cut <= 0 {
				return advice.Refuse("--runs, --rate and --fault-duration must be more than 0")
			}
			if !c.Flags().Changed("rate") && m.rate == usualRate {
				m.rate = 0 // left to settle
			}
			if !c.Flags().Changed("fault-duration") && !c.Flags().Changed("duration") && m.cut == usualCut {
				m.cut = 0
			}
			args = a.takeCommand(c, args, &m.own)
			return a.compare(c.Context(), args, m, o)
		},
		ValidArgsFunction: cobra.FixedCompletions(a.catalogue.targetNames(), cobra.ShellCompDirectiveDefault),
	}
	o.bind(c)
	c.Flags().Lookup("json").Usage = "print the comparison as JSON"
	c.Flags().BoolVar(&m.markdown, "markdown", false, "print the comparison as Markdown")
	c.Flags().StringVar(&m.page, "page", "compare.html", "the page that is written; empty for none")
	m.bind(c.Flags())
	return c
}

// bind defines the flags that say what is compared, with the present values as their defaults.
func (m *comparison) bind(flags *pflag.FlagSet) {
	flags.StringVar(&m.require, "require", m.require, requireUsage)
	flags.StringVar(&m.use.name, "for", m.use.name, "the `USE`: "+strings.Join(each(uses, useName), ", "))
	flags.StringVarP(&m.workload, "workload", "w", m.workload, "what the clients do (default "+showsLosses+", or what suits the use)")
	flags.IntVar(&m.runs, "runs", m.runs, "how many runs of each target")
	flags.Float64Var(&m.rate, "rate", m.rate, "calls per second; a use may have fewer")
	flags.DurationVar(&m.cut, "fault-duration", m.cut, "how long the network is cut; unless it is given, longer if a target needs that to fail over")
	flags.StringVar(&m.runtime, "runtime", m.runtime, "where the nodes of datastores run: containers or native")
	serverFlags{&m.own}.bind(flags)
	flags.Uint64Var(&m.seed, "seed", m.seed, "of the first runs; the next ones have the next numbers")
}

// chooseServers reads what is compared, and returns the names.
func (a *app) chooseServers(args []string, m *comparison) (names []string, err error) {
	var all []*plans.Plan
	for _, arg := range args {
		p := plans.Plan{Target: arg}
		if plans.IsFile(arg) {
			if p, err = a.readPlan(arg); err != nil {
				return nil, err
			}
		}
		all = append(all, new(p.Server()))
	}
	if m.own.IsProgram() {
		all = append(all, new(m.own))
	}
	for _, p := range all {
		target, err := a.parts().TargetOf(*p)
		if err != nil {
			return nil, err
		}
		if p.Target = target.Name(); slices.Contains(names, p.Target) {
			return nil, advice.Refuse("%s is named twice", p.Target)
		}
		m.failover = max(m.failover, harness.AboutOf(target).Failover)
		if names = append(names, p.Target); !p.IsProgram() && plans.Runtimes(target)[0] == harness.ContainerRuntime {
			p.Runtime = cmp.Or(m.runtime, p.Runtime)
		}
	}
	err = a.parts().OneWay(all)
	m.servers = map[string]plans.Plan{}
	for _, p := range all {
		m.servers[p.Target] = *p
	}
	return names, err
}

// settle fills in what the flags leave open. It returns the names of the targets, and the command as it was typed.
func (a *app) settle(args []string, m *comparison) (targets []string, command string, err error) {
	usual := usualComparison
	command = strings.TrimSpace("capsize compare "+plans.Command(args).String()) + changedFlags(m, &usual, nil)
	if m.use.name != "" {
		if m.use, err = harness.Find("use", m.use.name, uses, useName); err != nil {
			return nil, "", advice.Refuse("%v", err).Try("--for " + strings.Join(each(uses, useName), ", or "))
		}
	}
	if len(args) == 0 && !m.own.IsProgram() {
		args = m.use.targets
	}
	if targets, err = a.chooseServers(args, m); len(a.admitted) > 0 {
		command += report.AllowCommand
	}
	workload := showsLosses
	if !slices.Contains(a.catalogue.workloadNames(), workload) {
		workload = "register" // this program was built without it
	}
	m.workload = cmp.Or(m.workload, m.use.workload, workload)
	m.require = m.use.requirements(m.require)
	m.rate, m.cut = cmp.Or(m.rate, m.use.rate, usualRate), cmp.Or(m.cut, max(usualCut, m.failover))
	return targets, command + afterDash(m.own), err
}

func (a *app) compare(ctx context.Context, args []string, m comparison, o output) error {
	targets, command, err := a.settle(args, &m)
	if err != nil {
		return err
	}
	times := "once"
	if m.runs > 1 {
		times = fmt.Sprintf("%d times", m.runs)
	}
	all := report.Comparison{Command: command, Require: m.require, For: m.use.name, Page: m.page, Setting: fmt.Sprintf(
		"One of 3 nodes, the leader if there is one, is cut off for %s. Each ran %s, at %g calls a second.", harness.HowLong(m.cut), times, m.rate)}
	for _, name := range targets {
		test, _, err := a.resolve(m.plan(name, 0))
		if err = cmp.Or(err, a.parts().Serves(test)); err != nil {
			return err
		}
		about := harness.AboutOf(test.Target)
		all.Targets = append(all.Targets, &report.Compared{Target: name, Summary: cmp.Or(about.Bug, about.Summary), Documented: about.Documented})
	}
	if err := writable(m.page); err != nil {
		return err
	}
	refused := a.compareRuns(ctx, all.Targets, m, o)
	all.Finish()
	a.exit = exitOf(all)
	if ctx.Err() != nil {
		a.exit = ExitInterrupted
	}
	return errors.Join(refused, a.presentComparison(all, m, o))
}

// plan returns a run of a target.
func (m *comparison) plan(target string, run int) plans.Plan {
	seed := m.seed + uint64(run)
	// At a low rate the cut comes later, so that enough calls precede it for the latencies and for a verdict.
	before := time.Duration(min(max(usualRate/m.rate, 1), 4) * float64(beforeCut)).Round(time.Second)
	return plans.Plan{
		Target: target, Workload: m.workload, Nodes: 3, Concurrency: "2n", Rate: m.rate, OpTimeout: time.Second, Seed: &seed,
		TimeLimit: before + m.cut + max(afterCut, m.failover/2), Require: m.require,
		Schedule: []nemesis.Line{{At: before, For: m.cut, Fault: "partition:one"}},
	}.Under(m.servers[target])
}

// compareRuns makes the runs, and adds each to its target. It stops at a target that can't be compared, and returns
// why.
func (a *app) compareRuns(ctx context.Context, targets []*report.Compared, m comparison, o output) (refused error) {
	var trials []trial
	for run := range m.runs {
		for _, t := range targets {
			trials = append(trials, trial{job: job{fmt.Sprintf("%s, run %d of %d", t.Target, run+1, m.runs), m.plan(t.Target, run)}, target: t})
		}
	}
	for _, t := range targets {
		if m.use.name != "" {
			trials = append(trials, a.furtherTrials(m, t)...)
		}
	}
	var takes time.Duration
	for _, t := range trials {
		takes += t.plan.TimeLimit + besidesLoad
	}
	options := batchOptions{out: o.out, jobs: 1, runs: len(trials)}
	fmt.Fprintf(a.stderr, "%s, about %s\n", harness.Counted(options.runs, "run"), harness.HowLong(takes))
	var now trial
	next := func() (job, bool) {
		if len(trials) == 0 || refused != nil {
			return job{}, false
		}
		now, trials = trials[0], trials[1:]
		return now.job, true
	}
	// what ctx cuts short is told by the exit code
	_ = a.batch(ctx, options, next, func(e jobResult) {
		switch {
		case e.results.Interrupted:
			now.skip("interrupted")
		case e.exit == ExitUsage && now.kind == "":
			refused = advice.Refuse("%v", e.err)
		case e.exit == ExitUsage:
			now.skip(strings.TrimPrefix(e.err.Error(), harness.ErrRefused.Error()+": "))
		default:
			now.add(e)
		}
	})
	for _, t := range trials {
		t.skip("the comparison ended early")
	}
	return refused
}

// exitOf returns the exit code: 0 unless a target did not run, or does not meet what was required.
func exitOf(all report.Comparison) int {
	var exits []int
	for _, t := range all.Targets {
		if t.Runs == 0 {
			exits = append(exits, ExitEnvironment)
		}
		if len(t.Open) > 0 {
			exits = append(exits, ExitUnknown)
		}
		for name, met := range t.Needs {
			switch {
			case met:
			case harness.CheckGuarantee(harness.Guarantee(name)) == nil:
				exits = append(exits, ExitViolation)
			default:
				exits = append(exits, ExitTooSlow)
			}
		}
	}
	return report.WorstExit(exits)
}

// presentComparison prints the comparison, also if its page can't be written.
func (a *app) presentComparison(all report.Comparison, m comparison, o output) error {
	var unwritten error
	if m.page != "" {
		if unwritten = writePage(m.page, all.HTML); unwritten != nil {
			m.page = ""
		}
	}
	print := func() error { return all.Text(a.stdout, a.textOptions(output{page: m.page})) }
	switch {
	case o.json:
		print = func() error { return a.printJSON(all) }
	case m.markdown:
		print = func() error { return all.Markdown(a.stdout) }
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
		return advice.Refuse("the page cannot be written: %v", err).Try("--page FILE, or --page '' for none")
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
		return advice.Refuse("the page cannot be written: %v", err)
	}
	return errors.Join(render(file), file.Close())
}
