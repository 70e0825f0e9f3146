package harness

import (
	"context"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/internal/host/store"
)

// The parent of a simulation ends it unless its files change.
func TestASimulationThatRecordsNothingStillShowsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder, err := store.Create(t.TempDir(), time.Now(), "target", "workload")
		if err == nil {
			err = folder.WriteJSON(store.RunFile, RunInfo{})
		}
		if err != nil {
			t.Fatal(err)
		}
		r := &run{test: Test{Runtime: VirtualRuntime}, folder: folder}

		var touched time.Time
		for range 2 {
			waiting, cancel := context.WithTimeout(t.Context(), 2*failFastEvery)
			r.watchClock(waiting)
			cancel()

			info, err := os.Stat(folder.Path(store.RunFile))
			if err != nil {
				t.Fatal(err)
			}
			if info.ModTime().Equal(touched) {
				t.Errorf("%s has not been touched since %s", store.RunFile, touched)
			}
			touched = info.ModTime()
		}
	})
}
