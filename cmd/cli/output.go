package cli

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// output is the options for printing results.
type output struct {
	out  string // the folder of runs
	json bool
	full bool   // print everything that is known
	page string // where the report was written; "" means to the folder of the run, if at all

	// See report.TextOptions for these.
	runs      string
	seeds     []uint64
	rerun     string
	unplanned string
}

// outUsage describes the flag --out.
const outUsage = "store and look up run directories in `DIR`"

// fullUsage describes the flag --full of the commands that print a verdict.
const fullUsage = "print all details instead of a one-screen summary"

func (o *output) bind(c *cobra.Command) {
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, outUsage)
	c.Flags().BoolVar(&o.json, "json", false, "print the results as JSON, as in results.json")
}

// finding returns a command that finds the same runs.
func (o *output) finding(c cmdline.Command) cmdline.Command {
	if o.out == store.DefaultOut {
		return c
	}
	return c.With("out", o.out)
}

// present prints the results as one JSON object or as text.
func (a *app) present(res harness.Results, o output) error {
	if res.Verdict == harness.Unknown || res.Verdict == harness.Error {
		a.KeepSummary()
	}
	if o.json {
		return a.PrintJSON(res)
	}
	in, err := a.records.Gather(res)
	if err != nil {
		return err
	}
	if page := in.Folder + "/" + store.ReportFile; o.page == "" && in.Folder != "" {
		if _, err := os.Stat(page); err == nil {
			o.page = page
		}
	}

	options := a.textOptions(o)
	if in.Folder != "" {
		options.RunName = records.ShortName(in.Folder)
		options.IsTrusted = in.Info.NeedsTrust() && a.records.IsTrusted(in.Folder)
	}
	return runreport.Text(a.Stdout, in, options)
}

func (a *app) textOptions(o output) layout.TextOptions {
	return layout.TextOptions{
		Width: console.Width(a.Stdout), Color: a.Styled(a.Stdout), Full: o.full, Page: o.page, Naming: a.Naming,
		Runs: o.runs, Seeds: &o.seeds, Rerun: o.rerun, Unplanned: o.unplanned,
	}
}

// writePage writes a page to a file.
func writePage(path string, render func(io.Writer) error) error {
	file, err := os.Create(filepath.Clean(path))
	if err != nil {
		return advice.Refuse("cannot write the HTML report: %v", err)
	}
	return errors.Join(render(file), file.Close())
}

// replaceable returns an error if a file must not be written. "" means that there is no file to write.
func replaceable(file string, force bool) error {
	info, err := os.Stat(file)
	switch {
	case file == "" || err != nil:
		return nil
	case !info.Mode().IsRegular():
		return advice.Refuse("cannot overwrite %s: not a regular file", file).Try("choose another file name")
	case !force:
		return advice.Refuse("%s already exists", file).Try("choose another file name, or add --force to overwrite the file")
	}
	return nil
}

// writeHistory writes a history as [app.writeTo] does.
func (a *app) writeHistory(ctx context.Context, file string, h history.History, form string) error {
	return a.writeTo(ctx, file, func(w io.Writer) error { return history.Write(w, h, form) })
}

// writeTo writes a file, or to stdout if it has no name.
func (a *app) writeTo(ctx context.Context, file string, write func(io.Writer) error) error {
	if file == "" {
		return write(a.Stdout)
	}
	return replaceWith(ctx, file, write)
}

// replaceWith replaces a file atomically, unless ctx has ended.
func replaceWith(ctx context.Context, path string, write func(io.Writer) error) error {
	err := store.Replace(path, func(w io.Writer) error { return cmp.Or(write(w), ctx.Err()) })
	if errors.Is(err, fs.ErrNotExist) {
		return advice.Refuse("cannot write %s: directory %s does not exist", filepath.Base(path), filepath.Dir(path)).
			Try("mkdir -p " + layout.Quoted(filepath.Dir(path)))
	}
	return err
}

// roundedBudget rounds an estimate up to whole minutes.
func roundedBudget(estimate time.Duration) time.Duration {
	return estimate.Truncate(time.Minute) + time.Minute
}

// inputOf returns what the reports of a stored run are made from.
func (a *app) inputOf(ctx context.Context, ref, out string) (figure.Input, error) {
	folder, err := a.records.FolderOf(out, ref)
	if err != nil {
		return figure.Input{}, err
	}
	res, err := a.records.ResultsOf(ctx, folder)
	if err != nil {
		return figure.Input{}, err
	}
	return a.records.Gather(res)
}
