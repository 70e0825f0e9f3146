package nodes

import (
	"context"
	"errors"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

// CanWipe returns an error if the server cannot start again on an empty disk.
func (n *Node) CanWipe() error {
	if n.cluster.spec.CannotWipe != "" {
		return errors.New(n.cluster.spec.CannotWipe)
	}
	return nil
}

// Wipe empties the disk of a node that is down. It also creates the processes anew, which removes what the processes
// wrote elsewhere.
func (n *Node) Wipe(ctx context.Context) error {
	if err := n.CanWipe(); err != nil {
		return fmt.Errorf("cannot wipe %s: %w", n.name, err)
	}
	n.acting.Lock()
	defer n.acting.Unlock()
	return n.wipe(ctx, false)
}

func (n *Node) wipe(ctx context.Context, joining bool) error {
	if !n.down.Load() {
		return fmt.Errorf("cannot wipe %s: the node must be stopped first", n.name)
	}
	n.keepLogs(ctx)
	if err := n.each(func(id string) error { return n.cluster.host.RemoveProcess(ctx, id) }); err != nil {
		return fmt.Errorf("cannot wipe %s: %w", n.name, err)
	}
	n.mu.Lock()
	n.processes = nil
	n.mu.Unlock()
	if n.cluster.spec.Data != "" || n.container() != nil {
		if err := n.cluster.host.Erase(ctx, n.name); err != nil {
			return fmt.Errorf("cannot wipe the disk of %s: %w", n.name, err)
		}
	}
	if err := n.emptySharedMemory(ctx); err != nil {
		return err
	}
	if err := n.makeProcesses(ctx, joining); err != nil {
		return fmt.Errorf("cannot wipe %s: %w", n.name, err)
	}
	return n.syncDisk(ctx)
}

// FillDisk fills the disk to the last byte. The cluster must have been started with Env.DiskLimit.
func (n *Node) FillDisk(ctx context.Context) error {
	if err := n.requireDiskLimit(); err != nil {
		return err
	}
	n.reportEarlierFailures(ctx)
	return n.machine.FillDisk(ctx)
}

// FreeDisk undoes FillDisk.
func (n *Node) FreeDisk(ctx context.Context) error {
	if err := n.requireDiskLimit(); err != nil {
		return err
	}
	return n.machine.FreeDisk(ctx)
}

// DiskSpace returns the number of free bytes.
func (n *Node) DiskSpace(ctx context.Context) (int64, error) {
	if err := n.requireDiskLimit(); err != nil {
		return 0, err
	}
	return n.machine.DiskSpace(ctx)
}

// RefusedWrites implements [harness.RefusalCounter].
func (n *Node) RefusedWrites(ctx context.Context) (int64, error) { return n.machine.RefusedWrites(ctx) }

func (n *Node) requireDiskLimit() error {
	if n.cluster.env.DiskLimit == 0 {
		return fmt.Errorf("the disk of %s has no size limit, because the cluster was started without support for full disks", n.name)
	}
	return nil
}

// CanForget returns an error if the disk cannot forget what was not synced.
func (n *Node) CanForget() error {
	if !n.cluster.env.DisksForget {
		return errors.New("the cluster was started without support for power loss")
	}
	return n.cluster.host.CanForget()
}

// Forget makes the disk of a node that is down forget what was not synced, and empties its /dev/shm. The volumes that members share
// forget with the last of those members.
func (n *Node) Forget(ctx context.Context) (bytes int64, err error) {
	if err := n.CanForget(); err != nil {
		return 0, err
	}
	n.acting.Lock()
	defer n.acting.Unlock()
	if !n.down.Load() && !n.hasExited(ctx) {
		return 0, fmt.Errorf("cannot discard the unsynced writes of %s: the node must be stopped first", n.name)
	}
	if err := n.emptySharedMemory(ctx); err != nil {
		return 0, err
	}
	own, err := n.machine.ForgetWrites(ctx)
	if err != nil {
		return own, err
	}
	shared, err := n.cluster.shared.powerOff(ctx, n)
	lostMetadata := n.simulated != nil && n.simulated.MayHaveLostMetadata() // a real disk includes that in its count
	n.keptAll.Store(err == nil && own+shared == 0 && !lostMetadata)
	return own + shared, err
}

// DiscardedNothing reports whether the last call of [Node.Forget] has changed neither data nor metadata. It says nothing about /dev/shm.
func (n *Node) DiscardedNothing() bool { return n.keptAll.Load() }

// hasExited reports whether the server is dead. It may exit by itself while a fault waits for it to reach a call site.
func (n *Node) hasExited(ctx context.Context) bool {
	now, err := n.ProcessState(ctx)
	return err == nil && now.State == harness.Dead
}

// syncDisks makes safe what was written to set the cluster up, as it is in one that has run for a while.
func (d *deployment) syncDisks(ctx context.Context) error {
	return inParallel(d.allNodes, func(n *Node) error { return n.syncDisk(ctx) })
}

func (n *Node) syncDisk(ctx context.Context) error {
	if n.CanForget() != nil {
		return nil
	}
	return n.machine.SyncDisk(ctx)
}
