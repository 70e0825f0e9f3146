//go:build linux && amd64

package cli

import (
	"flag"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

// TestManualHasTheWholeReference compares docs/reference with the declarations. Other platforms lack the table of system calls.
func TestManualHasTheWholeReference(t *testing.T) {
	testtier.Checkout(t, "../..")
	const dir = "../../" + reference.Dir
	a := newApp(everything(), io.Discard, io.Discard)
	pages := a.referencePages(a.root())
	pages = append(pages, reference.Index(pages))

	var files []string
	for _, page := range pages {
		file := filepath.Join(dir, string(page.File))
		files = append(files, file)
		if flag.Lookup("update").Value.String() == "true" { // the external tests declare it
			if err := os.WriteFile(file, []byte(page.Markdown()), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if text, _ := os.ReadFile(file); string(text) != page.Markdown() {
			t.Errorf("%s is out of date; run: go test ./cmd/cli -run TestManual -update", file)
		}
	}

	err := filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !slices.Contains(files, file) {
			t.Errorf("%s is not generated; remove it", file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
