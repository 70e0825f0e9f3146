package records

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// What a killed process has unpacked is removed, and what another one may still read stays.
func TestZipsOfKilledProcessesAreRemoved(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("TMP", temp) // on Windows
	left, used, zip := filepath.Join(temp, zipPrefix+"1"), filepath.Join(temp, zipPrefix+"2"), filepath.Join(temp, "no.zip")
	if err := os.WriteFile(zip, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for dir, age := range map[string]time.Duration{left: 25 * time.Hour, used: 23 * time.Hour} {
		if err := os.Mkdir(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(dir, time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := new(Library).FolderOf("", zip); err == nil {
		t.Error("an empty file was taken for a run")
	}
	if all, _ := filepath.Glob(filepath.Join(temp, zipPrefix+"*")); len(all) != 1 || all[0] != used {
		t.Errorf("there is %v, expected only %s", all, used)
	}
}
