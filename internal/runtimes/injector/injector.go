// Package injector declares what injects the faults of package nodes. On real nodes that is the agent, and in deterministic
// simulation it is the host itself.
package injector

import (
	"context"
	"net/netip"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/node/damage"
	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/node/survey"
)

// Network injects the faults of the links between nodes, and between nodes and clients.
type Network interface {
	harness.Network
	harness.Refuser
	harness.ResponseCutter
	harness.Shaper
	harness.Prober
	disconnect.Network
}

// DiskFailures says which operations of a disk fail with EIO.
type DiskFailures struct{ Reads, Writes, Syncs bool }

// Machine injects the faults of one node's disk, clock and power supply.
type Machine interface {
	harness.DiskFiller
	harness.RefusalCounter
	harness.DiskHanger
	// SyncDisk makes everything on the disk durable.
	SyncDisk(ctx context.Context) error
	// ForgetWrites discards what is not durable, and returns its size in bytes. The node's processes must have exited.
	ForgetWrites(ctx context.Context) (int64, error)
	SetDiskFailures(ctx context.Context, failing DiskFailures) error
	DiskErrors(ctx context.Context) (int64, error)
	// SetPower makes the node respond to no other node while it is off, and forget its connections without telling them. The caller
	// kills its processes after turning it off.
	SetPower(ctx context.Context, isOn bool) error
	ShiftClock(ctx context.Context, by harness.ClockShift) error
	ClockError(ctx context.Context) (ahead, within time.Duration, err error)
}

// SharedDisk is a [Machine] of a Compose project that has access to the volumes that several members can write.
type SharedDisk interface {
	SyncSharedDisk(ctx context.Context) error
	// ForgetSharedWrites is ForgetWrites for those volumes. The processes of all those members must have exited.
	ForgetSharedWrites(ctx context.Context) (int64, error)
}

// Damager is a nodes.Host that can damage the data directory of a node whose processes have exited.
type Damager interface {
	DamageDisk(ctx context.Context, node string, r damage.Request) (damage.Result, error)
}

// Files is a nodes.Host that has access to the files outside the disks of its nodes.
type Files interface {
	// SurveyFiles surveys the files that a running process of a node sees.
	SurveyFiles(ctx context.Context, node, process string, r survey.Request) (survey.Result, error)
	// EmptySharedMemory removes the files in the /dev/shm of a node whose processes have exited.
	EmptySharedMemory(ctx context.Context, node string) error
}

// SimulatedFaults are the faults that only a simulated node supports.
type SimulatedFaults interface {
	harness.Staller
	harness.Breakpointer
	// LostEntries returns how many changes to directories the last power loss has discarded.
	LostEntries() int
	// MayHaveLostMetadata reports whether the last power loss has discarded such a change, or has met a file with an unsynced size.
	MayHaveLostMetadata() bool
}

// Simulator is a nodes.Host without agents. Its methods may be called once it has been opened.
type Simulator interface {
	Network() Network
	Machine(node string) (Machine, SimulatedFaults)
	// Relocate gives the node of the view its current address, and tells it those of the others.
	Relocate(ctx context.Context, view resolver.View) error
	// AddressOf returns the address that a node has now.
	AddressOf(node string) netip.Addr
}
