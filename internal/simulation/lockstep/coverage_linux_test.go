package lockstep_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/simulation/coverage"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// nightOf runs a nightly plan for the store once, and returns its directory.
func nightOf(t *testing.T, arguments string) string {
	t.Helper()
	plan := writeFile(t, "plan.yaml", []byte("run: go run ./testdata/store "+arguments+
		"\nspeaks: http\nworkload: set\nruntime: simulation\nnodes: 1\nrate: 50\ntime_limit: 2s\nnemesis: none\n"))
	out := t.TempDir()
	invoke(t, "nightly %s --allow-command --runs 1 --out %s", plan, out)
	return out
}

func neverRan(t *testing.T, dir string) (functions []string) {
	t.Helper()
	var night nights.Night
	if err := (store.Folder{Dir: dir}).ReadJSON("nightly.json", &night); err != nil || len(night.Coverage) != 1 {
		t.Fatalf("the coverage is %+v: %v", night.Coverage, err)
	}
	for _, file := range night.Coverage[0].Files {
		functions = append(functions, file.NeverRan...)
	}
	return functions
}

// The first server is killed at the end of its run, and the second one panics, so neither could write its counters.
func TestNightsReportTheFunctionsThatNeverRan(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	killed := nightOf(t, "-disk log")
	crashed := nightOf(t, "-disk snapshot -misbehave panic")
	merged := t.TempDir()
	invoke(t, "merge %s %s --out %s", killed, crashed, merged)

	functions := []string{"server.add", "logDisk.save", "snapshotDisk.save", "crashOn", "mappedDisk.save"}
	for dir, want := range map[string][]string{killed: functions[2:], crashed: {functions[1], functions[4]}, merged: functions[4:]} {
		missed := neverRan(t, dir)
		got := slices.DeleteFunc(slices.Clone(functions), func(f string) bool { return !slices.Contains(missed, f) })
		if !slices.Equal(got, want) {
			t.Errorf("%q never ran, want %q", got, want)
		}

		_ = fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, _ error) error {
			if strings.HasSuffix(path, coverage.SamplesFile) {
				t.Errorf("%s was left behind", path)
			}
			return nil
		})
	}

	output, err := exec.Command("go", "tool", "cover", "-func", filepath.Join(merged, "coverage/store.out")).CombinedOutput()
	if err != nil || !regexp.MustCompile(`(?s)syncDirectory\s+[1-9].*makeNoise\s+0\.0%`).Match(output) {
		t.Errorf("go tool cover: %v\n%s", err, output)
	}
}
