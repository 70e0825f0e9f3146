package containers

import (
	"context"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
)

// CopyDisk copies the disk of a node through a container that is never started. The engine can read the files of any
// user, and Close removes the container.
func (d *docker) CopyDisk(ctx context.Context, node string, limit int64) diskcopy.Disk {
	request := d.helper(node, roleEraser, []string{IdleService}, func(host *container.HostConfig) {
		confine(host)
		host.Mounts = []mount.Mount{d.diskAt(node, dataFolder)}
	})
	creating, cancel, err := creationContext(ctx)
	if err != nil {
		return diskcopy.Disk{Node: node, Error: err.Error()}
	}
	defer cancel()
	made, err := d.conn.provider.CreateContainer(creating, request)
	if err != nil {
		return diskcopy.Disk{Node: node, Error: err.Error()}
	}

	options := client.CopyFromContainerOptions{SourcePath: dataFolder}
	archive, err := d.conn.docker.CopyFromContainer(ctx, made.GetContainerID(), options)
	if err != nil {
		return diskcopy.Disk{Node: node, Error: err.Error()}
	}
	defer func() { _ = archive.Content.Close() }()
	return diskcopy.FromTar(node, archive.Content, limit)
}
