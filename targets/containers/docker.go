package containers

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/containers/images"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// docker is the host whose nodes are pods of containers.
type docker struct {
	nodes.Job
	conn         *connection
	reaper       *local.Reaper
	sandboxImage string
	images       map[image]images.Resolved
	overrides    map[string]string // the user's images by process; "" stands for all that have Spec.Image
	volumes      []string          // the paths of the nodes' volumes, if disks that can forget are mounted in them
	cannotForget error
	helpers      atomic.Int64 // how many were made
	outputs      sync.Map     // *output by the id of a process
}

// Open connects to the engine, starts the reaper before anything is created there, finds the images and creates the
// cluster's own network and its disks.
func (d *docker) Open(ctx context.Context, j nodes.Job) (versions map[string]string, err error) {
	if err := d.connect(ctx, j); err != nil {
		return nil, err
	}
	if versions, err = d.fetchImages(ctx); err != nil {
		return nil, err
	}
	if err := d.makeNetwork(ctx); err != nil {
		return nil, err
	}
	return versions, d.makeDisks(ctx)
}

func (d *docker) connect(ctx context.Context, j nodes.Job) (err error) {
	d.Job = j
	d.Env.Progress("connecting to Docker")
	if d.conn, err = connect(ctx); err != nil {
		return err
	}
	if d.reaper, err = local.StartReaper(); err != nil {
		return err
	}
	d.reaper.Finally(CleanService, d.ID)
	return nil
}

// fetchImages finds or pulls the images of the processes, and makes that of the sandbox.
func (d *docker) fetchImages(ctx context.Context) (versions map[string]string, err error) {
	if d.sandboxImage, err = images.Sandbox(ctx, d.conn.engine, d.Env.Progress); err != nil {
		return nil, err
	}
	d.images, versions = map[image]images.Resolved{}, map[string]string{}
	processes := d.Spec.Processes(nodes.Member{Name: d.Names[0], Names: d.Names, Cluster: d.ID})
	if err := d.readOverrides(processes); err != nil {
		return nil, err
	}
	for _, p := range processes {
		wanted := d.imageOf(p)
		if _, found := d.images[wanted]; found {
			continue
		}
		if d.images[wanted], err = d.fetchImage(ctx, wanted.name, wanted.override, versions); err != nil {
			return nil, err
		}
	}
	return versions, nil
}

// image is the image of a process, and the one that the user wants instead, if any.
type image struct{ name, override string }

// readOverrides reads Env.Image, which has IMAGE for that of the Spec and PROCESS=IMAGE, with commas between.
func (d *docker) readOverrides(processes []nodes.Process) error {
	d.overrides = map[string]string{}
	for text := range strings.SplitSeq(d.Env.Image, ",") {
		process, override, named := strings.Cut(text, "=")
		if !named {
			process, override = "", text
		} else if _, err := harness.Find("process", process, processes, func(p nodes.Process) string { return p.Name }); err != nil {
			return advice.Refuse("--image: %v", err)
		}
		d.overrides[process] = override
	}
	return nil
}

func (d *docker) imageOf(p nodes.Process) image {
	if p.Image == "" {
		return image{d.Spec.Image, cmp.Or(d.overrides[p.Name], d.overrides[""])}
	}
	return image{p.Image, d.overrides[p.Name]}
}

// fetchImage finds, pulls or makes an image, and notes the version of one that capsize does not make.
func (d *docker) fetchImage(ctx context.Context, name, override string, versions map[string]string) (found images.Resolved, err error) {
	switch {
	case name == nodes.Sandbox:
		return images.Resolved{Ref: d.sandboxImage}, nil
	case name == nodes.Self || name == "" && override == "":
		found.Ref, err = images.Self(ctx, d.conn.engine, d.Env.Progress)
		return found, err
	case name == d.Spec.Image && override == "" && d.Spec.Build != "":
		if _, built, err := images.Find(ctx, d.conn.engine, name); err == nil && !built {
			return found, advice.Error{Err: fmt.Errorf("image %s was not found locally and is not published in any registry", name), Do: d.Spec.Build}
		}
	}
	if found, err = images.Resolve(ctx, d.conn.engine, name, override, d.Env.Progress); err != nil {
		return found, err
	}
	version := found.Ref + " " + found.Digest
	if found.StandIn {
		version += " (stand-in)"
	}
	versions["image "+name] = version
	return found, nil
}

// makeNetwork creates the cluster's own bridge network.
func (d *docker) makeNetwork(ctx context.Context) error {
	d.Env.Progress("creating the network")
	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return err
	}
	defer cancel()
	//lint:ignore SA1019 network.New does not accept a provider
	_, err = d.conn.provider.CreateNetwork(ctx, testcontainers.NetworkRequest{
		Name: d.ID, Driver: "bridge", Labels: d.labels(),
	})
	if err != nil {
		return fmt.Errorf("cannot create the network %s: %w", d.ID, err)
	}
	return d.joinNetwork(ctx)
}

// joinNetwork connects the container of this process, if it is in one, to the network of the cluster.
func (d *docker) joinNetwork(ctx context.Context) error {
	own := d.conn.engine.Container
	if own == "" {
		return nil
	}
	if _, err := d.conn.docker.NetworkConnect(ctx, d.ID, client.NetworkConnectOptions{Container: own}); err != nil {
		return fmt.Errorf("cannot connect capsize's own container to the cluster network: %w", err)
	}
	return nil
}

// Close removes the cluster from the engine.
func (d *docker) Close(ctx context.Context) error {
	if d.conn == nil {
		return nil
	}
	for id := range d.outputs.Range {
		d.detach(id.(string))
	}
	_, err := removeCluster(ctx, d.conn.docker, d.ID)
	if d.reaper != nil && err == nil {
		err = d.reaper.Dismiss()
	}
	d.conn.close()
	return err
}
