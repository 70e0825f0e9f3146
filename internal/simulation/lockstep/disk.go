//go:build linux && (amd64 || arm64)

package lockstep

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/node/damage"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/powerloss"
)

// fastSync is the maximum latency of an fsync on a disk that was not tuned to be slow.
const fastSync = 200 * time.Microsecond

// apparentDiskSize is the free space that a node sees on a disk without a limit.
const apparentDiskSize = 16 << 30

// disk is what the coordinator knows about a node's data directory.
type disk struct {
	// model is nil until the disk has been synced for the first time, which happens only if a power loss is planned.
	model  *powerloss.Disk
	syncs  map[int64]powerloss.Sync // in progress
	mapped []uint64                 // the inodes that were mapped before there was a model

	hangs        int // the number of faults that block fsync
	failing      wire.DiskFailures
	lostEntries  int // in the last power loss
	resizedFiles int // whose new size the last power loss may have discarded
}

// record applies a frame that reports a change to the disk.
func (d *disk) record(frame wire.Frame) {
	if d.model == nil {
		if frame.Kind == wire.Mapped {
			d.mapped = append(d.mapped, frame.ID)
		}
		return
	}

	switch frame.Kind {
	case wire.Wrote:
		if frame.B != 0 {
			d.model.WriteDirect(frame.ID, frame.A, frame.Data)
		} else {
			d.model.Write(frame.ID, frame.A, frame.Data)
		}
	case wire.Truncated:
		d.model.Truncate(frame.ID, frame.A)
	case wire.Allocated:
		d.model.Allocate(frame.ID, frame.A)
	case wire.Mapped:
		d.model.Map(frame.ID)
	case wire.Created:
		name, target, _ := bytes.Cut(frame.Data, []byte{0})
		d.model.Create(uint64(frame.A), frame.ID, string(name), uint32(frame.B), string(target))
	case wire.Removed:
		d.model.Remove(uint64(frame.A), string(frame.Data))
	case wire.Renamed:
		from, to, _ := bytes.Cut(frame.Data, []byte{0})
		d.model.Rename(uint64(frame.A), string(from), uint64(frame.B), string(to))
	case wire.SetAttribute:
		name, value, _ := bytes.Cut(frame.Data, []byte{0})
		d.model.ChangeAttribute(frame.ID, powerloss.Attribute{Name: string(name), Value: string(value), IsRemoved: frame.A == 1})
	case wire.SyncStarted:
		d.syncs[frame.A] = d.beginSync(frame)
	case wire.SyncFinished:
		if started, ok := d.syncs[frame.A]; ok {
			started.Finish()
			delete(d.syncs, frame.A)
		}
	default:
	}
}

func (d *disk) beginSync(frame wire.Frame) powerloss.Sync {
	if len(frame.Data) == 0 {
		return d.model.BeginSync(frame.ID)
	}
	return d.model.BeginRangeSync(frame.ID, powerloss.Range(wire.Value[wire.Range](frame.Data)))
}

// failSync discards unsynced writes, and tells the node which files had any.
func (s *server) failSync(inode uint64) {
	m := s.machine
	failed, err := m.disk.model.FailSync(inode)
	if err != nil {
		m.host.Env.Lost(fmt.Errorf("cannot simulate a failed fsync on %s: %w", m.name, err))
	}
	for _, inode := range failed {
		s.deliver(wire.Frame{Kind: wire.SyncFailed, ID: inode})
	}
}

// SyncDisk makes everything on the disk durable, and starts to track what is not.
func (m *machine) SyncDisk(context.Context) error {
	defer m.host.lock()()
	if err := m.host.track(&m.disk, m.root.path(wire.DataDir)); err != nil {
		return fmt.Errorf("cannot read the disk of %s: %w", m.name, err)
	}
	return nil
}

// track gives a disk a new model, in which all files of its directory are durable.
func (h *host) track(d *disk, dir string) error {
	ordered := h.Env.Tuning[journalSetting] != "" || replay.OrdersJournal()
	model, err := powerloss.Load(dir, ordered)
	if err != nil {
		return err
	}
	model.NeverTears = h.Env.Tuning[tearingSetting] != ""
	for _, inode := range d.mapped {
		model.Map(inode)
	}

	*d = disk{model: model, syncs: map[int64]powerloss.Sync{}, hangs: d.hangs, failing: d.failing}
	return nil
}

// ForgetWrites simulates a power loss.
func (m *machine) ForgetWrites(context.Context) (int64, error) {
	defer m.host.lock()()
	if m.disk.model == nil {
		return 0, errors.New("the disk has not been tracking its writes")
	}

	m.stopSupervisor()
	m.disk.model.MustDiscard = !m.hasLostWrites
	m.disk.model.Recreated = m.shared.MoveInode
	loss, err := m.disk.model.PowerLoss(m.rng)
	m.hasLostWrites = m.hasLostWrites || loss.Bytes > 0
	replay.NotePowerLoss(m.name, m.disk.model.LastLoss)
	m.disk.lostEntries = loss.Entries
	m.disk.resizedFiles = loss.Resized
	for _, p := range m.processes {
		if !isRouter(p.spec) {
			_, _ = fmt.Fprintf(p.log, "[capsize: the power loss discarded %d bytes and %d directory changes, and tore %d writes]\n",
				loss.Bytes, loss.Entries, loss.TornWrites)
		}
	}
	return loss.Bytes, err
}

// LostEntries returns how many changes to directories the last power loss has discarded.
func (m *machine) LostEntries() int {
	defer m.host.lock()()
	return m.disk.lostEntries
}

// MayHaveLostMetadata is that of injector.SimulatedFaults.
func (m *machine) MayHaveLostMetadata() bool {
	defer m.host.lock()()
	return m.disk.lostEntries > 0 || m.disk.resizedFiles > 0
}

// DamageDisk damages a file of a node. The model of its disk does not know of that until the next SyncDisk.
func (h *host) DamageDisk(_ context.Context, node string, r damage.Request) (damage.Result, error) {
	defer h.lock()()
	m := h.machine(node)
	m.stopSupervisor()
	r.Spare = h.described.ConfigFiles(node, r.Spare)
	return damage.Apply(m.root.path(wire.DataDir), r)
}

func (m *machine) eraseDisk() error {
	m.stopSupervisor()
	m.disk = disk{hangs: m.disk.hangs, failing: m.disk.failing}
	return cmp.Or(m.root.replaceDisk(), m.host.locateDisks())
}

func (m *machine) diskSize() int64 { return cmp.Or(m.host.Env.DiskLimit, apparentDiskSize) }

// FillDisk keeps files from growing.
func (m *machine) FillDisk(context.Context) error {
	defer m.host.lock()()
	m.shared.DiskFree = 0
	return nil
}

// FreeDisk undoes FillDisk.
func (m *machine) FreeDisk(context.Context) error {
	defer m.host.lock()()
	m.shared.DiskFree = m.diskSize()
	return nil
}

// DiskSpace returns the free space that the node sees.
func (m *machine) DiskSpace(context.Context) (int64, error) {
	defer m.host.lock()()
	return m.shared.DiskFree, nil
}

// RefusedWrites returns how many writes have found the disk full.
func (m *machine) RefusedWrites(context.Context) (int64, error) {
	defer m.host.lock()()
	return m.shared.RefusedWrites, nil
}

// CanHangDisk returns nil.
func (m *machine) CanHangDisk() error { return nil }

// HangDisk blocks every fsync.
func (m *machine) HangDisk(context.Context) error {
	defer m.host.lock()()
	m.disk.hangs++
	return nil
}

// ReviveDisk undoes one HangDisk.
func (m *machine) ReviveDisk(context.Context) error {
	defer m.host.lock()()
	m.disk.hangs = max(m.disk.hangs-1, 0)

	if s := m.server(); s != nil {
		signal(s.wake)
	}
	return nil
}

// HeldWrites returns how many fsyncs have been blocked.
func (m *machine) HeldWrites(context.Context) (int64, error) {
	defer m.host.lock()()
	return m.shared.BlockedSyncs, nil
}

// SetDiskFailures changes which operations of the disk fail, from the node's next step on.
func (m *machine) SetDiskFailures(_ context.Context, failing injector.DiskFailures) error {
	defer m.host.lock()()
	m.disk.failing = wire.DiskFailures(failing)
	return nil
}

// DiskErrors returns how many operations have failed.
func (m *machine) DiskErrors(context.Context) (int64, error) {
	defer m.host.lock()()
	return m.shared.DiskErrors, nil
}
