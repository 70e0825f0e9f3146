//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor"
)

// A node that runs an image still has a root, which provides its disk and its system directories. The image is mounted beside that.

// layerLimit is how much a node may write to its image outside its mounts, in bytes.
const layerLimit = 256 << 20

// filesAt says where the machine's image is mounted, if its disk is that of a root.
func (m *machine) filesAt(r root) supervisor.NodeFiles {
	disks := map[string]string{project.SharedDisk: sharedDiskDir, project.PlainDisk: plainDiskDir}
	for _, name := range m.host.Names {
		disks[name] = filepath.Join(scratch, name, wire.DataDir)
	}
	disks[m.name] = r.path(wire.DataDir)

	site := rootfs.Site{Dir: r.dir + ".image", Size: layerLimit, Disks: disks, System: r.dir, Temp: r.path(hub.Tmp)}
	return supervisor.NodeFiles{Root: r.dir, Site: site}
}

func (m *machine) site() rootfs.Site { return m.filesAt(m.root).Site }

// programsRoot returns the root directory that the machine's programs have.
func (m *machine) programsRoot() string {
	if m.image != nil {
		return m.site().Root()
	}
	return m.root.dir
}

// supervisorCommand returns the command of the machine's supervisor.
func (m *machine) supervisorCommand() []string {
	if m.image != nil {
		return append(supervisor.Command(supervisor.Serve, m.site().Root(), m.root.path(wire.DataDir)), m.otherDisks()...)
	}
	return supervisor.Command(supervisor.Serve, m.root.dir)
}

// discardImage makes the next process start with an unchanged image.
func (m *machine) discardImage() {
	if m.image != nil {
		m.stopSupervisor()
		m.site().Unmount()
		m.image = nil
	}
}

// emptyTmpfs is called when the server of a container starts again.
func (m *machine) emptyTmpfs() (err error) {
	m.stopSupervisor()
	for i := range m.image.Tmpfs {
		err = errors.Join(err, emptyDir(m.site().TmpfsDir(i)))
	}
	return err
}

// emptyDir keeps the directory itself, which may be mounted elsewhere.
func emptyDir(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
	}
	return err
}

// writeFiles writes the Files of a process. They are private, as on a native node.
func (p *process) writeFiles() error {
	root := p.machine.root.dir
	if p.image != nil {
		root = p.machine.site().Root()
	}
	return rootfs.WriteFiles(root, p.spec.Files, 0o600)
}

// ReadFile returns a file of a node.
func (h *host) ReadFile(_ context.Context, node, _, name string) ([]byte, error) {
	defer h.lock()()
	return rootfs.ReadFile(h.machine(node).programsRoot(), name)
}
