package containers

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"sync"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
)

// storage says where the stores of a cluster are.
type storage struct {
	project.Placement

	mu     sync.Mutex
	filled map[string]bool // by disk
}

// placeStores decides which stores each node has, and on which disks they are.
func (d *docker) placeStores(ctx context.Context) error {
	s := &d.storage
	s.filled = map[string]bool{}
	if d.Spec.Project != nil {
		s.AddProject(d.Spec.Project)
		return nil
	}
	for _, node := range d.Names {
		if err := d.placeImageStores(ctx, node); err != nil {
			return err
		}
	}
	return nil
}

// placeImageStores puts the VOLUMEs of a node's images and its Spec.Volumes on its disk. Otherwise the engine would give them volumes
// on which no fault acts.
func (d *docker) placeImageStores(ctx context.Context, node string) error {
	role := d.RoleOf(node)
	if role.Spec.Data == "" || !d.Env.HasDiskFaults() {
		return nil
	}

	dirs := project.ImageDirs{Data: role.Spec.Data, NoCopy: d.inMemory(), Named: role.Spec.Volumes}
	for _, image := range d.imagesOf(role) {
		seen, err := d.conn.docker.ImageInspect(ctx, images.FullName(d.images[image].Ref))
		if err != nil {
			return fmt.Errorf("cannot inspect the image %s: %w", d.images[image].Ref, err)
		}
		if seen.Config != nil {
			dirs.Volumes = append(dirs.Volumes, slices.Sorted(maps.Keys(seen.Config.Volumes))...)
		}
	}
	d.storage.AddImage(node, dirs)
	return nil
}

// mountsOf returns the mounts of a node's processes.
func (d *docker) mountsOf(ctx context.Context, node string) ([]mount.Mount, error) {
	stores, hasStores := d.storage.Mounts[node]
	switch data := d.RoleOf(node).Spec.Data; {
	case !hasStores && data == "":
		return nil, nil
	case !hasStores:
		return []mount.Mount{d.diskAt(node, data)}, nil
	}

	if err := d.fillDisks(ctx, node); err != nil {
		return nil, err
	}
	var mounts []mount.Mount
	for _, m := range stores {
		if d.Spec.Project.Container(node).IsWrittenToLayer(m) {
			continue
		}
		made, err := d.mountOf(ctx, m)
		if err != nil {
			return nil, err
		}
		mounts = append(mounts, made)
	}
	return mounts, nil
}

// mountOf returns the mount of a store. That of a volume is one of the engine's, which then copies the image's files and owner to it. The
// volume is created here, because Podman ignores the labels and the driver's options in a mount.
func (d *docker) mountOf(ctx context.Context, m project.Mount) (mount.Mount, error) {
	place := d.storage.Places[m.Store]
	source := path.Join(d.diskPath(place.Disk), place.Name)
	if m.Store.Kind == project.Directory || m.Store.Kind == project.File {
		return mount.Mount{Type: mount.TypeBind, Source: source, Target: m.Target, ReadOnly: m.ReadOnly}, nil
	}

	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return mount.Mount{}, err
	}
	defer cancel()
	volume := client.VolumeCreateOptions{
		Name: fmt.Sprintf("%s.%x", d.name(place.Disk), place.Name), Labels: d.labels(),
		Driver: "local", DriverOpts: map[string]string{"type": "none", "o": "bind", "device": source},
	}
	if _, err := d.conn.docker.VolumeCreate(ctx, volume); err != nil { // one that exists is no error
		return mount.Mount{}, fmt.Errorf("cannot create the volume for %s: %w", m.Target, err)
	}
	return mount.Mount{
		Type: mount.TypeVolume, Source: volume.Name, Target: m.Target, ReadOnly: m.ReadOnly, VolumeOptions: d.volumeOptions(m.NoCopy),
	}, nil
}

// volumeOptions labels a mounted volume. If the harness is killed while the engine creates a container, the engine may create that volume
// again after its removal, and the cleanup must still find it.
func (d *docker) volumeOptions(noCopy bool) *mount.VolumeOptions {
	return &mount.VolumeOptions{NoCopy: noCopy, Labels: d.labels()}
}

// fillDisks creates the stores that a node mounts, on the disks that are still empty. It unpacks them in a container that never runs.
func (d *docker) fillDisks(ctx context.Context, node string) error {
	s := &d.storage
	s.mu.Lock()
	defer s.mu.Unlock()

	var disks []string
	for _, place := range s.Places {
		// All disks of a project exist by now, so one container can fill them.
		if !s.filled[place.Disk] && !slices.Contains(disks, place.Disk) && (place.Disk == node || d.Spec.Project != nil) {
			disks = append(disks, place.Disk)
		}
	}
	if len(disks) == 0 {
		return nil
	}

	id, err := d.createIdle(ctx, node, disks)
	if err != nil {
		return fmt.Errorf("cannot create the volumes: %w", err)
	}
	defer func() { _ = removeContainer(context.WithoutCancel(ctx), d.conn.docker, id) }()
	for _, disk := range disks {
		if err := d.unpackStores(ctx, id, disk); err != nil {
			return err
		}
		s.filled[disk] = true
	}
	return nil
}

// markErased makes fillDisks create the stores of a node's disk again.
func (s *storage) markErased(node string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.filled, node)
}

// disksFolder is where the container of createIdle has a directory for each disk.
const disksFolder = "/disks"

func (d *docker) createIdle(ctx context.Context, node string, disks []string) (id string, err error) {
	request := d.helper(node, roleEraser, []string{IdleService}, func(host *container.HostConfig) {
		host.ReadonlyRootfs = false // the engine copies nothing to such a container
		for _, disk := range disks {
			host.Mounts = append(host.Mounts, d.diskAt(disk, path.Join(disksFolder, disk)))
		}
	})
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

// unpackStores fills one disk, because Podman extracts an archive into only one mount.
func (d *docker) unpackStores(ctx context.Context, id, disk string) error {
	reader, writer := io.Pipe()
	archived := make(chan error, 1)
	go func() {
		err := d.archiveStores(tar.NewWriter(writer), disk)
		_ = writer.CloseWithError(err)
		archived <- err
	}()
	_, err := d.conn.docker.CopyToContainer(ctx, id, client.CopyToContainerOptions{DestinationPath: path.Join(disksFolder, disk), Content: reader})
	_ = reader.Close()

	if failure := <-archived; failure != nil && !errors.Is(failure, io.ErrClosedPipe) {
		return advice.Refuse("%w", failure).Try("mount only readable files that the service needs, or replace the bind mount with a volume")
	}
	if err != nil {
		return fmt.Errorf("cannot create the volumes: %w", err)
	}
	return nil
}

func (d *docker) archiveStores(w *tar.Writer, disk string) error {
	for store, place := range d.storage.Places {
		if place.Disk != disk {
			continue
		}
		if err := store.Archive(w, place.Name); err != nil {
			return err
		}
	}
	return w.Close()
}
