package raft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/rpc"
	"os"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	hraft "github.com/hashicorp/raft"

	"github.com/capsize-dev/capsize/targets/local"
)

// Serve runs one node until ctx ends. It is a local.Service, but its flags may as well name addresses of containers.
func Serve(ctx context.Context, args []string, ready func(address string)) error {
	o, err := parseOptions(args)
	if err != nil {
		return err
	}
	// Five nodes share a machine. Their heaps are small, so rare garbage collections cost little memory.
	debug.SetGCPercent(400)
	return serve(ctx, o, process(o.Data), ready)
}

// serve runs a node on a machine until ctx ends.
func serve(ctx context.Context, o options, m machine, ready func(address string)) error {
	n, err := openNode(o, m)
	if err != nil {
		return err
	}
	defer n.close()
	ready(n.listener.Addr().String())
	<-ctx.Done()
	return nil
}

// machine is what a node runs on.
type machine struct {
	disk   disk
	listen func(network, address string) (net.Listener, error)
	dial   func(ctx context.Context, network, address string) (net.Conn, error)
	leads  func(term uint64) // reports to the harness that this node leads
	fail   func(error)       // ends the node
	log    io.Writer
	now    func() time.Time // the time of a line in the log
	// replica compares what the nodes apply. It is nil for processes.
	replica replica
}

// process is the machine of a node that is a process.
func process(data string) machine {
	return machine{
		disk: folder(data), listen: net.Listen, dial: (&net.Dialer{}).DialContext, leads: local.ReportLeader,
		fail: func(err error) { panic(err) }, log: os.Stderr, now: time.Now,
	}
}

// openNode starts a node on the data of its disk, if there is any.
func openNode(o options, m machine) (*node, error) {
	log := hclog.New(&hclog.LoggerOptions{Name: o.Node, Level: logLevel(), Output: m.log, TimeFn: m.now})
	stored, err := openData(o, m)
	if err != nil {
		return nil, fmt.Errorf("open the data files: %w", err)
	}
	listener, err := m.listen("tcp", o.Listen)
	if err != nil {
		return nil, errors.Join(err, stored.close())
	}
	n := &node{
		options: o, machine: m, log: log, disk: stored, listener: listener, state: newState(), lines: map[string]*line{},
		dialled: make(chan net.Conn), leaderKnown: make(chan struct{}), over: make(chan struct{}),
		conns: map[net.Conn]bool{}, calls: rpc.NewServer(), reconfiguring: make(chan struct{}, 1),
	}
	if err := n.calls.RegisterName("node", endpoint{n}); err != nil {
		return nil, err
	}
	n.state.remembers, n.state.replica = o.bugs.failoverWrites, m.replica
	n.state.bugs = o.bugs
	n.lastIndexAtStart, _ = stored.LastIndex() // 0 after an error
	if m.replica != nil {
		n.disk.removes = m.replica.Removed
	}
	for name := range o.Peers {
		n.lines[name] = newLine(name, func(ctx context.Context) (net.Conn, error) {
			return n.connect(ctx, name, kindAPI, n.Cluster)
		})
	}
	if err := n.startRaft(); err != nil {
		return nil, errors.Join(err, listener.Close(), stored.close())
	}
	n.proposer = newProposer(n)
	n.minority = newMinority(n)
	n.running.Go(n.accept)
	n.submitting.Go(n.watchLeader)
	n.submitting.Go(n.proposer.run)
	if o.bugs.splitBrain {
		n.running.Go(n.minority.run)
	}
	return n, nil
}

// connect connects to another node. See [introduce].
func (n *node) connect(ctx context.Context, name, kind, to string) (net.Conn, error) {
	address, known := n.Peers[name]
	if !known {
		return nil, fmt.Errorf("unknown peer %q", name)
	}
	conn, err := n.machine.dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return introduce(ctx, conn, kind, to)
}

// openData opens what the node has stored.
func openData(o options, m machine) (*store, error) {
	if o.bugs.forgetful {
		if err := m.disk.Remove(storeName); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
	}
	stored, err := openStore(m.disk, m.fail)
	if err != nil {
		return nil, err
	}
	stored.asPublished = o.asPublished
	if o.bugs.lostTail {
		if err = cutTail(stored); err != nil {
			return nil, errors.Join(err, stored.close())
		}
	}
	return stored, err
}

// lostEntries is how many entries a node forgets at a start. See bugs.lostTail.
const lostEntries = 50

// cutTail deletes the last entries of a log, unless it has only few.
func cutTail(log hraft.LogStore) error {
	first, err := log.FirstIndex()
	if err != nil {
		return err
	}
	last, err := log.LastIndex()
	if err != nil || last < first+2*lostEntries {
		return err
	}
	return log.DeleteRange(last+1-lostEntries, last)
}

// startRaft starts the library. All nodes begin with the same configuration, so any of them may be the first leader. A
// node with a log uses the configuration in it.
func (n *node) startRaft() error {
	config := n.libraryConfig()
	config.LocalID = hraft.ServerID(n.identity())
	config.Logger = n.log.Named("raft")
	n.transport = newTransport(n)
	exists, err := hraft.HasExistingState(n.disk, n.disk, n.disk)
	if err == nil && !exists && n.joined == 0 {
		err = hraft.BootstrapCluster(config, n.disk, n.disk, n.disk, n.transport, n.voters())
	}
	library := n.reportLeading()
	if err == nil {
		n.raft, err = hraft.NewRaft(config, n.state, n.disk, n.disk, n.disk, n.transport)
	}
	if err != nil {
		return fmt.Errorf("start raft: %w", errors.Join(err, n.transport.Close()))
	}
	library.Store(n.raft)
	if !n.asPublished {
		n.running.Go(func() { n.relayRequests(library.Load()) })
	}
	return nil
}

// reportLeading makes the node report the terms in which it adds entries to its log as the leader: it leads in them, whether or not
// it was elected.
func (n *node) reportLeading() (library *atomic.Pointer[hraft.Raft]) {
	library = new(atomic.Pointer[hraft.Raft])
	var term uint64
	n.disk.stores = func(last *hraft.Log) {
		if r := library.Load(); r != nil && r.State() == hraft.Leader && last.Term > term {
			term = last.Term
			n.machine.leads(term)
		}
	}
	return library
}

// voters is the first configuration. A member's address is its name, which stream.Dial resolves.
func (n *node) voters() hraft.Configuration {
	names := []string{n.Node}
	for name := range n.Peers {
		names = append(names, name)
	}
	slices.Sort(names)
	var c hraft.Configuration
	for _, name := range names {
		c.Servers = append(c.Servers, hraft.Server{ID: hraft.ServerID(name), Address: hraft.ServerAddress(name)})
	}
	return c
}

// watchLeader wakes the requests that wait for a leader, and ends the requests that were forwarded to a former leader:
// behind a partition its response may not come for as long as the partition lasts.
func (n *node) watchLeader() {
	seen := make(chan hraft.Observation, 16)
	observer := hraft.NewObserver(seen, false, func(o *hraft.Observation) bool {
		_, is := o.Data.(hraft.LeaderObservation)
		return is
	})
	n.raft.RegisterObserver(observer)
	defer n.raft.DeregisterObserver(observer)
	for {
		select {
		case <-seen:
			leader := n.leader()
			n.abandonCallsExcept(leader)
			if leader == "" {
				continue
			}
			if leader == n.Node {
				n.takeOver()
			}
			n.mu.Lock()
			close(n.leaderKnown)
			n.leaderKnown = make(chan struct{})
			n.mu.Unlock()
		case <-n.over:
			return
		}
	}
}

// abandonCallsExcept ends the requests that were forwarded to other nodes than the leader.
func (n *node) abandonCallsExcept(leader string) {
	for name, line := range n.lines {
		if name != leader {
			line.giveUp()
		}
	}
}

// accept serves connections until the node closes.
func (n *node) accept() {
	for {
		conn, err := n.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			n.log.Warn("accept", "error", err)
			time.Sleep(10 * time.Millisecond)
			continue
		}
		if !n.track(conn) {
			_ = conn.Close()
			return
		}
		n.running.Go(func() { n.serveConn(conn) })
	}
}

// serveConn serves a connection of the library, of a client or of another node.
func (n *node) serveConn(conn net.Conn) {
	kind, err := readPreface(conn, map[string]string{kindAPI: n.Cluster, kindRaft: n.Cluster + " " + string(n.identity())})
	if err != nil {
		n.hangUp(conn)
		return
	}
	if kind == kindRaft {
		n.untrack(conn) // the transport closes it
		select {
		case n.dialled <- conn:
		case <-n.over:
			_ = conn.Close()
		}
		return
	}
	n.calls.ServeConn(conn)
	n.untrack(conn)
}

// track remembers a connection, so that close can end it. It returns false if the node is closing.
func (n *node) track(conn net.Conn) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.conns == nil {
		return false
	}
	n.conns[conn] = true
	return true
}

func (n *node) untrack(conn net.Conn) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.conns, conn)
}

func (n *node) hangUp(conn net.Conn) {
	n.untrack(conn)
	_ = conn.Close()
}

// close stops the node and closes its files.
func (n *node) close() {
	close(n.over)
	_ = n.listener.Close()
	n.mu.Lock()
	for conn := range n.conns {
		_ = conn.Close()
	}
	n.conns = nil
	n.mu.Unlock()
	for _, l := range n.lines {
		l.close()
	}
	n.submitting.Wait()
	n.proposer.flush()
	stopped := n.raft.Shutdown()
	n.transport.closePipelines()
	if err := stopped.Error(); err != nil {
		n.log.Error("shut down", "error", err)
	}
	_ = n.transport.Close()
	n.transport.CloseStreams()
	n.running.Wait()
	_ = n.disk.close()
}

// logLevel returns the level that the environment variable RAFT_LOG names, such as debug. The default is info.
func logLevel() hclog.Level { return cmp.Or(hclog.LevelFromString(os.Getenv("RAFT_LOG")), hclog.Info) }
