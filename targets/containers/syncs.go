package containers

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/testcontainers/testcontainers-go"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/disk"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/runtimes/nodeprogram"
)

// FUSE does not pass sync(2) and syncfs(2) on to a disk that can forget, so a server that relies on them would seem to
// lose data. Each process on such a disk therefore starts through disk.ExecService, which intercepts those calls.

// The volume that holds the node program for that purpose, and where the processes have it.
const interceptorVolume, interceptorFolder = ".program", "/.capsize"

// interceptsSyncs reports whether the processes of a node write to a disk that can forget.
func (d *docker) interceptsSyncs(node string) bool {
	return d.canForget(node) || d.hasFUSE && d.Env.DisksForget && slices.Contains(d.Spec.Project.Sharers(), node)
}

// canInterceptSyncs returns an error if the interception is impossible, or would break a service.
func (d *docker) canInterceptSyncs(ctx context.Context) error {
	if _, err := nodeprogram.Binary(ctx, d.conn.engine.Arch, d.Env.Progress); err != nil {
		return fmt.Errorf("cannot simulate power loss or a hanging disk: %w", err)
	}
	for _, node := range d.Names {
		c := d.Spec.Project.Container(node)
		if c == nil || c.NoNewPrivileges || !d.hasFaults(node) {
			continue
		}
		user, _, _ := strings.Cut(cmp.Or(c.User, c.Resolved.User, "root"), ":")
		if user == "root" || user == "0" {
			continue
		}
		err := d.WalkImage(ctx, c.Resolved.Ref, []string{"/usr/bin/sudo"}, func(string, fs.FileMode, io.Reader) error {
			return advice.Error{
				Err: fmt.Errorf("cannot simulate power loss or a hanging disk for %s, which may need sudo", node),
				Why: "a process on such a disk cannot gain privileges",
				Do:  "if the service works without sudo, give it security_opt: [no-new-privileges]",
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// installInterceptor creates the volume with the node program. That program is static, so it runs in any image.
func (d *docker) installInterceptor(ctx context.Context) error {
	program, err := nodeprogram.Binary(ctx, d.conn.engine.Arch, d.Env.Progress)
	if err != nil {
		return err
	}
	if _, err := d.makeVolume(ctx, interceptorVolume, nil); err != nil {
		return err
	}

	// The engine writes to a volume only through a container. This one never starts.
	request := d.helper(d.Names[0], roleEraser, []string{server.IdleService}, func(host *container.HostConfig) {
		host.Mounts = []mount.Mount{d.interceptorMount()}
	})
	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return err
	}
	defer cancel()
	made, err := d.conn.provider.CreateContainer(ctx, request)
	if err != nil {
		return err
	}
	defer func() { _ = removeContainer(ctx, d.conn.docker, made.GetContainerID()) }() // or else Stop removes it
	header := &tar.Header{Name: hub.Program, Mode: 0o555, Size: int64(len(program))}
	return d.extract(ctx, made.GetContainerID(), interceptorFolder, header, string(program))
}

func (d *docker) interceptorMount() mount.Mount {
	return mount.Mount{
		Type: mount.TypeVolume, Source: d.name(interceptorVolume), Target: interceptorFolder,
		VolumeOptions: d.volumeOptions(true),
	}
}

// interceptSyncs makes a container start its command through disk.ExecService.
func (d *docker) interceptSyncs(ctx context.Context, request *testcontainers.ContainerRequest) error {
	image, err := d.conn.docker.ImageInspect(ctx, request.Image)
	if err != nil {
		return fmt.Errorf("cannot inspect the image %s: %w", request.Image, err)
	}

	usual := request.ConfigModifier
	request.ConfigModifier = func(config *container.Config) {
		usual(config)
		// The engine applies the image's defaults only to a container without an entrypoint of its own.
		if len(config.Entrypoint) == 0 && image.Config != nil {
			config.Entrypoint = image.Config.Entrypoint
			if len(config.Cmd) == 0 {
				config.Cmd = image.Config.Cmd
			}
		} else if slices.Equal(config.Entrypoint, []string{""}) {
			config.Entrypoint = nil
		}
		interceptor := []string{path.Join(interceptorFolder, hub.Program), "node", disk.ExecService}
		config.Entrypoint = slices.Concat(interceptor, config.Entrypoint)
	}

	usualHost := request.HostConfigModifier
	request.HostConfigModifier = func(host *container.HostConfig) {
		usualHost(host)
		program := d.interceptorMount()
		program.ReadOnly = true
		host.Mounts = append(host.Mounts, program)
	}
	return nil
}
