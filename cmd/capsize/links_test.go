package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

var (
	fenced  = regexp.MustCompile("(?ms)^```.*?^```")
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	link    = regexp.MustCompile(`\]\(([^)\s:]+)\)|(?:src|srcset)="([^":]+)"`)
	// mention is a page that a comment or a message names.
	mention = regexp.MustCompile(`\b((?:docs|results)/[\w/-]+\.md(?:#[\w-]+)?)`)
)

// TestLinksLeadSomewhere follows the links between the files of the project.
func TestLinksLeadSomewhere(t *testing.T) {
	testtier.Checkout(t, root)
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && (entry.Name() == "testdata" || entry.Name() == "runs") {
			return fs.SkipDir
		}
		switch filepath.Ext(path) {
		case ".md":
			followLinks(t, path, link, filepath.Dir(path))
		case ".go", ".yml", ".yaml":
			followLinks(t, path, mention, root)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// followLinks checks the matches of a pattern in a file, which are relative to a directory.
func followLinks(t *testing.T, file string, pattern *regexp.Regexp, from string) {
	for _, found := range pattern.FindAllStringSubmatch(fenced.ReplaceAllString(capsizetest.ReadFile(t, file), ""), -1) {
		to, anchor, _ := strings.Cut(strings.Join(found[1:], ""), "#")
		page := file
		if to != "" {
			page = filepath.Join(from, to)
		}
		if _, err := os.Stat(page); err != nil || (anchor != "" && !hasHeading(capsizetest.ReadFile(t, page), anchor)) {
			t.Errorf("%s: %s#%s is not there", file, to, anchor)
		}
	}
}

// hasHeading reports whether a page has a heading with this anchor on GitHub.
func hasHeading(page, anchor string) bool {
	for _, h := range heading.FindAllStringSubmatch(fenced.ReplaceAllString(page, ""), -1) {
		if reference.Anchor(h[1]) == anchor {
			return true
		}
	}
	return false
}
