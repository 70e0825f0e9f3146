package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/investigate"
	"github.com/capsize-dev/capsize/internal/outdir"
	"github.com/capsize-dev/capsize/internal/shell"
)

// simulatedRun is a stored run that can be replayed exactly, either from its plan or by the Go test that created it.
type simulatedRun struct {
	folder store.Folder
	info   harness.RunInfo
	name   string // the arguments with which another command names it

	plan   plans.Plan
	goTest *investigate.GoTest
}

// simulatedRun finds a run for a command that replays it. command is how an error names that command.
func (a *app) simulatedRun(ref, out, command string) (run simulatedRun, err error) {
	ref = runOfPlan(ref)
	if plans.IsFile(ref) {
		return run, advice.Refuse("%s is a plan, but %s needs a recorded run", ref, command).Try("capsize run " + shell.Path(ref))
	}
	if run.folder, err = a.folderOf(out, ref); err != nil {
		return run, err
	}
	if err := run.folder.ReadJSON(store.RunFile, &run.info); err != nil {
		return run, advice.Refuse("%v", err)
	}

	run.name = shell.Path(run.folder.Dir)
	if isPacked(ref) {
		run.name = shell.Path(ref)
	}
	if run.info.Runtime != harness.VirtualRuntime {
		return run, a.refuseRealRun(run, command)
	}

	if !run.info.FromGoTest() {
		run.plan, err = a.planOfRun(ref, run.folder, run.info)
		run.name += allowing(run.plan)
		return run, err
	}

	test, err := investigate.GoTestOf(run.info)
	if err != nil {
		return run, err
	}
	run.goTest = &test
	run.name += report.AllowCommand
	commands := []string{run.searchCommand()}
	if len(run.info.Env) > 0 {
		commands = append(commands, "env: "+plans.Command(run.info.Env).String())
	}
	return run, a.admitCommands(commands, ref)
}

// searchCommand returns the command that looks for a failing run of the current build.
func (r simulatedRun) searchCommand() string {
	if r.goTest == nil {
		return "capsize repro " + r.name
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

	target, err := a.parts().TargetOf(p)
	if _, unpacked := a.unpacked[run.folder.Dir]; err != nil || unpacked || !slices.Contains(plans.Runtimes(target), harness.VirtualRuntime) {
		return refusal.Try("capsize shrink " + run.name + allowing(p) + "\n         finds the faults that the violation needs")
	}
	return refusal.Try("capsize run " + shell.Path(planFile) + allowing(p) + " --runtime virtual --runs 300 --fail-fast" +
		"\n         searches for the same violation in simulation")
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
	run.name = shell.Path(kept.Dir)
	if run.goTest != nil || run.plan.IsProgram() {
		run.name += report.AllowCommand
	}
	return nil
}

// investigate carries out a request about a run, and shows its progress.
func (a *app) investigate(ctx context.Context, run simulatedRun, request investigate.Request) (response investigate.Response, err error) {
	if err := a.prepare(ctx, run.plan); err != nil {
		return response, err
	}
	collectAt(smallHeap)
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

	test, p, err := a.resolve(run.plan)
	if err != nil {
		return response, err
	}
	if test.Servers, err = a.build(ctx, test); err != nil {
		return response, err
	}
	child, err := virtualChild(test, p)
	if err != nil {
		return response, err
	}
	return investigate.Serve(ctx, investigate.Subject{Test: test, Child: child, Progress: show}, request)
}
