package virtualtime

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// watch tells Test.Watch how much of the load the child has recorded, until stop is called.
func watch(test harness.Test, folder store.Folder) (stop func()) {
	if test.Watch == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() {
		for harness.Wait(ctx, 100*time.Millisecond) {
			test.Watch(harness.Status{Run: folder.ID(), Phase: harness.PhaseLoad, Elapsed: lastTime(folder.Path(store.HistoryFile)), Limit: test.TimeLimit})
		}
	})
	return func() {
		cancel()
		watching.Wait()
	}
}

// lastTime returns the time of the last whole line of a history that is being written, or 0.
func lastTime(path string) time.Duration {
	file, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer func() { _ = file.Close() }()
	info, err := file.Stat()
	if err != nil {
		return 0
	}
	end := make([]byte, min(info.Size(), 16<<10))
	_, _ = file.ReadAt(end, info.Size()-int64(len(end))) // what is missing is no line
	var last struct{ T time.Duration }
	if lines := bytes.Split(end, []byte("\n")); len(lines) > 1 {
		_ = json.Unmarshal(lines[len(lines)-2], &last)
	}
	return last.T
}
