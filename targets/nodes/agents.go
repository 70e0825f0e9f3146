package nodes

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/clock"
	"github.com/capsize-dev/capsize/internal/node/disk"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

// linkFaults gives a [Cluster] the methods of harness.Network, harness.Refuser, harness.ClientNetwork, harness.ResponseCutter,
// harness.Shaper and harness.Prober.
type linkFaults = injector.Network

// simulatedNode is a node with the additional faults of a simulated host.
type simulatedNode struct {
	*Node
	injector.SimulatedFaults
}

// connectInjectors decides what injects the faults of the nodes, which must have their places.
func (d *deployment) connectInjectors(ctx context.Context) error {
	if simulator, ok := d.host.(injector.Simulator); ok {
		d.linkFaults = simulator.Network()
		for _, n := range d.allNodes {
			n.machine, n.simulated = simulator.Machine(n.name)
		}
		return nil
	}

	err := d.configureAgents(ctx)
	network := newNetwork(d.allNodes, d.features)
	d.linkFaults = network
	for _, n := range d.allNodes {
		n.machine = agentMachine{n, newDiskHang(n.place.Agent), network}
	}
	return err
}

// agentMachine injects the faults of a node's disk, clock and power supply through its agent.
type agentMachine struct {
	node    *Node
	hang    *diskHang
	network *network
}

func (m agentMachine) FillDisk(ctx context.Context) error {
	return m.hang.relax(ctx, disk.Working, func() error { return m.node.place.Agent.FillDisk(ctx, m.node.place.Disk) })
}

func (m agentMachine) FreeDisk(ctx context.Context) error {
	return m.hang.relax(ctx, disk.Working, func() error { return m.node.place.Agent.FreeDisk(ctx, m.node.place.Disk) })
}

func (m agentMachine) DiskSpace(ctx context.Context) (int64, error) {
	return m.node.place.Agent.DiskSpace(ctx, m.node.place.Disk)
}

func (m agentMachine) RefusedWrites(ctx context.Context) (int64, error) {
	if m.node.CanForget() != nil {
		return 0, errors.ErrUnsupported
	}
	return m.node.place.Agent.RefusedWrites(ctx)
}

func (m agentMachine) SyncDisk(ctx context.Context) error {
	return m.hang.relax(ctx, disk.Working, func() error { return m.node.place.Agent.SyncDisk(ctx) })
}

func (m agentMachine) ForgetWrites(ctx context.Context) (int64, error) {
	return m.node.place.Agent.ForgetWrites(ctx)
}

func (m agentMachine) SetDiskFailures(ctx context.Context, failing injector.DiskFailures) error {
	return m.node.place.Agent.FailDisk(ctx, disk.Failures(failing))
}

func (m agentMachine) DiskErrors(ctx context.Context) (int64, error) {
	return m.node.place.Agent.DiskErrors(ctx)
}

func (m agentMachine) SetPower(ctx context.Context, isOn bool) error {
	name := m.node.name
	return m.network.change(ctx, []string{name}, func(state *faultState) { state.isOff[name] = !isOn })
}

func (m agentMachine) ShiftClock(ctx context.Context, by harness.ClockShift) error {
	n := m.node
	if thread, _ := n.place.Agent.WaitsByClock(ctx); thread != "" { // if the agent is gone, the next call says so
		n.cluster.env.Event(harness.Event{Kind: harness.WaitsByClock, Node: n.name, Text: printable(thread)})
	}
	// The first shift of a process stops its threads, and one that waits for its disk does not stop.
	return m.hang.relax(ctx, disk.Working, func() error { return n.place.Agent.ShiftClock(ctx, clock.Shift(by)) })
}

func (m agentMachine) ClockError(ctx context.Context) (ahead, within time.Duration, err error) {
	return m.node.askClock(ctx)
}

// configureAgents tells each agent the addresses of its peers, and asks one agent which network faults the kernel
// supports.
func (d *deployment) configureAgents(ctx context.Context) error {
	addresses := make([][]netip.Addr, len(d.allNodes))
	for i, n := range d.allNodes {
		var err error
		if addresses[i], err = n.awaitAgent(ctx); err != nil {
			return err
		}
	}
	if err := inParallel(d.allNodes, func(n *Node) error {
		config := agent.Config{Peers: map[string]netip.Addr{}, Others: map[string][]netip.Addr{},
			ClientPorts: n.cluster.spec.portsOf(n.name), Seed: d.env.Seed}
		for i, peer := range d.allNodes {
			if peer != n {
				config.Peers[peer.name], config.Others[peer.name] = peer.place.Address, addresses[i]
			}
		}
		return n.place.Agent.Configure(ctx, config)
	}); err != nil {
		return err
	}
	var err error
	if d.features, err = d.allNodes[0].place.Agent.Features(ctx); err != nil {
		return fmt.Errorf("cannot query the agent on %s for supported kernel features: %w", d.allNodes[0].name, err)
	}
	if why := d.features["cut"]; why != "" {
		return fmt.Errorf("cannot partition the network: %s", why)
	}
	return nil
}

// agentStartLimit is how long an agent may take to answer its first request.
const agentStartLimit = 15 * time.Second

// awaitAgent waits until the agent of a node answers, and returns every address of the node.
func (n *Node) awaitAgent(ctx context.Context) ([]netip.Addr, error) {
	limited, cancel := context.WithTimeout(ctx, agentStartLimit)
	defer cancel()
	for {
		addresses, err := n.place.Agent.Addresses(limited)
		if err == nil {
			return addresses, nil
		}
		if harness.Wait(limited, 20*time.Millisecond) {
			continue
		}
		if now, lost := n.cluster.host.State(ctx, n.place.Sandbox); lost == nil && now.Running && ctx.Err() == nil {
			return nil, fmt.Errorf("the agent on %s %w: %w", n.name, ErrUnreachable, err)
		}
		return nil, fmt.Errorf("the agent on %s is not responding: %w\n%s", n.name, err, n.cluster.logTail(ctx, n.place.Sandbox).text)
	}
}
