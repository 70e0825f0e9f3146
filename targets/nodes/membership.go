package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// joinTimeout is how long AddMember waits for the new member to serve.
const joinTimeout = 2 * time.Second

// membership implements harness.Members with the functions of a [Spec].
type membership struct{ cluster *Cluster }

// RemoveMember kills the node and removes it from the membership.
func (m membership) RemoveMember(ctx context.Context, node string) error {
	n := m.cluster.Node(node)
	if n == nil {
		return fmt.Errorf("unknown node %q", node)
	}
	if err := n.Kill(ctx); err != nil {
		return err
	}
	err := m.cluster.spec.Remove(ctx, m.cluster, node)
	if err == nil {
		return nil
	}

	// A request that timed out may still have taken effect. The node would then exit if it were restarted, so it stays down until
	// AddMember.
	listing, cancel := context.WithTimeout(context.WithoutCancel(ctx), askLimit)
	defer cancel()
	if members, listErr := m.Members(listing); listErr == nil && !slices.Contains(members, node) {
		return err
	}
	return errors.Join(err, n.Restart(ctx))
}

// AddMember adds the node to the membership again and starts it with an empty disk. It does nothing if the node runs,
// because then it was never removed.
func (m membership) AddMember(ctx context.Context, node string) error {
	n := m.cluster.Node(node)
	if n == nil {
		return fmt.Errorf("unknown node %q", node)
	}
	n.acting.Lock()
	defer n.acting.Unlock()
	if !n.down.Load() {
		return nil
	}
	if err := n.wipe(ctx, true); err != nil {
		return err
	}
	if err := m.cluster.spec.Add(ctx, m.cluster, node); err != nil {
		return fmt.Errorf("cannot add %s to the cluster: %w", node, err)
	}
	if err := n.start(ctx); err != nil {
		return err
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
func (m membership) Members(ctx context.Context) ([]string, error) {
	return m.cluster.spec.Listed(ctx, m.cluster)
}
