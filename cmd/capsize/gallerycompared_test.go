package main

import (
	"encoding/json"
	"fmt"
	"html"
	"html/template"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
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

type indexLink struct {
	Text, Href string
	Logs       []indexLink
}

type indexedComparison struct {
	report.Comparison
	Title string
	Runs  []indexLink
}

func readComparison(t *testing.T, name, title string) indexedComparison {
	t.Helper()
	dir := path.Join("compared", name)
	c := indexedComparison{Title: title}
	if err := json.Unmarshal([]byte(capsizetest.ReadFile(t, path.Join(gallery, dir, "compare.json"))), &c.Comparison); err != nil {
		t.Fatal(err)
	}
	c.Page = path.Join(dir, "compare.html")

	for _, target := range c.Targets {
		for i, folder := range target.Folders {
			c.Runs = append(c.Runs, runLink(t, fmt.Sprintf("%s, run %d", target.Target, i+1), path.Join(dir, path.Base(folder))))
		}
		for _, kind := range slices.Sorted(maps.Keys(target.TrialFolders)) {
			c.Runs = append(c.Runs, runLink(t, target.Target+", with "+string(kind), path.Join(dir, path.Base(target.TrialFolders[kind]))))
		}
	}
	return c
}

func runLink(t *testing.T, text, dir string) indexLink {
	t.Helper()
	logs, err := fs.Glob(os.DirFS(gallery), dir+"/nodes/*/*.log*")
	if len(logs) == 0 {
		t.Errorf("%s has no logs (%v)", dir, err)
	}
	run := indexLink{Text: text, Href: path.Join(dir, store.ReportFile)}
	for _, log := range logs {
		run.Logs = append(run.Logs, indexLink{Text: strings.TrimPrefix(log, dir+"/nodes/"), Href: log})
	}
	return run
}

func TestManualIndexOfTheGallery(t *testing.T) {
	var comparisons []indexedComparison
	for _, c := range recordedComparisons {
		comparisons = append(comparisons, readComparison(t, c.name, c.title))
	}
	var histories []indexLink
	for _, e := range exhibits() {
		results, err := harness.ReadResults(store.Folder{Dir: path.Join(gallery, e.name)})
		if err != nil {
			t.Fatal(err)
		}
		histories = append(histories, indexLink{Text: report.Brief(results), Href: e.name})
	}

	var page strings.Builder
	layout := template.Must(template.ParseFiles("testdata/gallery.html"))
	if err := layout.Execute(&page, map[string]any{"Comparisons": comparisons, "Exhibits": histories}); err != nil {
		t.Fatal(err)
	}
	index := path.Join(gallery, "index.html")
	if *update {
		if err := os.WriteFile(index, []byte(page.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if capsizetest.ReadFile(t, index) != page.String() {
		t.Error("results/gallery/index.html is out of date; run: go test ./cmd/capsize -run TestManual -update")
	}
}

func TestRecordedComparisonsAgreeWithTheirRuns(t *testing.T) {
	linkToRun := regexp.MustCompile(`<a [^>]*href="([^"]+/report\.html)[^>]*>([^<]*)`)
	number := regexp.MustCompile(`\d[\d,.]*(%| [mµ]?s\b)?`)
	markup := regexp.MustCompile(`(?s)<style>.*?</style>|<div id="log".*?</table>|<div id="data".*|<[^>]*>`)

	for _, c := range recordedComparisons {
		dir := path.Join(gallery, "compared", c.name)
		links := linkToRun.FindAllStringSubmatch(capsizetest.ReadFile(t, path.Join(dir, "compare.html")), -1)
		if len(links) < 20 {
			t.Errorf("%s has only %d links to runs", c.name, len(links))
		}

		numbersOn := map[string][]string{}
		for _, link := range links {
			page := path.Join(dir, link[1])
			if numbersOn[page] == nil {
				numbersOn[page] = number.FindAllString(markup.ReplaceAllString(capsizetest.ReadFile(t, page), "\n"), -1)
			}
			if cited := number.FindString(html.UnescapeString(link[2])); cited != "" && !slices.Contains(numbersOn[page], cited) {
				t.Errorf("%s cites %s, which is not on %s", c.name, cited, page)
			}
		}
	}
}
