package maelstrom

import (
	"context"
	"fmt"
	"math"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/bridge"
)

// redialInterval is the pause between attempts to connect to a node that is down.
const redialInterval = 50 * time.Millisecond

// Dialer connects to bridge.Port on a node.
type Dialer = func(context.Context) (net.Conn, error)

// Session is the harness's link to one node, across restarts.
type Session struct {
	network *Network
	node    string
	cancel  context.CancelFunc
	running sync.WaitGroup
	setup   []Body // the messages that the current program has yet to accept; used by one connection at a time

	wasLinked atomic.Bool // see CheckLinks

	mu      sync.Mutex
	outbox  *bridge.Queue // of the current connection; nil if there is none
	unready error         // why the node gets no requests from the workload's clients; nil if it does
}

// Close disconnects from the node.
func (s *Session) Close() error {
	s.cancel()
	s.running.Wait()
	return nil
}

func (s *Session) set(outbox *bridge.Queue, unready error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.outbox = outbox
	s.unready = unready
}

// checkReady returns an error unless the node is connected and initialized.
func (s *Session) checkReady() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unready
}

// send queues a message for the node. After an error, it was not sent.
func (s *Session) send(m bridge.Message) error {
	line := encode(m)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.outbox == nil:
		return s.unready
	case !s.outbox.Put(line):
		return fmt.Errorf("too many messages are waiting to be sent to %s", s.node)
	}
	return nil
}

func (s *Session) run(ctx context.Context, dial Dialer) {
	for {
		conn, err := dial(ctx)
		if err == nil {
			s.serve(ctx, conn)
			err = fmt.Errorf("the connection to %s was closed", s.node)
		}
		s.set(nil, err)
		if !harness.Wait(ctx, redialInterval) {
			return
		}
	}
}

// serve exchanges messages through a connection until it ends.
func (s *Session) serve(ctx context.Context, conn net.Conn) {
	var helpers sync.WaitGroup
	defer helpers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = conn.Close() })

	outbox := bridge.NewQueue()
	outbox.Put([]byte(bridge.Attach))
	helpers.Go(func() { outbox.Drain(ctx, conn) })

	lines := bridge.Lines(conn, 1)
	if !lines.Scan() {
		return
	}
	s.resume(lines.Text() == string(bridge.TagNew))
	// The next line may be a request to a service, whose response needs the outbox.
	s.set(outbox, fmt.Errorf("%s is not initialized yet", s.node))
	helpers.Go(func() {
		err := s.initialize(ctx, outbox)
		if ctx.Err() != nil {
			return // the node has not rejected anything; it has exited
		}
		outbox.Put(nil) // the bridge now delivers the messages of other nodes
		s.set(outbox, err)
	})

	for lines.Scan() {
		line := lines.Bytes()
		if len(line) == 0 {
			continue
		}
		if err := s.network.receive(s.node, line[0], line[1:]); err != nil {
			s.network.violation(s.node, err)
			<-ctx.Done() // reading on would only feed a flood
			return
		}
	}
}

// SetupError says that a node has not accepted its init or topology message.
type SetupError struct {
	Node, Type string
	Err        error // nil if the node has not responded yet
}

func (e SetupError) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("%s has not responded to the %s message", e.Node, e.Type)
	}
	return fmt.Sprintf("%s did not accept the %s message: %v", e.Node, e.Type, e.Err)
}

// resume decides which setup messages a new connection must send. A program that is not new has received init, and must not get
// it twice. It may have missed its topology, though, if the last connection broke early.
func (s *Session) resume(isNew bool) {
	if !isNew {
		s.setup = slices.DeleteFunc(s.setup, func(request Body) bool { return request["type"] == "init" })
		return
	}
	s.setup = []Body{{"type": "init", "node_id": s.node, "node_ids": s.network.Nodes}}
	if s.network.Topology {
		s.setup = append(s.setup, Body{"type": "topology", "topology": grid(s.network.Nodes)})
	}
}

// initialize sends the remaining setup messages. The program may take any time to respond.
func (s *Session) initialize(ctx context.Context, outbox *bridge.Queue) error {
	c := s.network.NewClient(s.node)
	defer func() { _ = c.Close() }()
	for len(s.setup) > 0 {
		request := s.setup[0]
		failure := SetupError{Node: s.node, Type: request["type"].(string)}
		s.set(outbox, failure)
		if _, failure.Err = c.exchange(ctx, request); failure.Err != nil {
			return failure
		}
		s.setup = s.setup[1:]
	}
	return nil
}

// grid arranges the nodes in the rows of a square, and returns the neighbors of each node.
func grid(nodes []string) map[string][]string {
	width := int(math.Ceil(math.Sqrt(float64(len(nodes)))))
	neighbors := map[string][]string{}
	connect := func(a, b string) {
		neighbors[a] = append(neighbors[a], b)
		neighbors[b] = append(neighbors[b], a)
	}
	for i, node := range nodes {
		neighbors[node] = []string{}
		if i >= width {
			connect(node, nodes[i-width])
		}
		if i%width > 0 {
			connect(node, nodes[i-1])
		}
	}
	return neighbors
}

// CheckLinks returns an error until the node has been connected to every other node. Messages wait for a link's first connection, so a
// partition that began earlier would only delay them. A restart does not undo this, because a partition may last beyond it.
func (s *Session) CheckLinks(ctx context.Context, dial Dialer) error {
	if s.wasLinked.Load() {
		return nil
	}
	peers, err := askBridge(ctx, dial, bridge.Unlinked)
	if err != nil {
		return err
	}
	if peers != "" {
		return fmt.Errorf("%s has not connected to %s yet", s.node, peers)
	}
	s.wasLinked.Store(true)
	return nil
}

// Clock returns the wall clock of a node, as its bridge sees it.
func Clock(ctx context.Context, dial Dialer) (time.Time, error) {
	response, err := askBridge(ctx, dial, bridge.Clock)
	if err != nil {
		return time.Time{}, err
	}
	ms, err := strconv.ParseInt(response, 10, 64)
	if err != nil {
		return time.Time{}, fmt.Errorf("the node did not report its time: %w", err)
	}
	return time.UnixMilli(ms), nil
}

// askBridge sends one line to a bridge, and returns its response.
func askBridge(ctx context.Context, dial Dialer, request string) (string, error) {
	conn, err := dial(ctx)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()

	if _, err := fmt.Fprintln(conn, request); err != nil {
		return "", err
	}
	lines := bridge.Lines(conn, 0)
	if !lines.Scan() {
		return "", fmt.Errorf("the node's bridge did not respond to %q", request)
	}
	return lines.Text(), nil
}
