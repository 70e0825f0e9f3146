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
)

// Machine is what the program of a node runs on, from one start of the node to its end.
type Machine struct {
	node      *Node
	disk      *Disk
	number    int
	listening chan struct{} // closed at the first Listen
	once      sync.Once     // for listening
	stop      context.CancelFunc
	over      chan struct{} // closed when Serve has returned

	// The network's lock guards these.
	listeners  map[string]*listener // by port
	terminated bool                 // Serve is to return
	how        string               // it ended; "" while it runs
	byItself   bool                 // it ended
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
	defer m.node.cluster.network.lock()()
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

// end takes the network and the disk away from the program, and ends its context. The caller holds the network's lock.
func (m *Machine) end(kind harness.EventKind, how string, unsynced bool) {
	n, w := m.node, m.node.cluster.network
	event := harness.Event{Kind: kind, Node: n.name, Text: how}
	if kind == harness.NodeCrashed {
		m.byItself, event.Log = true, harness.Excerpt(how)
	}
	m.how = how
	n.resume()
	n.disk = m.disk.replace(unsynced)
	delete(w.machines, n.name)
	for _, l := range m.listeners {
		l.close()
	}
	w.disconnect(m)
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
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	w := m.node.cluster.network
	defer w.lock()()
	switch {
	case m.how != "":
		return nil, fmt.Errorf("listen on %s: node %s has stopped", address, m.node.name)
	case m.listeners[port] != nil:
		return nil, fmt.Errorf("listen on %s: the port is already in use", address)
	}
	l := &listener{machine: m, port: port, changed: sync.NewCond(&w.mu)}
	m.listeners[port] = l
	m.once.Do(func() { close(m.listening) })
	return l, nil
}

// DialContext connects to a port of a node, such as "n2:80". The network is "tcp".
func (m *Machine) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	return m.node.cluster.network.dial(ctx, m, host, port)
}

// Now returns the time. It waits while the node is paused, unlike time.Now. A program that acts when a timer fires can
// call it first, so that it does not act while it is frozen. The caller must not hold a sync.Mutex that another goroutine
// wants.
func (m *Machine) Now() time.Time {
	defer m.node.cluster.network.lock()()
	m.awake()
	return time.Now()
}

// wakeTime is how long a goroutine may wait for a core after the node was resumed.
const wakeTime = time.Millisecond

// awake returns when the node is not paused. After a pause, chance decides which goroutine goes on first. m is nil for
// clients. The caller holds the network's lock.
func (m *Machine) awake() {
	for m != nil && m.node.paused {
		m.node.resumed.Wait()
		wait := time.Duration(m.node.rng.Int64N(int64(wakeTime)))
		m.node.cluster.network.mu.Unlock()
		time.Sleep(wait)
		m.node.cluster.network.mu.Lock()
	}
}

// send calls a function that sends something, or leaves that for later if the node is paused. m is nil for clients. The
// caller holds the network's lock.
func (m *Machine) send(do func()) {
	if m != nil && m.node.paused {
		m.node.unsent = append(m.node.unsent, do)
		return
	}
	do()
}

// Disk returns the disk of the node, with what its last program has left there.
func (m *Machine) Disk() *Disk { return m.disk }

// Log returns the log of the node, which is kept with the run.
func (m *Machine) Log() *os.File { return m.node.output }

// ReportLeader reports to the harness that this node has become the leader of a term.
func (m *Machine) ReportLeader(term uint64) {
	c := m.node.cluster
	defer c.network.lock()()
	c.leader = m.node.name
	c.event(harness.Event{Kind: harness.NodeLeads, Node: m.node.name, Term: term})
}

// Exit ends the node, like os.Exit in a process. It returns, but then the program has no network and no disk any more.
func (m *Machine) Exit(why error) {
	if why == nil {
		why = errors.New("exit")
	}
	defer m.node.cluster.network.lock()()
	if m.how == "" {
		m.end(harness.NodeCrashed, why.Error(), false)
	}
}
