package native

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// diskSizes returns the sizes of /data and /tmp of each node. Together, the nodes get half of the memory for /data and an
// eighth for /tmp; the undo data of unplug takes at most another eighth. The sizes depend on the total memory, and not on
// what is available, so that every run on a machine gets the same disks.
func diskSizes(totalMemory int64, nodes int, requested int64) (data, tmp int64) {
	share := totalMemory / int64(nodes)
	data = share / 2
	if requested > 0 {
		data = min(data, requested)
	}
	return data, share / 8
}

// sizes returns the size of each writable directory of a node.
func (h *host) sizes() map[string]int64 {
	return map[string]int64{hub.Data: h.cluster.DiskLimit, hub.Tmp: h.cluster.TmpLimit}
}

// watchDisks reports each directory of a node that runs out of space, once, until ctx ends.
func (h *host) watchDisks(ctx context.Context, node string) {
	for watched := []string{hub.Data, hub.Tmp}; len(watched) > 0; {
		full, err := h.agents[node].AwaitFullDisk(ctx, watched)
		if err != nil {
			return // Watch notices if the agent is gone
		}
		if full == "" {
			continue
		}

		text := fmt.Sprintf("%s, capacity %s", full, prose.Size(h.sizes()[full]))
		h.Env.Event(harness.Event{Kind: harness.DiskFull, Node: node, Text: text})
		watched = slices.DeleteFunc(watched, func(dir string) bool { return dir == full })
	}
}

// memoryPollInterval returns a time in which the nodes cannot use up some spare memory. Each can write a gigabyte per second to a tmpfs.
func memoryPollInterval(spare int64) time.Duration {
	const bytesPerMillisecond = 16 << 20
	const shortest, longest = 50, 1000 // milliseconds
	return time.Duration(min(max(spare/bytesPerMillisecond, shortest), longest)) * time.Millisecond
}

// watchMemory returns an error if the disks are about to use up the memory, or nil when ctx ends.
//
// The disks of one cluster fit into the memory, but other jobs have disks too, and other programs need memory. The kernel
// cannot reclaim a tmpfs, and would kill any process instead. So when memory is short, each cluster that holds more than
// is left gives up.
func (h *host) watchMemory(ctx context.Context) error {
	var spare int64
	for harness.Wait(ctx, memoryPollInterval(spare)) {
		now := h.readMemory()
		spare = now.Available - now.Total/10
		if spare >= 0 {
			continue
		}
		if used := h.usedSpace(ctx); used > now.Available {
			return outOfMemory(used, now)
		}
	}
	return nil
}

// usedSpace returns the bytes on the disks of all nodes whose agents respond.
func (h *host) usedSpace(ctx context.Context) (used int64) {
	for _, a := range h.agents {
		for dir, size := range h.sizes() {
			if free, err := a.DiskSpace(ctx, dir); err == nil {
				used += max(size-free, 0)
			}
		}
	}
	return used
}

func outOfMemory(used int64, now memory.Status) error {
	return advice.Error{
		Err: fmt.Errorf("the host is running out of memory: only %s of %s is available", prose.Size(now.Available), prose.Size(now.Total)),
		Why: fmt.Sprintf("the native runtime keeps the nodes' disks in memory, and this run's disks use %s", prose.Size(used)),
	}.Tryf("run fewer jobs in parallel, or lower %s or %s to write less data",
		remedy.Set("rate"), remedy.Set("time-limit"))
}
