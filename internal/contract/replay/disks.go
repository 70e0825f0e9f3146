package replay

import (
	"os"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
)

// DisksFile holds a [diskcopy.Cluster] in the directory of a replay with [Order].CopiesDisks.
const DisksFile = "disks.copy"

// DiskLimit is how much of each disk such a replay copies. It is the size of a simulated server's disk.
const DiskLimit = 1 << 30

var (
	readDisks func() []diskcopy.Disk
	losses    []diskcopy.Loss
)

// SetDisks says how to copy the disks of the cluster. read is called while any of the simulation's locks may be held.
//
//go:norace
func SetDisks(read func() []diskcopy.Disk) {
	if active {
		readDisks = read
	}
}

// NotePowerLoss records what a power loss has just discarded on a node.
//
//go:norace
func NotePowerLoss(node string, changes []diskcopy.Change) {
	if active && origin != 0 {
		at := time.Duration(time.Now().UnixNano() - origin)
		losses = append(losses, diskcopy.Loss{Node: node, At: at, Changes: changes})
	}
}

// Stop is called before the cluster stops, so that an order for a moment near the end of the run still takes effect.
//
//go:norace
func Stop() { look() }

// copyDisks changes the rest of the history, unlike the other functions of this package.
//
//go:norace
//go:noinline
func copyDisks(now time.Duration) {
	copied := diskcopy.Cluster{At: now, Losses: losses}
	if readDisks != nil {
		copied.Disks = readDisks()
	}
	// The parent notices a missing or incomplete file.
	if file, err := os.OpenFile(directory+DisksFile, os.O_WRONLY|os.O_CREATE, 0o600); err == nil {
		_ = diskcopy.Write(file, copied)
		_ = file.Close()
	}
}
