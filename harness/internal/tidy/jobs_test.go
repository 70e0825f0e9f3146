package tidy

import (
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// jobs are the prefixes of the files in package harness. A file may refer to its own job and to earlier ones.
var jobs = []string{"api", "check", "run"}

// jobOf returns the position of a file's job in jobs, or -1.
func jobOf(path string) int {
	prefix, _, _ := strings.Cut(strings.TrimSuffix(filepath.Base(path), "_test.go"), "_")
	return slices.Index(jobs, prefix)
}

func TestHarnessKeepsItsJobsApart(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join("..", "..", "*.go"))
	if err != nil || len(paths) < len(jobs) {
		t.Fatalf("found %d files of package harness: %v", len(paths), err)
	}

	sources := map[string]any{}
	for _, path := range paths {
		if jobOf(path) < 0 && filepath.Base(path) != "doc.go" && filepath.Base(path) != "aliases.go" {
			t.Errorf("the name of harness/%s must begin with its job: api_, check_ or run_", filepath.Base(path))
		} else if !strings.HasSuffix(path, "_test.go") { // a test may execute a run to get a record
			sources[path] = nil
		}
	}
	for _, reference := range wrongReferences(t, sources, compiledImports(t, module+"/harness")) {
		t.Errorf("%s: api may refer only to api, and check to nothing of run", reference)
	}
}

func TestReferencesToALaterJobAreDetected(t *testing.T) {
	found := wrongReferences(t, map[string]any{
		"api_a.go":   "package p; type Event struct{}; var _ = limit",
		"check_b.go": "package p; const limit = 1; func judge(e Event) { e.record() }",
		"run_c.go":   "package p; func (Event) record() { judge(Event{}) }",
	}, nil)

	want := []string{"api_a.go:1 refers to limit in check_b.go", "check_b.go:1 refers to record in run_c.go"}
	if !slices.Equal(found, want) {
		t.Errorf("found %q, want %q", found, want)
	}
}

// wrongReferences type-checks the files of one package, and returns their references to a later job. Each source is as for
// [parser.ParseFile].
func wrongReferences(t *testing.T, sources map[string]any, imports importer.Lookup) []string {
	t.Helper()
	positions := token.NewFileSet()
	var files []*ast.File
	for path, source := range sources {
		file, err := parser.ParseFile(positions, path, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}

	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Importer: importer.ForCompiler(positions, "gc", imports)}
	checked, err := config.Check("checked", positions, files, info)
	if err != nil {
		t.Fatal(err)
	}

	var found []string
	for id, object := range info.Uses {
		from, to := positions.Position(id.Pos()), positions.Position(object.Pos())
		if object.Pkg() == checked && jobOf(to.Filename) > jobOf(from.Filename) {
			found = append(found, fmt.Sprintf("%s:%d refers to %s in %s", filepath.Base(from.Filename), from.Line, id.Name,
				filepath.Base(to.Filename)))
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// compiledImports opens the export data of a package's dependencies, which is much faster than type-checking their source.
func compiledImports(t *testing.T, path string) importer.Lookup {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}", path)
	cmd.Stderr = t.Output()
	listed, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip("this test requires the go command")
	}
	if err != nil {
		t.Fatal(err)
	}

	files := map[string]string{}
	for line := range strings.Lines(string(listed)) {
		imported, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		files[imported] = file
	}
	return func(imported string) (io.ReadCloser, error) { return os.Open(files[imported]) }
}
