package virtualtime

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/host/store"
)

func TestWatchFollowsTheHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder, seen := store.Folder{Dir: t.TempDir()}, make(chan harness.Status, 100)
		defer watch(harness.Test{TimeLimit: time.Minute, Watch: func(s harness.Status) { seen <- s }}, folder)()
		if s := <-seen; s.Elapsed != 0 || s.Limit != time.Minute {
			t.Errorf("without a history: %+v", s)
		}
		file, err := os.Create(folder.Path(store.HistoryFile))
		if err != nil {
			t.Fatal(err)
		}
		recorder := history.NewRecorder(file, time.Now().Add(-7*time.Second))
		recorder.Invoke(history.Op{Type: history.Invoke, F: "read"})
		err = recorder.Close()
		_, failed := file.WriteString(`{"i":1,"t":9`) // a line that is not whole yet
		if err := errors.Join(err, failed, file.Close()); err != nil {
			t.Fatal(err)
		}
		if s := <-seen; s.Elapsed != 7*time.Second {
			t.Errorf("after seven seconds: %+v", s)
		}
	})
}
