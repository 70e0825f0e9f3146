package cli

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/investigate"
	"github.com/capsize-dev/capsize/internal/shell"
)

// serverSettings are what repro changes about the server of a run, usually to make it log more.
type serverSettings struct {
	env       []string
	options   []string
	arguments []string
}

func (s *serverSettings) bind(flags *pflag.FlagSet) {
	flags.StringArrayVar(&s.env, "env", nil,
		"set an additional environment variable on the nodes, as `NAME=VALUE` (repeatable). "+
			"If you give only NAME, the value is taken from your environment and is not saved with the run")
	flags.StringArrayVar(&s.options, "option", nil,
		"set an additional option of a built-in server, as `NAME=VALUE`, such as log-level=debug (repeatable)")
}

func (s serverSettings) given() bool { return len(s.env)+len(s.options)+len(s.arguments) > 0 }

// applyTo returns a plan with the settings.
func (s serverSettings) applyTo(p plans.Plan) (plans.Plan, error) {
	if len(s.arguments) > 0 && len(p.Run) == 0 {
		refusal := advice.Refuse(`the arguments after "--" are for a server command, but the target %s has no single command`, p.Target)
		if p.IsProgram() {
			return p, refusal.Try("use --env, or edit a copy of the run's " + store.ReproFile)
		}
		return p, refusal.Try("use --option NAME=VALUE for a built-in server, or --env NAME=VALUE")
	}

	p.Env = slices.Concat(p.Env, s.env)
	p.Options = slices.Concat(p.Options, s.options)
	p.Run = slices.Concat(p.Run, s.arguments)
	return p, nil
}

// applyToRun gives the settings to the plan of a run, or to the request for its Go test.
func (s serverSettings) applyToRun(run *simulatedRun, request *investigate.Request) (err error) {
	if run.goTest == nil {
		run.plan, err = s.applyTo(run.plan)
		return err
	}
	if len(s.options)+len(s.arguments) > 0 {
		return advice.Refuse("run %s was created by a Go test, whose nodes take no options or arguments", run.folder.ID()).
			Try("use --env NAME=VALUE, or edit the test")
	}
	request.Env = s.env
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

func (a *app) isFromGoTest(ref, out string) bool {
	folder, err := a.folderOf(out, ref)
	var info harness.RunInfo
	return err == nil && folder.ReadJSON(store.RunFile, &info) == nil && info.GoTest != ""
}

// reproGoTest has a Go test repeat one of its runs with other settings.
func (a *app) reproGoTest(ctx context.Context, ref string, r repro) error {
	run, err := a.simulatedRun(ref, r.out, "capsize repro")
	if err != nil {
		return err
	}
	if r.given || r.untilFail || r.violation != "" {
		return advice.Refuse("run %s was created by a Go test, which can repeat it only once", run.folder.ID()).
			Try("remove --runs, --until-fail and --violation")
	}
	out, err := filepath.Abs(r.out)
	if err != nil {
		return err
	}
	request := investigate.Request{Repeat: &investigate.RepeatOptions{Out: out}}
	if err := r.settings.applyToRun(&run, &request); err != nil {
		return err
	}

	response, err := a.investigate(ctx, run, request)
	if err != nil {
		return err
	}
	folder := store.Folder{Dir: filepath.Join(r.out, filepath.Base(response.Repeat.Dir))}
	res, err := a.resultsOf(ctx, folder)
	if err != nil {
		return err
	}
	a.warn(report.Write(res))

	a.exit = exitCode(res)
	mark := report.OutcomeOf(res).Glyph
	text := report.Brief(res)

	// A history that has changed may have missed the bug by luck.
	missed := response.Repeat.Difference.Differs && a.exit == ExitValid
	if missed {
		a.exit = ExitUnknown
		mark = "?"
		text = "the violation did not recur, but the history has changed"
	}
	if r.bisect && a.exit != ExitValid && a.exit != ExitViolation {
		a.exit = exitcode.SkipCommit
	}

	fmt.Fprintln(a.stdout, hanging(mark+" ", oneLine(text), width(a.stdout)))
	printNewLogs(a.stdout, &response.Repeat.Difference, folder.Dir)
	if missed {
		fmt.Fprintf(a.stdout, "  do       set the variables in harness.Test.Env, and try other seeds:\n           %s\n", oneLine(run.searchCommand()))
	}
	return nil
}
