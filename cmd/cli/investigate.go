package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/cmd/cli/internal/gcpercent"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/investigate"
	"github.com/capsize-dev/capsize/internal/outdir"
	"github.com/capsize-dev/capsize/internal/shell"
)

// simulatedRun is a stored run that can be replayed exactly, either from its plan or by the Go test that created it.
type simulatedRun struct {
	folder store.Folder
	info   harness.RunInfo
	ref    string // how another command names it

	plan   plans.Plan
	goTest *investigate.GoTest
}

// simulatedRun finds a run for a command that replays it. command is how an error names that command.
func (a *app) simulatedRun(ref, out, command string) (run simulatedRun, err error) {
	ref = runOfPlan(ref)
	if plans.IsFile(ref) {
		return run, suggest(advice.Refuse("%s is a plan, but %s needs a recorded run", ref, command), cmdline.New("run", ref))
	}
	if run.folder, err = a.folderOf(out, ref); err != nil {
		return run, err
	}
	if err := run.folder.ReadJSON(store.RunFile, &run.info); err != nil {
		return run, advice.Refuse("%v", err)
	}

	run.ref = run.folder.Dir
	if isPacked(ref) {
		run.ref = ref
	}
	if run.info.Runtime != harness.VirtualRuntime {
		return run, a.refuseRealRun(run, command)
	}

	if !run.info.FromGoTest() {
		run.plan, err = a.planOfRun(ref, run.folder, run.info)
		return run, err
	}

	test, err := investigate.GoTestOf(run.info)
	if err != nil {
		return run, err
	}
	run.goTest = &test
	commands := []string{run.searchCommand()}
	if len(run.info.Env) > 0 {
		commands = append(commands, "env: "+plans.Command(run.info.Env).String())
	}
	return run, a.admitCommands(commands, ref)
}

// command returns a command that replays the run.
func (r simulatedRun) command(subcommand string) cmdline.Command {
	return cmdline.New(subcommand, r.ref).Allowing(r.goTest != nil || r.plan.IsProgram())
}

// searchCommand returns the command that looks for a failing run of the current build.
func (r simulatedRun) searchCommand() string {
	if r.goTest == nil {
		return r.command("repro").Typed()
	}
	return "go test " + r.goTest.Package + " -run " + shell.Quote(investigate.TestPattern(r.goTest.Name))
}

// refuseRealRun explains that a run was not simulated, and says how to get one that is, if the target allows that.
func (a *app) refuseRealRun(run simulatedRun, command string) error {
	refusal := advice.Refuse("%s needs a run that can be replayed exactly, but run %s was not simulated", command, run.folder.ID())
	planFile := run.folder.Path(store.ReproFile)
	p, err := plans.Read(planFile)
	if err != nil {
		return refusal
	}

	target, err := a.runner().Parts.TargetOf(p)
	if _, unpacked := a.unpacked[run.folder.Dir]; err != nil || unpacked || !slices.Contains(plans.Runtimes(target), harness.VirtualRuntime) {
		return suggest(refusal, cmdline.New("shrink", run.ref).Allowing(p.IsProgram()), "finds the faults that the violation needs")
	}
	search := cmdline.New("run", planFile).Allowing(p.IsProgram()).With("runtime", harness.VirtualRuntime).With("runs", 300)
	return suggest(refusal, search.Enable("fail-fast"), "searches for the same violation in simulation")
}

// extract copies a run that was unpacked into out, so that files that are added to it outlive this command.
func (a *app) extract(run *simulatedRun, out string) error {
	if _, unpacked := a.unpacked[run.folder.Dir]; !unpacked {
		return nil
	}

	// The zip or branch chooses the name and the page, so neither is trusted: the name could be latest-failed.
	name := run.folder.ID()
	if _, err := store.Started(name); err != nil {
		name = "extracted-" + name
	}
	_ = os.Remove(run.folder.Path(store.ReportFile))

	kept := store.Folder{Dir: filepath.Join(out, name)}
	_, err := os.Stat(kept.Dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := errors.Join(outdir.Create(out), os.CopyFS(kept.Dir, os.DirFS(run.folder.Dir))); err != nil {
			return fmt.Errorf("cannot extract the run: %w", err)
		}
	case !sameHistory(kept.Dir, run.folder.Dir):
		return advice.Refuse("cannot extract the run: %s exists, and is another run", kept.Dir).Try("choose another directory with --out")
	}

	run.folder = kept
	run.ref = kept.Dir
	return nil
}

// investigate carries out a request about a run, and shows its progress.
func (a *app) investigate(ctx context.Context, run simulatedRun, request investigate.Request) (response investigate.Response, err error) {
	if err := a.runner().Prepare(ctx, run.plan); err != nil {
		return response, err
	}
	gcpercent.ManyShortHistories()
	if request.Dir, err = filepath.Abs(run.folder.Dir); err != nil {
		return response, err
	}
	request.Search = run.searchCommand()

	view := a.newLiveView()
	defer view.Clear()
	show := func(text string) {
		if text == "" {
			view.Clear()
			return
		}
		view.Show(progress{done: text})
	}

	if run.goTest != nil {
		request.StoredEnv = run.info.Env
		return run.goTest.Serve(ctx, request, show)
	}

	resolved, err := a.runner().Resolve(run.plan)
	if err != nil {
		return response, err
	}
	if resolved.Test.Servers, err = a.runner().Build(ctx, resolved.Test); err != nil {
		return response, err
	}
	child, err := resolved.VirtualChild()
	if err != nil {
		return response, err
	}
	return investigate.Serve(ctx, investigate.Subject{Test: resolved.Test, Child: child, Progress: show}, request)
}
