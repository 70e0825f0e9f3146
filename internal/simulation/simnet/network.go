// Package simnet is an in-memory network for simulated hosts. It carries TCP-like connections and datagrams over links that can be
// partitioned, refused and shaped. Inside a synctest bubble, its behavior depends only on the seed and on the order of calls.
//
// Connections fail as Linux's do. A segment that a link holds is retransmitted with exponential backoff, until the sender gives up. A sender
// that gets no acknowledgments still sends new data, whereas Linux would stop once its congestion window is full.
//
// Everything that one node sends to another is reported to package replay, which can record or withhold it.
//
// All methods are safe for concurrent use.
package simnet

import (
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// Clients is the name of the host on which all clients run.
const Clients = "clients"

// Addr is a port of a host.
type Addr struct {
	Host string
	Port int
}

// Network returns "tcp".
func (Addr) Network() string { return "tcp" }

// String returns the address in the form n1:80.
func (a Addr) String() string { return net.JoinHostPort(a.Host, strconv.Itoa(a.Port)) }

// Network is a set of hosts and the links between them.
type Network struct {
	// mu guards everything in this package. It is never held while waiting for anything but a sync.Cond.
	mu         sync.Mutex
	names      []string // of the nodes
	links      []*link  // in a fixed order
	linkByName map[harness.Link]*link
	nodes      map[string]*node // that have booted at least once
	dials      int              // determines the next automatic port
	idleAlarms []*alarm
	dataLimit  time.Duration // for how long data is retransmitted
}

// New links the named nodes with each other, with themselves and with [Clients]. Each link gets an extra latency below slower, which is
// chosen from the seed.
func New(names []string, seed uint64, slower time.Duration) *Network {
	hosts := append([]string{Clients}, names...)
	n := &Network{names: hosts[1:], linkByName: map[harness.Link]*link{}, nodes: map[string]*node{}}
	n.dataLimit = retryLimit(dataRetries)

	for _, from := range hosts {
		for _, to := range hosts {
			l := &link{Link: harness.Link{From: from, To: to}, rng: replay.Rand(seed, uint64(len(n.links)))}
			if slower > 0 {
				l.extraLatency = time.Duration(l.rng.Int64N(int64(slower)))
			}
			n.links = append(n.links, l)
			n.linkByName[l.Link] = l
		}
	}
	return n
}

// link returns nil if one of the hosts does not exist.
func (n *Network) link(from, to string) *link { return n.linkByName[harness.Link{From: from, To: to}] }

// running returns the running host with the given name, or nil.
func (n *Network) running(name string) *Host {
	if node := n.nodes[name]; node != nil {
		return node.running
	}
	return nil
}

// alarm is the timer for the arrival of one segment or datagram. Alarms are reused, so that sending allocates no timer.
type alarm struct {
	network  *Network
	timer    *time.Timer
	stream   *stream // nil for a datagram
	datagram datagram
}

// setAlarm returns an alarm that rings after the delay. The caller holds the lock, and fills in what arrives before releasing it.
func (n *Network) setAlarm(delay time.Duration) *alarm {
	last := len(n.idleAlarms) - 1
	if last < 0 {
		a := &alarm{network: n}
		a.timer = time.AfterFunc(delay, a.ring)
		return a
	}

	a := n.idleAlarms[last]
	n.idleAlarms = n.idleAlarms[:last]
	a.timer.Reset(delay)
	return a
}

func (a *alarm) ring() {
	n := a.network
	n.mu.Lock()
	d := a.datagram
	var receiver *packetListener
	if a.stream != nil {
		a.stream.deliver()
	} else {
		receiver = n.routeDatagram(d)
	}

	a.stream = nil
	a.datagram = datagram{}
	n.idleAlarms = append(n.idleAlarms, a)
	n.mu.Unlock()

	if receiver != nil {
		receiver.receive(d.Packet)
	}
}
