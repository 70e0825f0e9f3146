package cli

import (
	"context"
	"errors"
	"os"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/program"
)

// output is the options for printing results.
type output struct {
	out  string // the folder of runs
	json bool
	full bool   // print everything that is known
	page string // where the report was written; "" means to the folder of the run, if at all
	runs string // what many runs showed together, of which one is printed
}

func (o *output) bind(c *cobra.Command) {
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, "the folder where runs are kept, a folder each")
	c.Flags().BoolVar(&o.json, "json", false, "print results.json to stdout, and nothing else there")
}

// outFlag returns the flag that another command needs to find the same runs, if any.
func (o *output) outFlag() string {
	if o.out == store.DefaultOut {
		return ""
	}
	return " --out " + report.Quoted(o.out)
}

func (a *app) runCommand() *cobra.Command {
	var p plans.Plan
	var o output
	var budget harness.Budget
	var memory int64
	var how judging
	var runs, jobs int
	c := &cobra.Command{
		Use:   "run [TARGET|PLAN.yaml] [-- COMMAND]",
		Short: "run a workload while faults strike, and judge what was recorded",
		Long: `run starts a cluster of TARGET (default raft), lets clients make the calls of a
workload while the nemesis strikes, heals everything, reads once more, and
judges the recorded history. Without flags it uses what the target recommends,
which for a planted bug is what finds it.

After --, it takes the command of any server that --speaks a known protocol, or has
a --client. On Linux, each node runs it with an address and a disk of its own. In
it, {name}, {number} and {ip} stand for the node, {all:TEXT} and {others:TEXT} for
a list with TEXT for each node, {data} for its disk, {here} for your folder, and
{env:NAME} for a secret. Without a target or a command, run takes those of
capsize.yaml, if that is here.

In the runtime virtual, the nodes run in one process, with a simulated network,
disk and clock: a run takes a moment, and its seed repeats it exactly. With --runs,
each seed draws what you leave open, such as faults, nodes, and the --tuning of
disks, links and service.

Everything is kept in a folder of its own under --out: history.jsonl is written
while the run goes on and can be judged again with capsize check. The seed fixes
the calls and the schedule; it cannot fix the scheduler of a real cluster.

Exit codes: 0 valid, 1 a promise or a requirement is broken, 2 usage, 3 unknown,
4 the run itself failed, 5 correct but slower than required, 6 something went
wrong that was not promised (say what you need with --require), 130 interrupted.`,
		Example: `  capsize run
  capsize run raft --workload append --nemesis partition:leader,kill --seed 7
  capsize run raft/local-reads
  capsize run --speaks http -- ./kv {others:{name}:8080}
  capsize run raft/lease --runtime virtual --runs 1000 --fail-fast
  capsize run results/runs/latest/repro.yaml`,
		RunE: func(c *cobra.Command, args []string) error {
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
				return advice.Refuse("--runs is how many runs to make, at least 1, not %d", runs)
			}
			if jobs < 0 {
				return advice.Refuse("--jobs cannot be negative").Try("--jobs 2, or leave it out")
			}
			return a.run(ctx, p, o, budget, runs, jobs)
		},
		ValidArgsFunction: a.completeTargets,
	}
	planFlags{&p}.bind(c.Flags())
	o.bind(c)
	how.bind(c)
	c.Flags().IntVar(&runs, "runs", 1, "how many runs to make, several at once, each with the next seed")
	c.Flags().IntVar(&jobs, "jobs", 0, "with --runs, "+jobsUsage)
	c.Flags().DurationVar(&budget.Time, "check-timeout", 0, "how long judging may take (default 2m)")
	c.Flags().Int64Var(&memory, "check-memory", 0, "how much memory judging may take, in MB (default 2048)")
	complete(c, "speaks", program.Protocols())
	complete(c, "workload", a.catalogue.workloadNames())
	complete(c, "nemesis", each(a.catalogue.Faults, func(k nemesis.Kind) string { return k.Name }))
	return c
}

// planOf adds the arguments of a command to the plan of its flags: a target or a plan, and a command after --.
func (a *app) planOf(c *cobra.Command, args []string, p plans.Plan) (plans.Plan, error) {
	planFlags{&p}.remember(c.Flags())
	args = a.takeCommand(c, args, &p)
	if p.IsProgram() && p.Run == nil && len(args) > 0 && !plans.IsFile(args[0]) {
		return p, advice.Refuse("a flag describes a server of your own, whose command follows --").
			Try("end with -- " + plans.Command(args).String())
	}
	if err := takes(0, 1, "takes one TARGET or plan", "capsize run raft")(c, args); err != nil {
		return p, err
	}
	if p.Run == nil {
		args = orOwnPlan(args)
	}
	switch {
	case len(args) == 0:
		return p, nil
	case plans.IsFile(args[0]):
		file, err := a.readPlan(args[0])
		return p.Under(file), err
	}
	p.Target = args[0]
	if _, err := a.parts().Target(p.Target); err != nil && !p.IsProgram() && slices.Contains(a.catalogue.workloadNames(), p.Target) {
		return p, advice.Refuse("%s is a workload", p.Target).
			Try("capsize run " + plans.DefaultTarget + " --workload " + p.Target)
	}
	return p, nil
}

func (a *app) run(ctx context.Context, p plans.Plan, o output, budget harness.Budget, runs, jobs int) error {
	given := p
	test, p, err := a.resolve(p)
	if err == nil {
		err = a.parts().Serves(test)
	}
	if err != nil {
		return err
	}
	if runs > 1 {
		given.Seed = p.Seed
		return a.runMany(ctx, a.parts().Seeds(given, p), p, runs, jobs, o)
	}
	test.Out, test.Argv, test.Budget = o.out, os.Args, budget
	res, err := a.perform(ctx, test, p)
	if err != nil && res.Dir == "" {
		return err
	}
	a.exit = exitCode(res)
	if errors.Is(err, harness.ErrRefused) {
		return err
	}
	return a.present(res, o)
}

// resolve completes a plan, and converts it to a test that knows the command to repeat it.
func (a *app) resolve(p plans.Plan) (harness.Test, plans.Plan, error) {
	test, p, usual, err := a.parts().Resolve(p)
	test.Repro = commandFor(p, usual)
	return test, p, err
}

// runPlan resolves a plan and performs it.
func (a *app) runPlan(ctx context.Context, p plans.Plan, out string) (harness.Results, error) {
	test, p, err := a.resolve(p)
	if err != nil {
		return harness.Results{}, err
	}
	test.Out, test.Argv = out, os.Args
	return a.perform(ctx, test, p)
}

// perform runs a test, shows its progress, and writes the reports. An error means that the harness failed.
func (a *app) perform(ctx context.Context, test harness.Test, p plans.Plan) (harness.Results, error) {
	res, err := a.execute(ctx, test, p)
	if errors.Is(err, syscall.ENOSPC) {
		res.Error, res.Notes = report.DiskFull, nil // a report cannot be written either
		return res, err
	}
	if res.Dir == "" || errors.Is(err, harness.ErrRefused) {
		return res, err
	}
	if a.soFar == nil || exitCode(res) != ExitValid { // of many runs, nobody reads the pages of those that are valid
		a.warn(errors.Join(report.Write(res), a.parts().Record(p, res)))
	}
	return res, err
}

func (a *app) execute(ctx context.Context, test harness.Test, p plans.Plan) (harness.Results, error) {
	if test.Runtime == harness.VirtualRuntime {
		a.logger().Info("in virtual time, the nodes get no variables of the environment but those of --env", "env", test.Env)
		if a.soFar == nil {
			var stop func()
			ctx, stop = a.newLiveView().followVirtual(ctx, &test)
			defer stop()
		}
		return a.runVirtual(ctx, test, p)
	}
	view := a.newRunView(test)
	defer view.Clear()
	logs := a.console
	logs.stderr = view
	test.Log, test.Watch, test.Preview = logs.logger(), view.watch, !a.inBatch
	defer context.AfterFunc(ctx, view.interrupted)()
	return harness.Run(ctx, test)
}

// present prints the results as one JSON object or as text.
func (a *app) present(res harness.Results, o output) error {
	if o.json {
		return a.printJSON(res)
	}
	in, err := a.gather(res)
	if err != nil {
		return err
	}
	if page := in.Folder + "/" + store.ReportFile; o.page == "" && in.Folder != "" {
		if _, err := os.Stat(page); err == nil {
			o.page = page
		}
	}
	return report.Text(a.stdout, in, a.textOptions(o))
}

func (a *app) completeTargets(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return a.catalogue.targetNames(), cobra.ShellCompDirectiveDefault
}

// complete completes a flag with the words that it takes.
func complete(c *cobra.Command, flag string, words []string) {
	// fails only if there is no such flag
	_ = c.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
}
