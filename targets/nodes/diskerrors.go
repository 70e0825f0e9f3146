package nodes

import (
	"context"
	"errors"
	"sync"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

// diskFailures counts the faults that make each operation of a disk fail.
type diskFailures struct {
	mu     sync.Mutex // held until the machine has applied a change
	faults map[harness.DiskOperation]int
}

// CanFailDisk returns an error unless the node has the disk that also simulates power loss.
func (s *storage) CanFailDisk() error {
	if !s.node.cluster.env.DisksForget {
		return errors.New("the cluster was started without support for disk errors")
	}
	return s.node.cluster.host.CanForget()
}

// FailDisk makes an operation of the node's disk fail with EIO.
func (s *storage) FailDisk(ctx context.Context, op harness.DiskOperation) error {
	if err := s.CanFailDisk(); err != nil {
		return err
	}
	s.node.logs.reportEarlierFailures(ctx)
	return s.countFailure(ctx, op, 1)
}

// RepairDisk undoes one FailDisk.
func (s *storage) RepairDisk(ctx context.Context, op harness.DiskOperation) error {
	return s.countFailure(ctx, op, -1)
}

// DiskErrors returns how many operations have failed since the cluster started.
func (s *storage) DiskErrors(ctx context.Context) (int64, error) {
	return s.node.machine.DiskErrors(ctx)
}

func (s *storage) countFailure(ctx context.Context, op harness.DiskOperation, by int) error {
	f := &s.failures
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.faults == nil {
		f.faults = map[harness.DiskOperation]int{}
	}
	f.faults[op] = max(f.faults[op]+by, 0)

	return s.node.machine.SetDiskFailures(ctx, injector.DiskFailures{
		Reads: f.faults[harness.DiskRead] > 0, Writes: f.faults[harness.DiskWrite] > 0, Syncs: f.faults[harness.DiskSync] > 0,
	})
}
