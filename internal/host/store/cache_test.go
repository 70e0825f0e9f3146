package store

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestPruningKeepsTheCachesThatWereUsedLast(t *testing.T) {
	for limit, want := range map[int64]int{5: 0, 25: 2, 100: 3} {
		dir := t.TempDir()
		for i, age := range []time.Duration{0, time.Hour, 2 * time.Hour, keepUnused + time.Hour} {
			path := filepath.Join(dir, string(rune('a'+i)))
			err := os.WriteFile(path, make([]byte, 10), 0o600)
			if err := errors.Join(err, os.Chtimes(path, time.Time{}, time.Now().Add(-age))); err != nil {
				t.Fatal(err)
			}
		}

		Prune(dir, limit)
		kept, _ := os.ReadDir(dir)
		if len(kept) != want || want > 0 && kept[want-1].Name() != string(rune('a'+want-1)) {
			t.Errorf("a limit of %d bytes keeps %v, want the first %d", limit, kept, want)
		}
	}
}
