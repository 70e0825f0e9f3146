package cli

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/series/trust"
	"github.com/capsize-dev/capsize/internal/simulation/depends"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// stored returns the files or folders of earlier versions that match a pattern.
func stored(t *testing.T, pattern ...string) []string {
	t.Helper()
	testtier.Checkout(t, "../..")
	found, err := filepath.Glob(filepath.Join(append([]string{released, "*"}, pattern...)...))
	if err != nil || len(found) == 0 {
		t.Fatalf("nothing of earlier versions is in %s (%v)", filepath.Join(pattern...), err)
	}
	return found
}

// commitOf returns which version wrote a file.
func commitOf(t *testing.T, path string) string {
	t.Helper()
	path, err := filepath.Rel(released, path)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(filepath.ToSlash(path), "/")[0]
}

// inProjectOf changes to a new directory, with a copy of the Compose project that the version which wrote a file has left, if any. It
// returns the absolute path of the file.
func inProjectOf(t *testing.T, path string) string {
	t.Helper()
	absolute, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	err = os.CopyFS(dir, os.DirFS(filepath.Join(released, commitOf(t, path), "project")))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	t.Chdir(dir)
	return absolute
}

// TestStoredRuns opens the runs that earlier versions recorded. It compares their verdicts, and the exit codes of the
// commands that read runs, with a list.
func TestStoredRuns(t *testing.T) {
	runs := stored(t, "runs", "*")
	commit, err := os.ReadFile(filepath.Join("..", "..", ".ci", "released"))
	if err != nil {
		t.Fatal(err)
	}
	if of := string(commit[:7]); !slices.ContainsFunc(runs, func(dir string) bool { return commitOf(t, dir) == of }) {
		t.Errorf("there are no runs of the release %s: see \"A release\" in CONTRIBUTING.md", of)
	}

	total := len(runs)
	if !*release {
		runs = testtier.QuickSample(4, runs) // every release has at least four
	}
	lines := make([]string, len(runs))
	t.Run("runs", func(t *testing.T) {
		for i, dir := range runs {
			t.Run(filepath.Base(dir), func(t *testing.T) {
				t.Parallel()
				lines[i] = exitsOf(t, dir)
				if !isComposeRun(t, dir) { // TestStoredComposeRuns repeats those in their project's directory
					repeatable(t, dir)
				}
			})
		}
	})

	if len(runs) < total {
		known := releasedLines(t, "runs.txt")
		for _, line := range lines {
			if !slices.Contains(known, line) {
				t.Errorf("runs.txt does not have this result:\n  %s", line)
			}
		}
		return
	}
	for _, line := range keeps(t, "runs.txt", lines) {
		t.Errorf("not in the list yet (go test ./cmd/cli -run TestStoredRuns -release adds it):\n  %s", line)
	}
}

// exitsOf returns the verdict of a stored run, and the exit codes of the commands.
func exitsOf(t *testing.T, dir string) string {
	t.Helper()
	printed, exit := command(t, "check", dir, "--json")
	var res harness.Results
	if err := json.Unmarshal([]byte(printed), &res); err != nil {
		t.Fatalf("check exits %d: %v: %s", exit, err, printed)
	}
	line := fmt.Sprintf("%s %s: %s, check %d", commitOf(t, dir), filepath.Base(dir), res.Verdict, exit)
	for _, name := range []string{"show", "explain", "power"} {
		_, exit := command(t, name, dir)
		line += fmt.Sprintf(", %s %d", name, exit)
	}
	for _, form := range slices.DeleteFunc(exportForms(), func(form string) bool { return form == issueForm }) {
		_, exit := command(t, "export", dir, "--to", form, "-o", filepath.Join(t.TempDir(), "run"))
		line += fmt.Sprintf(", %s %d", form, exit)
	}

	// No release has this form yet, so it is not in the list.
	if page, exit := command(t, "export", dir, "--to", issueForm); (exit == 0) != (len(res.Findings) > 0) {
		t.Errorf("the issue of a run with %d findings exits with %d: %s", len(res.Findings), exit, page)
	}
	return line
}

// repeatable fails unless the plan of a stored run can be run, as repro and shrink do.
func repeatable(t *testing.T, dir string) {
	t.Helper()
	a := trustingApp()
	s, err := a.repeater.KnownViolation(t.Context(), dir, "")
	if err != nil && strings.Contains(err.Error(), "there is nothing to reproduce") {
		s, err = a.repeater.KnownViolation(t.Context(), copied(t, filepath.Join(dir, store.ReproFile)), "")
	}
	if err == nil {
		_, _, err = resolve(a, withInstalledPrograms(t, s.Plan))
	}
	if err != nil {
		t.Errorf("it cannot be repeated: %v", err)
	}
}

// trustingApp returns a command line that accepts the commands of stored plans.
func trustingApp() *app {
	a := newApp(everything(), io.Discard, io.Discard)
	a.gate.AllowAll = true
	return a
}

// withInstalledPrograms replaces the server and the client of a plan, which this machine need not have, with the test binary.
func withInstalledPrograms(t *testing.T, p plans.Plan) plans.Plan {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range []plans.Command{p.Run, p.Client} {
		if len(command) > 0 {
			command[0] = self
		}
	}
	for _, role := range p.Roles {
		withInstalledPrograms(t, role.Plan)
	}
	return p
}

// copied copies a file, so that it is alone in its folder.
func copied(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	alone := filepath.Join(t.TempDir(), filepath.Base(path))
	if err := os.WriteFile(alone, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return alone
}

// correctedSince has the wrong verdicts that releases stored. Like show, ls repeats them until check --save replaces them.
var correctedSince = map[string]string{"20261228T065518Z-raft-register-ob3o": "invalid"}

// TestStoredRunsAreListed: ls has the verdicts of check, also of runs whose results.json has an earlier format.
func TestStoredRunsAreListed(t *testing.T) {
	for _, folder := range stored(t, "runs") {
		printed, _ := command(t, "ls", "--json", "--out", folder)
		var listed []records.Entry
		if err := json.Unmarshal([]byte(printed), &listed); err != nil || len(listed) == 0 {
			t.Fatalf("%s: %d runs, %v", folder, len(listed), err)
		}
		list, err := os.ReadFile(filepath.Join(released, "runs.txt"))
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range listed {
			if verdict, isCorrected := correctedSince[r.ID]; isCorrected && fmt.Sprint(r.Verdict) == verdict {
				continue
			}
			if line := fmt.Sprintf("%s %s: %s,", commitOf(t, folder), r.ID, r.Verdict); !strings.Contains(string(list), line) {
				t.Errorf("ls says %s (%s), unlike runs.txt", line, r.Reason)
			}
		}
	}
}

// TestStoredExplanations reads what capsize why stored, with every field.
func TestStoredExplanations(t *testing.T) {
	for _, path := range stored(t, "runs", "*", store.WhyFile) {
		folder := store.Folder{Dir: filepath.Dir(path)}
		if explanation, err := why.Read(folder); err != nil || explanation.Violation.Finding.Name == "" {
			t.Errorf("%s: read %+v, %v", path, explanation, err)
		}
		decodesWhole[why.Explanation](t, path)
		decodesWhole[messages.Message](t, folder.Path(store.MessagesFile))
	}
}

// migratedKeys matches the keys that no type has, because a migration reads them.
var migratedKeys = regexp.MustCompile(`,\s*"former_crash": ?"(\\.|[^"\\])*"`)

// decodesWhole fails unless a file is a sequence of JSON values whose keys are all fields of T, or are migrated.
func decodesWhole[T any](t *testing.T, path string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil || len(text) == 0 {
		t.Fatalf("%s is missing or empty (%v)", path, err)
	}
	decoder := json.NewDecoder(bytes.NewReader(migratedKeys.ReplaceAll(text, nil)))
	decoder.DisallowUnknownFields()
	for decoder.More() {
		if err := decoder.Decode(new(T)); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
	}
}

// TestStoredNights: the history and the page of a night are read, and judged as they were. The plan of the night still
// has the tests that the history names.
func TestStoredNights(t *testing.T) {
	a := newApp(everything(), io.Discard, io.Discard)
	for _, dir := range stored(t, "night") {
		out := t.TempDir()
		printed, exit := command(t, "merge", dir, "--out", out)
		before, after := nightIn(t, dir), nightIn(t, out)
		counts := func(n nights.Night) [5]int {
			return [5]int{n.Runs + n.Virtual, n.NoVerdict, len(n.New), len(n.Known), n.Found}
		}
		if exit != before.Exit || counts(after) != counts(before) {
			t.Errorf("%s: exit code %d with the counts %v, expected %d with %v:\n%s", dir, exit, counts(after), before.Exit, counts(before), printed)
		}

		// serve shows the stored night itself.
		var page strings.Builder
		if err := seriesreport.NightHTML(&page, before); err != nil || !strings.Contains(page.String(), before.Headline) {
			t.Errorf("%s: the page lacks the headline: %v", dir, err)
		}
		for _, f := range before.New {
			if !strings.Contains(page.String(), "<b>"+f.Anomaly+"</b>") {
				t.Errorf("%s: the page lacks the new failure %s", dir, f.Anomaly)
			}
		}

		cases, err := a.readCases(t.Context(), []string{filepath.Join(dir, "plan.yaml")}, plans.Plan{}, "")
		history, e := nights.Read(filepath.Join(dir, nightdir.HistoryFile))
		if err != nil || e != nil || len(history) == 0 {
			t.Fatal(err, e, len(history))
		}
		for _, r := range history {
			if !slices.ContainsFunc(cases, func(c nightly.Test) bool { return c.Name == r.Cell }) {
				t.Errorf("no test of the plan is called %s", r.Cell)
			}
		}
	}
}

// TestStoredPlans: capsize run takes the plans for one run, and capsize nightly takes all.
func TestStoredPlans(t *testing.T) {
	a := trustingApp()
	paths := stored(t, "plans", "*.yaml")
	for i := range paths {
		var err error
		if paths[i], err = filepath.Abs(paths[i]); err != nil {
			t.Fatal(err)
		}
	}

	// The plans of a server program name ./server, which must exist but is not run.
	t.Chdir(t.TempDir())
	for _, name := range []string{"server", "server.exe"} {
		if err := os.WriteFile(name, []byte("#!/bin/sh\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	for _, path := range paths {
		if cases, err := a.readCases(t.Context(), []string{path}, plans.Plan{}, ""); err != nil || len(cases) == 0 {
			t.Errorf("nightly: %d tests, %v", len(cases), err)
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), "\ntargets:") {
			continue
		}
		p, err := plans.Read(path)
		if err == nil {
			_, _, err = resolve(a, p)
		}
		if err != nil {
			t.Errorf("run: %v", err)
		}
	}
}

func TestStoredComparisons(t *testing.T) {
	var lines []string
	for _, path := range stored(t, "comparison", "*comparison.json") {
		decodesWhole[comparefile.File](t, path)

		printed, exit := command(t, "compare", path, "--json", "--page", filepath.Join(t.TempDir(), "compare.html"))
		var all comparereport.Comparison
		if err := json.Unmarshal([]byte(printed), &all); err != nil {
			t.Fatalf("%s: %v:\n%s", path, err, printed)
		}
		for _, target := range all.Targets {
			lines = append(lines, fmt.Sprintf("%s %s: exit %d, runs %d, correct %t, violated %t, lost %d of %d, needs %v", commitOf(t, path),
				target.Target, exit, target.Runs, target.Correct, target.Violated, target.Lost, target.Acknowledged, target.Needs))
		}
	}
	for _, line := range keeps(t, "comparisons.txt", lines) {
		t.Errorf("not in the list yet (go test ./cmd/cli -run TestStored -release adds it):\n  %s", line)
	}
}

func TestStoredDependenciesOfSupervisedRuns(t *testing.T) {
	for _, path := range stored(t, "runs", "*", depends.File) {
		decodesWhole[depends.Record](t, path)
	}
}

// Trust belongs to a directory, so the stored record is given the name that the release would have used for the test's directory.
func TestStoredTrust(t *testing.T) {
	nameFor := func(dir string) string { return fmt.Sprintf("%x.json", sha256.Sum256(fmt.Appendf(nil, "[%q]", dir))) }

	for _, path := range stored(t, "trust", "*.json") {
		t.Run(commitOf(t, path), func(t *testing.T) {
			decodesWhole[trust.Record](t, path)
			record := copied(t, path)
			const plan = "trusted.yaml"
			text, err := os.ReadFile(filepath.Join(filepath.Dir(inProjectOf(t, path)), plan))
			if err != nil {
				t.Fatal(err)
			}
			writeFile(t, plan, string(text))
			project, err := os.Getwd()
			if err == nil {
				project, err = filepath.EvalSymlinks(project)
			}
			if err != nil {
				t.Fatal(err)
			}
			config := t.TempDir()
			t.Setenv("XDG_CONFIG_HOME", config)

			if _, err := advisedApp().gate.ReadPlan(plan); !errors.Is(err, harness.ErrRefused) {
				t.Fatalf("without the record, got %v", err)
			}
			records := filepath.Join(config, "capsize", "trusted")
			if err := errors.Join(os.MkdirAll(records, 0o700), os.Rename(record, filepath.Join(records, nameFor(project)))); err != nil {
				t.Fatal(err)
			}
			if _, err := advisedApp().gate.ReadPlan(plan); err != nil {
				t.Errorf("the plan is no longer trusted: %v", err)
			}
		})
	}
}
