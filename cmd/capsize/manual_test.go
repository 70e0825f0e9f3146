package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const root = "../.."

var update = flag.Bool("update", false, "regenerate the generated parts of the manual")

// generated is a part of a page that comes from the program.
var generated = regexp.MustCompile(`(?s)<!-- generated: (\w+) -->\n.*?<!-- end -->`)

// TestManualSaysWhatTheProgramDoes compares the generated parts of docs/evidence with the program.
func TestManualSaysWhatTheProgramDoes(t *testing.T) {
	testtier.Checkout(t, root)
	parts := map[string]string{"findings": knownBugTable()}
	parts["found"], parts["costs"] = found(t)
	for _, page := range manualPages(t) {
		text := capsizetest.ReadFile(t, page)
		now := generated.ReplaceAllStringFunc(text, func(part string) string {
			name := generated.FindStringSubmatch(part)[1]
			if parts[name] == "" {
				t.Errorf("%s: there is no list %q", page, name)
			}
			return fmt.Sprintf("<!-- generated: %s -->\n\n%s\n<!-- end -->", name, parts[name])
		})
		if *update {
			if err := os.WriteFile(page, []byte(now), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if now != text {
			t.Errorf("%s is out of date; run: go test ./cmd/capsize -run TestManual -update", page)
		}
	}
}

// TestManualQuotesTheExamples keeps the Go code of the pages working: all of it is in examples that have tests.
func TestManualQuotesTheExamples(t *testing.T) {
	examples := capsizetest.ReadFile(t, root+"/cmd/cli/testdata/own/main.go") + capsizetest.ReadFile(t, root+"/targets/virtual/quorum/store_test.go") +
		capsizetest.ReadFile(t, "internal/replays/testdata/cache/cache_test.go") + capsizetest.ReadFile(t, root+"/targets/program/examples/relay/main.go")
	quotes := 0
	for _, page := range append(manualPages(t), root+"/README.md") {
		for _, quote := range strings.Split(capsizetest.ReadFile(t, page), "```go\n")[1:] {
			quotes++
			if code, _, _ := strings.Cut(quote, "```"); !strings.Contains(examples, code) {
				t.Errorf("%s has Go code that is in no example:\n%s", page, code)
			}
		}
	}
	if quotes < 6 {
		t.Errorf("only %d pieces of Go code were found", quotes)
	}
}

func TestTheIndexLeadsToEveryPage(t *testing.T) {
	for _, page := range manualPages(t) {
		index := filepath.Join(filepath.Dir(page), "README.md")
		if page != index && !strings.Contains(capsizetest.ReadFile(t, index), "]("+filepath.Base(page)) {
			t.Errorf("%s has no link to %s", index, filepath.Base(page))
		}
	}
}

// TestEachPageBeginsWithAnExample looks for a block of the kind that the tests of the group "manual" run.
func TestEachPageBeginsWithAnExample(t *testing.T) {
	const firstScreen = 30 // lines
	for _, page := range manualPages(t) {
		before, _, found := strings.Cut(capsizetest.ReadFile(t, page), "```console\n$ ")
		if isWritten := filepath.Dir(page) == filepath.Join(root, "docs"); isWritten && (!found || strings.Count(before, "\n") > firstScreen) {
			t.Errorf("%s has no console block on its first screen", page)
		}
	}
}

// manualPages returns the paths of the pages in docs/ and its subdirectories.
func manualPages(t *testing.T) []string {
	t.Helper()
	testtier.Checkout(t, root)
	var pages []string
	for _, pattern := range []string{"/docs/*.md", "/docs/*/*.md"} {
		found, err := filepath.Glob(root + pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no page matches %s (%v)", pattern, err)
		}
		pages = append(pages, found...)
	}
	return pages
}
