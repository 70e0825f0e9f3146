package nodes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

// Node is a member of a [Cluster]: a place with an address, and its processes. Its methods may be called at any
// time and in any order, and do nothing if the node is already in the wanted state.
type Node struct {
	name    string
	cluster *Cluster
	place   Place
	route   route

	// The parts, each of which refers back to the node. The first four matter only in a Compose project.
	lifecycle  lifecycle
	restarts   restarts
	health     healthChecks
	commands   commands
	supervisor supervisor
	storage
	surveys    surveys
	logs       nodeLogs
	assertions assertionFeed

	addresses  []netip.Addr // in all its networks; only in a Compose project
	commanding actionLock   // held while a command of capsize's own runs beside the processes

	machine   injector.Machine
	simulated injector.SimulatedFaults // nil unless the host is a simulator

	acting  actionLock // held during an action on the processes
	down    atomic.Bool
	isOff   atomic.Bool // since a power loss, no process has started
	leaving atomic.Bool // its removal from the membership has begun, but is not confirmed
	isOut   atomic.Bool // it has been removed from the membership, or has yet to be added
	isLate  atomic.Bool // it was left out of the first cluster, and has not started since
	ended   sync.Map    // has the names of the processes that were ended alone
	forced  sync.Map    // has the names of the processes that were killed because they outlasted a stop
	warned  sync.Map    // has the names of the processes for which the report says so
	stopped bool        // by Cluster.Stop: the node never starts again; guarded by acting
	joined  int         // how often it was removed and has joined again; guarded by acting
	joining bool        // its disk was last emptied for that purpose; guarded by acting

	// restarted has the names of the processes that run again while the node is down because its other processes are still starting.
	restarted sync.Map

	upgraded atomic.Bool
	kills    unreportedKills

	mu        sync.Mutex // guards what follows
	processes []process
	server    Process   // as it was last created
	described []Process // the same for all processes
	kept      map[string]io.Closer

	administered []string // each admin command that has succeeded
}

func newNode(name string, cluster *Cluster) *Node {
	n := &Node{name: name, cluster: cluster}
	n.lifecycle.node = n
	n.restarts.node = n
	n.health.node = n
	n.commands.node = n
	n.supervisor.node = n
	n.storage.node = n
	n.surveys.node = n
	n.logs.node = n
	n.assertions.node = n
	return n
}

// process is a [Process] that the host has made.
type process struct {
	name, id string
	helper   bool // it runs a service of capsize beside the server
}

// Name returns the node's name.
func (n *Node) Name() string { return n.name }

// Cluster returns the cluster that the node belongs to.
func (n *Node) Cluster() *Cluster { return n.cluster }

// Address returns the address of a client port, like 172.18.0.2:2379 or 127.0.0.1:32768. No fault changes it.
func (n *Node) Address(port int) string { return n.place.Addresses[port] }

// IP returns the address at which the other nodes reach this one, for servers that accept no host names. Only the fault move changes it,
// so a Spec that passes it to its servers should set CannotMove.
func (n *Node) IP() netip.Addr {
	if m, found := n.cluster.relocations.load().Of(n.place.Address); found {
		return m.Current
	}
	return n.place.Address
}

// Dial makes a client with Spec.Dial.
func (n *Node) Dial(ctx context.Context) (harness.Client, error) {
	if !n.cluster.servesClients {
		return nil, fmt.Errorf("%w: the role %s does not serve clients", harness.ErrNotApplied, n.cluster.role)
	}
	return n.cluster.spec.Dial(ctx, n)
}

// DialPort connects to a client port of the node. Its errors wrap harness.ErrNotApplied, because nothing was sent. It
// fails while the node is down, although a port that Docker publishes would accept the connection.
func (n *Node) DialPort(ctx context.Context, port int) (net.Conn, error) {
	address := n.place.Addresses[port]
	switch {
	case address == "":
		return nil, fmt.Errorf("%w: port %d of %s is not published", harness.ErrNotApplied, port, n.name)
	case n.down.Load():
		return nil, fmt.Errorf("%w: %s is down", harness.ErrNotApplied, n.name)
	}
	conn, err := n.dial(ctx, address)
	if err != nil {
		n.checkOwnFailure(ctx, port, err)
		return nil, fmt.Errorf("%w: cannot connect to %s: %w", harness.ErrNotApplied, n.name, err)
	}
	return conn, nil
}

// Dialer connects to a server.
type Dialer = func(context.Context) (net.Conn, error)

// Port returns [Node.DialPort] for one port.
func (n *Node) Port(port int) Dialer {
	return func(ctx context.Context) (net.Conn, error) { return n.DialPort(ctx, port) }
}

// Keep opens a connection on its first call with this name, returns the same one from then on, and closes it when the
// cluster stops. Targets use it for their own queries, such as which node leads.
func (n *Node) Keep(name string, open func() (io.Closer, error)) (io.Closer, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if kept := n.kept[name]; kept != nil {
		return kept, nil
	}
	opened, err := open()
	if err != nil {
		return nil, err
	}
	if n.kept == nil {
		n.kept = map[string]io.Closer{}
	}
	n.kept[name] = opened
	return opened, nil
}

func (n *Node) closeKept() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, kept := range n.kept {
		_ = kept.Close()
	}
	n.kept = nil
}

// made returns the node's processes, the server first.
func (n *Node) made() []process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.processes)
}

// makeProcesses creates, but does not start, the node's processes.
func (n *Node) makeProcesses(ctx context.Context, joining bool) error {
	if joining {
		n.joined++
		n.upgradeIfLast()
	}
	n.joining = joining
	return n.create(ctx, n.describeProcesses())
}

// describeProcesses returns the processes that the node has to run now.
func (n *Node) describeProcesses() []Process {
	member := n.Member()
	member.Joining = n.joining
	member.Joined = n.joined
	member.Upgraded = n.upgraded.Load()

	processes := slices.Clone(n.cluster.spec.Processes(member))
	for i := range processes {
		processes[i].Upgraded = member.Upgraded
	}
	return processes
}

func (n *Node) create(ctx context.Context, processes []Process) error {
	n.mu.Lock()
	n.server, n.described = processes[0], processes
	n.mu.Unlock()

	for i, p := range processes {
		id, err := n.cluster.host.MakeProcess(ctx, n.name, p)
		if id != "" {
			n.setProcess(process{name: p.Name, id: id, helper: i > 0 && p.Image == Sandbox})
		}
		if err != nil {
			return fmt.Errorf("cannot create process %s on %s: %w", p.Name, n.name, err)
		}
	}
	return n.refreshNames(ctx)
}

func (n *Node) setProcess(made process) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.processes = append(slices.DeleteFunc(n.processes, func(p process) bool { return p.name == made.name }), made)
}

// each runs do for all processes in parallel.
func (n *Node) each(do func(id string) error) error {
	return inParallel(n.made(), func(p process) error {
		if err := do(p.id); err != nil {
			return fmt.Errorf("process %s on %s: %w", p.name, n.name, err)
		}
		return nil
	})
}

// act is each as one action on the processes.
func (n *Node) act(do func(id string) error) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	return n.each(do)
}

// inParallel calls do for all elements in parallel and joins the errors.
func inParallel[T any](all []T, do func(T) error) error {
	return harness.AtOnce(len(all), func(i int) error { return do(all[i]) })
}

// Kill sends SIGKILL to every process, paused or not, and returns when they have ended.
func (n *Node) Kill(ctx context.Context) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	n.down.Store(true)
	return n.each(func(id string) error { return n.kill(ctx, id) })
}

// Restart starts every process that is down, in the order of the [Spec]. It returns when they run, which may be
// before they serve. The container of a Compose project may have to wait for others. If ctx has a deadline and that takes long,
// Restart returns, and the container starts later.
func (n *Node) Restart(ctx context.Context) error {
	if n.container() != nil {
		return n.lifecycle.restart(ctx)
	}
	return n.startNow(ctx)
}

func (n *Node) startNow(ctx context.Context) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	return n.start(ctx)
}

func (n *Node) start(ctx context.Context) error {
	if n.stopped {
		return fmt.Errorf("cannot start %s: the cluster was stopped", n.name)
	}
	defer n.restarted.Clear()
	if err := n.startAll(ctx, n.made()...); err != nil {
		return err
	}
	n.down.Store(false)
	n.isLate.Store(false)
	return nil
}

// startAll starts the processes that are down. That is one event, however many they are.
func (n *Node) startAll(ctx context.Context, processes ...process) error {
	n.cluster.shared.powerOn(n)
	if n.isOff.Load() {
		if err := n.machine.SetPower(ctx, true); err != nil {
			return err
		}
		n.isOff.Store(false)
	}

	reported := false
	for _, p := range processes {
		started, err := n.startProcess(ctx, p)
		if err != nil {
			return fmt.Errorf("cannot start process %s on %s: %w", p.name, n.name, err)
		}
		if started && p == n.made()[0] {
			n.restarts.watchForService()
		}
		if started && !reported && !slices.Contains(n.cluster.leftAlone, n) {
			n.cluster.env.Event(harness.Event{Kind: harness.NodeStarted, Node: n.name})
			reported = true
		}
	}
	return nil
}

func (n *Node) startProcess(ctx context.Context, p process) (started bool, err error) {
	if now, err := n.cluster.host.State(ctx, p.id); err != nil || now.Running {
		return false, err
	}
	if err := n.cluster.host.Start(ctx, p.id); err != nil {
		return false, err
	}
	if n.down.Load() {
		n.restarted.Store(p.name, true)
	}
	n.ended.Delete(p.name)
	n.forced.Delete(p.name)
	return true, nil
}

// CanPause returns an error if the node's processes cannot be frozen.
func (n *Node) CanPause() error { return n.cluster.host.CanPause() }

// Pause freezes every process.
func (n *Node) Pause(ctx context.Context) error {
	return n.act(func(id string) error { return n.freeze(ctx, id) })
}

// Resume resumes every paused process.
func (n *Node) Resume(ctx context.Context) error {
	return errors.Join(n.act(func(id string) error { return n.cluster.host.Resume(ctx, id) }), n.commands.pause(ctx, false))
}

// CanSqueeze returns an error for limits that the node's processes cannot have.
func (n *Node) CanSqueeze(s harness.Squeeze) error {
	if s.CPUs == 0 && s.Memory == 0 {
		return errors.New("the squeeze fault needs a CPU limit or a memory limit")
	}
	return n.cluster.host.CanSqueeze(s)
}

// Squeeze limits the CPUs and memory of each process of the node.
func (n *Node) Squeeze(ctx context.Context, s harness.Squeeze) error {
	if err := n.CanSqueeze(s); err != nil {
		return err
	}
	if s.Memory > 0 {
		n.logs.reportEarlierFailures(ctx)
	}
	return n.act(func(id string) error { return n.cluster.host.Limit(ctx, id, s) })
}

// Release restores the original limits.
func (n *Node) Release(ctx context.Context) error {
	return n.act(func(id string) error { return n.cluster.host.Limit(ctx, id, harness.Squeeze{}) })
}

// Pressure returns the kernel's counters for the server, which is the first of the node's processes.
func (n *Node) Pressure(ctx context.Context) (harness.Pressure, error) {
	processes := n.made()
	if len(processes) == 0 {
		return harness.Pressure{}, nil
	}
	now, err := n.cluster.host.Pressure(ctx, processes[0].id)
	if err != nil {
		return harness.Pressure{}, fmt.Errorf("cannot read the CPU and memory pressure of %s: %w", n.name, err)
	}
	return now, nil
}

// ProcessState returns the state of the server, which is the first of the node's processes, and how it ended.
func (n *Node) ProcessState(ctx context.Context) (harness.ProcessState, error) {
	processes := n.made()
	if len(processes) == 0 {
		return harness.ProcessState{State: harness.Dead}, nil
	}
	return n.stateOf(ctx, processes[0])
}

func (n *Node) stateOf(ctx context.Context, p process) (harness.ProcessState, error) {
	now, err := n.cluster.host.State(ctx, p.id)
	switch {
	case err != nil:
		return harness.ProcessState{}, err
	case !now.Running:
		byItself := !n.wasEnded(p.name)
		_, forced := n.forced.Load(p.name)
		return harness.ProcessState{State: harness.Dead, How: now.exitReason(byItself), ByItself: byItself, Forced: forced}, nil
	case now.Paused:
		return harness.ProcessState{State: harness.Paused, PID: now.PID}, nil
	}
	return harness.ProcessState{State: harness.Running, PID: now.PID}, nil
}

// exitReason describes how a process ended. byItself says that no fault and no Stop ended it.
func (s State) exitReason(byItself bool) string {
	switch {
	case s.OutOfMemory:
		return "killed by the kernel: out of memory"
	case s.Error != "":
		return s.Error
	case s.ExitCode == 137 && byItself: // the host can miss that the kernel did it
		return "killed (exit code 137), probably by the kernel: out of memory"
	case s.ExitCode > 128 && s.ExitCode < 128+65:
		return fmt.Sprintf("exit code %d (signal %d)", s.ExitCode, s.ExitCode-128)
	}
	return fmt.Sprintf("exit code %d", s.ExitCode)
}

// Joined returns how often the node was removed from the membership and has joined again.
func (n *Node) Joined() int { return n.joined }
