package containers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/router"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/local"
)

// The services of this package that the capsize binary can run instead of its command line.
const (
	CleanService  = "clean-containers" // removes a cluster whose harness has died
	EraserService = server.EraserService
	IdleService   = server.IdleService
)

// Services returns the services of the reaper and of the sandboxes, for local.Main.
func Services() map[string]local.Service {
	services := map[string]local.Service{CleanService: ServeClean, router.Service: router.Serve}
	for name, serve := range server.Services() {
		services[name] = serve
	}
	return services
}

// Removed counts what was removed from the engine.
type Removed struct{ Containers, Networks, Volumes int }

// None reports whether nothing was removed.
func (s Removed) None() bool { return s == Removed{} }

// String returns a text like "3 containers, 1 network, 3 volumes".
func (s Removed) String() string {
	return fmt.Sprintf("%s, %s, %s", prose.Counted(s.Containers, "container"), prose.Counted(s.Networks, "network"),
		prose.Counted(s.Volumes, "volume"))
}

// removeCluster removes the containers, networks and volumes of one cluster. It goes on after an error.
func removeCluster(ctx context.Context, docker *client.Client, id string) (swept Removed, err error) {
	made, err := docker.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: ofCluster(id)})
	if err != nil {
		return swept, fmt.Errorf("cannot list the containers of %s: %w", id, err)
	}
	errs := []error{removeContainers(ctx, docker, made.Items)}
	swept.Containers = len(made.Items)
	networks, err := docker.NetworkList(ctx, client.NetworkListOptions{Filters: ofCluster(id)})
	errs = append(errs, err)
	for _, n := range networks.Items {
		errs = append(errs, removeNetwork(ctx, docker, n.ID))
		swept.Networks++
	}
	volumes, err := docker.VolumeList(ctx, client.VolumeListOptions{Filters: ofCluster(id)})
	errs = append(errs, err)
	for _, v := range volumes.Items {
		_, err := docker.VolumeRemove(ctx, v.Name, client.VolumeRemoveOptions{Force: true})
		errs = append(errs, ignoreNotFound(err))
		swept.Volumes++
	}
	return swept, errors.Join(errs...)
}

// removeContainers removes the dependent containers first, because Podman keeps a container for as long as another uses its namespaces.
// Disks go first too, because a process that is blocked on a hanging disk cannot be killed.
func removeContainers(ctx context.Context, docker *client.Client, all []container.Summary) (err error) {
	var helpers, processes, sandboxes []string
	for _, c := range all {
		switch c.Labels[labelRole] {
		case roleSurveyor, roleDisk:
			helpers = append(helpers, c.ID)
		case roleSandbox:
			sandboxes = append(sandboxes, c.ID)
		default:
			processes = append(processes, c.ID)
		}
	}
	for _, ids := range [][]string{helpers, processes, sandboxes} {
		err = errors.Join(err, harness.AtOnce(len(ids), func(i int) error { return removeContainer(ctx, docker, ids[i]) }))
	}
	return err
}

// removeContainer removes a container in any state.
func removeContainer(ctx context.Context, docker *client.Client, id string) error {
	_, err := docker.ContainerRemove(ctx, id, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true})
	if errdefs.IsConflict(err) { // it is being removed already
		wait := docker.ContainerWait(ctx, id, client.ContainerWaitOptions{Condition: "removed"})
		select {
		case <-wait.Result:
			return nil
		case err := <-wait.Error:
			return ignoreNotFound(err)
		}
	}
	return ignoreNotFound(err)
}

// removeNetwork removes a network. Of the containers, only that of the harness may still be in it.
func removeNetwork(ctx context.Context, docker *client.Client, id string) error {
	seen, err := docker.NetworkInspect(ctx, id, client.NetworkInspectOptions{})
	if err != nil {
		return ignoreNotFound(err)
	}
	for container := range seen.Network.Containers {
		_, err := docker.NetworkDisconnect(ctx, id, client.NetworkDisconnectOptions{Container: container, Force: true})
		if ignoreNotFound(err) != nil {
			return err
		}
	}
	_, err = docker.NetworkRemove(ctx, id, client.NetworkRemoveOptions{})
	return ignoreNotFound(err)
}

// ignoreNotFound returns nil if the error says that the object does not exist.
func ignoreNotFound(err error) error {
	if errdefs.IsNotFound(err) {
		return nil
	}
	return err
}

// Leftover is a cluster of which the engine still has containers, networks or volumes.
type Leftover struct {
	ID, Run string
	Host    string // host name of the harness
	PID     int    // of the harness
	Created time.Time
	Alive   bool // the harness still runs, or may still run
	// Elsewhere is true if the harness ran on another host, so its process cannot be checked from here.
	Elsewhere bool
}

// leftoverOf returns the cluster to which an object with some labels belongs.
func leftoverOf(labels map[string]string, created time.Time) Leftover {
	pid, _ := strconv.Atoi(labels[labelPID])
	l := Leftover{ID: labels[labelCluster], Run: labels[labelRun], Host: labels[labelHost], PID: pid, Created: created}
	host, _ := os.Hostname()
	l.Elsewhere = l.Host != host
	l.Alive = l.Elsewhere || alive(pid)
	return l
}

// Leftovers lists all clusters of which something is left in the engine.
func Leftovers(ctx context.Context) ([]Leftover, error) {
	e, err := engine.Open(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = e.Client.Close() }()
	return leftovers(ctx, e.Client)
}

func leftovers(ctx context.Context, docker *client.Client) ([]Leftover, error) {
	found := map[string]Leftover{}
	see := func(labels map[string]string, created time.Time) {
		id := labels[labelCluster]
		if seen, ok := found[id]; ok && (created.IsZero() || !seen.Created.IsZero()) {
			return
		}
		found[id] = leftoverOf(labels, created)
	}
	made, err := docker.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: ofCluster("")})
	if err != nil {
		return nil, fmt.Errorf("cannot list leftover containers: %w", err)
	}
	for _, item := range made.Items {
		see(item.Labels, time.Unix(item.Created, 0))
	}
	networks, err := docker.NetworkList(ctx, client.NetworkListOptions{Filters: ofCluster("")})
	if err != nil {
		return nil, fmt.Errorf("cannot list leftover networks: %w", err)
	}
	for _, item := range networks.Items {
		see(item.Labels, item.Created)
	}
	volumes, err := docker.VolumeList(ctx, client.VolumeListOptions{Filters: ofCluster("")})
	if err != nil {
		return nil, fmt.Errorf("cannot list leftover volumes: %w", err)
	}
	for _, item := range volumes.Items {
		see(item.Labels, time.Time{})
	}
	all := make([]Leftover, 0, len(found))
	for _, l := range found {
		all = append(all, l)
	}
	slices.SortFunc(all, func(a, b Leftover) int { return strings.Compare(a.ID, b.ID) })
	return all, nil
}

// Clean removes one cluster of [Leftovers].
func Clean(ctx context.Context, id string) (Removed, error) {
	e, err := engine.Open(ctx)
	if err != nil {
		return Removed{}, err
	}
	defer func() { _ = e.Client.Close() }()
	return removeCluster(ctx, e.Client, id)
}

// ServeClean is the service CleanService. The reaper runs it when a harness has died without stopping its cluster. It
// repeats the removal until nothing is found, because the engine may still be creating a container when the harness
// dies.
func ServeClean(ctx context.Context, args []string, _ func(string)) error {
	if len(args) != 1 || args[0] == "" {
		return errors.New("expected a cluster ID as the only argument")
	}
	for {
		swept, err := Clean(ctx, args[0])
		if err == nil && swept.None() {
			return nil
		}
		if !harness.Wait(ctx, time.Second) {
			return errors.Join(err, ctx.Err())
		}
	}
}
