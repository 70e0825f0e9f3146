package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

func nightIn(t *testing.T, dir string) (night nights.Night) {
	t.Helper()
	night, err := nightdir.ReadNight(dir)
	if err != nil {
		t.Fatal(err)
	}
	return night
}

// storedNightsThatAccept returns the nightly directories whose plans accept failures. All of them have identities.
func storedNightsThatAccept(t *testing.T) []string {
	t.Helper()
	dirs := slices.DeleteFunc(stored(t, "night"), func(dir string) bool { return len(nightIn(t, dir).Accepted) == 0 })
	if len(dirs) == 0 {
		t.Fatal("no stored nightly run accepts a failure")
	}
	return dirs
}

// failureLines describes the failures of a nightly run, and the accepted failures that it did not have.
func failureLines(night nights.Night) (lines []string) {
	for _, f := range slices.Concat(night.New, night.Known) {
		lines = append(lines, fmt.Sprintf("%s: new %t, accepted %q", f.Identity.In(f.Target), f.New, f.Accepted))
	}
	for _, a := range night.Absent {
		lines = append(lines, fmt.Sprintf("%s: absent, accepted %q", a.Failure, a.Note))
	}
	return slices.Sorted(slices.Values(lines))
}

func TestStoredFailuresStayKnownAndAccepted(t *testing.T) {
	for _, dir := range storedNightsThatAccept(t) {
		before := nightIn(t, dir)
		out := t.TempDir()
		printed, _ := command(t, "merge", dir, "--out", out)
		if got, want := failureLines(nightIn(t, out)), failureLines(before); !slices.Equal(got, want) {
			t.Errorf("%s has the failures %q, want %q:\n%s", dir, got, want, printed)
		}

		repeated, err := trustingApp().runner.Parts.ReadMany([]string{filepath.Join(dir, "plan.yaml")})
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range repeated {
			if !maps.Equal(p.Accept, before.Accepted[p.Target]) {
				t.Errorf("%s: the plan accepts %q for %s, want %q", dir, p.Accept, p.Target, before.Accepted[p.Target])
			}
		}
	}
}

// If a failure got another identity, it would be new in the next nightly run, and no plan would accept it.
func TestStoredFailuresKeepTheirIdentities(t *testing.T) {
	identitiesOf := func(observations []nights.Observation) (ids []nights.Identity) {
		for _, o := range observations {
			ids = append(ids, o.Identity)
		}
		return ids
	}

	for _, dir := range storedNightsThatAccept(t) {
		history, err := nights.Read(filepath.Join(dir, nightdir.HistoryFile))
		kept := slices.DeleteFunc(history, func(r nights.Run) bool { return r.Folder == "" })
		if err != nil || len(kept) == 0 {
			t.Fatalf("%s has kept no run (%v)", dir, err)
		}
		for _, r := range kept {
			printed, _ := command(t, "check", filepath.Join(dir, r.Folder), "--json")
			var res harness.Results
			if err := json.Unmarshal([]byte(printed), &res); err != nil {
				t.Fatalf("%v: %s", err, printed)
			}
			if got, want := identitiesOf(nights.ObservationsOf(res)), identitiesOf(r.Observations()); !slices.Equal(got, want) {
				t.Errorf("%s has the identities %q, want %q", r.Folder, got, want)
			}
		}
	}
}
