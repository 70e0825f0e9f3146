package nodes

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/text/listening"
)

// portLister is a host that knows on which ports a node accepts connections from other nodes.
type portLister interface {
	ListeningPorts(node string) []int
}

// The ports of capsize's own processes on a node.
const firstReservedPort, lastReservedPort = 7070, 7074

// Listeners returns the TCP addresses on which the node's servers listen, by port. In simulation, it omits loopback addresses.
func (n *Node) Listeners(ctx context.Context) ([]netip.AddrPort, error) {
	sockets, err := n.sockets(ctx)
	return ofServers(sockets.Listeners), err
}

func (n *Node) sockets(ctx context.Context) (found server.Sockets, err error) {
	host, lists := n.cluster.host.(portLister)
	if !lists {
		return n.place.Agent.Sockets(ctx)
	}
	for _, port := range host.ListeningPorts(n.name) {
		found.Listeners = append(found.Listeners, netip.AddrPortFrom(netip.IPv4Unspecified(), uint16(port)))
	}
	return found, nil
}

// ofServers returns the listeners that are neither capsize's nor Docker's, by port.
func ofServers(all []netip.AddrPort) []netip.AddrPort {
	all = slices.DeleteFunc(all, func(a netip.AddrPort) bool {
		return a.Port() >= firstReservedPort && a.Port() <= lastReservedPort || a.Addr() == resolver.Docker
	})
	slices.SortFunc(all, func(a, b netip.AddrPort) int {
		if a.Port() != b.Port() {
			return int(a.Port()) - int(b.Port())
		}
		return a.Compare(b)
	})
	return slices.Compact(all)
}

const (
	portPollInterval = 500 * time.Millisecond
	// loopbackTimeout replaces Spec.PortTimeout if the server has bound the right port on loopback, which it is unlikely to change.
	loopbackTimeout = time.Second
)

// portWatch notices a server that starts, but not where its clients connect.
type portWatch struct {
	node      *Node
	polled    time.Time
	elsewhere error // nil unless the server listened only elsewhere at the last poll

	activity string // the listeners and the end of the log, which change while a server is still starting
	since    time.Time
}

// givesUp reports whether the server is not expected to open its port any more.
func (w *portWatch) givesUp(ctx context.Context) bool {
	c := w.node.cluster
	if c.spec.PortTimeout == 0 || len(c.spec.Ports) == 0 || c.hasStarted.Load() || time.Since(w.polled) < portPollInterval {
		return false
	}
	asking, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	listeners, err := w.node.Listeners(asking)
	w.polled = time.Now()
	if err != nil { // the request's own error must do
		return false
	}

	found := listening.Error{Node: w.node.name, Port: c.spec.Ports[0], Listeners: listeners}
	if len(listeners) == 0 || slices.Contains(listening.Reachable(listeners), found.Port) {
		w.elsewhere = nil
		w.activity = ""
		return false
	}
	if w.elsewhere == nil {
		c.env.Progress(found.Error())
	}
	w.elsewhere = found

	activity, timeout := fmt.Sprint(listeners), loopbackTimeout
	if !found.OnlyLoopback() {
		activity += w.node.logs.tails(ctx).text
		timeout = c.spec.PortTimeout
	}
	if activity != w.activity {
		w.activity = activity
		w.since = time.Now()
	}
	return time.Since(w.since) >= timeout
}
