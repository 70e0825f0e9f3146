package virtual

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

// Node is a member of a [Cluster]. Its methods may be called at any time and in any order, and do nothing if the node
// is already in the wanted state.
type Node struct {
	name    string
	cluster *Cluster
	log     string // the file of output
	output  *os.File
	rng     *rand.Rand // belongs to the network once the node has started

	// The cluster's lock guards these.
	machine *Machine // of the last start
	disk    *Disk    // of machine while it runs, and then that of the next one
	starts  int
	clock   wallClock
	paused  bool
}

// Name returns the node's name, such as n1, which is also the name of its host.
func (n *Node) Name() string { return n.name }

// Dial makes a client with Spec.Dial.
func (n *Node) Dial(ctx context.Context) (harness.Client, error) { return n.cluster.spec.Dial(ctx, n) }

// DialContext connects a client to a port of this node, whatever host the address names. It has the signature that
// http.Transport wants. An error wraps harness.ErrNotApplied.
func (n *Node) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	_, port, err := n.cluster.splitAddress(address)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
	}
	c, err := n.cluster.network.Dial(ctx, n.name, port)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
	}
	return c, nil
}

// awaitListener waits until the program of the node listens at its first port.
func (n *Node) awaitListener(ctx context.Context) error {
	select {
	case <-n.machine.listening:
		return nil
	case <-n.machine.over:
		return fmt.Errorf("cannot start %s: the node exited before listening on a port: %s", n.name, n.machine.how)
	case <-ctx.Done():
		return fmt.Errorf("cannot start %s: the node is not listening on any port yet: %w", n.name, ctx.Err())
	}
}

// Restart starts the node if it is down. It returns before the node serves.
func (n *Node) Restart(context.Context) error {
	c := n.cluster
	defer c.lock()()
	if c.stopped {
		return fmt.Errorf("cannot restart %s: the cluster was stopped", n.name)
	}
	if n.running() {
		return nil
	}
	n.starts++
	m := &Machine{
		node: n, disk: n.disk, number: n.starts, host: c.network.Boot(n.name, n.rng),
		listening: make(chan struct{}), over: make(chan struct{}),
	}
	var ctx context.Context
	ctx, m.stop = context.WithCancel(context.Background())
	n.machine = m
	c.lives = append(c.lives, m)
	c.event(harness.Event{Kind: harness.NodeStarted, Node: n.name})
	go virtualtime.RunNode(n.name, func() { m.run(ctx) })
	return nil
}

func (n *Node) running() bool { return n.machine != nil && n.machine.how == "" }

// Kill ends the node at once, like a power failure. What it has not synced is lost.
func (n *Node) Kill(context.Context) error {
	defer n.cluster.lock()()
	if n.running() {
		n.machine.end(harness.NodeStopped, "killed", true)
	}
	return nil
}

// Terminate ends the context of the node's program, and returns when that has returned. If ctx ends before, it kills the
// node: otherwise that would end later, when nobody restarts it any more.
func (n *Node) Terminate(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	n.cluster.mu.Lock()
	m := n.machine
	m.terminated = true
	n.cluster.mu.Unlock()
	m.stop()
	select {
	case <-m.over:
		return nil
	case <-ctx.Done():
		defer n.cluster.lock()()
		if m.how == "" {
			m.end(harness.NodeStopped, "killed after the stop timeout", true)
			n.cluster.event(harness.Event{Kind: harness.Noticed, Node: n.name,
				Text: n.name + " was killed because it did not exit in time after the stop signal"})
		}
		return fmt.Errorf("%s did not exit in time and was killed: %w", n.name, ctx.Err())
	}
}

// Pause freezes the node: whatever its program does with its [Machine] waits until the node is resumed. What others send
// arrives meanwhile, and can be read then.
func (n *Node) Pause(context.Context) error {
	defer n.cluster.lock()()
	if n.running() && !n.paused {
		n.paused = true
		n.machine.host.Pause()
		n.disk.hold()
	}
	return nil
}

// Resume lets a paused node go on.
func (n *Node) Resume(context.Context) error {
	defer n.cluster.lock()()
	if n.paused {
		n.thaw()
		n.machine.host.Resume()
	}
	return nil
}

// thaw ends a pause for everything but the network.
func (n *Node) thaw() {
	if n.paused {
		n.paused = false
		n.disk.release()
	}
}

// ProcessState reports whether the node is running, paused or dead. The PID is the number of its start.
func (n *Node) ProcessState(context.Context) (harness.ProcessState, error) {
	defer n.cluster.lock()()
	switch m := n.machine; {
	case !n.running():
		return harness.ProcessState{State: harness.Dead, How: m.how, ByItself: m.byItself}, nil
	case n.paused:
		return harness.ProcessState{State: harness.Paused, PID: m.number}, nil
	default:
		return harness.ProcessState{State: harness.Running, PID: m.number}, nil
	}
}

// CanWipe returns nil.
func (n *Node) CanWipe() error { return nil }

// Wipe empties the disk of a dead node.
func (n *Node) Wipe(context.Context) error {
	defer n.cluster.lock()()
	if n.running() {
		return fmt.Errorf("cannot wipe %s: the node must be stopped first", n.name)
	}
	n.disk.clear()
	return nil
}

// FillDisk fills the disk to the last byte.
func (n *Node) FillDisk(context.Context) error {
	if n.diskNow().limit == 0 {
		return fmt.Errorf("cannot fill the disk of %s: the disk has no size limit", n.name)
	}
	n.diskNow().fill()
	return nil
}

// FreeDisk takes back what FillDisk has done.
func (n *Node) FreeDisk(context.Context) error {
	n.diskNow().unfill()
	return nil
}

// DiskSpace returns how many bytes are free.
func (n *Node) DiskSpace(context.Context) (int64, error) { return n.diskNow().space(), nil }

// RefusedWrites implements [harness.RefusalCounter].
func (n *Node) RefusedWrites(context.Context) (int64, error) {
	d := n.diskNow()
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.refused, nil
}

// CanHangDisk returns an error if the disks of this cluster take no time.
func (n *Node) CanHangDisk() error {
	if n.cluster.spec.SyncTime == 0 {
		return errors.New("the target assumes that disk syncs take no time (Spec.SyncTime is 0)")
	}
	return nil
}

// HangDisk lets every [File.Sync] wait.
func (n *Node) HangDisk(context.Context) error {
	defer n.cluster.lock()()
	n.disk.hold()
	return nil
}

// ReviveDisk undoes one HangDisk.
func (n *Node) ReviveDisk(context.Context) error {
	defer n.cluster.lock()()
	n.disk.release()
	return nil
}

// HeldWrites returns how many calls of [File.Sync] have had to wait.
func (n *Node) HeldWrites(context.Context) (int64, error) {
	d := n.diskNow()
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.held, nil
}

func (n *Node) diskNow() *Disk {
	defer n.cluster.lock()()
	return n.disk
}

// Faults find what a node can do by type assertions, so a lost method would compile.
var _ interface {
	harness.Node
	harness.Killer
	harness.Stopper
	harness.Pauser
	harness.ProcessInspector
	harness.ClockShifter
	harness.DiskFiller
	harness.DiskHanger
	harness.DiskWiper
	harness.RefusalCounter
} = (*Node)(nil)
