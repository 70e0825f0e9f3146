package repro

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// ServerSettings are what repro changes about the server of a run, usually to make it log more.
type ServerSettings struct {
	Env       []string
	Options   []string
	Arguments []string
}

func (s ServerSettings) given() bool { return len(s.Env)+len(s.Options)+len(s.Arguments) > 0 }

// applyTo returns a plan with the settings.
func (s ServerSettings) applyTo(p plans.Plan) (plans.Plan, error) {
	if len(s.Arguments) > 0 && len(p.Run) == 0 {
		refusal := advice.Refuse(`the arguments after "--" are for a server command, but the target %s has no single command`, p.Target)
		if p.IsProgram() {
			return p, refusal.Try("use --env, or edit a copy of the run's " + store.ReproFile)
		}
		return p, refusal.Try("use --option NAME=VALUE for a built-in server, or --env NAME=VALUE")
	}

	p.Env = slices.Concat(p.Env, s.Env)
	p.Options = slices.Concat(p.Options, s.Options)
	p.Run = slices.Concat(p.Run, s.Arguments)
	return p, nil
}

// applyToRun gives the settings to the plan of a run, or to the request for its Go test.
func (s ServerSettings) applyToRun(run *SimulatedRun, request *investigate.Request) (err error) {
	if run.goTest == nil {
		run.plan, err = s.applyTo(run.plan)
		return err
	}
	if len(s.Options)+len(s.Arguments) > 0 {
		return advice.Refuse("run %s was created by a Go test, whose nodes take no options or arguments", run.Folder.ID()).
			Try("use --env NAME=VALUE, or edit the test")
	}
	request.Env = s.Env
	return nil
}

// printNewLogs says whether other settings have changed the history, and where the logs of a failing run are. difference is nil if the run
// is not simulated, and dir is "" if no run has failed.
func printNewLogs(w io.Writer, difference *investigate.Difference, dir string) {
	if difference != nil {
		fmt.Fprintf(w, "  history  %s\n", historyText(*difference))
	}
	if dir != "" {
		fmt.Fprintf(w, "  logs     %s\n", shell.Path(filepath.Join(dir, store.NodesDir)))
	}
}

func (rp *Repeater) isFromGoTest(ref, out string) bool {
	folder, err := rp.Records.FolderOf(out, ref)
	if err != nil {
		return false
	}
	info, err := harness.ReadInfo(folder.Dir)
	return err == nil && info.GoTest != ""
}

// reproGoTest has a Go test repeat one of its runs with other settings.
func (rp *Repeater) reproGoTest(ctx context.Context, ref string, r Options) (exit int, err error) {
	run, err := rp.SimulatedRun(ref, r.Out, "capsize repro")
	if err != nil {
		return 0, err
	}
	if r.HasRuns || r.UntilFail || r.Violation != "" {
		return 0, advice.Refuse("run %s was created by a Go test, which can repeat it only once", run.Folder.ID()).
			Try("remove --runs, --until-fail and --violation")
	}
	out, err := filepath.Abs(r.Out)
	if err != nil {
		return 0, err
	}
	request := investigate.Request{Repeat: &investigate.RepeatOptions{Out: out}}
	if err := r.Settings.applyToRun(&run, &request); err != nil {
		return 0, err
	}

	response, err := rp.Investigate(ctx, run, request)
	if err != nil {
		return 0, err
	}
	folder := store.Folder{Dir: filepath.Join(r.Out, filepath.Base(response.Repeat.Dir))}
	res, err := rp.Records.ResultsOf(ctx, folder)
	if err != nil {
		return 0, err
	}
	rp.Warn(runreport.Write(res))

	exit = layout.OutcomeOf(res).Exit
	mark := layout.OutcomeOf(res).Glyph
	text := runreport.Brief(res)

	// A history that has changed may have missed the bug by luck.
	missed := response.Repeat.Difference.Differs && exit == exitcode.Valid
	if missed {
		exit = exitcode.Unknown
		mark = "?"
		text = "the violation did not recur, but the history has changed"
	}
	if r.Bisect && exit != exitcode.Valid && exit != exitcode.Violation {
		exit = exitcode.SkipCommit
	}

	fmt.Fprintln(rp.Stdout, console.Hanging(mark+" ", console.OneLine(text), console.Width(rp.Stdout)))
	printNewLogs(rp.Stdout, &response.Repeat.Difference, folder.Dir)
	if missed {
		fmt.Fprintf(rp.Stdout, "  do       set the variables in harness.Test.Env, and try other seeds:\n           %s\n",
			console.OneLine(run.searchCommand()))
	}
	return exit, nil
}
