package harness_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// Unlike a history file, a stored run always says whether its servers may discard records.
func TestAStoredRunKnowsItsRetention(t *testing.T) {
	for field, want := range map[string]history.Retention{"": history.KeepsRecords, `,"retention":true`: history.DiscardsRecords} {
		dir := t.TempDir()
		info := `{"schema":"` + record.RunSchema + `"` + field + `}`
		if err := os.WriteFile(filepath.Join(dir, store.RunFile), []byte(info), 0o600); err != nil {
			t.Fatal(err)
		}
		rec, err := harness.Open(dir)
		if err != nil || rec.History.Retention != want {
			t.Errorf("%s: retention %d, want %d (%v)", info, rec.History.Retention, want, err)
		}
	}
}
