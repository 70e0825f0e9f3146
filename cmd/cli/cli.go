// Package cli provides the capsize command line as a library. To get every capsize command for your own targets,
// workloads, faults or datatypes, add them to a [Catalogue] and call [Main]. See testdata/own for a complete example.
//
//	func main() {
//	    os.Exit(cli.Main(context.Background(), catalogue, os.Args[1:]))
//	}
//
//	var catalogue = cli.Catalogue{ // tests can use it too; see harnesstest.RunPlan
//	    Targets:   append(targets.All(), mydb.Target{}),
//	    Workloads: workloads.All(),
//	    Faults:    nemesis.All(),
//	    Models:    workloads.Models(),
//	}
//
// [Main] also runs the nodes of the built-in stores, which are child processes of the same executable, so call it
// first.
//
// This package parses flags, calls the products in the module's directory internal, and prints. A command's files are
// named after it, and no other file uses them.
//
// Every command follows these rules, which the scripts in testdata/script verify:
//
//   - Results go to stdout. Progress and logs go to stderr. The live progress display appears only on a terminal.
//   - By default, escape sequences are never written to a pipe. NO_COLOR and TERM=dumb are respected.
//   - The exit code reflects the verdict (see [ExitValid]). It is 1 only if a violation was found.
//   - The first Ctrl-C heals the faults, checks the recorded history and writes the report. A second Ctrl-C exits
//     immediately.
package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/indocker"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/trust"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/local"
)

// The exit codes. For several runs, the first that occurs in the order 1, 4, 3, 5, 6, 0 is used.
const (
	ExitValid       = exitcode.Valid       // 0
	ExitViolation   = exitcode.Violation   // 1: a promise or a requirement was broken; nothing else ever exits 1
	ExitUsage       = exitcode.Usage       // 2: a wrong command line, plan or file; also the exit code of Go after a panic
	ExitUnknown     = exitcode.Unknown     // 3: undecided, or the run could not have found a violation
	ExitEnvironment = exitcode.Environment // 4: the run itself failed: a node did not start, the disk is full
	ExitTooSlow     = exitcode.TooSlow     // 5: correct, but a required figure was missed
	ExitAllowed     = exitcode.Allowed     // 6: something went wrong that was neither promised nor required
	ExitInterrupted = exitcode.Interrupted // 130
)

// app is one execution of the program.
type app struct {
	*console.Console
	catalogue Catalogue
	runner    *runner.Runner
	gate      *trust.Gate
	records   *records.Library
	repeater  *repro.Repeater
	args      []string // the command line
	inDocker  dockerFlag
	exit      int // the exit code of a command that returned no error
}

func newApp(catalogue Catalogue, stdout, stderr io.Writer) *app {
	parts := catalogue.Parts()
	parts.Flags = true

	a := &app{catalogue: catalogue, Console: &console.Console{Stdout: stdout, Stderr: stderr}}
	a.runner = &runner.Runner{Parts: parts, Display: a.Console}
	a.gate = &trust.Gate{Log: stderr}
	a.records = &records.Library{Parts: parts, Models: catalogue.Models, Console: a.Console}
	a.repeater = &repro.Repeater{Console: a.Console, Runner: a.runner, Gate: a.gate, Records: a.records}
	return a
}

// Main runs one command line and returns the exit code.
func Main(ctx context.Context, catalogue Catalogue, args []string) int {
	local.Main(targets.Services()) // does not return if this process was started as a node

	a := newApp(catalogue, os.Stdout, os.Stderr)
	if virtualtime.IsChild() {
		if err := a.runner.RecordVirtual(os.Stdin); err != nil {
			return a.complain(err)
		}
		return ExitValid
	}
	if indocker.IsEntry() {
		exit, err := indocker.Enter(args)
		if err != nil {
			return a.complain(err)
		}
		return exit
	}

	a.args = args
	memory.TuneGCForLongHistories()
	ctx, stop := interruptible(ctx)
	defer stop()
	defer a.records.Close()
	root := a.root()
	root.SetArgs(args)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	if err := root.ExecuteContext(ctx); err != nil {
		return a.complain(err)
	}
	return a.exit
}

// interruptible returns a context that the first interrupt cancels. The second interrupt ends the program immediately,
// and with it the nodes of a local cluster.
func interruptible(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

func (a *app) root() *cobra.Command {
	program := layout.Program()
	name := program
	if strings.ContainsAny(program, " /") {
		name = "capsize" // for completion
	}
	root := &cobra.Command{
		Use: name, Annotations: map[string]string{cobra.CommandDisplayNameAnnotation: program},
		Short:         "test the consistency of a distributed system under faults",
		Long:          "capsize tests whether a distributed system keeps its guarantees under faults.",
		Version:       version().String(),
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs, // they may be a command for --in-docker
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return advice.Refuse("unknown command %q%s", args[0], prose.DidYouMean(args[0], commandNames(c))).
					Tryf("%s lists the commands", cmdline.New("help", "commands"))
			}
			return c.Help()
		},
	}
	root.SetVersionTemplate("{{.Version}}\n")
	root.Flags().Bool("version", false, "print the version of capsize")
	ignoreEnvironment(root.Flags(), "version")
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error { return flagError(c, err) })
	root.PersistentFlags().StringVar(&a.Color, "color", "auto", "when to use color: auto, always or never")
	root.PersistentFlags().BoolVarP(&a.Verbose, "verbose", "v", false, "write detailed logs to stderr")
	a.inDocker.bind(root.PersistentFlags())
	root.PersistentPreRunE = func(c *cobra.Command, args []string) error {
		if a.Color != "auto" && a.Color != "always" && a.Color != "never" {
			return advice.Refuse("invalid --color %q: must be auto, always or never", a.Color)
		}
		typed := program + a.inDocker.typed() // a variable will also apply to the user's next command
		if err := fromEnvironment(c); err != nil {
			return err
		}
		return a.moveToDocker(c, args, typed)
	}
	for _, readsPlans := range []*cobra.Command{
		a.runCommand(), a.contractCommand(), a.compareCommand(), a.nightlyCommand(), a.reproCommand(), a.shrinkCommand(), a.exportCommand(),
		a.whyCommand(), a.debugCommand(), a.filesCommand(), a.initCommand(),
	} {
		root.AddCommand(a.bindAllow(readsPlans))
	}
	root.AddCommand(a.demoCommand(), a.mergeCommand(), a.checkCommand(), a.explainCommand(), a.powerCommand(),
		a.lsCommand(), a.showCommand(), a.listCommand(), a.doctorCommand(), a.cleanCommand(), a.versionCommand(),
		a.serveCommand(), a.trustCommand(), a.jobCommand(), a.manCommand())
	root.SetHelpCommand(helpCommand())
	formatHelp(root)
	return root
}

// commandNames returns the names of the commands that the help lists.
func commandNames(root *cobra.Command) []string {
	var names []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return names
}

// exitCode returns the exit code for the results, which is the one in the reports.
func exitCode(res harness.Results) int { return layout.OutcomeOf(res).Exit }

// complain prints an error and returns its exit code.
func (a *app) complain(err error) int {
	code := ExitEnvironment
	if errors.Is(err, harness.ErrRefused) {
		code = ExitUsage
	}
	if errors.Is(err, pool.ErrOutOfMemory) || errors.Is(err, investigate.ErrNotIdentical) {
		code = ExitUnknown
	}
	if errors.Is(err, context.Canceled) {
		code = ExitInterrupted
		if err.Error() == context.Canceled.Error() {
			err = errors.New("interrupted")
		}
	}
	a.PrintError(err, code)
	return code
}

// skipCommit prints an error, and makes git bisect skip the commit. git would take the usual exit codes to mean that the commit is
// bad. An interrupt is returned, because its exit code ends the bisection.
func (a *app) skipCommit(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	a.PrintError(err, exitcode.SkipCommit)
	a.exit = exitcode.SkipCommit
	return nil
}
