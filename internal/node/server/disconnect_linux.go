package server

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/disconnect"
)

// disconnectQueue has the segments that the node's listeners send to peers, while a fault ends their connections.
const disconnectQueue = testQueue - 1

// silenceAfterEnd is how long an ended connection sends nothing more. The reset of its destroyed socket would otherwise follow the close at
// once, and could reach the client's process first.
const silenceAfterEnd = 200 * time.Millisecond

// disconnector ends connections by sending a FIN or an RST in place of a segment of the server, and destroying the server's socket.
type disconnector struct {
	queues *queues

	mu       sync.Mutex
	plan     *disconnect.Plan // nil unless the fault is active
	ports    []uint16         // on which the node listened when the fault began
	choosers map[netip.Addr]*disconnect.Chooser
	ended    map[connection]endedConnection
	counts   disconnect.Counts
}

type endedConnection struct {
	at   time.Time
	last segment // which the agent has sent, and which passes through the queue too
}

func openDisconnector() (*disconnector, error) {
	q, err := openQueues([]uint16{disconnectQueue}, wholePackets)
	if err != nil {
		return nil, err
	}
	d := &disconnector{queues: q}
	go q.read(d.handle) // returns when the queue is closed
	return d, nil
}

func (d *disconnector) begin(plan disconnect.Plan, ports []uint16) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case d.plan != nil:
		return disconnect.ErrBusy
	case len(plan.Endings) == 0:
		return errors.New("the plan has no endings")
	}
	d.plan = &plan
	d.ports = ports
	d.choosers = map[netip.Addr]*disconnect.Chooser{}
	d.ended = map[connection]endedConnection{}
	d.counts = disconnect.Counts{}
	return nil
}

func (d *disconnector) end() disconnect.Counts {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.plan = nil
	d.ports = nil
	return d.counts
}

// activePorts returns the ports whose segments must be queued. The receiver may be nil.
func (d *disconnector) activePorts() []uint16 {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.ports
}

func (d *disconnector) handle(p packet) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s, isWhole := parseSegment(p.content)
	if !isWhole {
		d.queues.decide(p, true)
		return
	}
	ended := d.ended[s.connection]
	isOwn := bytes.Equal(s.tcp(), ended.last.tcp())
	if isOwn || time.Since(ended.at) < silenceAfterEnd {
		d.queues.decide(p, isOwn)
		return
	}
	if d.plan == nil || len(s.data()) == 0 {
		d.queues.decide(p, true)
		return
	}

	ending, delivered, ends := d.chooserFor(s.remote.Addr()).Next(s.data())
	if !ends {
		d.queues.decide(p, true)
		return
	}
	flags := byte(flagRST | flagACK)
	if ending == disconnect.Close {
		flags = flagFIN | flagPSH | flagACK
	}
	last := s.truncated(delivered, flags)
	if err := last.send(); err != nil {
		fmt.Fprintln(os.Stderr, "end a connection:", err)
		d.queues.decide(p, true)
		return
	}
	d.queues.decide(p, false)
	d.counts[ending]++

	if _, err := destroySockets(func(local, remote netip.AddrPort) bool { return connection{local, remote} == s.connection }); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	d.ended[s.connection] = endedConnection{time.Now(), last}
}

func (d *disconnector) chooserFor(peer netip.Addr) *disconnect.Chooser {
	if d.choosers[peer] == nil {
		stream := fnv.New64a()
		_, _ = stream.Write(peer.AsSlice())
		d.choosers[peer] = disconnect.NewChooser(d.plan.Endings, rand.New(rand.NewPCG(d.plan.Seed, stream.Sum64())))
	}
	return d.choosers[peer]
}

// disconnecting queues what the ports send to peers.
func (p plan) disconnecting() []rule {
	var rules []rule
	for _, l := range p.links {
		to := isAddress(l.address, destinationV4, destinationV6)
		for _, port := range p.disconnectedPorts {
			rules = append(rules, rule{chainLeave, with(to, queueResponses(port, p.queuing))})
		}
	}
	return rules
}

func queueResponses(port uint16, queuing func(queue uint16) expr.Any) []expr.Any {
	return with(isProtocol(unix.IPPROTO_TCP), isPort(int(port), sourcePort), []expr.Any{queuing(disconnectQueue)})
}

// disconnect begins to end the connections that peers have opened to this node.
func (a *agent) disconnect(plan disconnect.Plan) error {
	if why := a.features[FeatureDisconnect]; why != "" {
		return errors.New(why)
	}
	sockets, err := listSockets()
	if err != nil {
		return err
	}
	var ports []uint16
	for _, listener := range sockets.Listeners {
		if int(listener.Port()) != a.port {
			ports = append(ports, listener.Port())
		}
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.disconnector.begin(plan, ports); err != nil {
		return err
	}
	if err := a.table.replace(a.plan(a.state).rules()); err != nil {
		a.disconnector.end()
		return err
	}
	return nil
}

// stopDisconnecting returns how many connections have ended.
func (a *agent) stopDisconnecting() (disconnect.Counts, error) {
	if a.disconnector == nil {
		return nil, nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	counts := a.disconnector.end()
	return counts, a.table.replace(a.plan(a.state).rules())
}

// startDisconnector returns "" or why the kernel cannot end connections during a response. The other features must have been tested.
func (a *agent) startDisconnector() string {
	if why := cmp.Or(a.features[FeatureDelay], a.features[FeatureReset]); why != "" {
		return why
	}
	var err error
	if a.disconnector, err = openDisconnector(); err == nil {
		err = testDisconnector(a.disconnector, a.table, a.queuing)
	}
	if err != nil {
		return "cannot end a connection during a response on this host: " + err.Error()
	}
	return ""
}

// testDisconnector closes a connection over the loopback early, which needs raw sockets.
func testDisconnector(d *disconnector, t *table, queuing func(queue uint16) expr.Any) error {
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	client, err := net.DialTimeout("tcp4", listener.Addr().String(), testLimit)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	server, err := listener.Accept()
	if err != nil {
		return err
	}
	defer func() { _ = server.Close() }()

	port := uint16(listener.Addr().(*net.TCPAddr).Port)
	if err := t.replace([]rule{{chainLeave, queueResponses(port, queuing)}}); err != nil {
		return err
	}
	if err := d.begin(disconnect.Plan{Endings: []disconnect.Ending{disconnect.Close}}, nil); err != nil {
		return err
	}
	defer d.end()
	if _, err := io.WriteString(server, "ab"); err != nil {
		return err
	}
	_ = server.(*net.TCPConn).CloseWrite() // so that a failure shows at once; the socket may have been destroyed
	_ = client.SetReadDeadline(time.Now().Add(disconnectTestTimeout))
	if received, err := io.ReadAll(client); err != nil || string(received) != "a" {
		return errors.New("the kernel did not deliver a packet from a raw socket (requires CAP_NET_RAW)")
	}
	return nil
}

// disconnectTestTimeout allows for a busy host.
const disconnectTestTimeout = 3 * time.Second
