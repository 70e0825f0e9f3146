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

// rule says which folders may import a package, and why no others may.
type rule struct {
	imports string   // an import path, or a prefix of several unless it ends in "/."
	only    []string // the folders that may import it, with their subfolders unless they end in "/."; or "!FOLDER" for each that may not
	why     string
}

var rules = []rule{
	{"github.com/testcontainers/", []string{"targets/containers"}, "everything else uses the optional interfaces of a cluster"},
	{"github.com/moby/", []string{"targets/containers", "cmd/cli/internal/indocker"}, "everything else uses the optional interfaces of a cluster"},
	{"github.com/docker/", nil, "its clients moved to github.com/moby"},
	{"github.com/spf13/", []string{"cmd/cli"}, "the harness is a library: only the command line knows flags"},
	{"github.com/anishathalye/porcupine", []string{"checkers"}, "how checkers search is their own business"},
	{"github.com/hashicorp/", []string{"targets/raft"}, "the embedded target is one target among others"},
	{module + "/cmd/", []string{"cmd"}, "nothing below depends on the command line"},
	{module + "/targets", []string{"cmd", "targets", "internal/deploy/nodemain"}, "targets plug into the harness, not the other way round"},
	{module + "/internal/deploy/nodemain", []string{"cmd/capsize-node", "targets"}, "it is a part of the runtimes"},
	{module + "/nemesis", []string{"cmd", "harness/harnesstest", "harness/plans"}, "faults plug into the harness; a fault knows no workload"},
	{module + "/workloads", []string{"cmd"}, "workloads plug into the harness; a target knows none of them"},
	{module + "/checkers", []string{"cmd", "workloads"}, "checkers plug into workloads; the harness knows none of them"},
	{module + "/harness/consistency/.", notBelow("harness/consistency"), verdictOrder},
	{module + "/harness/record/.", notBelow("harness/record"), verdictOrder},
	{module + "/harness/internal/judge/facts/.", notBelow("harness/internal/judge/facts"), verdictOrder},
	{module + "/harness/internal/judge/rules/.", notBelow("harness/internal/judge/rules"), verdictOrder},
	{module + "/harness/internal/judge/.", notBelow("harness/internal/judge"), verdictOrder},
	{module + "/harness/.", notBelow("harness"), verdictOrder},
	{module + "/harness/report/internal/figure", reportAnd("aftermath", "run", "compare", "series", "reporttest"), reportOrder},
	{module + "/harness/report/internal/aftermath", reportAnd("run"), reportOrder},
	{module + "/harness/report/internal/run", reportAnd("compare", "series"), reportOrder},
	{module + "/harness/report/internal/compare", reportAnd("series"), reportOrder},
	{module + "/harness/report/internal/series", reportAnd(), reportOrder},
	{module + "/harness/report/internal/reporttest", nil, "it is for tests"},
	{"math/rand", nil, "randomness is math/rand/v2 with a generator passed in"},
	{"log", nil, "logs are log/slog; log.Fatal would exit with the code of a violation"},
}

const verdictOrder = "the packages of the verdict import only leftwards in history < consistency < record < facts < rules < judge < harness"

var verdictLayers = []string{
	"harness/history", "harness/consistency", "harness/record",
	"harness/internal/judge/facts", "harness/internal/judge/rules", "harness/internal/judge", "harness",
}

// notBelow excludes the folders that precede one of verdictLayers.
func notBelow(layer string) []string {
	var folders []string
	for _, lower := range verdictLayers[:slices.Index(verdictLayers, layer)] {
		folders = append(folders, "!"+lower)
	}
	return folders
}

const reportOrder = "the packages of reports import only leftwards in layout < figure < aftermath < run < compare < series < report"

// reportAnd returns the folders of package report and of some of its internal packages.
func reportAnd(internal ...string) []string {
	folders := []string{"harness/report/."}
	for _, name := range internal {
		folders = append(folders, "harness/report/internal/"+name)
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
	for _, used := range []string{"github.com/anishathalye/porcupine", "github.com/spf13/", module + "/targets"} {
		if !seen[used] {
			t.Errorf("nothing imports %s: this test looks in the wrong place", used)
		}
	}
}

func TestImportsOfALaterLayerAreDetected(t *testing.T) {
	for i, importer := range verdictLayers {
		for j, imported := range verdictLayers {
			forbids := func(r rule) bool { return r.covers(module+"/"+imported) && r.forbids(importer) }
			if got := slices.ContainsFunc(rules, forbids); got != (j > i) {
				t.Errorf("%s is forbidden to import %s: %t", importer, imported, got)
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
	for _, pattern := range []string{"targets/native/...", "targets/nodes/..."} {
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
