package nodes

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

const (
	// powerOffTimeout bounds the power loss of a real node, which the caller cannot cancel once it has begun.
	powerOffTimeout = 15 * time.Second
	// haltTimeout leaves most of that time for the kill.
	haltTimeout = powerOffTimeout / 3
	// inSyncTimeout is short, because nodes that lose power together must do so at nearly the same time.
	inSyncTimeout = 200 * time.Millisecond
)

// PowerOff is Kill, but the other nodes get no notice, and no response until this one restarts.
func (n *Node) PowerOff(ctx context.Context) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	n.recordInSync(ctx)
	n.down.Store(true)
	n.isOff.Store(true)

	if m, isReal := n.machine.(agentMachine); isReal {
		// A frozen process must also be killed, because a restart would not resume it.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), powerOffTimeout)
		defer cancel()
		m.halt(ctx)
	}

	switchErr := n.machine.SetPower(ctx, false)
	killErr := n.each(func(id string) error { return n.kill(ctx, id) })
	return errors.Join(switchErr, killErr)
}

// recordInSync records nothing for a node that does not respond, so that its power loss stays excused.
func (n *Node) recordInSync(ctx context.Context) {
	inSync := n.cluster.spec.InSync
	if inSync == nil || n.down.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, inSyncTimeout)
	defer cancel()
	if names, err := inSync(ctx, n); err == nil {
		n.cluster.env.Event(harness.Event{Kind: harness.ReplicasInSync, Node: n.name, InSync: strings.Join(names, ",")})
	}
}

// halt freezes the processes of a node that is about to lose power. They would otherwise see their connections break before they are
// killed, and could react by syncing what the power loss is meant to discard.
func (m agentMachine) halt(ctx context.Context) {
	if m.hang.isHanging() { // nothing can be synced, and freezing would let the blocked syncs complete
		return
	}

	ctx, cancel := context.WithTimeout(ctx, haltTimeout)
	defer cancel()
	// An engine that cannot freeze a container can still kill it.
	err := m.node.each(func(id string) error { return m.node.freeze(ctx, id) })
	if err != nil && !m.node.hasExited(ctx) {
		m.node.note("%s could not be frozen before it lost power, so it may have synced its files first: %v", m.node.name, err)
	}
}
