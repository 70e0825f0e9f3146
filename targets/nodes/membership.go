package nodes

import (
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// joinTimeout is how long AddMember waits for the new member to serve.
const joinTimeout = 2 * time.Second

// membership implements harness.Members with the functions of a [Spec].
type membership struct{ cluster *Cluster }

// RemoveMember kills the node and removes it from the membership. After an error the node stays down until AddMember, because a
// request that timed out may still take effect, and a server exits when it learns that it was removed.
func (m membership) RemoveMember(ctx context.Context, node string) error {
	n := m.cluster.Node(node)
	if n == nil {
		return fmt.Errorf("unknown node %q", node)
	}
	if err := n.Kill(ctx); err != nil {
		return err
	}
	n.leaving.Store(true)
	return m.finishRemoval(ctx, n)
}

func (m membership) finishRemoval(ctx context.Context, n *Node) error {
	if !n.leaving.Load() {
		return nil
	}
	if err := harness.AllowOtherFaults(ctx, func() error { return m.cluster.spec.Remove(ctx, m.cluster, n.name) }); err != nil {
		return err
	}
	n.leaving.Store(false)
	n.isOut.Store(true)
	return nil
}

// AddMember adds the node to the membership again and starts it with an empty disk. It does nothing if the node runs,
// because then it was never removed.
func (m membership) AddMember(ctx context.Context, node string) error {
	n := m.cluster.Node(node)
	if n == nil {
		return fmt.Errorf("unknown node %q", node)
	}
	if !n.down.Load() {
		return nil
	}

	// A member that loses its disk would forget its votes and its log, so it must be removed first.
	if err := m.finishRemoval(ctx, n); err != nil {
		return fmt.Errorf("cannot complete the removal of %s: %w", node, err)
	}
	n.acting.Lock()
	err := n.wipe(ctx, true)
	n.acting.Unlock()
	if err != nil {
		return err
	}

	if err := harness.AllowOtherFaults(ctx, func() error { return m.cluster.spec.Add(ctx, m.cluster, node) }); err != nil {
		return fmt.Errorf("cannot add %s to the cluster: %w", node, err)
	}
	n.isOut.Store(false)
	if err := n.Restart(ctx); err != nil {
		return err
	}
	if promote := m.cluster.spec.Promote; promote != nil {
		if err := harness.AllowOtherFaults(ctx, func() error { return promote(ctx, m.cluster, node) }); err != nil {
			return fmt.Errorf("cannot make %s a voting member: %w", node, err)
		}
	}
	m.awaitJoin(ctx, n)
	return nil
}

// awaitJoin waits until a new member serves, because a server may give up if a fault interrupts its first start, which is not the
// failure that the run is looking for. If the node does not become ready in time, the check for recovery says so later.
func (m membership) awaitJoin(ctx context.Context, n *Node) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	for m.cluster.spec.Ready(ctx, n) != nil {
		if !harness.Wait(ctx, readyPace) {
			return
		}
	}
}

// Members returns the names of the current members.
func (m membership) Members(ctx context.Context) (names []string, err error) {
	if m.cluster.spec.Listed == nil {
		for _, n := range m.cluster.nodes {
			if !n.isOut.Load() {
				names = append(names, n.name)
			}
		}
		return names, nil
	}
	err = harness.AllowOtherFaults(ctx, func() (err error) {
		names, err = m.cluster.spec.Listed(ctx, m.cluster)
		return err
	})
	return names, err
}
