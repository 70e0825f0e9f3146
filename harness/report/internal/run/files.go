package run

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/harness/store"
)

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
func WriteFiles(dir string, in figure.Input) error {
	folder := store.Folder{Dir: dir}
	return errors.Join(
		writeFile(folder, store.ReportFile, in, HTML),
		writeFile(folder, "report.md", in, Markdown),
		writeFile(folder, "junit.xml", in, JUnit),
	)
}

func writeFile(folder store.Folder, name string, in figure.Input, render func(io.Writer, figure.Input) error) error {
	var content bytes.Buffer
	if err := renderSafely(&content, in, render); err != nil {
		return fmt.Errorf("render %s: %w", name, err)
	}
	return folder.WriteFile(name, content.Bytes())
}

// renderSafely turns a panic of a renderer into an error.
func renderSafely(w io.Writer, in figure.Input, render func(io.Writer, figure.Input) error) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("the renderer panicked: %v (this is a bug in capsize, please report it; the verdict is not affected)", reason)
		}
	}()
	return render(w, in)
}
