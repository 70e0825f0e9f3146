package containers

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/damage"
	"github.com/capsize-dev/capsize/internal/node/disk"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Where the containers of capsize find the disk of their node, and the volume in which one that can forget is mounted.
const dataFolder, volumeFolder = "/data", "/volume"

// sharedVolumeFolder is volumeFolder for project.SharedDisk.
const sharedVolumeFolder = "/shared-volume"

// plainFolder is where an agent has project.PlainDisk.
const plainFolder = "/plain"

// diskNames returns the names of the nodes, followed by those of a project's other disks.
func (d *docker) diskNames() []string {
	names := slices.Clone(d.Names)
	if d.Spec.Project != nil {
		names = append(names, project.PlainDisk)
	}
	if len(d.Spec.Project.Sharers()) > 0 {
		names = append(names, project.SharedDisk)
	}
	return names
}

// makeDisks creates all disks. If they cannot forget here, they are plain ones, and the fault is refused.
func (d *docker) makeDisks(ctx context.Context) error {
	d.disks = d.diskNames()
	d.volumes = make([]string, len(d.disks))
	if err := harness.AtOnce(len(d.disks), func(i int) (err error) {
		d.volumes[i], err = d.makeVolume(ctx, d.disks[i], d.diskOptions(d.disks[i]))
		if isOfNode := i < len(d.Names); err != nil || !isOfNode {
			return err
		}
		return d.makeSharedMemory(ctx, d.Names[i])
	}); err != nil || !d.needsFUSE() {
		return err
	}
	if d.cannotForget = d.canInterceptSyncs(ctx); d.cannotForget != nil {
		return ctx.Err()
	}
	failed := make([]error, len(d.disks))
	_ = harness.AtOnce(len(d.disks), func(i int) error {
		if d.hasFaults(d.disks[i]) {
			failed[i] = d.mountDisk(ctx, d.disks[i], d.volumes[i])
		}
		return nil
	})
	why := cmp.Or(failed...)
	if first := slices.IndexFunc(d.Names, d.hasFaults); why == nil && first >= 0 {
		why = d.checkPropagation(ctx, d.Names[first], d.volumes[first])
	}
	if why != nil {
		d.cannotForget = advice.Error{
			Err: fmt.Errorf("this Docker engine cannot simulate power loss or a hanging disk: %w", why),
			Why: "that needs the fuse kernel module, and mount propagation between containers, which Docker Desktop and Podman may lack",
		}.Tryf("use %s, which needs no propagation; on a host without namespaces, also %s", remedy.Set("runtime", "native"), remedy.UseLinux())
		return ctx.Err()
	}
	d.hasFUSE = true
	return d.installInterceptor(ctx)
}

// checkPropagation looks at a node's disk from another container. An engine may accept a shared mount and not propagate it, as Podman
// does below a private mount. The server would then write past the disk, and survive every power loss.
func (d *docker) checkPropagation(ctx context.Context, node, volume string) error {
	files := mount.Mount{Type: mount.TypeBind, Source: path.Join(volume, disk.SharedFiles), Target: dataFolder}
	table, err := d.runWith(ctx, node, files, "examines the node's disk", server.MountsService)
	if err == nil && !isFUSE(table, dataFolder) {
		return errors.New("a disk that one container has mounted does not appear in the others")
	}
	return err
}

// isFUSE reports whether the topmost mount at a directory is served by FUSE, according to a table in the format of /proc/mounts.
func isFUSE(table, dir string) (is bool) {
	for line := range strings.Lines(table) {
		if fields := strings.Fields(line); len(fields) > 2 && fields[1] == dir {
			is = strings.HasPrefix(fields[2], "fuse")
		}
	}
	return is
}

// CanForget returns an error if the engine did not let a disk be mounted.
func (d *docker) CanForget() error { return d.cannotForget }

// inMemory reports whether the volumes are a tmpfs. That is the only kind whose size every engine can limit, and the engine
// unmounts it with all that is mounted inside, however the containers end.
func (d *docker) inMemory() bool { return d.Env.DiskLimit > 0 || d.needsFUSE() }

func (d *docker) needsFUSE() bool { return d.Env.DisksForget || d.Env.DisksHang }

// hasFaults reports whether faults can hit a disk. Some containers of a Compose project are left alone.
func (d *docker) hasFaults(name string) bool {
	switch name {
	case project.PlainDisk:
		return false
	case project.SharedDisk:
		return d.Env.DisksForget
	}
	c := d.Spec.Project.Container(name)
	return c == nil || c.IsMember
}

// canForget reports whether a disk that can forget is mounted in the volume of a node.
func (d *docker) canForget(node string) bool { return d.hasFUSE && d.hasFaults(node) }

// attachSharedDisk lets the agent of a sandbox control project.SharedDisk. The mount also keeps that tmpfs from being emptied.
func (d *docker) attachSharedDisk(request *testcontainers.ContainerRequest) {
	if !slices.Contains(d.disks, project.SharedDisk) || !d.hasFaults(project.SharedDisk) {
		return
	}
	usual := request.HostConfigModifier
	request.HostConfigModifier = func(host *container.HostConfig) {
		usual(host)
		host.Mounts = append(host.Mounts, d.volumeAt(project.SharedDisk, sharedVolumeFolder))
	}
	if d.hasFUSE {
		request.Cmd = append(request.Cmd, "-shared-disk", sharedVolumeFolder)
	}
}

// diskOptions returns the driver's options for the volume of a disk.
func (d *docker) diskOptions(name string) map[string]string {
	isOfNode := slices.Contains(d.Names, name)
	if !d.inMemory() || !isOfNode && !d.hasFaults(name) {
		return nil
	}
	options := map[string]string{"type": "tmpfs", "device": "tmpfs", "o": "mode=1777"}
	// Like those of native nodes, the disks together get half of the memory.
	size := cmp.Or(d.Env.DiskLimit, d.conn.engine.Memory/2/int64(len(d.Names)))
	if !isOfNode { // it holds what would otherwise be on the disks of several nodes
		size = d.conn.engine.Memory / 2
	}
	if size > 0 {
		options["o"] += fmt.Sprint(",size=", size)
	}
	return options
}

// makeVolume creates the volume of a node, and returns its path on the engine's machine.
func (d *docker) makeVolume(ctx context.Context, node string, driverOptions map[string]string) (string, error) {
	options := client.VolumeCreateOptions{Name: d.name(node), Labels: d.labels(labelNode, node), DriverOpts: driverOptions}
	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return "", err
	}
	defer cancel()
	made, err := d.conn.docker.VolumeCreate(ctx, options)
	if err != nil {
		return "", fmt.Errorf("cannot create the disk of %s: %w", node, err)
	}
	return made.Volume.Mountpoint, nil
}

// volumeAt returns the mount of a node's volume. A tmpfs does not get owner and mode of the image's folder, or else the agent
// could not write the file that fills it.
func (d *docker) volumeAt(node, folder string) mount.Mount {
	return mount.Mount{Type: mount.TypeVolume, Source: d.name(node), Target: folder, VolumeOptions: d.volumeOptions(d.inMemory())}
}

// diskAt returns the mount of a node's disk.
func (d *docker) diskAt(node, folder string) mount.Mount {
	if !d.canForget(node) {
		return d.volumeAt(node, folder)
	}
	return mount.Mount{Type: mount.TypeBind, Source: d.diskPath(node), Target: folder}
}

// diskPath returns the path of a node's disk on the engine's machine.
func (d *docker) diskPath(node string) string {
	volume := d.volumes[slices.Index(d.disks, node)]
	if d.canForget(node) {
		return path.Join(volume, disk.SharedFiles)
	}
	return volume
}

// mountDisk starts the container that mounts a disk that can forget inside the volume of a node, and serves it. It is apart from
// the sandbox because it begins with SYS_ADMIN, which nothing should have that a network reaches.
func (d *docker) mountDisk(ctx context.Context, node, volume string) error {
	request := d.helper(node, roleDisk, []string{disk.SharedService, dataFolder}, func(host *container.HostConfig) {
		confine(host, "SYS_ADMIN", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID")
		host.SecurityOpt = append(host.SecurityOpt, "apparmor=unconfined") // the usual profile forbids mounts
		host.Devices = []container.DeviceMapping{{PathOnHost: "/dev/fuse", PathInContainer: "/dev/fuse", CgroupPermissions: "rw"}}
		host.Mounts = []mount.Mount{
			d.volumeAt(node, volumeFolder), // so the engine mounts it; but only a bind mount passes on what is mounted inside
			{Type: mount.TypeBind, Source: volume, Target: dataFolder, BindOptions: &mount.BindOptions{Propagation: mount.PropagationRShared}},
		}
	})
	request.WaitingFor = wait.ForLog(disk.SharedReady).WithPollInterval(20 * time.Millisecond).WithStartupTimeout(makeLimit)
	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return err
	}
	defer cancel()
	made, err := d.conn.provider.RunContainer(ctx, request)
	if err != nil && made != nil {
		if said := d.logOf(ctx, made.GetContainerID()); said != "" {
			return errors.New(said)
		}
	}
	return err
}

// helper describes a container without a network that runs a service of the sandbox's program for a node.
func (d *docker) helper(node, role string, service []string, more func(*container.HostConfig)) testcontainers.ContainerRequest {
	return testcontainers.ContainerRequest{
		Name: d.name(node) + "-" + role + "-" + strconv.FormatInt(d.helpers.Add(1), 10), Image: images.FullName(d.sandboxImage),
		Entrypoint: []string{nodemain.ContainerPath, "node"}, Cmd: service, Labels: d.labels(labelNode, node, labelRole, role),
		HostConfigModifier: func(host *container.HostConfig) {
			host.NetworkMode, host.ReadonlyRootfs, host.LogConfig = "none", true, boundedLog()
			more(host)
		},
	}
}

// logOf returns what a helper has said.
func (d *docker) logOf(ctx context.Context, id string) string {
	var said strings.Builder
	_ = d.CopyLog(ctx, &said, id, time.Time{}, 0) // it only adds to an error
	return strings.TrimSpace(said.String())
}

// diskHelperLimit is how long emptying or damaging a disk may take.
const diskHelperLimit = 20 * time.Second

// Erase empties the disk of a node.
func (d *docker) Erase(ctx context.Context, node string) error {
	d.storage.markErased(node)
	_, err := d.runWith(ctx, node, d.diskAt(node, dataFolder), "erases the node's disk", EraserService, dataFolder)
	return err
}

// DamageDisk damages a file of a node.
func (d *docker) DamageDisk(ctx context.Context, node string, r damage.Request) (result damage.Result, err error) {
	r.Spare = d.storage.ConfigFiles(node, d.RoleOf(node).Spec.Data, r.Spare)
	request, err := json.Marshal(server.Damage{Dir: dataFolder, Request: r})
	if err != nil {
		return result, err
	}
	output, err := d.runWith(ctx, node, d.diskAt(node, dataFolder), "damages the node's disk", server.DamageService, string(request))
	if err != nil {
		return result, err
	}
	if err := json.Unmarshal([]byte(output), &result); err != nil {
		return result, fmt.Errorf("the helper container that damages the node's disk printed %q: %w", output, err)
	}
	return result, nil
}

// runWith runs a service in a temporary container that has only one mount of a node, and returns its output. The sandbox lacks the
// capability to change files of other users. purpose is for the error: "erases the node's disk".
func (d *docker) runWith(ctx context.Context, node string, files mount.Mount, purpose string, service ...string) (output string, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), diskHelperLimit)
	defer cancel()
	request := d.helper(node, roleEraser, service, func(host *container.HostConfig) {
		confine(host, "DAC_OVERRIDE", "FOWNER")
		host.Mounts = []mount.Mount{files}
	})
	made, err := d.conn.provider.RunContainer(ctx, request)
	if made == nil || made.GetContainerID() == "" {
		return "", err
	}
	id := made.GetContainerID()
	defer func() { _ = removeContainer(context.WithoutCancel(ctx), d.conn.docker, id) }()
	if err != nil {
		return "", err
	}

	code, err := d.waitExit(ctx, id)
	output = d.logOf(ctx, id)
	if err == nil && code != 0 {
		err = fmt.Errorf("the helper container that %s exited with code %d: %q", purpose, code, output)
	}
	return output, err
}
