//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// A container of a project may write to other disks than its own: to project.SharedDisk, or to that of a member. Their models need those
// changes too, or a power loss would discard even the synced ones.

// The directories of the disks that belong to no single node.
const (
	sharedDiskDir = scratch + "/" + project.SharedDisk
	plainDiskDir  = scratch + "/" + project.PlainDisk
)

// projectDisks is what the coordinator knows about the disks of a project, beyond those of its machines.
type projectDisks struct {
	shared        disk
	hasLostWrites bool             // the shared disk has, in a power loss
	byDevice      map[uint32]*disk // all that can lose power
}

// locateDisks is called whenever a disk has been mounted.
func (h *host) locateDisks() error {
	if h.Spec.Project == nil {
		return nil
	}
	h.disks.byDevice = map[uint32]*disk{}
	for _, m := range h.machines {
		if err := h.disks.locate(&m.disk, m.root.path(wire.DataDir)); err != nil {
			return err
		}
	}
	return h.disks.locate(&h.disks.shared, sharedDiskDir)
}

func (p *projectDisks) locate(d *disk, dir string) error {
	var status unix.Stat_t
	if err := unix.Stat(dir, &status); err != nil {
		return fmt.Errorf("examine %s: %w", dir, err)
	}
	p.byDevice[uint32(status.Dev)] = d
	return nil
}

// otherDisks returns the directories of the other disks that can lose power, and to which the machine's image can write.
func (m *machine) otherDisks() (dirs []string) {
	for _, mount := range m.image.Mounts {
		if name := mount.Place.Disk; m.host.Env.DisksForget && !mount.ReadOnly && name != m.name && name != project.PlainDisk {
			dirs = append(dirs, m.site().Disks[name])
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// recordChange passes a frame that reports a change to the disk that it is about.
func (m *machine) recordChange(frame wire.Frame) {
	device, frame := frame.WithoutDevice()
	if device == 0 {
		m.disk.record(frame)
		return
	}

	switch d := m.host.disks.byDevice[device]; {
	case d == nil: // a wipe has replaced it
	case frame.Kind != wire.SyncStarted:
		d.record(frame)
	case d.model != nil:
		d.beginSync(frame).Finish()
	}
}

var _ injector.SharedDisk = (*machine)(nil)

// SyncSharedDisk is SyncDisk for project.SharedDisk.
func (m *machine) SyncSharedDisk(context.Context) error {
	defer m.host.lock()()
	if err := m.host.track(&m.host.disks.shared, sharedDiskDir); err != nil {
		return fmt.Errorf("cannot read the shared volumes: %w", err)
	}
	return nil
}

// ForgetSharedWrites is ForgetWrites for project.SharedDisk.
func (m *machine) ForgetSharedWrites(context.Context) (int64, error) {
	defer m.host.lock()()
	disks := &m.host.disks
	disks.shared.model.MustDiscard = !disks.hasLostWrites
	loss, err := disks.shared.model.PowerLoss(m.rng)
	disks.hasLostWrites = disks.hasLostWrites || loss.Bytes > 0
	replay.NotePowerLoss(project.SharedDisk, disks.shared.model.LastLoss)
	m.disk.lostEntries += loss.Entries
	m.disk.resizedFiles += loss.Resized
	return loss.Bytes, err
}
