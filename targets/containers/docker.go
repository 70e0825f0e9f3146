package containers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/runtimes/nodeprogram"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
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
	overrides    map[string]overrides // by role
	disks        []string             // see diskNames
	volumes      []string             // the paths of their volumes on the engine's machine
	hasFUSE      bool                 // disks that can forget are mounted in them
	cannotForget error
	helpers      atomic.Int64 // how many were made
	resources    sync.Map     // the resources that a process was created with, by its id
	outputs      sync.Map     // *output by the id of a process
	childCrashes crashRelay
	agents       sync.Map // *agent.Client by node
	surveyors    sync.Map // the id of a waiting helper container, by the id of the process that it surveys
	squeezed     sync.Map // has the ids of the processes that have been seen with less memory than the engine has
	storage      storage

	ignoresBridge bool // set by tests, to connect as with Docker Desktop or a rootless engine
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
	if err := d.makeNetworks(ctx); err != nil {
		return nil, err
	}
	if err := d.makeDisks(ctx); err != nil {
		return nil, err
	}
	return versions, d.placeStores(ctx)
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

func init() {
	runtimesetup.Register(harness.ContainerRuntime, buildNodeProgram)
	runtimesetup.LacksEngine = sync.OnceValue(lacksEngine)
}

// lacksEngine is false for an engine that the user has named, whose failure must be reported.
func lacksEngine() bool {
	if os.Getenv("DOCKER_HOST")+os.Getenv("DOCKER_CONTEXT") != "" {
		return false
	}
	e, err := engine.Open(context.Background())
	if err == nil {
		_ = e.Close()
	}
	return err != nil && native.Allowed() == nil
}

// buildNodeProgram is the [runtimesetup.Step] of containers.
func buildNodeProgram(ctx context.Context, progress func(string)) {
	if !nodeprogram.NeedsSource(runtime.GOARCH) {
		return
	}
	// The engine knows the architecture. Without an engine, a build would only delay the error.
	e, err := engine.Open(ctx)
	if err != nil {
		return
	}
	_ = e.Close()
	_, _ = nodeprogram.Binary(ctx, e.Arch, progress)
}

// fetchImages finds or pulls the images of the processes, and makes that of the sandbox.
func (d *docker) fetchImages(ctx context.Context) (versions map[string]string, err error) {
	if d.sandboxImage, err = images.Sandbox(ctx, d.conn.engine, d.Env.Progress); err != nil {
		return nil, err
	}

	d.images = map[image]images.Resolved{}
	d.overrides = map[string]overrides{}
	versions = map[string]string{}
	for _, role := range d.Roles {
		processes := role.Spec.Processes(nodes.Member{Name: role.Nodes[0], Names: role.Nodes, Cluster: d.ID})
		if d.overrides[role.Name], err = readOverrides(role, processes); err != nil {
			return nil, err
		}
		for _, wanted := range d.imagesOf(role) {
			if _, found := d.images[wanted]; found {
				continue
			}
			if d.images[wanted], err = d.fetchImage(ctx, role.Spec, wanted.name, wanted.override, versions); err != nil {
				return nil, imageErrorOf(role.Name, err)
			}
		}
		if err := d.fetchUpgradeImage(ctx, role, versions); err != nil {
			return nil, imageErrorOf(role.Name, err)
		}
	}
	return versions, nil
}

// imageOption returns how the user chooses the image of a role, or that of a cluster without roles.
func imageOption(role string) remedy.Text {
	if role == "" {
		return remedy.Textf("%s", remedy.Set("image"))
	}
	return remedy.Textf(`the "image" of the role %s`, role)
}

// imageErrorOf adds the role, if there is one, to an error about its image, and replaces advice about flags, which do not reach a role.
func imageErrorOf(role string, err error) error {
	if role == "" {
		return err
	}
	explained, hasAdvice := errors.AsType[advice.Error](err)
	if missing, isMissing := errors.AsType[images.NotFoundError](err); isMissing && hasAdvice {
		err = explained.Try("build or pull " + missing.Image + ", or set another " + `"image" in the role`)
	}
	return nodes.RoleError{Role: role, Err: err}
}

// image is the image of a process, and the one that the user wants instead, if any.
type image struct{ name, override string }

// overrides holds the user's images by process. The key "" stands for all processes that have Spec.Image.
type overrides map[string]string

// readOverrides reads Role.Image, a comma-separated list of IMAGE, which replaces the image of the Spec, and PROCESS=IMAGE.
func readOverrides(role nodes.Role, processes []nodes.Process) (overrides, error) {
	all := overrides{}
	for text := range strings.SplitSeq(role.Image, ",") {
		process, override, named := strings.Cut(text, "=")
		if !named {
			process, override = "", text
		} else if _, err := prose.Find("process", process, processes, func(p nodes.Process) string { return p.Name }); err != nil {
			return nil, advice.Refuse("%s: %v", imageOption(role.Name), err)
		}
		all[process] = override
	}
	return all, nil
}

// imagesOf returns the images with which the nodes of a role start, each once.
func (d *docker) imagesOf(role nodes.Role) (all []image) {
	for _, node := range role.Nodes {
		for _, p := range role.Spec.Processes(nodes.Member{Name: node, Names: role.Nodes, Cluster: d.ID}) {
			if wanted := d.imageOf(role, p); !slices.Contains(all, wanted) {
				all = append(all, wanted)
			}
		}
	}
	return all
}

func (d *docker) imageOf(role nodes.Role, p nodes.Process) image {
	wanted := d.overrides[role.Name]
	if p.Image == "" && p.Upgraded {
		return image{name: role.Spec.UpgradeImage}
	}
	if p.Image == "" {
		return image{role.Spec.Image, cmp.Or(wanted[p.Name], wanted[""])}
	}
	return image{p.Image, wanted[p.Name]}
}

// fetchImage finds, pulls or makes an image, and notes the version of one that capsize does not make.
func (d *docker) fetchImage(ctx context.Context, spec nodes.Spec, name, override string, versions map[string]string) (found images.Resolved, err error) {
	switch {
	case name == nodes.Sandbox:
		return images.Resolved{Ref: d.sandboxImage}, nil
	case name == nodes.Self || name == "" && override == "":
		found.Ref, err = images.Self(ctx, d.conn.engine, d.Env.Progress)
		return found, err
	case name == spec.Image && override == "" && spec.Build+spec.Dockerfile != "":
		if err := buildImage(ctx, d.conn.engine, spec, d.Env.Progress); err != nil {
			return found, err
		}
	}
	if found, err = images.Resolve(ctx, d.conn.engine, name, override, d.Env.Progress); err != nil {
		return found, err
	}
	versions[pin.KeyPrefix+name] = pin.Image{Ref: found.Name, Digest: found.Digest, IsStandIn: found.StandIn}.String()
	return found, nil
}

// buildImage builds an image that no registry has, unless the engine has it.
func buildImage(ctx context.Context, e *engine.Engine, spec nodes.Spec, progress func(string)) error {
	if _, exists, err := images.Find(ctx, e, spec.Image); exists || err != nil {
		return err
	}
	if spec.Dockerfile == "" {
		return advice.Error{Err: fmt.Errorf("image %s was not found locally and is not published in any registry", spec.Image), Do: spec.Build}
	}
	if err := images.Build(ctx, e, spec.Image, spec.Dockerfile, progress); err != nil {
		return advice.Error{Err: fmt.Errorf("cannot build the image %s: %w", spec.Image, err), Do: spec.Build}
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
