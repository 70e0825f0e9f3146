package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// export is the options for writing a history.
type export struct {
	fileFlags
	to    string
	file  string // "" and "-" mean stdout
	force bool
}

func (a *app) exportCommand() *cobra.Command {
	var e export
	var o output
	c := &cobra.Command{
		Use:   "export RUN|FILE",
		Short: "export a run as a history, a zip, a Go test or a bug report",
		Long: `export converts a run, or any history file that capsize check can read, to one of
these formats:

  jsonl   the history in capsize's own format
  edn     the history in Jepsen's format, for Jepsen, Knossos and Elle
  zip     an archive of the whole run, for sharing
  gotest  a Go test that repeats the run and fails if the violation recurs
  issue   a bug report in Markdown, for maintainers who do not have capsize

Without --to, the format is inferred from the name of the output file. The jsonl
and edn formats do not include faults; a run stores its faults in faults.jsonl.

You can pass a zip archive instead of a run directory to the commands repro,
check, explain, show and shrink. To get a shorter Go test, reduce the run with
capsize shrink before you export it.`,
		Example: `  capsize export latest --to edn -o history.edn
  capsize export latest-failed --to zip
  capsize export latest-failed --to gotest -o stale_read_test.go
  capsize export latest-failed --to issue -o bug.md
  capsize export history.edn --independent --to jsonl | head`,
		Args: takes(1, 1, "takes one run or history file", "latest --to edn -o history.edn"),
		RunE: func(c *cobra.Command, args []string) error {
			return a.export(c.Context(), args[0], o.out, e)
		},
		ValidArgsFunction: a.completeRuns(&o),
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, outUsage)
	c.Flags().StringVar(&e.to, "to", "", "output format: "+strings.Join(exportForms(), ", ")+
		" (default: inferred from the output file's name)")
	c.Flags().StringVarP(&e.file, "file", "o", "", "write to `FILE` (default: stdout)")
	c.Flags().BoolVar(&e.force, "force", false, "overwrite the output file if it exists")
	e.fileFlags.bind(c, a.records.ModelNames())
	complete(c, "to", exportForms())
	return c
}

func (a *app) export(ctx context.Context, ref, out string, e export) error {
	toStdout := e.file == "-"
	if toStdout {
		e.file = ""
	}
	if err := e.settle(); err != nil {
		return err
	}
	switch e.to {
	case zipForm:
		return a.exportZip(ctx, ref, out, e, toStdout)
	case testForm:
		return a.exportTest(ctx, ref, out, e)
	case issueForm:
		return a.exportIssue(ctx, ref, out, e)
	}
	h, err := a.readExport(ref, out, e)
	if err != nil {
		return err
	}
	err = a.writeHistory(ctx, e.file, h, e.to)
	if err == nil && e.file != "" {
		fmt.Fprintf(a.Stderr, "wrote %s to %s (%s)\n", prose.Counted(len(h.Pairs), "operation"), e.file, e.to)
	}
	return err
}

// settle chooses the format, and returns an error if the file must not be written.
func (e *export) settle() error {
	forms := exportForms()
	if strings.HasSuffix(e.file, "_test.go") {
		e.to = cmp.Or(e.to, testForm)
	}
	if strings.HasSuffix(e.file, ".md") {
		e.to = cmp.Or(e.to, issueForm)
	}
	if e.to == "" {
		for _, form := range forms {
			if strings.HasSuffix(e.file, "."+form) {
				e.to = form
			}
		}
		if e.to == "" {
			return advice.Refuse("cannot determine the output format").
				Try("add --to with one of " + strings.Join(forms, ", "))
		}
	}
	if !slices.Contains(forms, e.to) {
		return advice.Refuse("unknown output format %q%s", e.to, prose.DidYouMean(e.to, forms)).
			Try("use one of " + strings.Join(forms, ", "))
	}
	return replaceable(e.file, e.force)
}

// readExport reads the history to export, that of a file or of a run.
func (a *app) readExport(ref, out string, e export) (history.History, error) {
	folder, path, err := a.records.Locate(ref, out)
	if err != nil {
		return history.History{}, err
	}

	var file records.LoadedFile
	if folder.Dir != "" {
		file.History, err = historyOf(folder)
	} else {
		file, err = a.records.LoadFile(path, records.ReadOptions{File: e.options(), Model: e.model})
	}
	if err != nil {
		return file.History, err
	}

	if file.Order != history.RealTime {
		file.Notes = append(file.Notes, "the input does not record the exact order of events, so the output uses one possible order; "+
			"checking the output may report violations that did not happen")
	}
	for _, note := range file.Notes {
		fmt.Fprintf(a.Stderr, "note: %s\n", layout.Printable(note))
	}
	return file.History, nil
}

// historyOf returns the history of a run as its checker gets it.
func historyOf(folder store.Folder) (history.History, error) {
	run, err := harness.Open(folder.Dir)
	switch {
	case err != nil:
		return run.History, advice.Refuse("%v", err)
	case len(run.History.Pairs) == 0:
		return run.History, advice.Refuse("run %s ended before its first operation, so there is nothing to export", folder.ID())
	}

	h := run.WorkloadHistory()
	if omitted := len(run.History.Pairs) - len(h.Pairs); omitted > 0 {
		h.Notes = append(h.Notes, fmt.Sprintf("left out %s, which no checker of a datatype accepts; the complete history is %s",
			prose.Counted(omitted, "named request"), folder.Path(store.HistoryFile)))
	}
	return h, nil
}
