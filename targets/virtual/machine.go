package virtual

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime/debug"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
)

// Machine is what the program of a node runs on, from one start of the node to its end.
type Machine struct {
	node      *Node
	host      *simnet.Host
	disk      *Disk
	number    int
	listening chan struct{} // closed at the first Listen
	once      sync.Once     // for listening
	stop      context.CancelFunc
	over      chan struct{} // closed when Serve has returned

	// The cluster's lock guards these.
	terminated bool   // Serve is to return
	how        string // it ended; "" while it runs
	byItself   bool   // it ended
	// What it applied: see [Machine.Applied].
	hash    uint64 // of all entries so far
	follows bool   // hash has those before the next entry
	last    uint64 // the entry that it applied last
	strayed bool   // an entry was another than that of a node before
}

// run runs the program of the node.
func (m *Machine) run(ctx context.Context) {
	defer close(m.over)
	err := m.serve(ctx)
	defer m.node.cluster.lock()()
	switch {
	case m.how != "": // somebody was faster
	case m.terminated:
		m.end(harness.NodeStopped, "terminated", false)
	case err != nil:
		m.end(harness.NodeCrashed, err.Error(), false)
	default:
		m.end(harness.NodeCrashed, "the node's Serve function returned", false)
	}
	m.stop()
}

// serve calls the program, and turns a panic of its own goroutine into an error.
func (m *Machine) serve(ctx context.Context) (err error) {
	defer func() {
		if why := recover(); why != nil {
			err = fmt.Errorf("panic: %v\n%s", why, debug.Stack())
			_, _ = fmt.Fprintln(m.Log(), err)
		}
	}()
	return m.node.cluster.spec.Serve(ctx, m)
}

// end takes the network and the disk away from the program, and ends its context. The caller holds the cluster's lock.
func (m *Machine) end(kind harness.EventKind, how string, unsynced bool) {
	n := m.node
	event := harness.Event{Kind: kind, Node: n.name, Text: how}
	if kind == harness.NodeCrashed {
		m.byItself, event.Log = true, harness.Excerpt(how)
	}
	m.how = how
	n.thaw()
	m.host.Crash()
	if lost := m.disk.unsynced(); unsynced && len(lost) > 0 {
		replay.NotePowerLoss(n.name, lost)
	}
	n.disk = m.disk.replace(unsynced)
	m.stop()
	n.cluster.event(event)
}

// Name returns the name of the node, which is also the name of its host.
func (m *Machine) Name() string { return m.node.name }

// Peers returns the names of the other nodes, in order.
func (m *Machine) Peers() []string {
	var names []string
	for _, n := range m.node.cluster.nodes {
		if n != m.node {
			names = append(names, n.name)
		}
	}
	return names
}

// Listen listens at a port, such as ":80". The network is "tcp".
func (m *Machine) Listen(_, address string) (net.Listener, error) {
	_, port, err := m.node.cluster.splitAddress(address)
	if err != nil {
		return nil, err
	}

	l, err := m.host.Listen(port)
	switch {
	case errors.Is(err, net.ErrClosed):
		return nil, fmt.Errorf("listen on %s: node %s has stopped", address, m.node.name)
	case err != nil:
		return nil, fmt.Errorf("listen on %s: the port is already in use", address)
	}
	m.once.Do(func() { close(m.listening) })
	return l, nil
}

// DialContext connects to a port of a node, such as "n2:80". The network is "tcp".
func (m *Machine) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	host, port, err := m.node.cluster.splitAddress(address)
	if err != nil {
		return nil, err
	}

	conn, err := m.host.Dial(ctx, host, port, 0, simnet.Timeouts{})
	if err != nil {
		return nil, err
	}
	return conn, nil
}

// Now returns the time. It waits while the node is paused, unlike time.Now. A program that acts when a timer fires can
// call it first, so that it does not act while it is frozen. The caller must not hold a sync.Mutex that another goroutine
// wants.
func (m *Machine) Now() time.Time {
	m.host.AwaitResume()
	return time.Now()
}

// Disk returns the disk of the node, with what its last program has left there.
func (m *Machine) Disk() *Disk { return m.disk }

// Log returns the log of the node, which is kept with the run.
func (m *Machine) Log() *os.File { return m.node.output }

// ReportLeader reports to the harness that this node has become the leader of a term.
// If two nodes report the same term, the run breaks [harness.OneLeader]. Faults can select the leader through [Cluster.Leader].
func (m *Machine) ReportLeader(term uint64) {
	c := m.node.cluster
	defer c.lock()()
	c.leader = m.node.name
	c.event(harness.Event{Kind: harness.NodeLeads, Node: m.node.name, Term: term})
}

// Exit ends the node, like os.Exit in a process. It returns, but then the program has no network and no disk any more.
func (m *Machine) Exit(why error) {
	if why == nil {
		why = errors.New("exit")
	}
	defer m.node.cluster.lock()()
	if m.how == "" {
		m.end(harness.NodeCrashed, why.Error(), false)
	}
}
