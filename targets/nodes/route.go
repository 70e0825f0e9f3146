package nodes

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/router"
)

// A router follows a new leader soon after its node.
const (
	followPace  = 200 * time.Millisecond
	followLimit = time.Second // for the answers of the node and its router
)

// withRouter returns the Spec with a router in each node.
func (s Spec) withRouter() Spec {
	own := s.Processes
	s.Processes = func(m Member) []Process {
		args := []string{strconv.Itoa(s.Routed)}
		for _, name := range m.Names {
			if c := s.Project.Container(name); c != nil {
				name = net.JoinHostPort(name, strconv.Itoa(c.ClientPort))
			}
			args = append(args, name)
		}
		return append(own(m), SandboxProcess("router", router.Service, args...))
	}
	s.Ports = slices.Concat(s.Ports, []int{router.Port, router.ControlPort})
	return s
}

// route is what the router of a node knows.
type route struct {
	starting  actionLock // guards following
	following bool
	mu        sync.Mutex // guards what follows
	leader    string     // "" if it was never told any
	why       error      // it was not

	unreachable sync.Map // has the last error of each peer that the router cannot reach, by name; not guarded by mu
}

// DialLeader connects to the port Spec.Routed of the leader that this node knows, through the node's router. So a cut
// between the two nodes lies in the way, as it does for an application beside the node. The router ends the connection
// if it cannot reach the leader, and when the node names another. Errors wrap harness.ErrNotApplied.
func (n *Node) DialLeader(ctx context.Context) (net.Conn, error) {
	c := n.cluster
	if len(c.nodes) == 1 {
		return n.DialPort(ctx, c.spec.Routed)
	}
	n.startFollowing(ctx)
	if leader, why := n.route.known(); leader == "" && why != nil {
		return nil, fmt.Errorf("%w: cannot get the current leader from %s: %w", harness.ErrNotApplied, n.name, why)
	} else if leader == "" {
		return nil, fmt.Errorf("%w: %s reports no leader", harness.ErrNotApplied, n.name)
	}
	return n.DialPort(ctx, router.Port)
}

// startFollowing makes sure that the node's router has been told the leader, and is kept up to date.
func (n *Node) startFollowing(ctx context.Context) {
	n.route.starting.Lock()
	defer n.route.starting.Unlock()
	if n.route.following {
		return
	}

	n.route.following = true
	n.follow(ctx)
	go func() {
		for harness.Wait(n.cluster.running, followPace) {
			n.follow(n.cluster.running)
		}
	}()
}

// follow tells the router of the node whom that takes for the leader. If it does not say, its last answer counts.
func (n *Node) follow(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, followLimit)
	defer cancel()
	leader, err := n.cluster.spec.Leader(ctx, n)
	if err == nil && leader != "" {
		var conn net.Conn
		if conn, err = n.DialPort(ctx, router.ControlPort); err == nil {
			err = router.Tell(ctx, conn, leader) // also if it is the same: the router may be new
		}
	}
	n.route.mu.Lock()
	defer n.route.mu.Unlock()
	if n.route.why = err; err == nil && leader != "" {
		n.route.leader = leader
	}
}

func (r *route) known() (leader string, why error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.leader, r.why
}

// NameOf returns the name of the node that has this name or address, with or without a port, or "".
func (c *Cluster) NameOf(host string) string {
	if alone, _, err := net.SplitHostPort(host); err == nil {
		host = alone
	}
	for _, n := range c.nodes {
		if n.hasName(host) {
			return n.name
		}
	}
	return ""
}

func (n *Node) hasName(host string) bool {
	if host == n.name || host == n.place.Address.String() || n.hasHadAddress(host) {
		return true
	}
	c := n.container()
	if c == nil {
		return false
	}
	// A reverse lookup gives the engine's name of the sandbox, followed by that of the network.
	sandbox, _, _ := strings.Cut(host, ".")
	isAddress := func(address netip.Addr) bool { return address.String() == host }
	return c.HasName(host) || sandbox == n.cluster.id+"-"+n.name || slices.ContainsFunc(n.addresses, isAddress)
}

// DialContext connects to a client port of any node, by "n1:2379" or by the address of an earlier connection. It is
// for drivers that choose nodes themselves, and reaches nothing else. It ignores regions, so clients should use [Node.DialContext].
func (c *Cluster) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	n, port, err := c.serverAt(address)
	if err != nil {
		return nil, err
	}
	return n.DialPort(ctx, port)
}

// serverAt returns the node and the client port that an address refers to.
func (c *Cluster) serverAt(address string) (*Node, int, error) {
	for _, n := range c.nodes {
		for _, port := range c.spec.Ports {
			if address == n.Address(port) || c.NameOf(address) == n.name && strings.HasSuffix(address, fmt.Sprint(":", port)) {
				return n, port, nil
			}
		}
	}
	return nil, 0, fmt.Errorf("%w: %q is not a server in this cluster", harness.ErrNotApplied, address)
}

// AndOthers is [Member.Each] with this node first.
func (n *Node) AndOthers(format string) []string {
	all := n.cluster.names
	i := slices.Index(all, n.name)
	return Member{Names: slices.Concat(all[i:], all[:i])}.Each(format)
}
