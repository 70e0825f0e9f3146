package nodes

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

// healthChecks is what the health check of a container has shown, where no engine runs it. Only the start of another one depends on it.
type healthChecks struct {
	node *Node

	turn    actionLock // guards the other fields
	started time.Time  // the start of the server that the results are about
	last    time.Time
	status  project.Health
	output  string
}

const (
	// maxHealthInterval shortens the wait for a container that has a long interval. It is given up no sooner than Docker would.
	maxHealthInterval = time.Second
	// startHealthInterval is Docker's default for the checks of a container that is starting.
	startHealthInterval = 5 * time.Second
)

// own returns the container's health check, or nil if it has none or an engine runs it.
func (h *healthChecks) own() *project.HealthCheck {
	if _, isEngine := h.node.cluster.host.(executor); isEngine {
		return nil
	}
	return h.node.container().HealthCheck()
}

// addTo adds the health of a running container to its state, unless the host has done so.
func (h *healthChecks) addTo(ctx context.Context, now State) State {
	check := h.own()
	if check == nil || !now.Running {
		return now
	}
	h.turn.Lock()
	defer h.turn.Unlock()

	h.follow(now.Started)
	if h.status != project.IsHealthy && time.Since(h.last) >= min(check.Interval, maxHealthInterval) {
		h.check(ctx, check)
	}
	now.Health = h.status
	now.HealthOutput = h.output
	return now
}

// runHealthChecks repeats the health checks that no engine runs, even if no container waits for them. The cluster may need their effects,
// as when a check initiates a replica set. stop waits for the checks that are in progress.
func (d *deployment) runHealthChecks(ctx context.Context) (stop func()) {
	repeating, cancel := context.WithCancel(ctx)
	var group sync.WaitGroup
	for _, n := range d.everyNode() {
		check := n.health.own()
		if check == nil {
			continue
		}
		group.Go(func() {
			for harness.Wait(repeating, min(check.Interval, startHealthInterval)) {
				n.health.checkIfDue(ctx, check)
			}
		})
	}

	return func() {
		cancel()
		group.Wait()
	}
}

func (h *healthChecks) checkIfDue(ctx context.Context, check *project.HealthCheck) {
	now, err := h.node.cluster.host.State(ctx, h.node.made()[0].id)
	if err != nil || !now.Running {
		return
	}
	h.turn.Lock()
	defer h.turn.Unlock()

	h.follow(now.Started)
	interval := check.Interval
	if h.status != project.IsHealthy {
		interval = min(interval, startHealthInterval)
	}
	if time.Since(h.last) >= interval {
		h.check(ctx, check)
	}
}

// follow forgets the results of an earlier start of the server.
func (h *healthChecks) follow(started time.Time) {
	if !h.started.Equal(started) {
		h.started = started
		h.last = time.Time{}
		h.status = project.IsStarting
	}
}

// check runs the check once. The caller must have the turn.
func (h *healthChecks) check(ctx context.Context, check *project.HealthCheck) {
	ctx, cancel := context.WithTimeout(ctx, check.Timeout)
	defer cancel()
	output, code, err := h.node.runProcess(ctx, Process{Command: check.Command()})

	h.last = time.Now()
	h.output = strings.TrimSpace(output)
	switch {
	case err == nil && code == 0:
		h.status = project.IsHealthy
	case h.status == project.IsHealthy: // Docker tolerates some failures, and the checks end with the start
	case time.Since(h.started) > check.StartPeriod+time.Duration(check.Retries)*check.Interval:
		h.status = project.IsUnhealthy
	default:
		h.status = project.IsStarting
	}
}
