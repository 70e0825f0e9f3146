package nodes

import (
	"context"
	"errors"
	"sync"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

var _ harness.DiskFailer = (*Node)(nil)

// diskFailures counts the faults that make each operation of a disk fail.
type diskFailures struct {
	mu     sync.Mutex // held until the machine has applied a change
	faults map[harness.DiskOperation]int
}

// CanFailDisk returns an error unless the node has the disk that also simulates power loss.
func (n *Node) CanFailDisk() error {
	if !n.cluster.env.DisksForget {
		return errors.New("the cluster was started without support for disk errors")
	}
	return n.cluster.host.CanForget()
}

// FailDisk makes an operation of the node's disk fail with EIO.
func (n *Node) FailDisk(ctx context.Context, op harness.DiskOperation) error {
	if err := n.CanFailDisk(); err != nil {
		return err
	}
	n.reportEarlierFailures(ctx)
	return n.countDiskFailure(ctx, op, 1)
}

// RepairDisk undoes one FailDisk.
func (n *Node) RepairDisk(ctx context.Context, op harness.DiskOperation) error {
	return n.countDiskFailure(ctx, op, -1)
}

// DiskErrors returns how many operations have failed since the cluster started.
func (n *Node) DiskErrors(ctx context.Context) (int64, error) { return n.machine.DiskErrors(ctx) }

func (n *Node) countDiskFailure(ctx context.Context, op harness.DiskOperation, by int) error {
	f := &n.failures
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.faults == nil {
		f.faults = map[harness.DiskOperation]int{}
	}
	f.faults[op] = max(f.faults[op]+by, 0)

	return n.machine.SetDiskFailures(ctx, injector.DiskFailures{
		Reads: f.faults[harness.DiskRead] > 0, Writes: f.faults[harness.DiskWrite] > 0, Syncs: f.faults[harness.DiskSync] > 0,
	})
}
