package harness

import (
	"context"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/cpuwait"
)

// starvationInterval is how often the nodes' waits for a CPU are read.
const starvationInterval = 2 * time.Second

// watchStarvation returns the periods in which some thread of a node waited for a CPU for most of the time, until ctx
// ends.
func (r *run) watchStarvation(ctx context.Context, origin time.Time) (starved []record.Period) {
	meter := cpuwait.NewMeter()
	for from := time.Since(origin); ctx.Err() == nil; Wait(ctx, starvationInterval) {
		waited := meter.Longest(r.watcher.containerPIDs())
		to := time.Since(origin)
		switch last := len(starved) - 1; {
		case 2*waited <= to-from:
		case last >= 0 && starved[last].To == from:
			starved[last].To = to
		default:
			starved = append(starved, record.Period{From: from, To: to})
		}
		from = to
	}
	return starved
}

// hasProcesses reports whether the nodes are processes that compete for the host's CPUs in real time.
func (r *run) hasProcesses() bool {
	runtime := r.test.runtime()
	return runtime == LocalRuntime || runtime == NativeRuntime || runtime == ContainerRuntime
}

// containerPIDs returns the latest process of each node in a container. Other nodes are descendants of this process.
func (w *watcher) containerPIDs() []int {
	if pids := w.pids.Load(); pids != nil && w.run.test.runtime() == ContainerRuntime {
		return *pids
	}
	return nil
}
