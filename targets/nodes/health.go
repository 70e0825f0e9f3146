package nodes

import (
	"context"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/project"
)

// healthChecks is what the health check of a container has shown, where no engine runs it. Only the start of another one depends on it.
type healthChecks struct {
	turn    actionLock // guards the other fields
	started time.Time  // the start of the server that the results are about
	last    time.Time
	status  project.Health
	output  string
}

// maxHealthInterval shortens the wait for a container that has a long interval. It is given up no sooner than Docker would.
const maxHealthInterval = time.Second

// withHealth adds the health of a running container to its state, unless the host has done so.
func (n *Node) withHealth(ctx context.Context, now State) State {
	check := n.container().HealthCheck()
	if _, isEngine := n.cluster.host.(executor); isEngine || check == nil || !now.Running {
		return now
	}
	h := &n.health
	h.turn.Lock()
	defer h.turn.Unlock()

	if !h.started.Equal(now.Started) {
		h.started = now.Started
		h.last = time.Time{}
		h.status = project.IsStarting
	}
	if h.status != project.IsHealthy && time.Since(h.last) >= min(check.Interval, maxHealthInterval) {
		checking, cancel := context.WithTimeout(ctx, check.Timeout)
		output, code, err := n.runProcess(checking, Process{Command: check.Command()})
		cancel()
		h.last = time.Now()
		h.output = strings.TrimSpace(output)

		switch {
		case err == nil && code == 0:
			h.status = project.IsHealthy
		case time.Since(now.Started) > check.StartPeriod+time.Duration(check.Retries)*check.Interval:
			h.status = project.IsUnhealthy
		default:
			h.status = project.IsStarting
		}
	}
	now.Health = h.status
	now.HealthOutput = h.output
	return now
}
