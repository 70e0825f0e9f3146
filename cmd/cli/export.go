package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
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
		Short: "write a run for a colleague, a test, or another tool",
		Long: `export reads a history, that of a run or a file that check reads, and writes
it as capsize does (jsonl) or as Jepsen does (edn), which Jepsen, Knossos and
Elle read. The end of the file's name tells the form where --to does not. Neither
has the faults: those of a run are in its faults.jsonl.

zip has the whole run, for a colleague: repro, check, explain, show and shrink take
it like a run. gotest is a Go test that repeats the run and fails as long as the
violation recurs; capsize shrink makes it short first.`,
		Example: `  capsize export latest --to edn -o history.edn
  capsize export latest-failed --to zip
  capsize export latest-failed --to gotest -o stale_read_test.go
  capsize export history.edn --independent --to jsonl | head`,
		Args: takes(1, 1, "needs one history to write", "capsize export latest --to edn -o history.edn"),
		RunE: func(c *cobra.Command, args []string) error {
			return a.export(c.Context(), args[0], o.out, e)
		},
		ValidArgsFunction: a.completeRuns(&o),
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, "the folder where runs are kept, a folder each")
	c.Flags().StringVar(&e.to, "to", "", "the form to write: "+strings.Join(exportForms(), ", ")+
		" (default: by the end of the file's name)")
	c.Flags().StringVarP(&e.file, "file", "o", "", "the file to write (default: stdout)")
	c.Flags().BoolVar(&e.force, "force", false, "replace the file if there is one")
	e.fileFlags.bind(c, a.catalogue.modelNames())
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
	}
	h, err := a.readExport(ref, out, e)
	if err != nil {
		return err
	}
	err = a.writeHistory(ctx, e.file, h, e.to)
	if err == nil && e.file != "" {
		fmt.Fprintf(a.stderr, "wrote %s to %s (%s)\n", harness.Counted(len(h.Pairs), "operation"), e.file, e.to)
	}
	return err
}

// settle chooses the format, and returns an error if the file must not be written.
func (e *export) settle() error {
	forms := exportForms()
	if strings.HasSuffix(e.file, "_test.go") {
		e.to = cmp.Or(e.to, testForm)
	}
	if e.to == "" {
		for _, form := range forms {
			if strings.HasSuffix(e.file, "."+form) {
				e.to = form
			}
		}
		if e.to == "" {
			return advice.Refuse("export does not know which form to write").
				Try("add --to with one of " + strings.Join(forms, ", "))
		}
	}
	if !slices.Contains(forms, e.to) {
		return advice.Refuse("there is no form %q to write%s", e.to, harness.DidYouMean(e.to, forms)).
			Try("one of " + strings.Join(forms, ", "))
	}
	return replaceable(e.file, e.force)
}

// replaceable returns an error if a file must not be written. "" means that there is no file to write.
func replaceable(file string, force bool) error {
	info, err := os.Stat(file)
	switch {
	case file == "" || err != nil:
		return nil
	case !info.Mode().IsRegular():
		return advice.Refuse("%s is no ordinary file, so it is not replaced", file).Try("the name of a file")
	case !force:
		return advice.Refuse("%s exists", file).Try("another name, or --force to replace it")
	}
	return nil
}

// readExport reads the history to export, that of a file or of a run.
func (a *app) readExport(ref, out string, e export) (history.History, error) {
	folder, path, err := a.locate(ref, out)
	if err != nil {
		return history.History{}, err
	}

	var file loadedFile
	if folder.Dir != "" {
		file.History, err = historyOf(folder)
	} else {
		file, err = a.loadFile(path, e.fileFlags)
	}
	if err != nil {
		return file.History, err
	}

	if file.Order != history.RealTime {
		file.Notes = append(file.Notes, "the output has one possible order of events, which may show violations that did not happen")
	}
	for _, note := range file.Notes {
		fmt.Fprintf(a.stderr, "note: %s\n", report.Printable(note))
	}
	return file.History, nil
}

// historyOf returns the history of a run as it was recorded.
func historyOf(folder store.Folder) (history.History, error) {
	run, err := harness.Open(folder)
	switch {
	case err != nil:
		return run.History, advice.Refuse("%v", err)
	case len(run.History.Pairs) == 0:
		return run.History, advice.Refuse("%s ended before its first operation, so there is nothing to write", folder.ID())
	}
	return run.History, nil
}

// readHistory reads a file from anywhere.
func readHistory(path string, options history.ReadOptions) (history.History, error) {
	h, _, err := history.ReadFile(path, options)
	switch {
	case err == nil:
		return h, nil
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrPermission):
		return h, advice.Refuse("%v", err)
	}
	return h, advice.Refuse("%v", err).Try("capsize list formats names the forms it reads (--format)")
}

// writeHistory writes a history as [app.writeTo] does.
func (a *app) writeHistory(ctx context.Context, file string, h history.History, form string) error {
	return a.writeTo(ctx, file, func(w io.Writer) error { return history.Write(w, h, form) })
}

// writeTo writes a file, or to stdout if it has no name.
func (a *app) writeTo(ctx context.Context, file string, write func(io.Writer) error) error {
	if file == "" {
		return write(a.stdout)
	}
	return replaceWith(ctx, file, write)
}

// replaceWith replaces a file atomically, unless ctx has ended.
func replaceWith(ctx context.Context, path string, write func(io.Writer) error) error {
	err := store.Replace(path, func(w io.Writer) error { return cmp.Or(write(w), ctx.Err()) })
	if errors.Is(err, fs.ErrNotExist) {
		return advice.Refuse("there is no folder %s to write %s to", filepath.Dir(path), filepath.Base(path)).
			Try("mkdir -p " + report.Quoted(filepath.Dir(path)))
	}
	return err
}
