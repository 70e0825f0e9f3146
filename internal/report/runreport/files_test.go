package runreport

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func TestWriteFiles(t *testing.T) {
	dir := t.TempDir()
	for range 2 { // the second time it replaces the files
		if err := WriteFiles(dir, reporttest.Valid(400)); err != nil {
			t.Fatal(err)
		}
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	if got := strings.Join(names, " "); got != "junit.xml report.html report.md" {
		t.Errorf("the folder holds %s", got)
	}
	if err := WriteFiles(filepath.Join(dir, "nowhere"), reporttest.Valid(400)); !errors.Is(err, os.ErrNotExist) ||
		strings.Count(err.Error(), "write ") != 3 {
		t.Errorf("a folder that is not there: %v", err)
	}
}

func TestWriteFilesKeepsTheOldFileWhenARendererFails(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	path := folder.Path(store.ReportFile)
	if err := os.WriteFile(path, []byte("old"), 0o644); err != nil {
		t.Fatal(err)
	}
	broken := map[string]func(io.Writer, figure.Input) error{
		"a panic":  func(io.Writer, figure.Input) error { panic("no such lane") },
		"an error": func(io.Writer, figure.Input) error { return errors.New("no such lane") },
		"an index": func(_ io.Writer, in figure.Input) error { _ = in.Results.Findings[len(in.History.Pairs)]; return nil },
	}
	for name, render := range broken {
		err := writeFile(folder, store.ReportFile, figure.Input{}, render)
		if err == nil || !strings.Contains(err.Error(), "render report.html") {
			t.Errorf("%s came back as %v", name, err)
		}
		if text, _ := os.ReadFile(path); string(text) != "old" {
			t.Errorf("%s: the old report was changed to %q", name, text)
		}
	}
}

// TestZeroInput: the zero value of Input can be rendered, and its verdict is unknown.
func TestZeroInput(t *testing.T) {
	for name, text := range renderAll(t, figure.Input{}) {
		if !strings.Contains(strings.ToLower(text), "unknown") {
			t.Errorf("%s of nothing does not say unknown:\n%s", name, text)
		}
	}
}

func renderAll(t *testing.T, in figure.Input) map[string]string {
	t.Helper()
	all := map[string]string{}
	forms := map[string]func(io.Writer, figure.Input) error{"html": HTML, "markdown": Markdown, "junit": JUnit,
		"text": func(w io.Writer, in figure.Input) error { return Text(w, in, layout.TextOptions{}) }}
	for name, render := range forms {
		var b strings.Builder
		if err := render(&b, in); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		all[name] = b.String()
	}
	return all
}
