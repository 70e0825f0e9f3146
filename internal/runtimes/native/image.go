package native

import (
	"context"
	"path/filepath"
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// mountedImages is what the host knows about the images of its nodes.
type mountedImages struct {
	// mu is also held while an image is mounted, because the nodes of a project share stores.
	mu     sync.Mutex
	byNode map[string]mountedImage
}

type mountedImage struct {
	server.Image
	serverID string // of the process with whose start the tmpfs directories are emptied
	isStale  bool   // its processes have been removed, so the next one gets a new layer
}

// shareImages lets the agents read the images, and the files of this machine that those mount.
func (h *host) shareImages() error {
	var paths []string
	for _, config := range h.described.Images() {
		paths = append(paths, filepath.Dir(config))
	}
	for _, node := range h.Names {
		if h.described.RunsImage(node) {
			paths = append(paths, h.RoleOf(node).Spec.Shown...)
		}
	}

	for _, path := range slices.Concat(paths, h.described.Sources()) {
		real, err := filepath.EvalSymlinks(path)
		if err != nil {
			return err
		}
		h.cluster.Files[filepath.Join(hub.ImageSite.HostRoot, path)] = real
	}
	return nil
}

// makeInImage is MakeProcess for a process that has a Root.
func (h *host) makeInImage(ctx context.Context, node string, p nodes.Process) error {
	launch, err := h.described.Complete(node, p)
	if err != nil {
		return err
	}
	h.images.mu.Lock()
	defer h.images.mu.Unlock()

	image, isMounted := h.images.byNode[node]
	if !isMounted || image.isStale {
		image = mountedImage{Image: server.Image{Layout: launch.Layout, Generation: image.Generation + 1}, serverID: id(node, p.Name)}
		h.images.byNode[node] = image
	}
	image.Files = p.Files

	what := agent.Program{Name: p.Name, Command: launch.Command, Dir: "/", Image: &image.Image}
	what.Env = append(h.variablesOf(launch.Process), hub.ImageDirVariable+"="+launch.Layout.WorkingDir)
	if launch.KeepsStdinOpen {
		what.Env = append(what.Env, hub.OpenStdinVariable+"=1")
	}
	return h.agents[node].MakeProgram(ctx, what)
}

func (m *mountedImages) of(node string) (image mountedImage, isMounted bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	image, isMounted = m.byNode[node]
	return image, isMounted
}

// discard makes the next process of a node start with an unchanged image.
func (m *mountedImages) discard(node string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if image, isMounted := m.byNode[node]; isMounted {
		image.isStale = true
		m.byNode[node] = image
	}
}

// emptyTmpfs is called before a process starts.
func (h *host) emptyTmpfs(ctx context.Context, processID string) error {
	node := nodeOf(processID)
	image, _ := h.images.of(node)
	if image.serverID != processID || len(image.Layout.Tmpfs) == 0 {
		return nil
	}
	if now, err := h.State(ctx, processID); err != nil || now.Running {
		return err
	}
	for i := range image.Layout.Tmpfs {
		if err := h.agents[node].Erase(ctx, hub.ImageSite.TmpfsDir(i)); err != nil {
			return err
		}
	}
	return nil
}

// ReadFile returns a file in the image of a node.
func (h *host) ReadFile(ctx context.Context, node, _, name string) ([]byte, error) {
	return h.agents[node].ReadFile(ctx, server.File{Root: hub.ImageSite.Root(), Path: name})
}
