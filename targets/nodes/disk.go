package nodes

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
)

// storage is the disk of a node, with the faults that act on it. [Node] embeds it, because those faults find its methods
// by type assertions on the node.
type storage struct {
	node *Node

	keptAll  atomic.Bool // the last power loss has left the disks as they were
	failures diskFailures
}

// CanWipe returns an error if the server cannot start again on an empty disk.
func (s *storage) CanWipe() error {
	if s.node.cluster.spec.CannotWipe != "" {
		return errors.New(s.node.cluster.spec.CannotWipe)
	}
	return nil
}

// Wipe empties the disk of a node that is down. It also creates the processes anew, which removes what the processes
// wrote elsewhere.
func (s *storage) Wipe(ctx context.Context) error {
	n := s.node
	if err := s.CanWipe(); err != nil {
		return fmt.Errorf("cannot wipe %s: %w", n.name, err)
	}
	n.acting.Lock()
	defer n.acting.Unlock()
	return s.wipe(ctx, false)
}

func (s *storage) wipe(ctx context.Context, joining bool) error {
	n := s.node
	if !n.down.Load() {
		return fmt.Errorf("cannot wipe %s: the node must be stopped first", n.name)
	}
	n.logs.keep(ctx)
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
	if err := s.emptySharedMemory(ctx); err != nil {
		return err
	}
	if err := n.makeProcesses(ctx, joining); err != nil {
		return fmt.Errorf("cannot wipe %s: %w", n.name, err)
	}
	return s.sync(ctx)
}

// FillDisk fills the disk to the last byte. The cluster must have been started with Env.DiskLimit.
func (s *storage) FillDisk(ctx context.Context) error {
	if err := s.requireLimit(); err != nil {
		return err
	}
	s.node.logs.reportEarlierFailures(ctx)
	return s.node.machine.FillDisk(ctx)
}

// FreeDisk undoes FillDisk.
func (s *storage) FreeDisk(ctx context.Context) error {
	if err := s.requireLimit(); err != nil {
		return err
	}
	return s.node.machine.FreeDisk(ctx)
}

// DiskSpace returns the number of free bytes.
func (s *storage) DiskSpace(ctx context.Context) (int64, error) {
	if err := s.requireLimit(); err != nil {
		return 0, err
	}
	return s.node.machine.DiskSpace(ctx)
}

// RefusedWrites implements [harness.RefusalCounter].
func (s *storage) RefusedWrites(ctx context.Context) (int64, error) {
	return s.node.machine.RefusedWrites(ctx)
}

func (s *storage) requireLimit() error {
	if s.node.cluster.env.DiskLimit == 0 {
		return fmt.Errorf("the disk of %s has no size limit, because the cluster was started without support for full disks", s.node.name)
	}
	return nil
}

// CanForget returns an error if the disk cannot forget what was not synced.
func (s *storage) CanForget() error {
	if !s.node.cluster.env.DisksForget {
		return errors.New("the cluster was started without support for power loss")
	}
	return s.node.cluster.host.CanForget()
}

// Forget makes the disk of a node that is down forget what was not synced, and empties its /dev/shm. The volumes that members share
// forget with the last of those members.
func (s *storage) Forget(ctx context.Context) (bytes int64, err error) {
	n := s.node
	if err := s.CanForget(); err != nil {
		return 0, err
	}
	n.acting.Lock()
	defer n.acting.Unlock()
	if !n.down.Load() && !n.hasExited(ctx) {
		return 0, fmt.Errorf("cannot discard the unsynced writes of %s: the node must be stopped first", n.name)
	}
	if err := s.emptySharedMemory(ctx); err != nil {
		return 0, err
	}
	own, err := n.machine.ForgetWrites(ctx)
	if err != nil {
		return own, err
	}
	shared, err := n.cluster.shared.powerOff(ctx, n)
	lostMetadata := n.simulated != nil && n.simulated.MayHaveLostMetadata() // a real disk includes that in its count
	s.keptAll.Store(err == nil && own+shared == 0 && !lostMetadata)
	return own + shared, err
}

// DiscardedNothing reports whether the last call of [Node.Forget] has changed neither data nor metadata. It says nothing about /dev/shm.
func (s *storage) DiscardedNothing() bool { return s.keptAll.Load() }

// hasExited reports whether the server is dead. It may exit by itself while a fault waits for it to reach a call site.
func (n *Node) hasExited(ctx context.Context) bool {
	now, err := n.ProcessState(ctx)
	return err == nil && now.State == harness.Dead
}

// syncDisks makes safe what was written to set the cluster up, as it is in one that has run for a while.
func (d *deployment) syncDisks(ctx context.Context) error {
	return inParallel(d.allNodes, func(n *Node) error { return n.storage.sync(ctx) })
}

func (s *storage) sync(ctx context.Context) error {
	if s.CanForget() != nil {
		return nil
	}
	return s.node.machine.SyncDisk(ctx)
}
