// Package tidy tests rules for the source code. It checks which packages may import each other, that each concept has one
// definition, that nothing depends on the name of a fault or a workload, and that every package has a package comment.
package tidy

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/capsize-dev/capsize"

// rule says which folders may import a package, and why no others may. It adds to the order of the products.
type rule struct {
	imports string   // an import path, or a prefix of several unless it ends in "/."
	only    []string // the folders that may import it, with their subfolders unless they end in "/."; or "!FOLDER" for each that may not
	why     string
}

var rules = []rule{
	{"github.com/testcontainers/", []string{"targets/containers", "internal/runtimes"}, onlyDockerHosts},
	{"github.com/moby/", []string{"targets/containers", "internal/runtimes", "cmd/cli/internal/indocker"}, onlyDockerHosts},
	{"github.com/docker/", nil, "its clients moved to github.com/moby"},
	{"github.com/spf13/", []string{"cmd/cli", "internal/series/planflags"}, "only the command line knows flags"},
	{"github.com/anishathalye/porcupine", []string{"checkers"}, "how checkers search is their own business"},
	{"github.com/hashicorp/", []string{"targets/raft"}, "the embedded target is one target among others"},
	{module + "/internal/node/nodemain", []string{"cmd/capsize-node", "internal/runtimes", "targets"}, "it is a part of the runtimes"},
	{module + "/nemesis", append(commands, "harness/harnesstest", "harness/plans"), "a target and a workload know no fault"},
	{module + "/workloads", commands, "workloads plug into the harness; a target knows none of them"},
	{module + "/checkers", append(commands, "workloads"), "checkers plug into workloads; a target knows none of them"},
	{module + "/internal/judge/rules/.", []string{"!internal/judge/facts"}, judgeOrder},
	{module + "/internal/judge/.", []string{"!internal/judge/facts", "!internal/judge/rules"}, judgeOrder},
	{module + "/internal/report/figure", reportsFrom("figure"), reportOrder},
	{module + "/internal/report/aftermath", reportsFrom("runreport"), reportOrder},
	{module + "/internal/report/runreport", reportsFrom("runreport"), reportOrder},
	{module + "/internal/report/comparereport", reportsFrom("comparereport"), reportOrder},
	{module + "/internal/report/seriesreport", reportsFrom("seriesreport"), reportOrder},
	{"math/rand", nil, "randomness is math/rand/v2 with a generator passed in"},
	{"log", nil, "logs are log/slog; log.Fatal would exit with the code of a violation"},
}

const (
	onlyDockerHosts = "everything else uses the optional interfaces of a cluster"
	judgeOrder      = "the packages of the judge import only leftwards in facts < rules < judge"
	reportOrder     = "the packages of reports import only those before them in internal/report/doc.go"
)

// commands has the products that perform or present runs.
var commands = []string{"cmd", "internal/series", "internal/debug", "internal/nightly", "internal/compare"}

// reportsFrom returns the folders of one renderer, of those above it, and of their users.
func reportsFrom(name string) []string {
	renderers := []string{"figure", "reporttest", "aftermath", "diskreport", "runreport", "comparereport", "seriesreport"}
	folders := append(slices.Clone(commands), "harness/harnesstest")
	for _, renderer := range renderers[slices.Index(renderers, name):] {
		folders = append(folders, "internal/report/"+renderer)
	}
	return folders
}

func TestImportsFollowTheFlowOfData(t *testing.T) {
	seen := make(map[string]bool)
	eachFile(t, func(folder, path string, file *ast.File) {
		if strings.HasSuffix(path, "_test.go") {
			return // tests may import everything
		}
		for _, spec := range file.Imports {
			imported, err := strconv.Unquote(spec.Path.Value)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range rules {
				if !r.covers(imported) {
					continue
				}
				seen[r.imports] = true
				if r.forbids(folder) {
					t.Errorf("%s imports %s: %s", path, imported, r.why)
				}
			}
		}
	})
	for _, used := range []string{"github.com/anishathalye/porcupine", "github.com/spf13/", module + "/nemesis"} {
		if !seen[used] {
			t.Errorf("nothing imports %s: this test looks in the wrong place", used)
		}
	}
}

func TestImportsOfALaterPackageAreDetected(t *testing.T) {
	for _, layers := range [][]string{
		{"internal/judge/facts", "internal/judge/rules", "internal/judge"},
		{"internal/report/layout", "internal/report/figure", "internal/report/runreport", "internal/report/seriesreport"},
	} {
		for i, importer := range layers {
			for j, imported := range layers {
				forbids := func(r rule) bool { return r.covers(module+"/"+imported) && r.forbids(importer) }
				if got := slices.ContainsFunc(rules, forbids); got != (j > i) {
					t.Errorf("%s is forbidden to import %s: %t", importer, imported, got)
				}
			}
		}
	}
}

func (r rule) covers(imported string) bool {
	if path, isExact := strings.CutSuffix(r.imports, "/."); isExact {
		return imported == path
	}
	return imported == r.imports || (strings.Contains(r.imports, "/") && r.imports != "math/rand" && strings.HasPrefix(imported, r.imports))
}

func (r rule) forbids(folder string) bool {
	isItself := strings.HasPrefix(module+"/"+folder, strings.TrimSuffix(r.imports, "/"))
	return !isItself && !r.allows(folder)
}

func (r rule) allows(folder string) bool {
	if len(r.only) > 0 && strings.HasPrefix(r.only[0], "!") {
		return !slices.Contains(r.only, "!"+folder)
	}
	for _, f := range r.only {
		if folder == strings.TrimSuffix(f, "/.") || strings.HasPrefix(folder, f+"/") {
			return true
		}
	}
	return false
}

// dockerPrefixes are the import paths of Docker's client libraries and of testcontainers.
var dockerPrefixes = []string{"github.com/moby/", "github.com/docker/", "github.com/containerd/", "github.com/testcontainers/"}

func TestTheNativeRuntimeDoesNotDependOnDocker(t *testing.T) {
	for _, pattern := range []string{"internal/runtimes/native/...", "targets/nodes/..."} {
		if found := dockerDependencies(t, pattern); len(found) > 0 {
			t.Errorf("%s must work without Docker, but depends on:\n%s", pattern, strings.Join(found, "\n"))
		}
	}
	if len(dockerDependencies(t, "targets/containers")) == 0 {
		t.Error("found no Docker dependency of targets/containers, so this test cannot detect any")
	}
}

// dockerDependencies returns the Docker packages that the packages matching a pattern import on Linux, directly or indirectly.
func dockerDependencies(t *testing.T, pattern string) []string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-deps", module+"/"+pattern)
	cmd.Env = append(os.Environ(), "GOOS=linux")
	cmd.Stderr = t.Output()
	listed, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip("this test requires the go command")
	}
	if err != nil {
		t.Fatal(err)
	}

	var found []string
	for path := range strings.FieldsSeq(string(listed)) {
		if slices.ContainsFunc(dockerPrefixes, func(prefix string) bool { return strings.HasPrefix(path, prefix) }) {
			found = append(found, path)
		}
	}
	return found
}

// eachFile parses every Go file of the module.
func eachFile(t *testing.T, visit func(folder, path string, file *ast.File)) {
	t.Helper()
	root := filepath.Join("..", "..", "..")
	if _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil {
		t.Fatal(err)
	}
	files := token.NewFileSet()
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && (entry.Name() == "testdata" || entry.Name() == "results" ||
			(strings.HasPrefix(entry.Name(), ".") && path != root)) {
			return filepath.SkipDir
		}
		if entry.IsDir() || !strings.HasSuffix(path, ".go") {
			return nil
		}
		file, err := parser.ParseFile(files, path, nil, parser.ParseComments|parser.ImportsOnly)
		if err != nil {
			return err
		}
		relative, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		visit(filepath.ToSlash(filepath.Dir(relative)), filepath.ToSlash(relative), file)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
