package simnet

import (
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

// MaxWakeDelay bounds how long a goroutine waits for its turn after its host has resumed.
const MaxWakeDelay = time.Millisecond

// node is the state that all boots of one name share.
type node struct {
	running  *Host // nil while the node is down
	rng      *rand.Rand
	paused   bool
	resumed  sync.Cond
	deferred []func() // sends that wait for the end of the pause
}

// Host is a node's access to the network, from one boot until it crashes.
type Host struct {
	network         *Network
	node            *node
	name            string
	crashed         bool
	isOff           bool
	listeners       map[int]*listener // by port
	packetListeners map[int]*packetListener
}

// Boot starts the named node, and first crashes its previous host if that still runs. rng orders the goroutines that wake up after a
// pause. It is used under the network's lock, and only if the node is paused with [Host.Pause].
func (n *Network) Boot(name string, rng *rand.Rand) *Host {
	n.mu.Lock()
	defer n.mu.Unlock()
	state := n.nodes[name]
	if state == nil {
		state = &node{}
		state.resumed.L = &n.mu
		n.nodes[name] = state
	}
	if state.running != nil {
		state.running.crash()
	}

	h := &Host{network: n, node: state, name: name, listeners: map[int]*listener{}, packetListeners: map[int]*packetListener{}}
	state.running = h
	state.rng = rng
	return h
}

// Crash closes the host's listeners and resets its connections. Peers notice as soon as the links allow. Further calls do nothing.
func (h *Host) Crash() {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	if !h.crashed {
		h.crash()
	}
}

func (h *Host) crash() {
	h.crashed = true
	h.node.resume()
	h.node.running = nil

	for _, port := range slices.Sorted(maps.Keys(h.listeners)) {
		h.listeners[port].close()
	}
	h.eachConn(func(c *Conn) { c.abort(net.ErrClosed) })
}

func (h *Host) eachConn(do func(*Conn)) {
	for _, l := range h.network.links {
		if l.From != h.name {
			continue
		}
		for _, s := range l.streams {
			if s.sender.host == h {
				do(s.sender)
			}
		}
	}
}

// PowerOff makes the host forget its connections with other nodes without telling them, and respond to none of them until
// [Host.PowerOn]. They find out by a timeout, or by a reset once it is on again. The caller must close its listeners and its connections
// with clients. Clients are told, because they would otherwise spend the run waiting for their timeouts.
func (h *Host) PowerOff() {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.eachConn(func(c *Conn) {
		if c.out.link.betweenNodes() {
			c.vanish(net.ErrClosed)
		}
	})
	h.setPower(false, (*link).holdAll)
}

// PowerOn undoes PowerOff, if the host is off.
func (h *Host) PowerOn() {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	if h.isOff {
		h.setPower(true, (*link).limitBackoff)
	}
}

// setPower calls then for each link from another node to the host.
func (h *Host) setPower(isOn bool, then func(*link)) {
	h.isOff = !isOn
	for _, l := range h.network.links {
		if l.To == h.name && l.betweenNodes() {
			l.isDead = !isOn
			then(l)
		}
	}
}

// Pause freezes the host: reads, accepts and dials block, and whatever it writes is sent when it resumes. Segments and datagrams
// still arrive, and connection requests are still accepted into the backlog.
func (h *Host) Pause() {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	if !h.crashed {
		h.node.paused = true
	}
}

// Resume ends a pause, if there is one.
func (h *Host) Resume() {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	if !h.crashed {
		h.node.resume()
	}
}

func (n *node) resume() {
	n.paused = false
	for _, send := range n.deferred {
		send()
	}
	n.deferred = nil
	n.resumed.Broadcast()
}

// AwaitResume blocks while the host is paused.
func (h *Host) AwaitResume() {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.awaitResume()
}

// awaitResume is AwaitResume for callers that hold the lock. h is nil for clients.
func (h *Host) awaitResume() {
	for h.paused() {
		h.node.resumed.Wait()

		// A random delay decides which goroutine continues first.
		delay := time.Duration(h.node.rng.Int64N(int64(MaxWakeDelay)))
		h.network.mu.Unlock()
		time.Sleep(delay)
		h.network.mu.Lock()
	}
}

// paused returns false for clients, whose host is nil.
func (h *Host) paused() bool { return h != nil && h.node.paused }

func (h *Host) onResume(send func()) { h.node.deferred = append(h.node.deferred, send) }

// checkBind returns an error if the host cannot listen at a port.
func (h *Host) checkBind(protocol string, port int, inUse bool) error {
	var err error
	switch {
	case h.crashed:
		err = net.ErrClosed
	case inUse:
		err = os.NewSyscallError("bind", syscall.EADDRINUSE)
	default:
		return nil
	}
	return &net.OpError{Op: "listen", Net: protocol, Addr: Addr{h.name, port}, Err: err}
}
