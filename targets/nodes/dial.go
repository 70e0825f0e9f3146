package nodes

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/httpcall"
)

// This file connects to nodes, and tells capsize's own failures to connect from theirs.

// dial connects to one of the node's addresses, for no longer than the request that needs the connection. A simulated dial holds no
// descriptor, and ending it early would change the history of a seed.
func (n *Node) dial(ctx context.Context, address string) (net.Conn, error) {
	if n.simulated == nil {
		var release func()
		ctx, release = httpcall.RejoinCaller(ctx)
		defer release()
	}
	return n.cluster.host.Dial(ctx, address)
}

// shortages are the errors with which a connection fails if this machine lacks a resource.
var shortages = []struct {
	errno            syscall.Errno
	resource, remedy string
}{
	{syscall.EMFILE, "file descriptors", "raise the limit with ulimit -n, or use fewer clients"},
	{syscall.ENFILE, "file descriptors", "raise the sysctl fs.file-max, or use fewer clients"},
	{syscall.EADDRNOTAVAIL, "local ports", "widen the sysctl net.ipv4.ip_local_port_range, or lower the rate"},
}

// checkOwnFailure ends the run if capsize itself is the reason why a connection to a client port has failed. The history would show an
// outage that the system never had, so it must not be checked.
func (n *Node) checkOwnFailure(ctx context.Context, port int, err error) {
	failure := shortageIn(err)
	if failure == "" && errors.Is(err, syscall.ECONNREFUSED) && n.hasLostForwarder(ctx, port) {
		failure = fmt.Sprintf("the engine no longer forwards %s to port %d, on which the node listens; its proxy may have run out of "+
			"file descriptors", n.Address(port), n.innerPort(port))
	}
	if failure == "" {
		return
	}
	n.cluster.failing.Do(func() {
		text := fmt.Sprintf("capsize cannot connect to %s, because %s", n.name, failure)
		n.cluster.env.Event(harness.Event{Kind: harness.ClientFailed, Node: n.name, Text: text})
	})
}

// shortageIn says which resource an error shows to be exhausted, or returns "".
func shortageIn(err error) string {
	for _, s := range shortages {
		// Native nodes are dialed by another process, which passes on only the text of an error.
		if errors.Is(err, s.errno) || strings.HasSuffix(err.Error(), ": "+s.errno.Error()) {
			return fmt.Sprintf("it has run out of %s; %s", s.resource, s.remedy)
		}
	}
	return ""
}

// hasLostForwarder reports whether a published port refuses connections while the node listens. Some engines pass on the node's own
// refusal, so the server must have listened both before and after the attempt.
func (n *Node) hasLostForwarder(ctx context.Context, port int) bool {
	address, err := netip.ParseAddrPort(n.Address(port))
	isPublished := err == nil && address.Addr().IsLoopback()
	if !isPublished || n.place.Agent == nil || !n.listensOn(ctx, port) { // only an agent can see behind the port
		return false
	}
	conn, err := n.dial(ctx, n.Address(port))
	if err == nil {
		_ = conn.Close()
	}
	return errors.Is(err, syscall.ECONNREFUSED) && n.listensOn(ctx, port)
}

// listensOn reports whether the node is known to accept connections to a client port at its own address.
func (n *Node) listensOn(ctx context.Context, port int) bool {
	listeners, _ := n.Listeners(ctx) // after an error, there are none
	return slices.ContainsFunc(listeners, func(l netip.AddrPort) bool {
		isReachable := l.Addr().IsUnspecified() || l.Addr().Unmap() == n.IP()
		return isReachable && int(l.Port()) == n.innerPort(port)
	})
}

// innerPort returns the port on which the node serves a client port of its role. The members of a Compose project can differ in that.
func (n *Node) innerPort(port int) int {
	spec := n.cluster.spec
	if at := slices.Index(spec.Ports, port); at >= 0 {
		return spec.portsOf(n.name)[at]
	}
	return port
}
