// Package gotest turns a recorded violation into a Go test that fails as long as the violation recurs.
package gotest

import (
	"bytes"
	"context"
	"go/build"
	"go/format"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"text/template"
	"unicode"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/shell"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// regression is a Go test that repeats a run. That of a program with parts of its own goes beside the main package,
// whose catalogue has them.
var regression = template.Must(template.New("test").Parse(`package {{.Package}}

import (
	"testing"
{{range .Imports}}
	"` + modulePath + `/{{.}}"
{{- end}}
)
{{with .Init}}
// The nodes' helper processes are this test binary, started again.
func init() {
{{.}}
}
{{end}}
// {{.Name}} repeats a run in which {{.Summary}}.
func {{.Name}}(t *testing.T) {
	parts := {{.Parts}}
	harnesstest.{{if .Seeds}}RunPlanSeeds(t, {{.Seeds}}{{else}}RunPlan(t{{end}}, {{.Plan}}, parts)
}
`))

// Generate returns the source of a test for a recorded violation. file is where it will be stored, or "" if that is unknown.
func Generate(ctx context.Context, r *runner.Runner, s repro.KnownViolation, file string) ([]byte, error) {
	seeds, err := seedsOfTest(ctx, r, s)
	if err != nil {
		return nil, err
	}

	s.Plan.Run = goRunFrom(filepath.Dir(file), s.Plan.Run)
	if back := pathBack(filepath.Dir(file)); s.Plan.Build != "" && back != "." {
		s.Plan.Build = "cd " + shell.Path(filepath.ToSlash(back)) + "\n" + s.Plan.Build
	}
	return regressionTest(s, testPackage(file), isOwn(), seeds)
}

// testPackage returns the package name for a test file, which must match the other Go files of its directory, such as the server's.
func testPackage(file string) string {
	existing, _ := build.ImportDir(filepath.Dir(file), 0) // "go test" reports what is wrong with them
	if file == "" || len(existing.GoFiles) == 0 {
		return "regression"
	}
	return existing.Name + "_test"
}

// goRunFrom returns a "go run" command that works in dir, where a Go test runs, as it does in the current directory. Any other command
// is returned as it is.
func goRunFrom(dir string, command plans.Command) plans.Command {
	run, _ := gorun.Parse(command)
	back := pathBack(dir)
	if run == nil || back == "." {
		return command
	}

	if !filepath.IsAbs(run.Dir) && !strings.HasPrefix(run.Dir, "{") {
		run.Dir = filepath.Join(back, run.Dir)
	}
	moved := slices.Concat([]string{run.Go, "-C", filepath.ToSlash(run.Dir), "run"}, run.Flags, run.Package, run.Args)
	return slice.Map(moved, func(word string) string { return strings.ReplaceAll(word, "{here}", "{here}/"+filepath.ToSlash(back)) })
}

// pathBack returns the relative path from dir to the current directory, or "." if there is none.
func pathBack(dir string) string {
	here, _ := os.Getwd()
	there, _ := filepath.Abs(dir)
	back, err := filepath.Rel(there, here)
	if err != nil {
		return "."
	}
	return back
}

// Command returns the command that runs a test in a file.
func Command(file, test string) string {
	if dir := filepath.Dir(file); dir != "." {
		return "go test -C " + shell.Path(dir) + " -run " + test
	}
	return "go test -run " + test
}

// isOwn reports whether this program is of another module than capsize.
func isOwn() bool {
	build, known := debug.ReadBuildInfo()
	return known && build.Main.Path != "" && build.Main.Path != modulePath
}

// regressionTest returns the test for a run, which requires the guarantees that the run was held to, and no figures. seeds is 0 unless
// the run was simulated.
func regressionTest(s repro.KnownViolation, pkg string, own bool, seeds int) ([]byte, error) {
	s.Plan.Require = harness.Needs{Guarantees: s.Results.Require.Guarantees, Survivals: s.Results.Require.Survivals}.String()
	s.Plan.Program = "" // the test is another program
	setup := setupOf(s.Plan)
	if own {
		pkg = "main"
		setup = ownSetupOf(s.Plan)
	}

	var text bytes.Buffer
	err := regression.Execute(&text, map[string]any{
		"Package": pkg, "Imports": append(setup.imports, "harness/harnesstest"), "Init": setup.init, "Parts": setup.parts, "Seeds": seeds,
		"Name": Name(s.Want.Anomaly), "Summary": console.OneLine(s.Results.Findings[0].Summary),
		"Plan": "`\n" + strings.ReplaceAll(string(s.Plan.WithoutSecrets().Text()), "`", "`+\"`\"+`") + "`",
	})
	if err != nil {
		return nil, err
	}
	return format.Source(text.Bytes())
}

// Name turns "stale read" into TestStaleRead.
func Name(anomaly string) string {
	name := "Test"
	for word := range strings.FieldsFuncSeq(anomaly, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		letters := []rune(word)
		name += string(unicode.ToUpper(letters[0])) + string(letters[1:])
	}
	return name
}
