package lockstep_test

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// A replay must leave out the same operations as the contract check of the original run, without changing the history.
func TestAReplayWithoutAnOperationHasTheSameHistory(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	const server = "../../../../cmd/capsize/internal/servers/testdata/partial whole-uri"
	original := plan{server: server, flags: "--workload register"}.run(t)
	original.wantVerdict(t, harness.Valid)
	if len(original.results.LeftOut) != 1 {
		t.Fatalf("the run left out %q, want cas:\n%s", original.results.LeftOut, original.output)
	}

	out := t.TempDir()
	invoke(t, "run %s --allow-command --out %s", original.folder.Path(store.ReproFile), out)
	folder, err := store.Resolve(out, store.Latest)
	if err != nil {
		t.Fatal(err)
	}
	if replay := (outcome{folder: folder}); replay.file(t, store.HistoryFile) != original.file(t, store.HistoryFile) {
		t.Error("the replay has another history")
	}
}
