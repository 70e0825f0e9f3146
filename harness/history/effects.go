package history

import (
	"time"
)

// Effects says what a fault did to the nodes that it affected. Verdicts and reports depend on the effects and not on the fault's name,
// so a user's fault is treated like a built-in fault with the same effects. The zero value excuses no anomaly.
type Effects struct {
	// ErasesDisks means that the nodes come back without their data. No system can keep the writes that a majority has lost.
	ErasesDisks bool `json:"erases_disks,omitempty"`
	// RemovesMembers means that the nodes first left the cluster, so the remaining members must keep the data even if the nodes
	// were a majority.
	RemovesMembers bool `json:"removes_members,omitempty"`
	// LosesUnsynced means that the nodes' disks discard the writes that were not fsynced, as in a power loss.
	LosesUnsynced bool `json:"loses_unsynced,omitempty"`
	// DiscardedNothing means that a power loss found nothing to discard on the disk of any of the nodes, so that it had the effect of a
	// kill. It is false if that is unknown, as in the records of earlier releases.
	DiscardedNothing bool `json:"discarded_nothing,omitempty"`
	// FailsDisks means that the nodes' disks return I/O errors. With LosesUnsynced, a failed fsync is what discards the writes.
	FailsDisks bool `json:"fails_disks,omitempty"`
	// FillsDisks means that the nodes' disks have no free space.
	FillsDisks bool `json:"fills_disks,omitempty"`
	// BlocksDisks means that writes to the nodes' disks wait until the heal.
	BlocksDisks bool `json:"blocks_disks,omitempty"`
	// Damages means that files of the nodes are corrupted. [Strike].Damaged says on which of them that succeeded.
	Damages bool `json:"damages,omitempty"`
	// Administers means that the nodes run an operator's command.
	Administers bool `json:"administers,omitempty"`
	// Restarts means that the nodes are down until the heal, and lose their memory.
	Restarts bool `json:"restarts,omitempty"`
	// Stops means that the nodes were asked to exit, as in a deployment.
	Stops bool `json:"stops,omitempty"`
	// Moves means that the nodes restart at other addresses.
	Moves bool `json:"moves,omitempty"`
	// LosesPackets means that the nodes' links drop a part of their traffic.
	LosesPackets bool `json:"loses_packets,omitempty"`
	// Upgrades means that the nodes restart with another version of their server.
	Upgrades bool `json:"upgrades,omitempty"`
	// Pauses means that the nodes are frozen until the heal.
	Pauses bool `json:"pauses,omitempty"`
	// Stalls means that some of the nodes' goroutines are delayed, while the others keep running.
	Stalls bool `json:"stalls,omitempty"`
	// ShiftsClocks means that the nodes' wall clocks are skewed, and with them the timestamps in their logs.
	ShiftsClocks bool `json:"shifts_clocks,omitempty"`
	// ClockAhead is the largest offset by which a clock was set ahead. It is 0 if none was, and in the records of earlier releases.
	ClockAhead time.Duration `json:"clock_ahead_ns,omitempty"`
	// ClockDrift is the highest rate at which a clock gained time until the heal: 0.01 is one percent. It is 0 if none did.
	ClockDrift float64 `json:"clock_drift,omitempty"`
	// Partitions means that links between nodes are cut for the whole duration of the fault, and then restored together.
	Partitions bool `json:"partitions,omitempty"`
	// Shape is the shape that a mixed partition chose, such as "leader". It is "" for any other fault.
	Shape string `json:"shape,omitempty"`
	// Process is the name of the only process that is restarted or paused on each node. "" means the whole node.
	Process string `json:"process,omitempty"`
}

// LosesPower reports whether the nodes lose their unsynced writes without any error, as in a power loss.
func (e Effects) LosesPower() bool { return e.LosesUnsynced && !e.FailsDisks }

// NeedsStateOnDisk reports whether the fault acts on the nodes' data directories, but not on their other files. Erasing a disk is not
// such an effect, because it removes those files too.
func (e Effects) NeedsStateOnDisk() bool {
	return e.LosesUnsynced || e.FailsDisks || e.FillsDisks || e.BlocksDisks || e.Damages
}
