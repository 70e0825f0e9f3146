package nodes

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// serviceFailure is the exit of a container that is left alone.
type serviceFailure struct {
	count   int // including the earlier ones
	how     string
	isFinal bool // its restart policy does not apply
}

// recordFailure remembers the exit of a container that is left alone, unless the cluster is still starting.
func (r *restarts) recordFailure(end harness.Event, willRestart bool) {
	if !r.node.cluster.hasStarted.Load() {
		return
	}
	how := end.Text
	if line := lastLine(end.Log); line != "" {
		how += fmt.Sprintf(" after logging %q", line)
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.failure = serviceFailure{count: r.failure.count + 1, how: how, isFinal: !willRestart}
}

// latestFailures has an entry for each container that is left alone.
func (d *deployment) latestFailures() (all []serviceFailure) {
	for _, n := range d.leftAlone {
		n.restarts.mu.Lock()
		all = append(all, n.restarts.failure)
		n.restarts.mu.Unlock()
	}
	return all
}

// relapseTime is how long a restarted container is watched after the cluster has recovered.
const relapseTime = 30 * time.Second

// FailedServices describes the containers that are left alone, have failed during the run, and were not cured by a restart. The harness
// calls it after the cluster has recovered.
func (d *deployment) FailedServices(ctx context.Context) (descriptions []string) {
	before := d.latestFailures()
	if slices.ContainsFunc(before, func(f serviceFailure) bool { return f.count > 0 && !f.isFinal }) {
		harness.Wait(ctx, relapseTime)
	}

	for i, failure := range d.latestFailures() {
		subject := d.leftAlone[i].name + ", which is left alone, "
		switch {
		case failure.isFinal:
			descriptions = append(descriptions, subject+"has exited with "+failure.how)
		case failure.count > before[i].count+1: // the first exit may still be due to a connection that a fault has broken
			descriptions = append(descriptions, subject+"keeps exiting with "+failure.how)
		}
	}
	return descriptions
}
