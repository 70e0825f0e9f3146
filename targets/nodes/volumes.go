package nodes

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

// This file is about the volumes that several containers of a Compose project mount.

// makeProjectProcesses creates the containers in the order that decides which image fills a volume.
func (d *deployment) makeProjectProcesses(ctx context.Context) error {
	rounds := d.roles[0].spec.Project.CreationRounds()
	for round := 0; ; round++ {
		due := slices.DeleteFunc(d.everyNode(), func(n *Node) bool { return rounds[n.name] != round })
		if len(due) == 0 {
			return nil
		}
		if err := inParallel(due, func(n *Node) error { return n.makeProcesses(ctx, false) }); err != nil {
			return err
		}
	}
}

// sharedDisk is the power supply of [project.SharedDisk].
//
// The members that write to that disk have one page cache. While any of them has power, the cache is intact: that member may have
// written or read any unsynced data, and Linux would not take it away. So the disk loses power with the last of them.
type sharedDisk struct {
	sharers []string // does not change

	mu    sync.Mutex // held while the disk forgets, so that no sharer starts meanwhile
	isOff map[string]bool
}

// powerOff notes the power loss of a node whose processes have exited. It returns how many bytes the disk has discarded.
func (s *sharedDisk) powerOff(ctx context.Context, n *Node) (int64, error) {
	if !slices.Contains(s.sharers, n.name) {
		return 0, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isOff == nil {
		s.isOff = map[string]bool{}
	}
	s.isOff[n.name] = true
	if len(s.isOff) < len(s.sharers) {
		return 0, nil
	}
	return n.machine.(injector.SharedDisk).ForgetSharedWrites(ctx)
}

// powerOn is called before a process of a node starts.
func (s *sharedDisk) powerOn(n *Node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.isOff, n.name)
}

func (d *deployment) syncSharedDisk(ctx context.Context) error {
	if len(d.shared.sharers) == 0 {
		return nil
	}
	n := named(d.allNodes, d.shared.sharers[0])
	if n.CanForget() != nil {
		return nil
	}
	return n.machine.(injector.SharedDisk).SyncSharedDisk(ctx)
}

func (m agentMachine) SyncSharedDisk(ctx context.Context) error {
	return m.node.place.Agent.SyncSharedDisk(ctx)
}

func (m agentMachine) ForgetSharedWrites(ctx context.Context) (int64, error) {
	return m.node.place.Agent.ForgetSharedWrites(ctx)
}

// sharedMounts returns the mounts that the node and another member can write.
func (s *storage) sharedMounts() []project.Mount {
	if c := s.node.container(); c != nil {
		return s.node.cluster.spec.Project.SharedMounts(c)
	}
	return nil
}

// isLastToShare reports whether no later member can write to a shared store.
func (s *storage) isLastToShare(store *project.Store) bool {
	all := s.node.cluster.allNodes
	return !slices.ContainsFunc(all[slices.Index(all, s.node)+1:], func(later *Node) bool {
		return slices.ContainsFunc(later.sharedMounts(), func(m project.Mount) bool { return m.Store == store })
	})
}

// explainShared says why most disk faults do not reach a shared path of the node, and what to change.
func (s *storage) explainShared(path string) string {
	n := s.node
	remedy := "give each member a volume of its own"
	if m, _ := n.container().MountOf(path); n.cluster.spec.Project.CanSeparate(n.container(), m.Target) {
		remedy = fmt.Sprintf(`name %s in "data" to give each member its own copy`, m.Target)
	}
	return "in a volume that several members share; only unplug:all reaches it, so use that fault, or " + remedy
}
