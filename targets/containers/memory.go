package containers

import (
	"context"
	"fmt"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// limitHits returns how often a container has reached its memory limit. With cgroup v2, the engine counts only the times when the kernel
// could not reclaim enough, so the kernel's own counter is read.
func (d *docker) limitHits(ctx context.Context, id string, stats container.MemoryStats) int64 {
	if stats.Limit > 0 && stats.Limit < uint64(d.conn.engine.Memory) {
		d.squeezed.Store(id, true)
	}
	if _, hadLimit := d.squeezed.Load(id); !hadLimit || d.conn.engine.CgroupVersion != "2" {
		return int64(stats.Failcnt)
	}

	events, err := d.readMemoryEvents(ctx, id)
	if err != nil { // the container may have exited, and the engine's count is still a lower bound
		d.Env.Log.Debug("cannot read memory.events", "container", id, "error", err)
	}
	return max(int64(stats.Failcnt), limitHitsIn(events))
}

// readMemoryEvents uses a helper container, because the image may have no program that prints a file, and no memory left to run one.
func (d *docker) readMemoryEvents(ctx context.Context, id string) (string, error) {
	seen, err := d.conn.docker.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil || !seen.Container.State.Running {
		return "", err
	}
	helper, err := d.surveyorOf(ctx, seen.Container.Config.Labels[labelNode], id)
	if err != nil {
		return "", err
	}
	defer d.dismissSurveyor(ctx, helper)
	return d.execute(ctx, helper, nodemain.ContainerPath, "node", server.MemoryEventsService, d.surveyedID(id))
}

// limitHitsIn returns the counter "max" of a file memory.events, or 0.
func limitHitsIn(events string) (hits int64) {
	for line := range strings.Lines(events) {
		if _, err := fmt.Sscanf(line, "max %d", &hits); err == nil {
			return hits
		}
	}
	return 0
}
