package containers

import (
	"cmp"
	"context"
	"fmt"

	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
)

// makeSharedMemory creates the /dev/shm of a node, with the size of the engine's own. That one would be emptied whenever a container
// starts, so a kill would lose what only a power loss may. This one lasts as long as the sandbox, which also mounts it.
func (d *docker) makeSharedMemory(ctx context.Context, node string) error {
	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return err
	}
	defer cancel()

	size := int64(64 << 20)
	if c := d.Spec.Project.Container(node); c != nil {
		size = cmp.Or(c.Limits.SharedMemory, size)
	}
	_, err = d.conn.docker.VolumeCreate(ctx, client.VolumeCreateOptions{
		Name:       d.sharedMemoryOf(node).Source,
		Labels:     d.labels(labelNode, node),
		DriverOpts: map[string]string{"type": "tmpfs", "device": "tmpfs", "o": fmt.Sprint("nosuid,nodev,noexec,mode=1777,size=", size)},
	})
	if err != nil {
		return fmt.Errorf("cannot create the shared memory of %s: %w", node, err)
	}
	return nil
}

func (d *docker) sharedMemoryOf(node string) mount.Mount {
	return mount.Mount{
		Type: mount.TypeVolume, Source: d.name(node) + ".shm", Target: server.SharedMemory, VolumeOptions: d.volumeOptions(true),
	}
}

// EmptySharedMemory removes the files in a node's /dev/shm. The agent is much faster than a helper container, but it may not enter
// the directories of other users.
func (d *docker) EmptySharedMemory(ctx context.Context, node string) error {
	if a, ok := d.agents.Load(node); ok && a.(*agent.Client).EmptySharedMemory(ctx) == nil {
		return nil
	}
	_, err := d.runWith(ctx, node, d.sharedMemoryOf(node), "empties the node's shared memory", EraserService, server.SharedMemory)
	return err
}
