package lockstep_test

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/store"
)

// The plan of a stored run names the operations that its contract check left out. That must not change the history.
func TestAReplayWithoutAnOperationHasTheSameHistory(t *testing.T) {
	t.Parallel()
	const server = "../../../../cmd/capsize/testdata/partial whole-uri"
	original := plan{server: server, flags: "--workload register"}.run(t)
	original.wantVerdict(t, harness.Valid)
	if len(original.results.LeftOut) != 1 {
		t.Fatalf("the run left out %q, want cas:\n%s", original.results.LeftOut, original.output)
	}

	replay := plan{server: server, flags: "--workload register --without cas"}.run(t)
	if replay.file(t, store.HistoryFile) != original.file(t, store.HistoryFile) {
		t.Error("the replay has another history")
	}
}
