package main

import (
	"cmp"
	"html/template"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

// recordedComparisons are the directories that results/gallery/make-comparison writes, in the order of the index.
var recordedComparisons = []struct{ name, title string }{
	{"partition", "What a partition costs"},
	{"locks", "Locks"},
	{"sessions", "Sessions"},
	{"queues", "Queues"},
	{"money", "Money"},
	{"regions", "Three regions, 70 ms apart"},
}

// The files in the directory of each.
const comparisonFile, comparisonPage = "comparison.json", "compare.html"

type indexLink struct{ Text, Href string }

type indexedComparison struct {
	comparereport.Comparison
	Title string
	Runs  []indexLink
	// Pruned has the settings whose run at maximum load make-comparison has removed.
	Pruned []string
}

// reopenComparison rebuilds a recorded comparison from a copy of its runs, and checks that its page is up to date.
func reopenComparison(t *testing.T, name, title string) indexedComparison {
	t.Helper()
	dir := path.Join("compared", name)
	copied := t.TempDir()
	if err := os.CopyFS(copied, os.DirFS(path.Join(gallery, dir))); err != nil {
		t.Fatal(err)
	}
	rebuilt := filepath.Join(copied, comparisonPage)
	if err := os.Remove(rebuilt); err != nil {
		t.Fatal(err)
	}

	c := indexedComparison{Title: title}
	c.Comparison = capsizetest.RunFor[comparereport.Comparison](t, "compare", filepath.Join(copied, comparisonFile), "--page", rebuilt, "--json")
	c.Page = path.Join(dir, comparisonPage)
	// The gallery lies beside the manual that matches it.
	page := strings.ReplaceAll(capsizetest.ReadFile(t, rebuilt), `href="`+reference.Repository, `href="../../../../`)
	expectGalleryFile(t, c.Page, page)

	for _, row := range readComparisonFile(t, name).Targets {
		for _, run := range row.Runs {
			if run.Dir != "" {
				c.Runs = append(c.Runs, indexLink{row.Target + ", with " + cmp.Or(run.Trial, "a partition"), runAddress(path.Join(dir, run.Dir))})
			}
			if strings.HasPrefix(run.Skipped, "the gallery omits") && !slices.Contains(c.Pruned, row.Target) {
				c.Pruned = append(c.Pruned, row.Target)
			}
		}
	}
	return c
}

// runAddress returns the page of a run if the gallery has it, and otherwise its archive.
func runAddress(dir string) string {
	if _, err := os.Stat(path.Join(gallery, dir)); err != nil {
		return dir + store.ArchiveSuffix
	}
	return path.Join(dir, store.ReportFile)
}

// expectGalleryFile checks a generated file, or with -update, writes it.
func expectGalleryFile(t *testing.T, name, want string) {
	t.Helper()
	file := path.Join(gallery, name)
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if capsizetest.ReadFile(t, file) != want {
		t.Errorf("results/gallery/%s is out of date; run: go test ./cmd/capsize -run TestManual -update", name)
	}
}

func TestManualPagesOfTheGallery(t *testing.T) {
	if !*update {
		testtier.System(t) // it checks every run of every comparison again
	}
	testtier.Checkout(t, root)
	t.Parallel()
	var comparisons []indexedComparison
	for _, c := range recordedComparisons {
		comparisons = append(comparisons, reopenComparison(t, c.name, c.title))
	}
	var histories []indexLink
	for _, e := range exhibits() {
		results, err := harness.ReadResults(path.Join(gallery, e.name))
		if err != nil {
			t.Fatal(err)
		}
		histories = append(histories, indexLink{Text: runreport.Brief(results), Href: e.name})
	}

	var page strings.Builder
	layout := template.Must(template.ParseFiles("testdata/gallery.html"))
	if err := layout.Execute(&page, map[string]any{"Comparisons": comparisons, "Exhibits": histories}); err != nil {
		t.Fatal(err)
	}
	expectGalleryFile(t, "index.html", page.String())
}

func TestNoLinkOfTheGalleryIsDead(t *testing.T) {
	testtier.Checkout(t, root)
	pages, _ := fs.Glob(os.DirFS(gallery), "compared/*/"+comparisonPage) // the patterns are valid
	ofRuns, _ := fs.Glob(os.DirFS(gallery), "compared/*/*/"+store.ReportFile)
	for _, page := range slices.Concat(pages, ofRuns, []string{"index.html"}) {
		parsed, err := html.Parse(strings.NewReader(capsizetest.ReadFile(t, path.Join(gallery, page))))
		if err != nil {
			t.Fatal(err)
		}
		for _, link := range find(parsed, "a", "") {
			address, err := url.Parse(attribute(link, "href"))
			switch {
			case err != nil:
				t.Errorf("%s: %v", page, err)
			case strings.Contains(address.Path, "capsize-dev"):
				t.Errorf("%s links to %s, which a clone may not match", page, address)
			case address.Host == "" && address.Path != "":
				if _, err := os.Stat(path.Join(gallery, path.Dir(page), address.Path)); err != nil {
					t.Errorf("%s: %v", page, err)
				}
			}
		}
	}
}
