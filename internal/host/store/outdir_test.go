package store

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyANewDirectoryIgnoresItself(t *testing.T) {
	existing := t.TempDir()
	created := filepath.Join(existing, "results", "runs")
	for _, dir := range []string{existing, created} {
		if err := CreateOutDir(dir); err != nil {
			t.Fatal(err)
		}
	}

	for dir, want := range map[string]bool{existing: false, filepath.Dir(created): false, created: true} {
		if _, err := os.Stat(filepath.Join(dir, ".gitignore")); (err == nil) != want {
			t.Errorf("%s has a .gitignore: %t, want %t", dir, err == nil, want)
		}
	}
}
