package report

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/runcount"
	"github.com/capsize-dev/capsize/internal/why"
)

// Input is what a report is made from. Fields may be left at their zero value; the report then says less.
type Input struct {
	Info    harness.RunInfo // zero if a foreign history was checked
	Results harness.Results
	History history.History
	Events  []harness.Event
	// Logs holds the end of each node's log. The times of its lines are converted to times of the run with Info.Origin.
	Logs map[string][]byte
	// Folder is the path of the run, as it should appear in commands; "" if there is none.
	Folder string
	// CheckFlags has the flags with which the history was checked, quoted, each after a space. Commands that check it again
	// need them.
	CheckFlags string

	extras extras
}

// extras is the part of an [Input] that is not part of the API.
type extras struct {
	Why    *why.Explanation  // nil unless capsize why has analyzed the run
	Search *runcount.Summary // nil unless the run stands for many
	// IsAccepted is set if the plan of those runs accepts the findings, and Offers would make it accept the other violations.
	IsAccepted bool
	Offers     []offer
}

// extrasOf gives access to the extras of an input. It is not a method, because the methods of Input are public.
func extrasOf(in *Input) *extras { return &in.extras }

// Write writes the reports of a run to its folder, as [WriteFiles] does.
func Write(results harness.Results) error {
	in, err := Gather(results)
	if err != nil {
		return err
	}
	return WriteFiles(results.Dir, in)
}

// WriteFiles writes report.html, report.md and junit.xml into dir. Each file is written completely or not at all. If
// one fails, even because its renderer panics, the others are still written and the error is returned.
func WriteFiles(dir string, in Input) error {
	folder := store.Folder{Dir: dir}
	return errors.Join(
		writeFile(folder, store.ReportFile, in, HTML),
		writeFile(folder, "report.md", in, Markdown),
		writeFile(folder, "junit.xml", in, JUnit),
	)
}

func writeFile(folder store.Folder, name string, in Input, render func(io.Writer, Input) error) error {
	var content bytes.Buffer
	if err := renderSafely(&content, in, render); err != nil {
		return fmt.Errorf("render %s: %w", name, err)
	}
	return folder.WriteFile(name, content.Bytes())
}

// renderSafely turns a panic of a renderer into an error.
func renderSafely(w io.Writer, in Input, render func(io.Writer, Input) error) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("the renderer panicked: %v (this is a bug in capsize, please report it; the verdict is not affected)", reason)
		}
	}()
	return render(w, in)
}
