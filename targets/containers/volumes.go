package containers

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/targets/containers/images"
)

// An image may declare a VOLUME below the data directory, as in /data/db. The engine then covers that part of the node's disk with a
// volume of its own, on which no fault acts, unless something else is mounted there. So the disk's own directory is mounted there.

// diskMounts returns the mounts that give a container of an image the node's disk at dataDir.
func (d *docker) diskMounts(ctx context.Context, node, image, dataDir string) ([]mount.Mount, error) {
	mounts := []mount.Mount{d.diskAt(node, dataDir)}
	if !d.Env.HasDiskFaults() {
		return mounts, nil
	}

	declared, err := d.volumesBelow(ctx, image, dataDir)
	if err != nil {
		return nil, err
	}
	stored, _ := d.subdirectories.Load(node)
	known, _ := stored.([]string)
	if added := slices.DeleteFunc(declared, func(dir string) bool { return slices.Contains(known, dir) }); len(added) > 0 {
		if err := d.copyToDisk(ctx, node, image, dataDir, added); err != nil {
			return nil, fmt.Errorf("cannot move the image's volumes below %s to the node's disk: %w", dataDir, err)
		}
		known = slices.Concat(known, added)
		d.subdirectories.Store(node, known)
	}

	// The engine follows links in the source of a mount. A mount point cannot be replaced with a link, so each directory on the way
	// is one, in every container of the node.
	for _, dir := range withParents(known) {
		mounts = append(mounts, mount.Mount{Type: mount.TypeBind, Source: path.Join(d.diskPath(node), dir), Target: path.Join(dataDir, dir)})
	}
	return mounts, nil
}

// volumesBelow returns the volumes that an image declares below a directory, relative to that directory.
func (d *docker) volumesBelow(ctx context.Context, image, dir string) ([]string, error) {
	seen, err := d.conn.docker.ImageInspect(ctx, image)
	if err != nil {
		return nil, fmt.Errorf("cannot inspect the image %s: %w", image, err)
	}
	if seen.Config == nil {
		return nil, nil
	}

	var below []string
	for _, volume := range slices.Sorted(maps.Keys(seen.Config.Volumes)) {
		if relative, isBelow := strings.CutPrefix(path.Clean(volume), path.Clean(dir)+"/"); isBelow {
			below = append(below, relative)
		}
	}
	return below, nil
}

// withParents returns relative paths together with all directories above them, each after its parent.
func withParents(dirs []string) []string {
	var all []string
	for _, dir := range dirs {
		for ; dir != "."; dir = path.Dir(dir) {
			all = append(all, dir)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// copyToDisk gives directories of the node's disk the files and owners that the image's volumes would start with. It copies them
// between two containers that never run: one has those volumes, and the other has only the disk.
func (d *docker) copyToDisk(ctx context.Context, node, image, dataDir string, dirs []string) error {
	from, err := d.createIdle(ctx, node, image, d.diskAt(node, dataDir))
	if err != nil {
		return err
	}
	defer func() { _ = removeContainer(context.WithoutCancel(ctx), d.conn.docker, from) }()
	to, err := d.createIdle(ctx, node, images.FullName(d.sandboxImage), d.diskAt(node, dataFolder))
	if err != nil {
		return err
	}
	defer func() { _ = removeContainer(context.WithoutCancel(ctx), d.conn.docker, to) }()

	for _, dir := range dirs {
		archive, err := d.conn.docker.CopyFromContainer(ctx, from, client.CopyFromContainerOptions{SourcePath: path.Join(dataDir, dir)})
		if err != nil {
			return err
		}
		parent := path.Dir(path.Join(dataFolder, dir)) // the engine has created it, in order to mount the volume
		_, err = d.conn.docker.CopyToContainer(ctx, to, client.CopyToContainerOptions{DestinationPath: parent, Content: archive.Content})
		_ = archive.Content.Close()
		if err != nil {
			return err
		}
	}
	return d.checkDirectories(ctx, to, withParents(dirs))
}

// checkDirectories returns an error if one of the paths on a container's disk is not a directory itself.
func (d *docker) checkDirectories(ctx context.Context, id string, dirs []string) error {
	for _, dir := range dirs {
		seen, err := d.conn.docker.ContainerStatPath(ctx, id, client.ContainerStatPathOptions{Path: path.Join(dataFolder, dir)})
		if err != nil {
			return err
		}
		if !seen.Stat.Mode.IsDir() {
			return fmt.Errorf("%s is a link or a file, but must be a directory", dir)
		}
	}
	return nil
}

// createIdle creates a container that is never started.
func (d *docker) createIdle(ctx context.Context, node, image string, disk mount.Mount) (id string, err error) {
	request := d.helper(node, roleEraser, []string{IdleService}, func(host *container.HostConfig) {
		host.Mounts = []mount.Mount{disk}
	})
	request.Image = image

	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return "", err
	}
	defer cancel()
	made, err := d.conn.provider.CreateContainer(ctx, request)
	if err != nil {
		return "", err
	}
	return made.GetContainerID(), nil
}
