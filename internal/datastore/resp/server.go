package resp

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Server is the server of one cluster, of which only the protocol is known. It may lack any command. Its methods may be called
// concurrently.
type Server struct {
	port   int
	auth   []any // the arguments of AUTH
	traits atomic.Pointer[Traits]
}

// NewServer returns the server of a cluster whose nodes.Spec routes the port.
func NewServer(a nodes.Access) *Server {
	return &Server{port: a.Port, auth: AuthArguments(a.User, a.Password)}
}

// AuthArguments returns the arguments of AUTH for a login. Both parts are optional.
func AuthArguments(user, password string) (auth []any) {
	if user != "" {
		auth = append(auth, user)
	}
	if password != "" {
		auth = append(auth, password)
	}
	return auth
}

func (s *Server) dialer(n *nodes.Node) nodes.Dialer { return n.SecurePort(s.port) }

// Direct returns a Conn to the server on a node, whatever its role. It follows no redirects.
func (s *Server) Direct(n *nodes.Node) *Conn { return NewConn(s.dialer(n), s.auth...) }

// Client returns a Conn for a client on a node. If the node is a replica that does not redirect, the Conn goes to its primary. All
// connections to other nodes start at the node's router, so they are subject to the network's faults.
func (s *Server) Client(n *nodes.Node) *Conn {
	c := NewConn(func(ctx context.Context) (net.Conn, error) {
		traits, err := s.Traits(ctx, n)
		switch {
		case err != nil:
			return nil, err
		case traits.Replicated:
			return n.Secure(n.DialLeader)(ctx)
		}
		return s.dialer(n)(ctx)
	}, s.auth...)
	c.peers = nodePeers{n}
	return c
}

// nodePeers are the servers of a cluster, as one node reaches them.
type nodePeers struct{ node *nodes.Node }

// nameOf ignores the port, because each node may have its own, and the router knows it.
func (p nodePeers) nameOf(address string) string { return p.node.Cluster().NameOf(address) }

func (p nodePeers) dial(ctx context.Context, node string) (net.Conn, error) {
	return p.node.Secure(func(ctx context.Context) (net.Conn, error) { return p.node.DialPeer(ctx, node) })(ctx)
}

// probeTimeout is longer than a router tries to reach a peer.
const probeTimeout = time.Second

func (p nodePeers) probe() {
	for _, peer := range p.node.Cluster().Members() {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
			defer cancel()
			if conn, err := p.dial(ctx, peer.Name()); err == nil { // the node remembers a failure
				_ = conn.Close()
			}
		}()
	}
}

// Traits says which optional features a server has. For a clustered server, the others do not matter and are false.
type Traits struct {
	Clustered  bool // it lists its primaries in CLUSTER NODES, and redirects clients to them
	Replicated bool // INFO replication says whether it is a replica
	HasRole    bool // ROLE works in a transaction
}

// Traits returns the features of the server. It asks the node, unless a node has responded before. That is normally while the cluster
// starts, so that a fault cannot pass for a missing feature. Its error wraps harness.ErrNotApplied.
func (s *Server) Traits(ctx context.Context, n *nodes.Node) (Traits, error) {
	if known := s.traits.Load(); known != nil {
		return *known, nil
	}
	traits, err := s.probe(ctx, s.dialer(n))
	if err != nil {
		return Traits{}, harness.NotApplied(err)
	}
	s.traits.Store(&traits)
	return traits, nil
}

func (s *Server) probe(ctx context.Context, dial nodes.Dialer) (Traits, error) {
	members, err := s.text(ctx, dial, "CLUSTER", "NODES")
	if err != nil || len(parseMembers(members)) > 0 {
		return Traits{Clustered: true}, err
	}
	replication, err := s.text(ctx, dial, "INFO", "replication")
	if err != nil {
		return Traits{}, err
	}

	hasRole, err := s.optional(ctx, dial, func(l *Line) error {
		for _, command := range []string{"ROLE", "MULTI", "ROLE", "EXEC"} {
			_, err := l.Do(command)
			if Refused(err) { // such as OOM: the server knows the command
				return nil
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	return Traits{Replicated: Fields(replication)["role"] != "", HasRole: hasRole}, err
}

// optional makes a request with commands that the server may lack, and reports whether it has them.
func (s *Server) optional(ctx context.Context, dial nodes.Dialer, request func(*Line) error) (supported bool, err error) {
	connected := false
	err = Ask(ctx, dial, func(l *Line) error {
		connected = true
		return request(l)
	}, s.auth...)

	switch {
	case err == nil || !connected || Refused(err) || ctx.Err() != nil:
		return err == nil, err
	case errors.As(err, new(Error)):
		return false, nil
	}
	// The connection broke. If the server is still there, that was its response to an unknown command.
	return false, Ask(ctx, dial, func(*Line) error { return nil }, s.auth...)
}

// text returns the reply to a command as text. It is empty if the server lacks the command.
func (s *Server) text(ctx context.Context, dial nodes.Dialer, command string, args ...any) (text string, err error) {
	_, err = s.optional(ctx, dial, func(l *Line) error {
		reply, err := l.Do(command, args...)
		text, _ = driver.String(reply, err)
		return err
	})
	return text, err
}

// Info returns a section of INFO. It is empty if the server lacks the command.
func (s *Server) Info(ctx context.Context, n *nodes.Node, section string) (map[string]string, error) {
	text, err := s.text(ctx, s.dialer(n), "INFO", section)
	return Fields(text), err
}

// Fields parses the lines of INFO, which have the form name:value.
func Fields(text string) map[string]string {
	all := map[string]string{}
	for line := range strings.Lines(text) {
		if name, value, found := strings.Cut(strings.TrimSpace(line), ":"); found {
			all[name] = value
		}
	}
	return all
}
