package cli

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/records"
)

func (a *app) checkCommand() *cobra.Command {
	var r reading
	var o output
	var save bool
	c := &cobra.Command{
		Use:   "check FILE|RUN",
		Short: "check a recorded history for consistency violations",
		Long: `check reads a recorded history and checks it for consistency violations.

RUN is a run directory, a prefix of a run's name, or "latest". FILE is a history
written by capsize, Jepsen, Maelstrom, Elle or porcupine, or a JSON history
written by your own program. For a Jepsen test, you can pass its history.edn,
its log or its directory. The file may be compressed with gzip or zstd.

By default, check guesses the file's format, which model to check it against,
and how to interpret its values. Each guess is printed. Use --format and --model
to override the guesses, and --no-guess to take the values literally.

A run is checked against the guarantees that its target promises, plus any that
you name with --require. A history file is checked against the guarantees that
you name with --require. Without --require, the file is checked against the
strongest guarantee that applies to its model.

check writes no files unless you pass --report or --save. The exit codes are the
same as for capsize run.`,
		Example: `  capsize check latest
  capsize check history.edn --independent --report report.html
  capsize check elle/histories/list-append.json`,
		Args: takes(1, 1, "needs one history file or run", "latest", "FILE"),
		RunE: func(c *cobra.Command, args []string) error {
			return a.check(c.Context(), args[0], r, o, save)
		},
		ValidArgsFunction: a.completeRuns(&o),
	}
	o.bind(c)
	r.bind(c, a.records.ModelNames())
	r.bindRequire(c)
	c.Flags().BoolVar(&o.full, "full", false, fullUsage)
	c.Flags().BoolVar(&save, "save", false, `overwrite the run's results.json and reports, and make "latest" refer to this run`)
	c.Flags().StringVar(&o.page, "report", "", "write an HTML report to `FILE`")
	return c
}

func (a *app) check(ctx context.Context, ref string, r reading, o output, save bool) error {
	ctx, s, err := a.read(ctx, ref, r, o.out)
	if err != nil {
		return err
	}
	if save && (s.Folder == nil || records.IsPacked(ref)) {
		return advice.Refuse("cannot save results for %s: --save works only on a run directory", ref).
			Try("remove --save")
	}
	res := s.Check(ctx)
	// These notes can overturn the verdict, and a screen may have room only for the first ones.
	if slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.Name == isolation.NegativeBalance }) {
		res.Notes = slices.Insert(res.Notes, 0, "if account balances are allowed to be negative, add --negative-balances")
	}
	if _, broadcast := res.Kinds["broadcast"]; broadcast && s.Folder == nil && res.Verdict == harness.Invalid && !res.Require.Given() {
		res.Notes = slices.Insert(res.Notes, 0, "Maelstrom requires only that broadcasts arrive eventually; to check just that, add --require converges")
	}
	if s.Folder != nil {
		res.Dir = s.Folder.Dir
	}
	if save && ctx.Err() == nil { // an interrupted check must not replace the results of a complete one
		a.Warn(errors.Join(res.Save(*s.Folder), runreport.Write(res)))
	}
	a.exit = exitCode(res)
	if o.page != "" {
		in, err := a.records.Gather(res)
		if err != nil {
			return err
		}
		if err := writePage(o.page, func(w io.Writer) error { return runreport.HTML(w, in) }); err != nil {
			return err
		}
	}
	return a.present(res, o)
}
