package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/nemesis"
)

// storedRunsWith returns the runs that have a text in one of their files. It does not decode the file, so that a key which the code has
// forgotten still selects its runs.
func storedRunsWith(t *testing.T, file, text string) []string {
	t.Helper()
	var dirs []string
	for _, path := range stored(t, "runs", "*", file) {
		if strings.Contains(contentOf(t, path), text) {
			dirs = append(dirs, filepath.Dir(path))
		}
	}
	if len(dirs) == 0 {
		t.Fatalf("no stored run has %s in its %s", text, file)
	}
	return dirs
}

func contentOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func decoded[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v:\n%s", err, text)
	}
	return value
}

// hasAllOf reports whether a JSON value has everything that another has. Its objects may have further keys.
func hasAllOf(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		fields, _ := got.(map[string]any)
		for key, value := range want {
			if !hasAllOf(fields[key], value) {
				return false
			}
		}
		return true
	case []any:
		items, _ := got.([]any)
		return slices.EqualFunc(items, want, hasAllOf)
	}
	return got == want
}

func TestStoredApplicationsKeepTheirChecksAndGrids(t *testing.T) {
	storedRunsWith(t, store.ResultsFile, `"invariants"`) // at least one of the applications has checks

	for _, dir := range storedRunsWith(t, store.ResultsFile, `"spread"`) {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			folder := store.Folder{Dir: dir}
			decodesWhole[harness.RunInfo](t, folder.Path(store.RunFile))
			decodesWhole[harness.Event](t, folder.Path(store.EventsFile))
			decodesWhole[harness.Results](t, folder.Path(store.ResultsFile))

			recorded := contentOf(t, folder.Path(store.ResultsFile))
			printed, _ := command(t, "check", dir, "--json")
			before := decoded[map[string]any](t, recorded)
			after := decoded[map[string]any](t, printed)
			for _, key := range []string{"invariants", "spread", "require"} {
				if !hasAllOf(after[key], before[key]) {
					t.Errorf("check gives the %s\n%v\nand the release stored\n%v", key, after[key], before[key])
				}
			}

			res := decoded[harness.Results](t, recorded)
			expectChecksAndGridShown(t, dir, res)
			if got, want := len(storedPlanOf(t, dir).Checks), len(res.Invariants); got != want {
				t.Errorf("the plan has %d checks, want %d", got, want)
			}
		})
	}
}

func expectChecksAndGridShown(t *testing.T, dir string, res harness.Results) {
	t.Helper()
	shown, _ := command(t, "show", dir)
	flat := strings.Join(strings.Fields(shown), " ")
	for _, check := range res.Invariants {
		if !strings.Contains(flat, check.Name) {
			t.Errorf("show lacks the check %q:\n%s", check.Name, shown)
		}
	}

	lines := strings.Split(shown, "\n")
	for _, row := range res.Spread.Rows {
		outcome := string(row.Cells[0].Outcome)
		isRow := func(line string) bool { return strings.Contains(line, row.Kinds[0]) && strings.Contains(line, outcome) }
		if !slices.ContainsFunc(lines, isRow) {
			t.Errorf("show lacks the row of %s in %s, which begins with %q:\n%s", row.Kinds, row.Services, outcome, shown)
		}
	}
}

// If a paced fault lost its mark, a repetition would inject it at its earliest time and for its longest duration.
func TestStoredPacedFaultsStayPaced(t *testing.T) {
	for _, dir := range storedRunsWith(t, store.FaultsFile, `"paced":true`) {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			folder := store.Folder{Dir: inProjectOf(t, dir)}
			decodesWhole[history.Strike](t, folder.Path(store.FaultsFile))
			run, err := harness.Open(folder.Dir)
			if err != nil {
				t.Fatal(err)
			}
			var recorded []nemesis.Line
			for _, s := range run.History.Strikes {
				recorded = append(recorded, nemesis.Line{At: s.PlannedAt, For: s.PlannedFor, Fault: s.Fault, Paced: s.Paced, Optional: s.Optional})
			}
			if !slices.ContainsFunc(recorded, func(l nemesis.Line) bool { return l.Paced }) {
				t.Errorf("no fault of the run is paced: %+v", recorded)
			}

			if planned := plannedFaults(t, folder.Dir); !reflect.DeepEqual(planned, recorded) {
				t.Errorf("the plan gives the faults\n%+v\nand the run had\n%+v", planned, recorded)
			}
		})
	}
}

// plannedFaults returns the faults with which a run would be repeated.
func plannedFaults(t *testing.T, dir string) (lines []nemesis.Line) {
	t.Helper()
	test, _, err := resolve(trustingApp(), storedPlanOf(t, dir))
	if err != nil {
		t.Fatal(err)
	}
	lanes, err := harness.Plan(test)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range slices.Concat(lanes...) {
		lines = append(lines, nemesis.Line{At: s.At, For: s.For, Fault: s.Fault.Name(), Paced: s.Paced, Optional: s.Optional})
	}
	return lines
}

func TestStoredComparisonsKeepTheirMaps(t *testing.T) {
	var lines []string
	for _, path := range stored(t, "comparison", "*comparison.json") {
		page := filepath.Join(t.TempDir(), "compare.html")
		printed, _ := command(t, "compare", path, "--markdown", "--page", page)
		if !strings.Contains(contentOf(t, page), `class="map"`) {
			t.Errorf("the page of %s has no map", path)
		}

		table := firstTable(printed)
		if len(table) < 2 {
			t.Fatalf("the summary of %s has no map:\n%s", path, printed)
		}
		for _, row := range table[1:] {
			for i, cell := range row {
				if target, _, hasOutage := strings.Cut(cell, " ("); hasOutage {
					lines = append(lines, fmt.Sprintf("%s %s: row %q, column %q", commitOf(t, path), target, row[0], table[0][i]))
				}
			}
		}
	}
	for _, line := range keeps(t, "maps.txt", lines) {
		t.Errorf("not in the list yet (go test ./cmd/cli -run TestStored -release adds it):\n  %s", line)
	}
}

// firstTable returns the cells of the first table in a Markdown text.
func firstTable(markdown string) (rows [][]string) {
	_, table, _ := strings.Cut(markdown, "\n|")
	table, _, _ = strings.Cut("|"+table, "\n\n")
	for line := range strings.SplitSeq(table, "\n") {
		cells := strings.Split(strings.TrimSuffix(strings.TrimPrefix(line, "|"), "|"), "|")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		rows = append(rows, cells)
	}
	return rows
}

// A stored night has both sides: a failure that occurred only under the fault that accepts it, and one that also occurred under another.
func TestStoredFailuresStayAcceptedOnlyUnderTheirFaults(t *testing.T) {
	var accepted, spread int
	for _, dir := range storedNightsThatAccept(t) {
		before := nightIn(t, dir)
		out := t.TempDir()
		printed, _ := command(t, "merge", dir, "--out", out)
		after := nightIn(t, out)

		for _, want := range slices.Concat(before.New, before.Known) {
			if !isAcceptedUnderAFault(before, want) {
				continue
			}
			decodesWhole[nights.Night](t, filepath.Join(dir, nightdir.NightFile))
			decodesWhole[nights.Run](t, filepath.Join(dir, nightdir.HistoryFile))
			isSame := func(f nights.Failure) bool {
				return f.Identity == want.Identity && f.New == want.New && f.Accepted == want.Accepted && f.Under == want.Under && f.Needs == want.Needs
			}
			if !slices.ContainsFunc(slices.Concat(after.New, after.Known), isSame) {
				t.Errorf("%s no longer has %+v:\n%s", dir, want, printed)
			}
			if want.New {
				spread++
			} else {
				accepted++
			}
		}
	}
	if accepted == 0 || spread == 0 {
		t.Errorf("%d stored failures are accepted under a fault, and %d have spread to another; want some of each", accepted, spread)
	}
}

func isAcceptedUnderAFault(night nights.Night, f nights.Failure) bool {
	for key := range night.Accepted[f.Target] {
		if strings.HasPrefix(key, string(f.Identity)+" under ") {
			return true
		}
	}
	return false
}

func TestStoredRulesControlsAndAssertionsAreFoundAgain(t *testing.T) {
	for file, keys := range map[string][]string{
		store.RunFile:     {`"control"`, `"tests"`},
		store.ResultsFile: {`"rules"`},
	} {
		for _, key := range keys {
			for _, dir := range storedRunsWith(t, file, key) {
				decodesWhole[harness.RunInfo](t, filepath.Join(dir, store.RunFile))
				decodesWhole[harness.Event](t, filepath.Join(dir, store.EventsFile))

				before, err := harness.ReadResults(dir)
				printed, _ := command(t, "check", dir, "--json")
				after := decoded[harness.Results](t, printed)
				if want := nights.ObservationsOf(before); err != nil || !slices.Equal(nights.ObservationsOf(after), want) {
					t.Errorf("%s has the outcomes %+v, want %+v (%v)", dir, nights.ObservationsOf(after), want, err)
				}
				for _, rule := range before.Rules {
					if !slices.ContainsFunc(after.Rules, func(r record.RuleResult) bool { return r.ID == rule.ID }) {
						t.Errorf("%s is no longer decided by the rule %s", dir, rule.ID)
					}
				}
			}
		}
	}
}
