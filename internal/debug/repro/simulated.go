package repro

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// SimulatedRun is a stored run that can be replayed exactly, either from its plan or by the Go test that created it.
type SimulatedRun struct {
	Folder store.Folder
	info   harness.RunInfo
	ref    string // its directory, or the name of its archive

	isTrusted bool // its plan runs without --allow-command

	plan   plans.Plan
	goTest *investigate.GoTest
}

// SimulatedRun finds a run for a command that replays it. command is how an error names that command.
func (rp *Repeater) SimulatedRun(ref, out, command string) (run SimulatedRun, err error) {
	ref = runOfPlan(ref)
	if plans.IsFile(ref) {
		return run, console.Suggest(advice.Refuse("%s is a plan, but %s needs a recorded run", ref, command), cmdline.New("run", ref))
	}
	if run.Folder, err = rp.Records.FolderOf(out, ref); err != nil {
		return run, err
	}
	if run.info, err = harness.ReadInfo(run.Folder.Dir); err != nil {
		return run, advice.Refuse("%v", err)
	}

	run.ref = run.Folder.Dir
	if records.IsPacked(ref) {
		run.ref = ref
	}
	if run.info.Runtime != harness.VirtualRuntime {
		return run, rp.refuseRealRun(run, command)
	}

	if !run.info.FromGoTest() {
		run.plan, err = rp.planOfRun(ref, run.Folder, run.info)
		run.isTrusted = rp.Records.IsTrusted(run.ref)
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
	return run, rp.Gate.Admit(commands, ref)
}

// Command returns a command that replays the run.
func (r SimulatedRun) Command(subcommand string) cmdline.Command {
	return cmdline.New(subcommand, records.ShortName(r.ref)).Allowing(r.goTest != nil || r.plan.NeedsTrust() && !r.isTrusted)
}

// searchCommand returns the command that looks for a failing run of the current build.
func (r SimulatedRun) searchCommand() string {
	if r.goTest == nil {
		return r.Command("repro").Typed()
	}
	return "go test " + r.goTest.Package + " -run " + shell.Quote(investigate.TestPattern(r.goTest.Name))
}

// refuseRealRun explains that a run was not simulated, and says how to get one that is, if the target allows that.
func (rp *Repeater) refuseRealRun(run SimulatedRun, command string) error {
	refusal := advice.Refuse("%s needs a run that can be replayed exactly, but run %s was not simulated", command, run.Folder.ID())
	p, err := plans.Read(run.Folder.Path(store.ReproFile))
	if err != nil {
		return refusal
	}

	if !rp.canSimulate(p) {
		return console.Suggest(refusal, rp.Records.Replay("shrink", run.ref, p), "finds the faults that the violation needs")
	}
	search := rp.Records.Replay("repro", run.ref, p).With("runtime", harness.VirtualRuntime)
	return console.Suggest(refusal, search, "searches for the same violation in simulation")
}

func (rp *Repeater) canSimulate(p plans.Plan) bool {
	target, err := rp.Runner.Parts.TargetOf(p)
	return err == nil && slices.Contains(plans.Runtimes(target), harness.VirtualRuntime)
}

// NeedsSearch reports whether ref names a run that was not simulated, but whose plan can be.
func (rp *Repeater) NeedsSearch(ref, out string) bool {
	folder, err := rp.Records.FolderOf(out, runOfPlan(ref))
	if err != nil {
		return false
	}
	if info, err := harness.ReadInfo(folder.Dir); err != nil || info.Runtime == harness.VirtualRuntime {
		return false
	}
	p, err := plans.Read(folder.Path(store.ReproFile))
	return err == nil && rp.canSimulate(p)
}

// Extract copies a run that was unpacked into out, so that files that are added to it outlive this command.
func (rp *Repeater) Extract(run *SimulatedRun, out string) error {
	if !rp.Records.IsUnpacked(run.Folder) {
		return nil
	}

	// The zip or branch chooses the name and the page, so neither is trusted: the name could be latest-failed.
	name := run.Folder.ID()
	if _, err := store.Started(name); err != nil {
		name = "extracted-" + name
	}
	_ = os.Remove(run.Folder.Path(store.ReportFile))

	kept := store.Folder{Dir: filepath.Join(out, name)}
	_, err := os.Stat(kept.Dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := errors.Join(store.CreateOutDir(out), os.CopyFS(kept.Dir, os.DirFS(run.Folder.Dir))); err != nil {
			return fmt.Errorf("cannot extract the run: %w", err)
		}
	case !SameHistory(kept.Dir, run.Folder.Dir):
		return advice.Refuse("cannot extract the run: %s exists, and is another run", kept.Dir).Try("choose another directory with --out")
	}

	run.Folder = kept
	run.ref = kept.Dir
	return nil
}

// Investigate carries out a request about a run, and shows its progress.
func (rp *Repeater) Investigate(ctx context.Context, run SimulatedRun, request investigate.Request) (investigate.Response, error) {
	return rp.InvestigateAloud(ctx, run, request, func(investigate.Answer) {})
}

// InvestigateAloud also passes on each answer at once. The progress is erased before that.
func (rp *Repeater) InvestigateAloud(ctx context.Context, run SimulatedRun, request investigate.Request, tell func(investigate.Answer)) (
	response investigate.Response, err error,
) {
	if request.Futures == nil { // which test a change
		defer rp.Pin(ctx, run.Folder.Dir, run.plan)()
	}
	if _, err := rp.Runner.Prepare(ctx, run.plan); err != nil {
		return response, err
	}
	memory.TuneGCForManyShortHistories()
	if request.Dir, err = filepath.Abs(run.Folder.Dir); err != nil {
		return response, err
	}
	request.Search = run.searchCommand()

	view := rp.NewLiveView()
	defer view.Clear()
	show := func(text string) {
		if text == "" {
			view.Clear()
			return
		}
		view.Show(runner.Progress{Done: text})
	}

	subject := investigate.Subject{Progress: show}
	subject.Answer = func(a investigate.Answer) {
		view.Clear()
		tell(a)
	}

	if run.goTest != nil {
		request.StoredEnv = run.info.Env
		return run.goTest.Serve(ctx, request, subject)
	}

	resolved, err := rp.Runner.Resolve(run.plan)
	if err != nil {
		return response, err
	}
	if resolved.Test.Servers, err = rp.Runner.Build(ctx, resolved.Test); err != nil {
		return response, err
	}
	if subject.Child, err = resolved.VirtualChild(); err != nil {
		return response, err
	}
	subject.Test = resolved.Test
	return investigate.Serve(ctx, subject, request)
}
