package scaffold

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/trust"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/program"
)

// exampleCommand stands in the plan of a project whose server is unknown.
var exampleCommand = plans.Command{"./server", "{others:{name}:8080}"}

// FromCommand writes the plan for a server's command. Whatever it fails to find out, it writes the plan and says so. If this host
// cannot start a server, that is also an error.
func (pr Project) FromCommand(ctx context.Context, flags plans.Plan) error {
	pr.Naming = planflags.Naming{}
	existing, err := readOwnPlan()
	if existing.IsCompose() {
		err = remedy.With(errors.New("it tests a Compose project"), remedy.Plain("rename it to write a plan for a command"))
	}
	if err != nil {
		return pr.keepPlan(err)
	}

	// Commands that the user has typed need no approval. Those of the file may run once with --allow-command, but get no trust from it.
	p := flags.Under(existing)
	isTrusted := !slices.ContainsFunc(p.Commands(), func(command string) bool { return !slices.Contains(flags.Commands(), command) })
	if record, _ := trust.Open(); record.Allows(existing.Commands()) {
		isTrusted = true
	}
	if !isTrusted {
		if err := pr.Gate.Admit(existing.Commands(), plans.DefaultFile); err != nil {
			return pr.keepPlan(err)
		}
	}

	found, err := pr.discoverServer(ctx, p)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	found.Plan.Port = cmp.Or(flags.Port, found.Plan.Port)
	for _, fact := range found.Found {
		pr.printFact("✓ ", fact)
	}
	if err == nil && found.IsComplete {
		found.Plan, err = pr.tryPlan(ctx, found.Plan)
		if errors.Is(err, harness.ErrRefused) && len(p.Calls) == 0 { // every run would refuse the guessed calls too
			found.Plan.Calls = nil
			found.Plan.EmptyIf = p.EmptyIf
			found.Plan.ElsewhereIf = p.ElsewhereIf
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}

	// If no node can start here, the failure says nothing about the server, and another command would not help.
	var hostErr error
	if err != nil && !found.Listens && !slices.Equal(found.Plan.Run, exampleCommand) {
		hostErr = native.Allowed()
	}
	if hostErr == nil {
		pr.printUnknown(found, err)
	}

	if err := errors.Join(pr.savePlan(existing, found.Plan, isTrusted), pr.writeWorkflow(), hostErr); err != nil {
		return err
	}
	pr.printNextStep(found, err == nil && found.IsComplete, isTrusted)
	return nil
}

// readOwnPlan returns capsize.yaml, or the zero value if there is none. The error says why init cannot update it.
func readOwnPlan() (plans.Plan, error) {
	if _, err := os.Lstat(plans.DefaultFile); errors.Is(err, fs.ErrNotExist) {
		return plans.Plan{}, nil
	}
	p, err := plans.Read(plans.DefaultFile)
	switch {
	case err != nil:
		return p, err
	case len(p.Roles) > 0 || p.Image != "":
		return p, remedy.With(errors.New("init cannot examine roles or images"), remedy.Plain("edit the plan, or rename it to start again"))
	case !p.IsProgram() && p.Target != "":
		return p, remedy.With(errors.New("it tests the built-in target "+p.Target), remedy.Plain("rename it to write a plan for your own server"))
	}
	return p, nil
}

// keepPlan says why the plan stays as it is.
func (pr Project) keepPlan(why error) error {
	fmt.Fprintf(pr.Stdout, "%s already exists and was not changed:\n%s\n", plans.DefaultFile, pr.ErrorText("! ", why, console.Width(pr.Stdout)))
	return pr.writeWorkflow()
}

// maxCandidates is how many main packages are started in search of the server.
const maxCandidates = 3

// discoverServer examines the server of a plan. If the plan has no command, that is the first main package that listens.
func (pr Project) discoverServer(ctx context.Context, p plans.Plan) (program.Discovery, error) {
	if _, err := pr.Runner.Prepare(ctx, p); err != nil {
		return program.Discovery{Plan: p}, err
	}
	view := pr.NewLiveView()
	defer view.Clear()
	show := func(text string) { view.Show(runner.Progress{Done: text}) }
	if len(p.Run) > 0 && !slices.Equal(p.Run, exampleCommand) {
		return program.Discover(ctx, p, show)
	}

	candidates := gorun.FindServers()
	if len(candidates) == 0 {
		p.Run = exampleCommand
		if _, err := os.Stat(p.Run[0]); err == nil {
			return program.Discover(ctx, p, show)
		}
		return program.Discovery{Plan: p}, errors.New("there is no Go main package below this directory, so the server's command is unknown")
	}

	var chosen program.Discovery
	var failure error
	for i, command := range candidates[:min(len(candidates), maxCandidates)] {
		p.Run = command
		if found, err := program.Discover(ctx, p, show); i == 0 || found.Listens {
			chosen, failure = found, err
		}
		if chosen.Listens || ctx.Err() != nil {
			break
		}
	}
	text := "the server is " + chosen.Plan.Run.String()
	if len(candidates) > 1 {
		text += ", the likeliest of " + prose.Counted(len(candidates), "main package")
	}
	chosen.Found = slices.Insert(chosen.Found, 0, text)
	return chosen, failure
}

func (pr Project) printFact(mark, text string) {
	fmt.Fprintln(pr.Stdout, console.Hanging(mark, console.OneLine(text), console.Width(pr.Stdout)))
}

// aboutClusters matches the description of a flag that a node of a cluster may need.
var aboutClusters = regexp.MustCompile(`(?i)peer|cluster|join|member|replica|raft|seed|\bnode`)

// maxListedFlags is how many of the server's flags are printed.
const maxListedFlags = 10

// printUnknown says what the user has to supply, with the server's flags if those may help. failure may be nil.
func (pr Project) printUnknown(found program.Discovery, failure error) {
	if failure != nil {
		fmt.Fprintln(pr.Stdout, pr.ErrorText("? ", failure, console.Width(pr.Stdout)))
	}
	for _, text := range found.Unknown {
		pr.printFact("? ", text)
	}
	if found.Nodes == 1 && found.Listens {
		pr.printFact("? ", "the plan has one node, because init does not guess how nodes find each other")
	}

	if !needsOtherCommand(found) || len(found.Flags) == 0 {
		return
	}
	fmt.Fprintln(pr.Stdout, "  the server's flags:")
	for _, flag := range found.Flags[:min(len(found.Flags), maxListedFlags)] {
		fmt.Fprintln(pr.Stdout, "    "+console.Shorten(layout.Printable(flag), console.Width(pr.Stdout)-4))
	}
	if more := len(found.Flags) - maxListedFlags; more > 0 {
		fmt.Fprintf(pr.Stdout, "    and %d more\n", more)
	}
}

// needsOtherCommand reports whether the server probably lacks arguments, to start at all or to form a cluster.
func needsOtherCommand(found program.Discovery) bool {
	return !found.IsComplete || found.Nodes == 1 && slices.ContainsFunc(found.Flags, aboutClusters.MatchString)
}

func (pr Project) printNextStep(found program.Discovery, runs, isTrusted bool) {
	again := cmdline.New("init").Typed()
	withCommand := again + " -- COMMAND"
	var steps []string
	switch {
	case runs:
		steps = append(steps, cmdline.New("run").Allowing(!isTrusted).Typed())
		if needsOtherCommand(found) {
			steps = append(steps, "or for a cluster: "+withCommand)
		}
	case found.Listens:
		steps = append(steps, "edit "+plans.DefaultFile+" and run "+again+", or: "+withCommand)
	default:
		steps = append(steps, withCommand)
	}
	if !runs || needsOtherCommand(found) {
		steps = append(steps, "COMMAND starts one node; it can use {name} and {others:{name}:PORT}", "(see "+cmdline.New("help", "server").Typed()+")")
	}
	console.PrintSteps(pr.Stdout, steps...)
}
